namespace Paxtor.Cli.Printing;

/// <summary>
/// The exit codes of <c>paxtor</c>, unless it returns that of the command that it ran. The numbers are those of BSD's
/// sysexits, if one fits.
/// </summary>
internal static class ExitCodes
{
    /// <summary>Success.</summary>
    public const int Ok = 0;

    /// <summary>A check of the demo failed, or there was an unexpected error.</summary>
    public const int Failed = 1;

    /// <summary>The command line is wrong.</summary>
    public const int Usage = 64;

    /// <summary>The cluster refuses a change, such as a state that is too large; or data cannot be read.</summary>
    public const int Refused = 65;

    /// <summary>There is no such name, state or pool.</summary>
    public const int Absent = 66;

    /// <summary>
    /// There is no quorum. The request did not get the lock, and never will.
    /// </summary>
    public const int NoQuorum = 69;

    /// <summary>A file or the output cannot be written, or the node ended because of such an error.</summary>
    public const int Fatal = 74;

    /// <summary>
    /// Another process holds the lock (<c>--no-wait</c>) or has the state, or the time-out passed.
    /// </summary>
    public const int Busy = 75;

    /// <summary>The credential does not allow it.</summary>
    public const int Denied = 77;

    /// <summary>The configuration is wrong. The message names the setting.</summary>
    public const int Configuration = 78;

    /// <summary>The lock was lost while the command ran, and the command was ended.</summary>
    public const int LockLost = 79;

    /// <summary>The command could not be started.</summary>
    public const int CannotRun = 126;

    /// <summary>The command was not found.</summary>
    public const int NotFound = 127;

    /// <summary>Added to the number of the signal that ended the command.</summary>
    public const int SignalBase = 128;
}
