namespace Paxtor.Node;

/// <summary>The kinds of work that a node can declare. The values are stored.</summary>
internal enum WorkKind : byte
{
    Actor = (byte)'a',
    Queue = (byte)'q',
    Singleton = (byte)'s',
}

/// <summary>A queue, singleton or actor class that a node runs.</summary>
/// <param name="Kind">What it is.</param>
/// <param name="Key">What identifies it in the cluster: a singleton's key, or the name of the others.</param>
/// <param name="Class">The application's class that runs it.</param>
/// <param name="OnLost">Its own choice, or null for that of the node.</param>
internal sealed record DeclaredWork(WorkKind Kind, LockKey Key, Type Class, OnLost? OnLost = null)
{
    /// <summary>The type of a queue's jobs.</summary>
    public Type? Job { get; init; }

    public override string ToString() =>
        Kind switch
        {
            WorkKind.Actor => $"The actor class {Key}",
            WorkKind.Queue => $"The queue {Key}",
            _ => $"The singleton or scheduled job {Key}",
        };
}
