namespace Paxtor.Processes;

/// <summary>
/// The first byte of every frame between the processes of two nodes. Protos/processes.proto describes the rest. Numbers
/// are never used again.
/// </summary>
internal enum ProcessFrameKind : byte
{
    /// <summary>The first frame of each side. See <see cref="HelloFrame"/>.</summary>
    Hello = NodeFrameRouter.FirstKind,

    /// <summary>See <see cref="CallFrame"/>.</summary>
    Call = 33,

    /// <summary>See <see cref="ReplyFrame"/>.</summary>
    Reply = 34,

    /// <summary>See <see cref="CallFrame"/>.</summary>
    Send = 35,

    /// <summary>The caller of a call, stream or start no longer waits.</summary>
    Cancel = 36,

    /// <summary>See <see cref="CallFrame"/>.</summary>
    Stream = 37,

    /// <summary>See <see cref="StreamFrame"/>.</summary>
    Credit = 38,

    /// <summary>See <see cref="StreamFrame"/>.</summary>
    Item = 39,

    /// <summary>See <see cref="SignalFrame"/>.</summary>
    Signal = 40,

    /// <summary>See <see cref="StartFrame"/>.</summary>
    Start = 41,

    /// <summary>See <see cref="LookupFrame"/>.</summary>
    WhereIs = 42,

    /// <summary>See <see cref="LookupFrame"/>.</summary>
    IsAlive = 43,

    /// <summary>See <see cref="FlowControlFrame"/>.</summary>
    Busy = 44,

    /// <summary>See <see cref="FlowControlFrame"/>.</summary>
    Room = 45,

    /// <summary>Starts the process of a name. See <see cref="IClusterNames.Serve"/>.</summary>
    StartName = 46,

    /// <summary>The last frame of a node that stops. See <see cref="ClosingFrame"/>.</summary>
    Closing = 47,

    /// <summary>Asks how many names a node has. See <see cref="IClusterNames.ServeCount"/>.</summary>
    CountNames = 48,

    /// <summary>See <see cref="CommandFrame"/>.</summary>
    Command = 49,

    /// <summary>See <see cref="CycleProbe"/>. Older nodes do not reply.</summary>
    FindCycle = 56,

    /// <summary>See <see cref="ActivityFrame"/>.</summary>
    Activity = 60,
}
