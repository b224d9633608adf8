namespace Paxtor.Cli.Pools;

/// <summary>A command for one input. It is sent to the member that runs it.</summary>
/// <param name="Place">Its place in the order of the output, from 0.</param>
/// <param name="Number">The number of its input, from 1.</param>
/// <param name="Text">The command, as <see cref="ByteText"/>, perhaps with <see cref="ShellWords.Slot"/>.</param>
internal sealed record ShellCommand(int Place, int Number, string Text)
{
    /// <summary>Its text with values quoted for sh, for a host without the shell. Null if sh must not run it.</summary>
    public string? TextForSh { get; init; }

    /// <summary>Stands before each line of its output. Null for nothing.</summary>
    public string? Tag { get; init; }

    /// <summary>Where its output is stored instead: a file, or a directory with a slash at its end.</summary>
    public string? Results { get; init; }

    /// <inheritdoc cref="CommandInput.Data"/>
    public byte[]? Data { get; init; }

    /// <inheritdoc cref="CommandInput.Part"/>
    public FilePart? Part { get; init; }

    /// <summary>The files that it needs.</summary>
    public IReadOnlyList<SentFile> Send { get; init; } = [];

    /// <summary>The patterns of the files that it makes.</summary>
    public IReadOnlyList<string> Fetch { get; init; } = [];

    /// <summary>Inserts the number of a slot into a text.</summary>
    public static string InSlot(string text, int slot) =>
        text.Contains(ShellWords.Slot) ? text.Replace($"{ShellWords.Slot}", $"{slot}", StringComparison.Ordinal) : text;
}

/// <summary>A file that travels between the master and a worker.</summary>
/// <param name="Path">Its path, relative to the master's working directory.</param>
/// <param name="Mode">Its permissions.</param>
/// <param name="IsShared">Whether all commands need it. Then each worker gets it once.</param>
internal sealed record SentFile(string Path, UnixFileMode Mode, bool IsShared = false);

/// <summary>How commands run.</summary>
/// <param name="Shell">The shell.</param>
/// <param name="Timeout">The maximum time of a command. Null for no limit.</param>
/// <param name="Tries">How often a command is started that fails.</param>
internal sealed record ShellSettings(string Shell, TimeSpan? Timeout, int Tries)
{
    /// <summary>Whether the output of a command begins with the command.</summary>
    public bool IsVerbose { get; init; }

    /// <summary>Whether commands write to the terminal themselves, where they show their progress at once.</summary>
    public bool SharesTerminal { get; init; }

    /// <summary>More variables, as <see cref="ByteText"/>: the functions and variables that other hosts get.</summary>
    public IReadOnlyDictionary<string, string> Variables { get; init; } =
        new Dictionary<string, string>(StringComparer.Ordinal);
}

/// <summary>How a command ended.</summary>
/// <param name="Code">Its exit code, as a shell reports it: 128 + n for signal n.</param>
/// <param name="TimedOut">Whether it was ended after its time.</param>
/// <param name="Started">The time of its start.</param>
/// <param name="Ran">How long it ran.</param>
/// <param name="Slot">The number of its slot.</param>
internal sealed record CommandEnd(int Code, bool TimedOut, DateTimeOffset Started, TimeSpan Ran, int Slot)
{
    /// <summary>The host in the job log if it is this machine, as with GNU parallel.</summary>
    public const string Here = ":";

    public string Host { get; init; } = Here;

    /// <summary>The number of bytes that it was sent, in files or as its standard input.</summary>
    public long Sent { get; init; }

    /// <summary>The number of bytes in the files that it made.</summary>
    public long Received { get; init; }

    /// <summary>Whether sh ran it, because the host lacks the shell.</summary>
    public bool LackedShell { get; init; }

    public bool IsGood => Code == 0 && !TimedOut;
}

/// <summary>Takes what a command prints.</summary>
internal interface ICommandOutput
{
    /// <summary>Begins an attempt, and drops what the last one left.</summary>
    void Begin(int slot);

    /// <exception cref="IOException">It cannot be kept or printed.</exception>
    void Write(bool isError, ReadOnlySpan<byte> bytes);
}
