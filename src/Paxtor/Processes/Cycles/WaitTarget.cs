namespace Paxtor.Processes;

/// <summary>What a pending reply waits for: a call to a process, or the activation of a name.</summary>
internal sealed record WaitTarget
{
    /// <summary>The method. Null for an activation or a start.</summary>
    public ContractMethod? Method { get; init; }

    /// <summary>Whether it can be withdrawn to break a cycle. Streams and starts on other nodes cannot.</summary>
    public bool CanFail { get; init; } = true;

    /// <summary>The process, if it is on this node.</summary>
    public ProcessCell? Cell { get; init; }

    /// <summary>The process, if it is on another node.</summary>
    public RemoteTarget? Remote { get; init; }

    /// <summary>The id of the call to another node.</summary>
    public RequestId Id { get; init; }

    /// <summary>The name whose activation is awaited.</summary>
    public LockKey? Key { get; init; }

    /// <summary>The only exiting process of that name that would not end the wait. Null if none would.</summary>
    public Pid? NotPid { get; init; }
}
