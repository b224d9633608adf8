namespace Paxtor;

/// <summary>The kinds of <see cref="StartAnswer"/>.</summary>
public enum StartAnswerKind
{
    /// <summary>The child has started.</summary>
    Started = 0,

    /// <summary>A child with this key or name was already running. Nothing was started.</summary>
    AlreadyStarted = 1,

    /// <summary>The child exited normally while starting, like <c>ignore</c> in OTP.</summary>
    Ignored = 2,

    /// <summary>The child did not start.</summary>
    Failed = 3,

    /// <summary>The node of the supervisor cannot be reached. Nothing was started.</summary>
    Unreachable = 4,

    /// <summary>No reply was received. The child may have started, or may start later.</summary>
    Unknown = 5,
}
