namespace Paxtor.Processes;

/// <summary>
/// Marks the calls that the code of a mailbox, or of one <see cref="InterleavedCall"/>, makes. It flows with that code,
/// also into timers that outlive the node, so it does not refer to its process.
/// </summary>
internal sealed class CallOrigin
{
    private static readonly AsyncLocal<CallOrigin?> Ambient = new();

    private ExecutionContext? flow;

    /// <summary>The origin of the calling code. Null outside of processes.</summary>
    public static CallOrigin? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    /// <inheritdoc cref="ProcessRuntime.ServiceKey"/>
    public string ServiceKey { get; init; } = "";

    /// <summary>Whether the code belongs to an <see cref="InterleavedCall"/>, unlike a start or a stop.</summary>
    public bool IsInterleaved { get; init; }

    /// <summary>Whether the code belongs to an <see cref="AlwaysInterleaveAttribute"/> method.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Whether an exiting process waits for the code, and defers calls that the code may need.</summary>
    public bool DelaysExit
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Makes it current. The async-local values become those that its first use found.</summary>
    public void Enter()
    {
        if (flow is null)
        {
            Current = this;
            flow = ExecutionContext.Capture();
        }
        else if (ExecutionContext.Capture() != flow)
            ExecutionContext.Restore(flow);
    }
}
