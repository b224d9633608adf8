namespace Paxtor.Pool.Workers;

/// <summary>The way in which a worker's process ended.</summary>
/// <param name="Reason">
/// The reason, to stand after the worker's name and a colon, such as <c>killed by signal 15</c>.
/// </param>
/// <param name="LastLines">The last lines that the worker and the programs of its jobs printed. May be empty.</param>
internal sealed record WorkerEnd(string Reason, IReadOnlyList<string> LastLines)
{
    /// <summary>The words that a worker prints before it ends itself. The reason follows.</summary>
    public const string EndsItself = "The worker ends itself: ";

    private const int Signals = 128;

    /// <summary>Describes the end of a process.</summary>
    /// <param name="code">
    /// The exit code as a shell reports it: 128 and the number of the signal for a killed process.
    /// </param>
    /// <param name="lines">The last lines of its output.</param>
    public static WorkerEnd Of(int code, IReadOnlyList<string> lines)
    {
        foreach (string line in lines.Reverse())
        {
            int at = line.IndexOf(EndsItself, StringComparison.Ordinal);
            if (at >= 0)
                return new WorkerEnd(
                    $"terminated itself: {line[(at + EndsItself.Length)..].TrimEnd('.')}",
                    [.. lines.Where(l => l != line)]
                );
        }

        string reason = code switch
        {
            Signals + 6 => $"exited with code {code} (abort: often a stack overflow or an unhandled exception)",
            Signals + 9 => "killed by signal 9, possibly by the system's out-of-memory killer",
            Signals + 11 => "killed by signal 11 (segmentation fault, often in native code)",
            > Signals and < Signals + 65 => $"killed by signal {code - Signals}",
            unchecked((int)0xC00000FD) => $"exited with code 0x{code:X} (stack overflow)",
            unchecked((int)0xC0000005) => $"exited with code 0x{code:X} (access violation, often in native code)",
            _ => $"exited with code {code}",
        };
        return new WorkerEnd(reason, lines);
    }

    /// <summary>Writes the reason and the lines as one text.</summary>
    public string Write() => string.Join('\n', [Reason, .. LastLines]);

    /// <summary>Reads what <see cref="Write"/> has written.</summary>
    public static WorkerEnd Read(string text)
    {
        string[] lines = text.Split('\n');
        return new WorkerEnd(lines[0], lines[1..]);
    }

    public override string ToString() =>
        LastLines.Count == 0
            ? Reason
            : $"{Reason}. Its last output:{Environment.NewLine}{string.Join(Environment.NewLine, LastLines)}";
}
