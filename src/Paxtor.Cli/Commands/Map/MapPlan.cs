using System.CommandLine;
using System.Runtime.Versioning;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Running;
using Paxtor.Pool.Workers;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Makes a map from the options of <c>paxtor pool map</c>. It changes the job log only if all are right.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class MapPlan : IDisposable
{
    private readonly MapFlags flags;
    private readonly ParseResult parsed;

    /// <exception cref="PaxtorConfigurationException">An option is wrong, or a file cannot be used.</exception>
    public MapPlan(MapFlags flags, ParseResult parsed)
    {
        (this.flags, this.parsed) = (flags, parsed);
        try
        {
            Options = Read();
        }
        catch (Exception e) when (CommandInputs.IsUnreadable(e))
        {
            throw CommandInputs.Unreadable(e);
        }
    }

    public CommandMapOptions Options { get; }

    public void Dispose() => Options.Log?.Dispose();

    private CommandMapOptions Read()
    {
        (PoolOptions? pool, int slots) = Hosts();
        string shell = parsed.GetValue(flags.Shell) ?? CallerShell.Find();
        MapInputs inputs = new(flags, parsed, ShellWords.DialectOf(shell) ?? Dialect.Posix);
        CommandTemplate command = inputs.Command;
        bool mayUseSh = (parsed.GetValue(flags.Shell) ?? CallerShell.Chosen) is null;
        if (
            mayUseSh
            && !parsed.GetValue(flags.Quote)
            && CallerShell.YieldsToSh(shell, ByteText.ToOs(command.Template.Text.Replace(ShellLexer.Hole, 'x')))
        )
            (shell, command) = ("sh", command.ForSh());
        PlaceholderSyntax syntax = inputs.Syntax;
        HaltRule? halt = HaltRule.Parse(parsed.GetValue(flags.Halt) ?? "never");
        Template? tag =
            parsed.GetValue(flags.TagString) is { } text ? new Template(ByteText.Unescape(ByteText.From(text)), syntax)
            : parsed.GetValue(flags.Tag) ? new Template("{}", PlaceholderSyntax.Default)
            : null;
        ResultFiles? results = parsed.GetValue(flags.Results) is { } name ? new ResultFiles(name, syntax) : null;
        TransferredFiles? files = pool is null ? null : Files(syntax);
        Grouping grouping =
            parsed.GetValue(flags.Ungroup) ? Grouping.None
            : parsed.GetValue(flags.LineBuffer) ? Grouping.Lines
            : Grouping.Commands;
        ShellSettings settings = Settings(
            shell,
            isRemote: pool is not null,
            isLive: grouping == Grouping.None && results is null
        );
        TimeSpan delay = parsed.GetValue(flags.Delay) is { } pause
            ? MapValues.Time("--delay", pause, allowsZero: true)
            : TimeSpan.Zero;
        string? log = parsed.GetValue(flags.Log);
        bool failedAgain = parsed.GetValue(flags.ResumeFailed);
        CompletedCommands? completed =
            failedAgain || parsed.GetValue(flags.Resume) ? JobLog.Read(log!, failedAgain) : null;
        Template?[] templates = [inputs.Command.Template, tag, results?.Template, .. files?.Templates ?? []];
        bool counts =
            halt?.IsShare == true || templates.Any(static t => t?.Placeholders.Any(static p => p.NeedsTotal) == true);
        CommandInputs opened = inputs.Open(slots, pool is not null, counts);
        return new CommandMapOptions
        {
            Command = command,
            CommandForSh = mayUseSh && pool is not null ? command.ForSh() : null,
            Inputs = opened,
            Total = counts ? opened.Count!.Value : 0,
            Settings = settings,
            Pool = pool,
            Jobs = slots,
            Delay = delay,
            Completed = completed,
            NamesByNumber = templates[2..]
                .Any(static t => t?.Placeholders.Any(static p => p is { TakesValue: false, IsSlot: false }) == true),
            Halt = halt,
            IsOrdered =
                !parsed.GetValue(flags.AsTheyEnd)
                && (grouping == Grouping.Commands || grouping == Grouping.Lines && parsed.GetValue(flags.KeepsOrder)),
            Grouping = grouping,
            Traces = parsed.GetValue(flags.Trace),
            Tag = tag,
            Results = results,
            Files = files,
            Log = log is null || parsed.GetValue(flags.DryRun) ? null : new JobLog(log, completed),
        };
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
        int? processors = host.Slots ?? (WorkerLocation.IsThisMachine(host.Name) ? Environment.ProcessorCount : null);
        return MapValues.Slots(jobs, processors) is { } slots
            ? host with
            {
                Slots = slots,
                Workers = Math.Min(host.Workers, slots),
            }
            : host;
    }

    private TransferredFiles Files(PlaceholderSyntax syntax)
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

    private ShellSettings Settings(string shell, bool isRemote, bool isLive)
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
