namespace Paxtor.Node;

/// <summary>The SignalR backplane of Paxtor.AspNetCore, as the node that starts and stops it sees it.</summary>
internal interface IBackplane
{
    /// <summary>Why messages do not reach another instance, with its address; or null. Thread-safe.</summary>
    string? Problem { get; }

    /// <summary>Called on the loop, before the node has connections or a session.</summary>
    void Start(NodeRuntime node);

    /// <summary>Lets a node that stops right after its start connect, if it has messages to deliver.</summary>
    Task FinishJoiningAsync();

    /// <summary>Waits briefly until the other instances have confirmed all messages.</summary>
    Task FlushAsync();

    /// <summary>Drops what is left. On any thread, since the loop may be dead.</summary>
    void Close();
}
