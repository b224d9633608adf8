namespace Paxtor.Testing;

/// <summary>The kind of failure that <see cref="SimulatedNode.Kill"/> simulates.</summary>
public enum NodeEndKind
{
    /// <summary>
    /// The process is killed, as by SIGKILL. The operating system closes its connections, and all data written to files
    /// survives.
    /// </summary>
    Process,

    /// <summary>
    /// The machine loses power. Peers are not notified, and a random part of the unsynced data is lost.
    /// </summary>
    Machine,
}
