using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The commands in a job log that need not run again. They are compared by their text, so inputs may be added or
/// reordered, and one that is to run twice must be in the log twice. Keeps 28 bytes for each. Not thread-safe.
/// </summary>
internal sealed class CompletedCommands
{
    /// <summary>The maximum number of lines.</summary>
    public const int MaxLines = 50_000_000;

    /// <summary>Enough for the longest command, in which each byte is quoted.</summary>
    private static readonly int MaxLineBytes = (int)Math.Min(16L * InputLines.MaxBytes, 1020 << 20);

    private const int Columns = 9;

    private readonly Entry[] entries;
    private readonly int count;

    /// <summary>A last line without a line break. A crash may have cut its command short.</summary>
    private (Entry Entry, string Line)? last;

    /// <param name="log">The log, which is read twice.</param>
    /// <param name="failedAgain">Whether commands that failed run again.</param>
    /// <param name="isExact">Whether it has a <see cref="JobLogStamp"/>.</param>
    /// <exception cref="InvalidDataException">It is no job log.</exception>
    public CompletedCommands(Stream log, bool failedAgain, bool isExact = false)
    {
        IsExact = isExact;
        // The first pass refuses another kind of file before any memory is taken.
        entries = new Entry[Read(log).Count()];
        foreach ((Entry entry, string line, bool isWhole) in Read(log).Take(entries.Length))
        {
            if (isWhole)
                entries[count++] = entry;
            else if (!(entry.HasFailed && failedAgain))
                last = (entry, line);
        }

        Array.Sort(entries, 0, count);
        int kept = 0;
        for (int first = 0, next; first < count; first = next)
        {
            next = first + 1;
            while (
                next < count
                && (entries[next].Hash, entries[next].Number) == (entries[first].Hash, entries[first].Number)
            )
                next++;
            // Of the runs under one number, a failure counts if it is the last, and each success after it: equal
            // commands stand in for each other, so another of them may have run under that number.
            int good = next;
            while (good > first && !entries[good - 1].HasFailed)
                good--;
            for (int i = good < next || failedAgain ? good : next - 1; i < next; i++)
                entries[kept++] = entries[i] with { Line = 0 };
        }

        Unmatched = count = kept;
    }

    public bool IsExact { get; }

    /// <summary>The length of the log without a last line that has no line break.</summary>
    public long WholeBytes { get; private set; }

    /// <summary>The number of its commands that nothing has matched yet.</summary>
    public int Unmatched { get; private set; }

    /// <summary>The number of commands that were taken off the list although they had failed.</summary>
    public int TakenFailures { get; private set; }

    /// <summary>Whether any command may still be found.</summary>
    public bool HasMore => Unmatched > 0 || last is not null;

    /// <summary>Returns a command as a line of the log has it. GNU parallel also writes a null byte.</summary>
    public static string OneLine(string command) => command.Replace('\n', '\0');

    /// <summary>Whether the log has a command under a number, or for 0 under any.</summary>
    public bool Has(string command, int number)
    {
        Hash hash = HashOf(command);
        int at = FirstFrom(new Entry(hash, number, 0, 0, false));
        return at < count && entries[at].Hash == hash && (number == 0 || entries[at].Number == number);
    }

    /// <summary>Finds a command, and takes it off the list.</summary>
    /// <param name="command">Its text.</param>
    /// <param name="number">Its number.</param>
    /// <param name="needsNumber">
    /// Whether the number must match too, since the text does not say what it works on.
    /// </param>
    /// <param name="block">The length of its standard input; 0 for none.</param>
    /// <param name="restore">Writes the last line again, if that turns out to be whole.</param>
    /// <exception cref="PaxtorConfigurationException">The log has another block under that number.</exception>
    public bool Take(string command, int number, bool needsNumber, long block, Action<string> restore)
    {
        Hash hash = HashOf(command);
        if (last is var (entry, line) && (entry.Hash, entry.Number) == (hash, number) && IsSameBlock(entry, block))
        {
            last = null;
            restore(line);
            TakenFailures += entry.HasFailed ? 1 : 0;
            return true;
        }

        int at = FirstFrom(new Entry(hash, needsNumber ? number : 0, 0, 0, false));
        if (at == count || entries[at].Hash != hash || needsNumber && entries[at].Number != number)
            return false;
        // The first of equal entries counts how many of them are taken.
        int next = at + entries[at].Line;
        if (next == count || entries[next].Hash != hash || needsNumber && next > at)
            return false;
        if (!needsNumber && next == at)
            PutFailuresLast(at);
        entries[at].Line++;
        Unmatched--;
        TakenFailures += entries[next].HasFailed ? 1 : 0;
        return IsSameBlock(entries[next], block);
    }

    /// <summary>
    /// Lets the successes of a command be taken first. One that failed may have succeeded later under another number,
    /// after the inputs were reordered.
    /// </summary>
    private void PutFailuresLast(int first)
    {
        int end = first;
        int successes = 0;
        for (; end < count && entries[end].Hash == entries[first].Hash; end++)
            successes += entries[end].HasFailed ? 0 : 1;
        for (int i = first; i < end; i++)
            entries[i].HasFailed = i - first >= successes;
    }

    /// <summary>GNU parallel logs no length for --pipe-part.</summary>
    private static bool IsSameBlock(Entry entry, long block) =>
        block == 0 || entry.Sent == 0 || entry.Sent == (uint)block
            ? true
            : throw new PaxtorConfigurationException(
                $"Block {entry.Number} has another length than in the job log, so the data or its blocks have changed. "
                    + "Resume with the same data, --block and --jobs, or start again without --resume."
            );

    private static uint SentOf(string text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out long sent) ? (uint)sent : 0;

    // An editor may have changed the ends of the lines.
    private Hash HashOf(string command) =>
        MemoryMarshal.Read<Hash>(
            SHA256.HashData(ByteText.ToBytes(OneLine(IsExact ? command : command.TrimEnd('\r', ' ', '\t'))))
        );

    private static bool IsNumber(string text, out int number) =>
        int.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out number);

    private static InvalidDataException NoLog(long number, string line) =>
        new(
            line is ['\xFF', '\xFE', ..] or ['\xFE', '\xFF', ..]
                ? "it is UTF-16. Save it as UTF-8"
                : $"line {number} lacks the {Columns} tab-separated columns of a job log: "
                    + $"'{Output.Shorten(ByteText.ToText(line))}'. Name another file, or remove that line"
        );

    private int FirstFrom(Entry wanted)
    {
        (int low, int high) = (0, count);
        while (low < high)
        {
            int middle = low + ((high - low) / 2);
            (low, high) = entries[middle].CompareTo(wanted) < 0 ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private IEnumerable<(Entry Entry, string Line, bool IsWhole)> Read(Stream log)
    {
        (log.Position, WholeBytes) = (0, 0);
        int number = 0;
        bool isLog = false;
        foreach ((string raw, bool isWhole) in InputLines.Split(InputLines.Chunks(log), "\n", "the log", MaxLineBytes))
        {
            if (++number > MaxLines)
                throw new InvalidDataException(
                    $"it has more than {MaxLines} lines. Split the inputs into several runs"
                );
            WholeBytes += isWhole ? raw.Length + 1 : 0;
            string line = IsExact ? raw : (raw is ['\xEF', '\xBB', '\xBF', .. var rest] ? rest : raw).TrimEnd('\r');
            string[] fields = line.Split('\t', Columns);
            if (
                fields.Length == Columns
                && IsNumber(fields[0], out int seq)
                && seq >= 0
                && IsNumber(fields[6], out int code)
                && IsNumber(fields[7], out int signal)
            )
                yield return (
                    new Entry(HashOf(fields[8]), seq, number, SentOf(fields[4]), (code, signal) != (0, 0)),
                    line,
                    isWhole
                );
            else if (string.IsNullOrWhiteSpace(line))
                continue;
            else if (line.TrimEnd() != JobLog.Heading && (isWhole || !IsTorn(line, fields[0], isLog)))
                throw NoLog(number, line);
            isLog = true;
        }
    }

    /// <summary>Whether a crash or a full disk has left this start of a line.</summary>
    private static bool IsTorn(string line, string first, bool isLog) =>
        isLog
            ? first.TrimEnd('\0').All(char.IsAsciiDigit)
            : line.Contains('\t', StringComparison.Ordinal)
                && JobLog.Heading.StartsWith(line, StringComparison.Ordinal);

    [StructLayout(LayoutKind.Sequential, Pack = 4)]
    private readonly record struct Hash(long High, int Low);

    [StructLayout(LayoutKind.Sequential, Pack = 4)]
    private record struct Entry(Hash Hash, int Number, int Line, uint Sent, bool HasFailed) : IComparable<Entry>
    {
        public readonly int CompareTo(Entry other) =>
            (Hash.High, Hash.Low, Number, Line).CompareTo((other.Hash.High, other.Hash.Low, other.Number, other.Line));
    }
}
