namespace Paxtor;

/// <summary>The kinds of <see cref="ExitReason"/>.</summary>
public enum ExitKind
{
    /// <summary>The actor completed normally. Linked actors keep running.</summary>
    Normal = 0,

    /// <summary>The actor was asked to stop.</summary>
    Shutdown = 1,

    /// <summary>The actor exited because of an exception.</summary>
    Error = 2,

    /// <summary>The actor was killed, which it cannot trap.</summary>
    Killed = 3,

    /// <summary>The actor did not exist.</summary>
    NoProcess = 4,

    /// <summary>The actor's node has stopped or is unreachable. The actor may still be running.</summary>
    NoConnection = 5,

    /// <summary>An application-defined reason, given as text.</summary>
    Custom = 6,
}
