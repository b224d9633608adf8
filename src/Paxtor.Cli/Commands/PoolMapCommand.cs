using System.CommandLine;
using System.Globalization;
using System.Text.RegularExpressions;
using Paxtor.Cli.Pools;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor pool map</c>: runs a command for each input, as GNU parallel does.</summary>
internal static partial class PoolMapCommand
{
    /// <summary>The command's name.</summary>
    public const string Name = "map";

    /// <summary>The number of commands at a time with <c>--jobs 0</c>.</summary>
    private const int MaxSlots = 256;

    private const string Description = """
        Runs a command for each input, on this machine or on the hosts in a hosts file.

        The inputs are the lines of standard input, the values after ':::', or the lines of the files after '::::'.
        Output is printed in input order. Most options match those of GNU parallel.

        {}   the input, quoted; appended by default          {/}  a/b.txt -> b.txt     {#}  the input's number
        {.}  a/b.txt -> a/b                                  {//} a/b.txt -> a         {%}  the slot's number
        {1}  the value of the first source or column         {/.} a/b.txt -> b         {2.} and so on

        Exit codes: 0 all commands succeeded; 1 some failed; 64 usage error; 74 all hosts were lost; 78 invalid
        configuration, or no usable host; 130 interrupted; 141 the output pipe was closed.

        Examples:
          ls *.png | paxtor pool map convert {} {.}.jpg
          paxtor pool map --joblog log --resume ./train.sh {1} {2} ::: 1 2 3 ::: slow fast
          paxtor pool map --host a.example --host b.example --send {} --fetch {}.gz gzip {} ::: *.log
        """;

    public static Command Create()
    {
        Argument<string[]> words = CommandWords.Argument(ArgumentArity.ZeroOrMore);
        HostOptions hosts = new();
        Option<string?> jobs = Text(
            "The number of concurrent commands per host: 8, +1, -1 or 50%; 0 means 256.",
            "N",
            "--jobs",
            "-j",
            "-P"
        );
        Option<int?> retries = new("--retries")
        {
            Description = "The maximum number of attempts for a command that fails. Default: 1.",
            HelpName = "N",
        };
        Option<string?> timeout = Text(
            "Terminate a command and its children after this time: 90, 90s, 5m or 2h.",
            "time",
            "--timeout"
        );
        Option<string?> log = Text("Log each completed command to this file.", "file", "--joblog");
        Option<bool> resume = new("--resume") { Description = "Skip the commands that are in the job log." };
        Option<bool> resumeFailed = new("--resume-failed")
        {
            Description = "Skip only the commands that succeeded according to the job log.",
        };
        Option<string?> halt = new("--halt")
        {
            Description =
                "Stop early: now,fail=1 terminates all commands at the first failure; "
                + "soon,fail=10% starts no new ones.",
            HelpName = "rule",
        };
        Option<bool> tag = new("--tag") { Description = "Prefix each output line with the input." };
        Option<bool> dryRun = new("--dry-run") { Description = "Print the commands instead of running them." };
        Option<bool> asTheyEnd = new("--no-keep-order") { Description = "Print output in completion order." };
        Option<string[]> files = new("--arg-file", "-a")
        {
            Description = "Read inputs from a file.",
            HelpName = "file",
        };
        Option<bool> zero = new("--null", "-0") { Description = "Inputs are null-terminated, as from find -print0." };
        Option<string?> columns = Text("Split inputs on this pattern, for {1}, {2}, …", "regex", "--colsep", "-C");
        Option<int?> together = new("--max-args", "-n", "-N")
        {
            Description = "The number of inputs per command. Default: 1.",
            HelpName = "N",
        };
        Option<string[]> send = new("--send", "--transferfile")
        {
            Description = "A file to copy to the command's host, such as {}. Can be repeated.",
            HelpName = "file",
        };
        Option<string[]> fetch = new("--fetch", "--return")
        {
            Description = "Files to copy back from the command's host, such as {.}.jpg or 'out/*'. Can be repeated.",
            HelpName = "pattern",
        };
        Option<string?> shell = new("--shell")
        {
            Description = "The shell that runs the commands. Default: sh.",
            HelpName = "program",
        };
        Command command = new(Name, Description)
        {
            words,
            jobs,
            retries,
            timeout,
            log,
            resume,
            resumeFailed,
            halt,
            tag,
            dryRun,
            asTheyEnd,
            files,
            zero,
            columns,
            together,
            send,
            fetch,
            shell,
        };
        hosts.AddTo(command);
        // Always so here.
        foreach (string name in (string[])["--keep-order", "--bar", "--eta", "--progress", "--cleanup"])
            command.Add(new Option<bool>(name, name == "--keep-order" ? ["-k"] : []) { Hidden = true });
        CommandWords.Check(command, words);
        command.Validators.Add(parsed =>
        {
            if (parsed.GetValue(log) is null && (parsed.GetValue(resume) || parsed.GetValue(resumeFailed)))
                parsed.AddError("--resume requires the job log of the first run: --joblog FILE.");
            if (parsed.GetValue(retries) < 1 || parsed.GetValue(together) < 1)
                parsed.AddError("--retries and --max-args must be at least 1.");
        });
        command.SetAction(
            (parsed, cancellationToken) =>
                CommandErrors.RunAsync(async () =>
                {
                    if (OperatingSystem.IsWindows())
                        throw new PaxtorConfigurationException(
                            "Commands require a POSIX shell: run this on Linux, or in the Windows Subsystem for Linux."
                        );
                    string? perHost = parsed.GetValue(jobs);
                    PoolOptions? pool = hosts.AreNamed(parsed) ? new PoolOptions { Name = Name } : null;
                    if (pool is not null)
                    {
                        hosts.Apply(parsed, pool);
                        if (perHost is not null)
                            pool.Hosts =
                            [
                                .. pool.Hosts!.Select(h => h with { Slots = h.Slots ?? SlotsOf(perHost, null) }),
                            ];
                    }

                    HaltRule? rule = HaltRule.Parse(parsed.GetValue(halt) ?? "never");
                    using CommandInputs inputs = CommandInputs.Open(
                        parsed.GetValue(words) ?? [],
                        parsed.GetValue(files) ?? [],
                        new InputOptions(
                            parsed.GetValue(zero) ? (byte)0 : (byte)'\n',
                            parsed.GetValue(columns) is { } expression ? RegexOf(expression) : null,
                            parsed.GetValue(together) ?? 1
                        ),
                        out IReadOnlyList<string> template
                    );
                    bool goesOn = parsed.GetValue(resume) || parsed.GetValue(resumeFailed);
                    using JobLog? joblog =
                        parsed.GetValue(log) is { } path && (goesOn || !parsed.GetValue(dryRun))
                            ? new JobLog(path, goesOn, parsed.GetValue(resumeFailed))
                            : null;
                    CommandMapOptions options = new()
                    {
                        Command = CommandTemplate.Command(template),
                        Inputs = inputs,
                        Settings = new ShellSettings(
                            parsed.GetValue(shell) ?? "sh",
                            parsed.GetValue(timeout) is { } limit ? TimeOf(limit) : null,
                            parsed.GetValue(retries) ?? 1,
                            Environment.CurrentDirectory
                        ),
                        Pool = pool,
                        Jobs = perHost is null
                            ? Environment.ProcessorCount
                            : SlotsOf(perHost, Environment.ProcessorCount),
                        Log = joblog,
                        Halt = rule,
                        IsOrdered = !parsed.GetValue(asTheyEnd),
                        IsTagged = parsed.GetValue(tag),
                        Send = parsed.GetValue(send) ?? [],
                        Fetch = parsed.GetValue(fetch) ?? [],
                    };
                    using CommandMap map = new(options, cancellationToken);
                    if (!parsed.GetValue(dryRun))
                        return await map.RunAsync(cancellationToken).ConfigureAwait(false);
                    map.PrintCommands();
                    return ExitCodes.Ok;
                })
        );
        return command;
    }

    private static Option<string?> Text(string description, string value, string name, params string[] aliases) =>
        new(name, aliases) { Description = description, HelpName = value };

    /// <summary>Reads a number of slots. All but a plain number depend on the processors.</summary>
    private static int SlotsOf(string text, int? processors)
    {
        if (Slots().Match(text) is not { Success: true } match)
            throw new PaxtorConfigurationException($"--jobs is '{text}'; expected a number such as 8, +1, -1 or 50%.");
        int number = int.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture);
        string kind = match.Groups["sign"].Value + match.Groups["share"].Value;
        if (kind.Length > 0 && processors is null)
            throw new PaxtorConfigurationException(
                $"--jobs {text} is supported only on this machine. For other hosts, specify a plain number, or add "
                    + "one after each host in the hosts file."
            );
        int slots = kind switch
        {
            "" => number == 0 ? MaxSlots : number,
            "+" => processors!.Value + number,
            "-" => processors!.Value - number,
            "%" => processors!.Value * number / 100,
            _ => throw new PaxtorConfigurationException(
                $"--jobs is '{text}'; expected a number such as 8, +1, -1 or 50%."
            ),
        };
        return Math.Max(1, slots);
    }

    private static TimeSpan TimeOf(string text)
    {
        if (Time().Match(text) is { Success: true } match)
        {
            double number = double.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture);
            double seconds = match.Groups["unit"].Value switch
            {
                "d" => number * 86_400,
                "h" => number * 3_600,
                "m" => number * 60,
                _ => number,
            };
            if (seconds is > 0 and < 40 * 86_400)
                return TimeSpan.FromSeconds(seconds);
        }

        throw new PaxtorConfigurationException(
            $"--timeout is '{text}'; expected a time up to 40 days, such as 90, 5m or 2h."
        );
    }

    private static Regex RegexOf(string text)
    {
        try
        {
            return new Regex(ByteText.From(text), RegexOptions.CultureInvariant);
        }
        catch (ArgumentException e)
        {
            throw new PaxtorConfigurationException($"--colsep is not a valid regular expression: {e.Message}", e);
        }
    }

    [GeneratedRegex(@"\A(?<sign>[+-])?(?<number>[0-9]{1,6})(?<share>%)?\z")]
    private static partial Regex Slots();

    [GeneratedRegex(@"\A(?<number>[0-9]{1,9}(\.[0-9]{1,9})?)(?<unit>[smhd])?\z")]
    private static partial Regex Time();
}
