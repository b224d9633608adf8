using System.CommandLine;
using System.Runtime.Versioning;
using Paxtor.Cli.Pools;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;
using Paxtor.Pool.Workers;

namespace Paxtor.Cli.Commands;

/// <summary>
/// What <c>paxtor pool map</c> runs, and how. Reading it changes the job log only if all options are right.
/// </summary>
[UnsupportedOSPlatform("windows")]
internal sealed class MapPlan : IDisposable
{
    private readonly MapFlags flags;
    private readonly ParseResult parsed;

    /// <exception cref="PaxtorConfigurationException">An option is wrong, or a file cannot be used.</exception>
    public static MapPlan Read(MapFlags flags, ParseResult parsed)
    {
        try
        {
            return new MapPlan(flags, parsed);
        }
        catch (Exception e) when (CommandInputs.IsUnreadable(e))
        {
            throw CommandInputs.Unreadable(e);
        }
    }

    private MapPlan(MapFlags flags, ParseResult parsed)
    {
        (this.flags, this.parsed) = (flags, parsed);
        (Pool, Jobs) = Hosts();
        string shell = parsed.GetValue(flags.Shell) ?? CallerShell.Find();
        MapInputs inputs = new(flags, parsed, ShellWords.DialectOf(shell) ?? Dialect.Posix);
        Command = inputs.Command;
        bool mayUseSh = (parsed.GetValue(flags.Shell) ?? CallerShell.Chosen) is null;
        if (
            mayUseSh
            && !parsed.GetValue(flags.Quote)
            && CallerShell.YieldsToSh(shell, ByteText.ToOs(Command.Template.Text.Replace(ShellLexer.Hole, 'x')))
        )
            (shell, Command) = ("sh", Command.ForSh());
        PlaceholderSyntax syntax = inputs.Syntax;
        Halt = HaltRule.Parse(parsed.GetValue(flags.Halt) ?? "never");
        Tag =
            parsed.GetValue(flags.TagString) is { } text ? new Template(ByteText.Unescape(ByteText.From(text)), syntax)
            : parsed.GetValue(flags.Tag) ? new Template("{}", PlaceholderSyntax.Default)
            : null;
        Results = parsed.GetValue(flags.Results) is { } name ? new ResultFiles(name, syntax) : null;
        Files = Pool is null ? null : ReadFiles(syntax);
        Grouping =
            parsed.GetValue(flags.Ungroup) ? Grouping.None
            : parsed.GetValue(flags.LineBuffer) ? Grouping.Lines
            : Grouping.Commands;
        Settings = ReadSettings(
            shell,
            isRemote: Pool is not null,
            isLive: Grouping == Grouping.None && Results is null
        );
        Delay = parsed.GetValue(flags.Delay) is { } pause
            ? MapValues.Time("--delay", pause, allowsZero: true)
            : TimeSpan.Zero;
        string? log = parsed.GetValue(flags.Log);
        bool failedAgain = parsed.GetValue(flags.ResumeFailed);
        Completed = failedAgain || parsed.GetValue(flags.Resume) ? JobLog.Read(log!, failedAgain) : null;
        Template?[] templates = [inputs.Command.Template, Tag, Results?.Template, .. Files?.Templates ?? []];
        bool counts =
            Halt?.IsShare == true || templates.Any(static t => t?.Placeholders.Any(static p => p.NeedsTotal) == true);
        Inputs = inputs.Open(Jobs, Pool is not null, counts);
        Total = counts ? Inputs.Count!.Value : 0;
        CommandForSh = mayUseSh && Pool is not null ? Command.ForSh() : null;
        NamesByNumber = templates[2..]
            .Any(static t => t?.Placeholders.Any(static p => p is { TakesValue: false, IsSlot: false }) == true);
        IsOrdered =
            !parsed.GetValue(flags.AsTheyEnd)
            && (Grouping == Grouping.Commands || Grouping == Grouping.Lines && parsed.GetValue(flags.KeepsOrder));
        Traces = parsed.GetValue(flags.Trace);
        Log = log is null || parsed.GetValue(flags.DryRun) ? null : new JobLog(log, Completed);
    }

    public CommandTemplate Command { get; }

    /// <summary>The command for hosts that lack the shell. Null if sh must not stand in for it.</summary>
    public CommandTemplate? CommandForSh { get; }

    public CommandInputs Inputs { get; }

    /// <summary>The number of inputs, if a placeholder needs it.</summary>
    public int Total { get; }

    public ShellSettings Settings { get; }

    /// <summary>The pool. Null for this machine, without one.</summary>
    public PoolOptions? Pool { get; }

    /// <summary>How many commands run at the same time, on all hosts together as far as that is known.</summary>
    public int Jobs { get; }

    /// <summary>The least time between the starts of two commands.</summary>
    public TimeSpan Delay { get; }

    public JobLog? Log { get; }

    /// <summary>The commands that need not run again.</summary>
    public CompletedCommands? Completed { get; }

    /// <summary>Whether <c>{#}</c> names the files of a command, so that an equal one cannot stand in for it.</summary>
    public bool NamesByNumber { get; }

    public HaltRule? Halt { get; }

    public bool IsOrdered { get; }

    public Grouping Grouping { get; }

    /// <summary>Whether each command is shown on standard error before it runs.</summary>
    public bool Traces { get; }

    public Template? Tag { get; }

    public ResultFiles? Results { get; }

    /// <summary>The files for other hosts. Null without a pool.</summary>
    public TransferredFiles? Files { get; }

    public void Dispose() => Log?.Dispose();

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
