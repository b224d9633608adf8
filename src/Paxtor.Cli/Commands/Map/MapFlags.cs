using System.CommandLine;
using System.CommandLine.Parsing;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;

namespace Paxtor.Cli.Commands;

/// <summary>The options of <c>paxtor pool map</c>, and which of them exclude each other.</summary>
internal sealed class MapFlags
{
    private readonly Command command;

    /// <summary>Adds them to the command.</summary>
    public MapFlags(Command command)
    {
        this.command = command;
        command.Add(Words);
        Jobs = Text(
            "N",
            "The number of concurrent commands per host: 8, +1, -1 or 50%; 0 means 256.",
            "--jobs",
            "-j",
            "-P"
        );
        Delay = Text("time", "Wait this long between the starts of two commands.", "--delay");
        Timeout = Text(
            "time",
            "Terminate a command and its children after this time: 90, 90s, 5m or 1h30m.",
            "--timeout"
        );
        Retries = Number("The maximum number of attempts for a command that fails. Default: 1.", "--retries");
        Halt = Text(
            "rule",
            "Stop early: now,fail=1 terminates all commands at the first failure; soon,success=10% starts no new ones.",
            "--halt"
        );
        Log = Text("file", "Log each completed command to this file; - prints it, and +file appends.", "--joblog");
        Resume = Switch("Skip the commands that are in the job log.", "--resume");
        ResumeFailed = Switch("Skip only the commands that succeeded according to the job log.", "--resume-failed");
        DryRun = Switch("Print the commands instead of running them.", "--dry-run");
        Shell = Text(
            "program",
            "The shell that runs the commands. Default: the one that you call this from.",
            "--shell"
        );

        Files = List("file", "Read inputs from a file.", "--arg-file", "-a");
        Zero = Switch("Inputs are null-terminated, as from find -print0.", "--null", "-0");
        Delimiter = Text("text", @"Inputs end with this text, such as ',' or '\t'.", "--delimiter", "-d");
        Columns = Text(
            "regex",
            "Split inputs on this pattern, for {1}, {2}, …, and trim the columns.",
            "--colsep",
            "-C"
        );
        Trim = Text("n|l|r|lr", "Remove white space on the left or right of each value, or on neither.", "--trim");
        Header = Text(
            ":|N",
            "With ':', the first input names the values, for {name}. With --pipe, repeat N lines.",
            "--header"
        );
        SkipsFirst = Switch("Skip the first input.", "--skip-first-line");
        Link = Switch("Pair the sources instead of combining them. Shorter ones repeat.", "--link", "--xapply");
        SkipsEmpty = Switch("Skip blank inputs.", "--no-run-if-empty", "-r");
        MaxArgs = Number("The number of inputs per command; 0 passes none.", "--max-args", "-n");
        MaxReplaced = Number(
            "Like -n, and repeat the word around {}. With --pipe, records per command.",
            "--max-replace-args",
            "-N"
        );
        MaxLines = Number(
            "Like -N; a line that ends in a blank continues. With --pipe, lines per record.",
            "--max-lines",
            "-L"
        );
        Many = Switch("Give each command as many inputs as fit, and spread the last ones over the slots.", "-m");
        ManyWords = Switch("Like -m, and repeat the word around {} for each input.", "-X");
        Xargs = Switch("Like -m, without spreading.", "--xargs");
        Replacement = Text("text", "Use this placeholder instead of {}.", "-I");
        Plus = Switch("Allow more placeholders.", "--plus");
        Quote = Switch("Pass each word of the command as it is, without shell syntax.", "--quote", "-q");

        Pipe = Switch("Split standard input into blocks, and pass each to a command's standard input.", "--pipe");
        PipePart = Switch("Like --pipe, but faster, for the files of --arg-file or '::::'.", "--pipe-part");
        Block = Text(
            "size",
            "The size of a block. Default: 1M. With --pipe-part, -2 makes two per slot.",
            "--block",
            "--block-size"
        );
        RecordEnd = Text("text", @"Blocks are cut only after this text. Default: '\n'.", "--recend");
        RecordStart = Text("text", "Blocks are cut only before this text.", "--recstart");

        KeepsOrder = Switch(
            "Print output in input order: the default, except with --line-buffer.",
            "--keep-order",
            "-k"
        );
        AsTheyEnd = Switch("Print output in completion order.", "--no-keep-order");
        LineBuffer = Switch("Print each line as soon as it is complete.", "--line-buffer", "--lb");
        Ungroup = Switch("Print output as it comes.", "--ungroup", "-u");
        Tag = Switch("Prefix each output line with the input.", "--tag");
        TagString = Text("text", "Prefix each output line with this text, which may have placeholders.", "--tagstring");
        Verbose = Switch("Print each command before its output.", "-v");
        Trace = Switch("Print each command to standard error before it runs.", "--verbose", "-t");
        Results = Text("name", "Store the output in a directory, or under a name with placeholders.", "--results");

        Hosts.AddTo(command);
        Send = List(
            "file",
            "A file or directory to copy to the command's host, such as {}.",
            "--send",
            "--transferfile",
            "--basefile"
        );
        Fetch = List(
            "pattern",
            "Files to copy back from the command's host, such as {.}.jpg or 'out/*'.",
            "--fetch",
            "--return"
        );
        Transfer = Switch("The same as --send {}.", "--transfer");
        SendAndFetch = List("pattern", "The same as --send {} --fetch pattern.", "--trc");
        Variables = List("names", "Variables that commands on other hosts get, besides exported functions.", "--env");
        // These ask for what is always so.
        foreach (
            string name in (string[])
                ["--bar", "--eta", "--progress", "--cleanup", "--group", "--gnu", "--will-cite", "--no-notice"]
        )
            command.Add(new Option<bool>(name) { Hidden = true });
        GnuOptions.AddValidator(command, Words);
        command.Validators.Add(Check);
    }

    public Argument<string[]> Words { get; } = ProgramArgument.Create(ArgumentArity.ZeroOrMore);
    public HostOptions Hosts { get; } = new();
    public Option<string?> Jobs { get; }
    public Option<string?> Delay { get; }
    public Option<string?> Timeout { get; }
    public Option<int?> Retries { get; }
    public Option<string?> Halt { get; }
    public Option<string?> Log { get; }
    public Option<bool> Resume { get; }
    public Option<bool> ResumeFailed { get; }
    public Option<bool> DryRun { get; }
    public Option<string?> Shell { get; }
    public Option<string[]> Files { get; }
    public Option<bool> Zero { get; }
    public Option<string?> Delimiter { get; }
    public Option<string?> Columns { get; }
    public Option<string?> Trim { get; }
    public Option<string?> Header { get; }
    public Option<bool> SkipsFirst { get; }
    public Option<bool> Link { get; }
    public Option<bool> SkipsEmpty { get; }
    public Option<int?> MaxArgs { get; }
    public Option<int?> MaxReplaced { get; }
    public Option<int?> MaxLines { get; }
    public Option<bool> Many { get; }
    public Option<bool> ManyWords { get; }
    public Option<bool> Xargs { get; }
    public Option<string?> Replacement { get; }
    public Option<bool> Plus { get; }
    public Option<bool> Quote { get; }
    public Option<bool> Pipe { get; }
    public Option<bool> PipePart { get; }
    public Option<string?> Block { get; }
    public Option<string?> RecordEnd { get; }
    public Option<string?> RecordStart { get; }
    public Option<bool> KeepsOrder { get; }
    public Option<bool> AsTheyEnd { get; }
    public Option<bool> LineBuffer { get; }
    public Option<bool> Ungroup { get; }
    public Option<bool> Tag { get; }
    public Option<string?> TagString { get; }
    public Option<bool> Verbose { get; }
    public Option<bool> Trace { get; }
    public Option<string?> Results { get; }
    public Option<string[]> Send { get; }
    public Option<string[]> Fetch { get; }
    public Option<bool> Transfer { get; }
    public Option<string[]> SendAndFetch { get; }
    public Option<string[]> Variables { get; }

    private void Check(CommandResult parsed)
    {
        if (!Has(Log) && (parsed.GetValue(Resume) || parsed.GetValue(ResumeFailed)))
            parsed.AddError("--resume requires the job log of the first run: --joblog FILE.");
        if (parsed.GetResult(Retries)?.Tokens is [{ Value: ['0'] or ['-', ..] }])
            parsed.AddError("--retries must be at least 1. To retry without end, give a large number.");
        foreach (Option count in (Option[])[MaxArgs, MaxReplaced, MaxLines])
        {
            if (parsed.GetResult(count)?.Tokens is [{ Value: ['-', ..] }])
                parsed.AddError($"{count.Name} cannot be negative.");
        }

        foreach (Option option in (Option[])[Block, RecordEnd, RecordStart])
        {
            if (Has(option) && !Has(Pipe) && !Has(PipePart))
                parsed.AddError($"{option.Name} requires --pipe or --pipe-part.");
        }

        Option[] ofLists = [Zero, Delimiter, Columns, Trim, Link, SkipsFirst, Many, ManyWords, Xargs];
        Exclude(Pipe, ofLists);
        Exclude(PipePart, [.. ofLists, MaxArgs, MaxReplaced, MaxLines]);
        Exclude(MaxArgs, MaxReplaced);
        Exclude(Zero, Delimiter);
        Exclude(Ungroup, LineBuffer, Tag, TagString);
        if (!Has(Pipe))
            Exclude(MaxLines, MaxArgs, MaxReplaced);

        bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };

        void Exclude(Option one, params Option[] others)
        {
            if (Has(one) && Array.Find(others, Has) is { } other)
                parsed.AddError(
                    $"{one.Name} and {other.Name} cannot be combined."
                        + (one == Ungroup ? " Use --line-buffer instead of -u." : "")
                );
        }
    }

    private Option<bool> Switch(string description, params string[] names) => Add<bool>(null, description, names);

    private Option<int?> Number(string description, params string[] names) => Add<int?>("N", description, names);

    private Option<string?> Text(string value, string description, params string[] names) =>
        Add<string?>(value, description, names);

    private Option<string[]> List(string value, string description, params string[] names) =>
        Add<string[]>(value, description + " Can be repeated.", names);

    private Option<T> Add<T>(string? value, string description, string[] names)
    {
        Option<T> option = new(names[0], names[1..]) { Description = description, HelpName = value };
        command.Add(option);
        return option;
    }
}
