using System.CommandLine;
using System.Runtime.Versioning;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Pool.Hosts;
using Paxtor.Transport;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Reads the <see cref="MapPlan"/> from the command line. It changes the job log only if all options are right.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class MapPlanReader(MapFlags flags, ParseResult parsed)
{
    /// <summary>Whether sh may stand in for the caller's shell, since the user has not chosen one.</summary>
    private bool MayUseSh => (parsed.GetValue(flags.Shell) ?? CallerShell.Chosen) is null;

    /// <exception cref="PaxtorConfigurationException">An option is wrong, or a file cannot be used.</exception>
    public MapPlan Read()
    {
        try
        {
            return ReadPlan();
        }
        catch (Exception e) when (CommandInputs.IsUnreadable(e))
        {
            throw CommandInputs.Unreadable(e);
        }
    }

    private MapPlan ReadPlan()
    {
        (PoolOptions? pool, int jobs) = Hosts();
        bool isRemote = pool is not null;
        string shell = parsed.GetValue(flags.Shell) ?? CallerShell.Find();
        MapInputReader inputReader = new(flags, parsed, ShellWords.DialectOf(shell) ?? Dialect.Posix);
        CommandTemplate command = inputReader.Command;
        if (YieldsToSh(shell, command))
        {
            shell = "sh";
            command = command.ForSh();
        }

        PlaceholderSyntax syntax = inputReader.Syntax;
        HaltRule? halt = HaltRule.Parse(parsed.GetValue(flags.Halt) ?? "never");
        Template? tag = ReadTag(syntax);
        ResultFiles? results = ReadResults(syntax);
        TransferredFiles? files = isRemote ? ReadFiles(syntax) : null;
        Grouping grouping = ReadGrouping();
        ShellSettings settings = ReadSettings(shell, isRemote, isLive: grouping == Grouping.None && results is null);
        TimeSpan delay = ReadDelay();
        CompletedCommands? completed = ReadCompleted();

        Template?[] fileNames = [results?.Template, .. files?.Templates ?? []];
        Template?[] templates = [inputReader.Command.Template, tag, .. fileNames];
        bool counts = halt?.IsShare == true || HasPlaceholder(templates, static p => p.NeedsTotal);
        CommandInputs inputs = inputReader.Open(jobs, isRemote, counts);
        return new MapPlan
        {
            Command = command,
            CommandForSh = isRemote && MayUseSh ? command.ForSh() : null,
            Inputs = inputs,
            Total = counts ? inputs.Count!.Value : 0,
            Settings = settings,
            Pool = pool,
            Jobs = jobs,
            Delay = delay,
            Completed = completed,
            NamesByNumber = HasPlaceholder(fileNames, static p => !p.TakesValue && !p.IsSlot),
            Halt = halt,
            IsOrdered = IsOrdered(grouping),
            Grouping = grouping,
            Traces = parsed.GetValue(flags.Trace),
            Tag = tag,
            Results = results,
            Files = files,
            // Last, since opening the log writes to it.
            Log = OpenLog(completed),
        };
    }

    private static bool HasPlaceholder(Template?[] templates, Func<Placeholder, bool> matches) =>
        templates.Any(template => template is not null && template.Placeholders.Any(matches));

    private bool YieldsToSh(string shell, CommandTemplate command) =>
        MayUseSh
        && !parsed.GetValue(flags.Quote)
        && CallerShell.YieldsToSh(shell, ByteText.ToOs(command.Template.Text.Replace(ShellLexer.Hole, 'x')));

    private Template? ReadTag(PlaceholderSyntax syntax)
    {
        string? text = parsed.GetValue(flags.TagString);
        if (text is not null)
            return new Template(ByteText.Unescape(ByteText.From(text)), syntax);
        return parsed.GetValue(flags.Tag) ? new Template("{}", PlaceholderSyntax.Default) : null;
    }

    private ResultFiles? ReadResults(PlaceholderSyntax syntax)
    {
        string? name = parsed.GetValue(flags.Results);
        return name is null ? null : new ResultFiles(name, syntax);
    }

    private Grouping ReadGrouping()
    {
        if (parsed.GetValue(flags.Ungroup))
            return Grouping.None;
        return parsed.GetValue(flags.LineBuffer) ? Grouping.Lines : Grouping.Commands;
    }

    private bool IsOrdered(Grouping grouping)
    {
        if (parsed.GetValue(flags.AsTheyEnd) || grouping == Grouping.None)
            return false;
        return grouping == Grouping.Commands || parsed.GetValue(flags.KeepsOrder);
    }

    private TimeSpan ReadDelay()
    {
        string? text = parsed.GetValue(flags.Delay);
        return text is null ? TimeSpan.Zero : MapValues.Time("--delay", text, allowsZero: true);
    }

    private CompletedCommands? ReadCompleted()
    {
        bool failedAgain = parsed.GetValue(flags.ResumeFailed);
        if (!failedAgain && !parsed.GetValue(flags.Resume))
            return null;
        return JobLog.Read(parsed.GetValue(flags.Log)!, failedAgain);
    }

    private JobLog? OpenLog(CompletedCommands? completed)
    {
        string? path = parsed.GetValue(flags.Log);
        return path is null || parsed.GetValue(flags.DryRun) ? null : new JobLog(path, completed);
    }

    /// <summary>Returns the pool, if one is needed, and the number of slots on all hosts.</summary>
    private (PoolOptions? Pool, int Slots) Hosts()
    {
        string? jobs = parsed.GetValue(flags.Jobs);
        int here = Environment.ProcessorCount;
        if (flags.Hosts.AreNamed(parsed))
        {
            PoolOptions pool = new() { Name = PoolMapCommand.Name };
            flags.Hosts.Apply(parsed, pool);
            if (!flags.Hosts.IsOnlyHere(parsed))
            {
                pool.Hosts = jobs is null ? pool.Hosts : [.. CheckedHosts(pool).Select(host => WithJobs(host, jobs))];
                return (pool, pool.Hosts!.Sum(host => host.Slots ?? here));
            }

            here = pool.Hosts!.Sum(host => host.Slots ?? here);
        }

        if (!parsed.GetValue(flags.DryRun))
            CommandPlatform.RequireLinuxWithShell();
        int wanted = jobs is null ? here : MapValues.Slots(jobs, here)!.Value;
        int slots = Math.Min(wanted, ShellSlot.MaxCount);
        if (slots < wanted && jobs != "0")
            Output.Warn(
                $"running {slots} commands at a time instead of {wanted}, because of the limit of open files. "
                    + "Raise it with ulimit -n."
            );
        return (null, slots);
    }

    /// <summary>Joins the lines of a host that is named twice, since <c>--jobs</c> counts for the whole host.</summary>
    private static IReadOnlyList<PoolHost> CheckedHosts(PoolOptions pool)
    {
        try
        {
            return HostList.Check(pool.Hosts!);
        }
        catch (PoolException e)
        {
            throw new PaxtorConfigurationException(e.Message, e);
        }
    }

    /// <summary>
    /// As with GNU parallel, the number of a host says how many processors it has, and <c>--jobs</c> wins.
    /// </summary>
    private static PoolHost WithJobs(PoolHost host, string jobs)
    {
        int? processors = host.Slots ?? (ThisMachine.HasName(host.Name) ? Environment.ProcessorCount : null);
        return MapValues.Slots(jobs, processors) is { } slots
            ? host with
            {
                Slots = slots,
                Workers = Math.Min(host.Workers, slots),
            }
            : host;
    }

    private TransferredFiles ReadFiles(PlaceholderSyntax syntax)
    {
        string[] both = parsed.GetValue(flags.SendAndFetch) ?? [];
        string[] input =
            both.Length > 0 || parsed.GetValue(flags.Transfer) ? [parsed.GetValue(flags.Replacement) ?? "{}"] : [];
        return new TransferredFiles(
            [.. parsed.GetValue(flags.Send) ?? [], .. input],
            [.. parsed.GetValue(flags.Fetch) ?? [], .. both],
            syntax
        );
    }

    private ShellSettings ReadSettings(string shell, bool isRemote, bool isLive)
    {
        string[] names = [.. (parsed.GetValue(flags.Variables) ?? []).SelectMany(MapValues.Names)];
        TimeSpan? timeout = parsed.GetValue(flags.Timeout) is { } limit
            ? MapValues.Time("--timeout", limit, allowsZero: false)
            : null;
        return new ShellSettings(shell, timeout, parsed.GetValue(flags.Retries) ?? 1)
        {
            IsVerbose = parsed.GetValue(flags.Verbose),
            SharesTerminal = isLive && !isRemote && !Console.IsOutputRedirected && !Console.IsErrorRedirected,
            Variables = isRemote
                ? CallerShell
                    .Variables(name => CallerShell.IsFunction(name) || names.Contains(name))
                    .ToDictionary(
                        static v => ByteText.From(v.Key),
                        static v => ByteText.From(v.Value),
                        StringComparer.Ordinal
                    )
                : [],
        };
    }
}
