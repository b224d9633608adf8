using System.CommandLine;
using System.Globalization;
using System.Runtime.Versioning;
using Paxtor.Cli.Pools;

namespace Paxtor.Cli.Commands;

/// <summary>Opens the inputs of <c>paxtor pool map</c> as its options say, and reads its command.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class MapInputReader
{
    private readonly MapFlags flags;
    private readonly ParseResult parsed;
    private readonly InputSources sources;
    private readonly IEnumerable<string[]> rows = [];
    private readonly int? count;

    /// <exception cref="PaxtorConfigurationException">An option is wrong, or a file cannot be opened.</exception>
    public MapInputReader(MapFlags flags, ParseResult parsed, Dialect dialect)
    {
        (this.flags, this.parsed) = (flags, parsed);
        sources = new InputSources(parsed.GetValue(flags.Words) ?? [], parsed.GetValue(flags.Files) ?? []);
        if (sources.ReadsStandardInput)
            flags.Hosts.RefuseStandardInput(parsed);
        count = parsed.GetValue(flags.MaxReplaced) ?? parsed.GetValue(flags.MaxArgs);
        List<string> names = [];
        if (!IsPiped)
            rows = sources.Read(ListOptions(), out names);
        Syntax = new PlaceholderSyntax(Bytes(flags.Replacement), parsed.GetValue(flags.Plus), names);
        bool countsWords = (parsed.GetValue(flags.MaxReplaced) ?? parsed.GetValue(flags.MaxLines)) is not null;
        bool quotes = parsed.GetValue(flags.Quote);
        Command = new CommandTemplate(
            sources.Command,
            new CommandSyntax(Syntax, dialect)
            {
                QuotesWords = quotes,
                RepeatsWords =
                    parsed.GetValue(flags.ManyWords)
                    || countsWords && !parsed.GetValue(flags.Many) && !parsed.GetValue(flags.Xargs),
                AppendsValues = !IsPiped && !(quotes && count == 0),
            }
        );
    }

    public PlaceholderSyntax Syntax { get; }

    public CommandTemplate Command { get; }

    public bool IsPiped => parsed.GetValue(flags.Pipe) || parsed.GetValue(flags.PipePart);

    /// <summary>Returns what each command gets.</summary>
    /// <param name="slots">The number of slots on all hosts.</param>
    /// <param name="isRemote">Whether blocks travel to other hosts.</param>
    /// <param name="counts">Whether all inputs must be counted first.</param>
    public CommandInputs Open(int slots, bool isRemote, bool counts)
    {
        if (parsed.GetValue(flags.PipePart))
        {
            IEnumerable<CommandInput> parts = Parts(slots, isRemote);
            return new CommandInputs(parts, counts ? Parts(slots, isRemote).Count() : null);
        }

        if (IsPiped)
            return counts
                ? throw new PaxtorConfigurationException(
                    "--pipe does not know the number of its commands, which a percentage or {##} needs. "
                        + "Use --pipe-part."
                )
                : new CommandInputs(Piped(), null);
        int width = 1;
        IEnumerable<string[]> groups = Groups(slots, row => width = row.Length);
        StoredRows? stored = counts ? new StoredRows(groups) : null;
        return new CommandInputs(
            (stored ?? groups).Select(values => new CommandInput(values) { Width = width }),
            stored?.Count
        );
    }

    private IEnumerable<string[]> Groups(int slots, Action<string[]> see)
    {
        IEnumerable<string[]> seen = rows.Select(row =>
        {
            see(row);
            return row;
        });
        int? lines = parsed.GetValue(flags.MaxLines);
        bool spreads = parsed.GetValue(flags.Many) || parsed.GetValue(flags.ManyWords);
        if ((spreads || parsed.GetValue(flags.Xargs)) && (count ?? lines) != 0)
            return InputGroups.Fitting(seen, Command, count ?? lines ?? int.MaxValue, spreads ? slots : 1);
        return (count ?? lines) is { } size ? InputGroups.Fixed(seen, size, continues: lines is not null) : seen;
    }

    private IEnumerable<CommandInput> Piped()
    {
        Blocks blocks = BlockOptions();
        long size = parsed.GetValue(flags.Block) is { } text ? MapValues.Size(text) : 1 << 20;
        int? lines = parsed.GetValue(flags.MaxLines);
        if (size is < 0 or > Blocks.MaxBytes)
            throw new PaxtorConfigurationException(
                $"With --pipe, --block must be between 1 and {Blocks.MaxBytes >> 30}G. Use --pipe-part."
            );
        if (
            count == 0
            || lines == 0
            || (count ?? lines) is not null && blocks.RecordEnd.Length + blocks.RecordStart.Length == 0
        )
            throw new PaxtorConfigurationException(
                "With --pipe, -N and -L need a count of at least 1, and records with an end or a start."
            );
        // GNU parallel would not read them.
        if (sources.Files.Count > 0)
            throw new PaxtorConfigurationException(
                "--pipe reads standard input. Redirect the file to it, or use --pipe-part."
            );
        return blocks.Of(
            InputSources.Open("-"),
            (int)size,
            (long)(count ?? 1) * (lines ?? 1),
            isCounted: count is not null
        );
    }

    private IEnumerable<CommandInput> Parts(int slots, bool isRemote)
    {
        const int PartsPerSlot = 10;
        if (sources.Files.Count == 0)
            throw new PaxtorConfigurationException(
                "--pipe-part needs a file: -a FILE. For standard input, use --pipe."
            );
        Blocks blocks = BlockOptions();
        long size = parsed.GetValue(flags.Block) is { } text ? MapValues.Size(text) : -PartsPerSlot;
        long largest = isRemote ? RemoteMap.MaxBlockBytes / 8 : long.MaxValue;
        long SizeFor(long length) => size > 0 ? size : Math.Min(1 + (length / -size / slots), largest);
        return sources.Files.Select(file => blocks.PartsOf(file, SizeFor)).ToList().SelectMany(static parts => parts);
    }

    private Blocks BlockOptions()
    {
        if (sources.HasValues)
            throw new PaxtorConfigurationException(
                "--pipe and --pipe-part cannot be combined with values after ':::'."
            );
        if (sources.Command.Count == 0)
            throw new PaxtorConfigurationException("--pipe and --pipe-part need a command, such as wc -l.");
        string? start = parsed.GetValue(flags.RecordStart);
        return new Blocks(
            BytesOf(parsed.GetValue(flags.RecordEnd) ?? (start is null ? "\n" : "")),
            BytesOf(start ?? ""),
            HeaderLines()
        );

        static byte[] BytesOf(string text) => ByteText.ToBytes(ByteText.Unescape(ByteText.From(text)));
    }

    private int HeaderLines() =>
        parsed.GetValue(flags.Header) switch
        {
            null => 0,
            ":" or @".*\n" => 1,
            string text
                when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int lines)
                    && (IsPiped || lines == 1) => lines,
            string text => throw new PaxtorConfigurationException(
                $"--header is '{text}'; expected ':', or a number of lines with --pipe. "
                    + "Regular expressions are not supported."
            ),
        };

    private InputOptions ListOptions()
    {
        char[] white = [' ', '\t', '\n', '\r', '\f', '\v'];
        string? columns = parsed.GetValue(flags.Columns);
        return new InputOptions
        {
            Delimiter =
                parsed.GetValue(flags.Zero) ? "\0"
                : Bytes(flags.Delimiter) is { } end ? ByteText.Unescape(end)
                : null,
            Columns = columns is null ? null : new PerlPattern(ByteText.From(columns), "--colsep"),
            Trim = (parsed.GetValue(flags.Trim) ?? (columns is null ? "n" : "lr")) switch
            {
                "n" => null,
                "l" => v => v.TrimStart(white),
                "r" => v => v.TrimEnd(white),
                "lr" or "rl" => v => v.Trim(white),
                string other => throw new PaxtorConfigurationException($"--trim is '{other}'; expected n, l, r or lr."),
            },
            HasHeader = HeaderLines() > 0,
            Links = parsed.GetValue(flags.Link),
            SkipsEmpty = parsed.GetValue(flags.SkipsEmpty),
            SkipsFirst = parsed.GetValue(flags.SkipsFirst),
        };
    }

    private string? Bytes(Option<string?> option) =>
        parsed.GetValue(option) switch
        {
            null => null,
            "" => throw new PaxtorConfigurationException($"{option.Name} cannot be empty."),
            string text => ByteText.From(text),
        };
}
