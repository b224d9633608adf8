namespace Paxtor.Cli.Running;

/// <summary>A message between <c>paxtor lock</c> and its guard. The kind says what the two numbers mean.</summary>
internal readonly record struct GuardMessage(GuardMessageKind Kind, long First, long Second);

/// <summary>The kinds of <see cref="GuardMessage"/>.</summary>
internal enum GuardMessageKind
{
    /// <summary>To the guard: when the tree gets SIGTERM, and when SIGKILL, in nanoseconds of CLOCK_BOOTTIME.</summary>
    Deadlines,

    /// <summary>To the guard: the number of arguments, and the length of the command that follows.</summary>
    Start,

    /// <summary>To the guard: a signal for the command, and 1 if the wrapper's process group has got it.</summary>
    Signal,

    /// <summary>From the guard: the command runs.</summary>
    Started,

    /// <summary>From the guard, as its last: the command cannot be started, with the error number.</summary>
    CannotRun,

    /// <summary>From the guard: so many processes have outlived the command, and have got SIGTERM.</summary>
    Leftovers,

    /// <summary>From the guard: a process survives SIGKILL.</summary>
    Unkillable,

    /// <summary>From the guard, as its last: the whole tree is gone, with the exit code.</summary>
    Gone,
}
