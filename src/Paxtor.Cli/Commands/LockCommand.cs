using System.CommandLine;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Text;
using Paxtor.Locks;
using Paxtor.Node;
using Paxtor.Store;

namespace Paxtor.Cli.Commands;

/// <summary><c>paxtor lock KEY -- COMMAND</c>: runs a command while holding a cluster-wide lock.</summary>
internal static class LockCommand
{
    /// <summary>The environment variable with the command's fencing token.</summary>
    public const string TokenVariable = "PAXTOR_TOKEN";

    /// <summary>The environment variable with the key of the lock.</summary>
    public const string KeyVariable = "PAXTOR_KEY";

    /// <summary>The command's name.</summary>
    public const string Name = "lock";

    // The options that LockWords treats specially.
    public const string Key = "--key";
    public const string Line = "--command";
    public const string NoWait = "--no-wait";
    public const string Timeout = "--timeout";
    public const string Shared = "--shared";
    public const string Exclusive = "--exclusive";
    public const string ConflictExitCode = "--conflict-exit-code";

    private const string Description = """
        Runs a command while holding a distributed lock.

        The command receives its fencing token in PAXTOR_TOKEN. If the lock is lost, the command is terminated. On
        Linux, the command and all processes that it started have exited before another node can acquire the lock, even
        if paxtor is killed or suspended. Background processes that outlive the command are terminated, so start
        daemons through a service manager. Raise --session-margin if the command needs longer to clean up.

        The options of flock(1) work, and '--' is optional: paxtor's options end at the first word after the key. -n is
        --no-wait, unless a node name such as web@host follows: then it is --name, and needs a key and '--' after it.
        Give a key that looks like an option as --key=KEY.

        Exit codes: the command's own (128 + n if it was killed by signal n); 64 usage error; 69 no quorum, also at the
        timeout; 75 another owner holds the lock; 77 access denied for this credential; 78 invalid configuration; 79 the
        lock was lost and the command was terminated; 126 the command cannot be executed; 127 the command was not found.

        Examples:
          paxtor lock nightly-report --no-wait -- ./report.sh --all
          paxtor lock -w 30 backup -c 'pg_dump shop | gzip > shop.gz'
          paxtor lock nightly-report --engine etcd --endpoints https://10.0.0.1:2379 -- ./report.sh
          paxtor lock nightly-report --engine postgres --connection-string 'Host=db;Database=shop' -- ./report.sh
        """;

    /// <summary>
    /// How long the command waits for <see cref="WarnOfTwinAsync"/>, which reads while the lock is requested.
    /// </summary>
    private static readonly TimeSpan MaxWarningDelay = TimeSpan.FromMilliseconds(200);

    public static Command Create()
    {
        ClusterOptions cluster = new();
        EngineOptions engine = new();
        Argument<string> key = new("key")
        {
            Description = "The lock key. It is always a string, even 42.",
            HelpName = "KEY",
        };
        Argument<string[]> command = new(CommandWords.Name)
        {
            Description = "The command and its arguments, after '--'.",
            Arity = ArgumentArity.OneOrMore,
            HelpName = "-- COMMAND",
        };
        Option<bool> noWait = new(NoWait, "--nonblock", "--nonblocking", "--nb")
        {
            Description = "Also -n. Do not wait: exit with code 75 if the lock is held, or 69 without a quorum.",
        };
        Option<double?> timeout = new(Timeout, "-t", "-w", "--wait")
        {
            Description = "Wait at most this many seconds, then exit with code 75, or 69 without a quorum.",
            HelpName = "seconds",
            CustomParser = ClusterOptions.ParseSeconds,
        };
        Option<int?> conflict = new(ConflictExitCode, "-E")
        {
            Description = "The exit code to use instead of 75, from 0 to 255. With 0, no message is printed.",
            HelpName = "code",
        };
        Option<bool> shared = new(Shared, "-s") { Description = "Take a shared lock, which others may hold too." };
        Option<bool> exclusive = new(Exclusive, "-x", "-e") { Description = "Take an exclusive lock (the default)." };
        Option<string> line = new(Line, "-c")
        {
            Description = "Run this line with $SHELL, or /bin/sh, instead of COMMAND.",
            HelpName = "line",
        };
        Option<string> anyKey = new(Key) { Description = "The key, instead of KEY.", HelpName = "key" };
        Option<bool> close = new("--close", "-o") { Description = "No effect: the command inherits no lock." };
        Option<NoQuorum> noQuorum = new("--no-quorum")
        {
            Description =
                "What to do without a quorum: 'retry' until the timeout; 'fail' or 'return' exit with code 69 within "
                + "2 s, 'return' silently. Default: retry; fail with --no-wait.",
            HelpName = "retry|fail|return",
        };
        Option<LogLevel> log = Logging.Option(LogLevel.Warning);
        Command result = new(Name, Description)
        {
            key,
            command,
            noWait,
            timeout,
            conflict,
            shared,
            exclusive,
            line,
            anyKey,
            close,
            noQuorum,
            log,
        };
        cluster.AddTo(result);
        engine.AddTo(result);
        conflict.Validators.Add(static given =>
        {
            if (given.Tokens is [var code] && !byte.TryParse(code.Value, CultureInfo.InvariantCulture, out _))
                given.AddError($"{ConflictExitCode} is '{code.Value}'; expected an exit code from 0 to 255.");
        });
        result.Validators.Add(parsed =>
        {
            // LockWords has replaced those on the command line.
            if (parsed.GetResult(line) is not null || parsed.GetResult(anyKey) is not null)
                parsed.AddError($"{Line} and {Key} cannot be in a response file.");
            if (parsed.GetValue(noWait) && parsed.GetResult(timeout) is not null)
                parsed.AddError("--no-wait and --timeout cannot be combined: --no-wait does not wait at all.");
        });
        CommandErrors.SetAction(result, async (parsed, cancellationToken) =>
        {
            LockOptions options = new()
            {
                // The node then frees the lock only after the handle is disposed, when the command is gone.
                OnLost = OperatingSystem.IsLinux() ? OnLost.FailFast : OnLost.Fence,
                Block = !parsed.GetValue(noWait),
                Mode = parsed.GetValue(shared) && !parsed.GetValue(exclusive) ? LockMode.Shared : LockMode.Exclusive,
                NoQuorum =
                    parsed.GetValue(noWait) && parsed.GetResult(noQuorum) is null
                        ? NoQuorum.Fail
                        : parsed.GetValue(noQuorum),
                Timeout = parsed.GetValue(timeout) is { } seconds ? ClusterOptions.Seconds(Timeout, seconds) : null,
            };
            using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
            PaxtorOptions node = cluster.Read(parsed);
            engine.Apply(parsed, node, ClusterUse.Creates);
            return await RunAsync(
                    node,
                    parsed.GetRequiredValue(key),
                    NamedProgram.Locate(parsed.GetRequiredValue(command)),
                    options,
                    parsed.GetValue(conflict) ?? ExitCodes.Busy,
                    logging,
                    cancellationToken
                )
                .ConfigureAwait(false);
        });
        return result;
    }

    /// <summary>Whether a long option is flock's, and has this name for that reason alone.</summary>
    public static bool IsOfFlock(string name) =>
        name
            is "--nonblock"
                or "--nonblocking"
                or "--nb"
                or "--wait"
                or "--close"
                or Line
                or Shared
                or Exclusive
                or ConflictExitCode;

    private static async Task<int> RunAsync(
        PaxtorOptions node,
        string key,
        string[] command,
        LockOptions options,
        int conflictCode,
        ILoggerFactory logging,
        CancellationToken cancellationToken
    )
    {
        TaskCompletionSource<Exception> fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        // By default, this process would end, and the command would go on. Instead the lock is lost, and the command is
        // ended.
        node.OnFatal = e => fatal.TrySetResult(e);
        // The guard boots while the node connects.
        using CommandGuard? guard = OperatingSystem.IsLinux() ? new CommandGuard() : null;
        PaxtorNode started = await PaxtorNode.StartAsync(node, logging, cancellationToken).ConfigureAwait(false);
        await using (started.ConfigureAwait(false))
        {
            LockResult answer;
            Task warned;
            try
            {
                Task<LockResult> asked = node.Engine is PostgresEngine postgres
                    ? AskPastCrashesAsync(started, postgres, key, options, cancellationToken)
                    : AskAsync(started, key, options, cancellationToken);
                warned = WarnOfTwinAsync(started, key);
                // A node that cannot go on may never reply.
                if (await Task.WhenAny(asked, fatal.Task).ConfigureAwait(false) == fatal.Task)
                    return Output.Fail(
                        ExitCodes.Fatal,
                        $"fatal node error: {(await fatal.Task.ConfigureAwait(false)).Message}"
                    );
                answer = await asked.ConfigureAwait(false);
            }
            catch (TimeoutException e)
            {
                string message =
                    $"'{VisibleText.Line(key)}' could not be locked within "
                    + $"{options.Timeout!.Value.TotalSeconds.ToString(CultureInfo.InvariantCulture)} s";
                return e.InnerException is not QuorumUnavailableException
                        ? Conflict($"{message}. {e.Data[LockRivals.DataKey]}")
                    : options.NoQuorum == NoQuorum.Return ? ExitCodes.NoQuorum
                    : Output.Fail(
                        ExitCodes.NoQuorum,
                        $"{message}: {e.Data[StoreObstacle.DataKey] ?? "there is no quorum"}"
                    );
            }
            catch (QuorumUnavailableException e)
            {
                return Output.Fail(ExitCodes.NoQuorum, $"{e.Message} To wait for a quorum, use --no-quorum retry.");
            }
            catch (ArgumentException e)
            {
                return Output.Fail(ExitCodes.Usage, e.Message);
            }

            if (answer.Status == LockStatus.NoQuorum)
                return ExitCodes.NoQuorum;
            await warned
                .WaitAsync(MaxWarningDelay, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answer.IsAcquired)
                return Conflict($"'{VisibleText.Line(key)}' is held by {answer.Holder}");
            LockHandle held = answer.Handle;
            await using (held.ConfigureAwait(false))
            {
                Dictionary<string, string> environment = new(StringComparer.Ordinal)
                {
                    [TokenVariable] = held.Token.ToString(CultureInfo.InvariantCulture),
                    [KeyVariable] = key,
                };
                // The command has up to half of the margin to end by itself. It must be killed before another process
                // can own the lock.
                TimeSpan grace = node.SessionMargin / 2;
                Task<int> run = guard is null
                    ? new GuardedCommand(command, environment).RunAsync(
                        held.Lost,
                        grace,
                        TimeProvider.System,
                        cancellationToken
                    )
                    : guard.RunAsync(command, environment, (LockHold)held, grace, fatal.Task, cancellationToken);
                int code = await run.ConfigureAwait(false);
                return code == GuardedCommand.Lost
                    ? Output.Fail(ExitCodes.LockLost, $"'{VisibleText.Line(key)}' was lost; the command was terminated")
                    : code;
            }
        }

        int Conflict(string message) =>
            conflictCode == ExitCodes.Ok ? conflictCode : Output.Fail(conflictCode, message);
    }

    /// <summary>
    /// Asks again after the sessions of crashed nodes have ended. If only short commands use the cluster, nothing else
    /// ends them, and one crash would leave the lock held for ever.
    /// </summary>
    private static async Task<LockResult> AskPastCrashesAsync(
        PaxtorNode node,
        PostgresEngine engine,
        string key,
        LockOptions options,
        CancellationToken cancellationToken
    )
    {
        try
        {
            LockResult first = await AskAsync(node, key, options, cancellationToken).ConfigureAwait(false);
            if (first.IsAcquired || !await engine.ExpireOverdueAsync(node, cancellationToken).ConfigureAwait(false))
                return first;
        }
        catch (Exception e) when (e is TimeoutException or QuorumUnavailableException)
        {
            if (!await engine.ExpireOverdueAsync(node, cancellationToken).ConfigureAwait(false))
                throw;
        }

        LockOptions again = options.Timeout is null ? options : options with { Timeout = TimeSpan.Zero };
        return await AskAsync(node, key, again, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Requests the lock. A short timeout can pass before the new node has connected, which would look like a missing
    /// quorum. So a first try waits for a quorum's answer, but not for other owners.
    /// </summary>
    private static async Task<LockResult> AskAsync(
        PaxtorNode node,
        string key,
        LockOptions options,
        CancellationToken cancellationToken
    )
    {
        if (!(options.Timeout > TimeSpan.Zero && options.Timeout < node.LockService!.QuorumTimeout))
            return await LockAsync(options).ConfigureAwait(false);
        try
        {
            return await LockAsync(options with { Timeout = TimeSpan.Zero }).ConfigureAwait(false);
        }
        catch (TimeoutException held) when (held.InnerException is not QuorumUnavailableException)
        {
            try
            {
                return await LockAsync(options).ConfigureAwait(false);
            }
            catch (TimeoutException e) when (e.InnerException is QuorumUnavailableException)
            {
                // The quorum has just answered that the lock is held.
                throw new TimeoutException(held.Message, e)
                {
                    Data = { [LockRivals.DataKey] = held.Data[LockRivals.DataKey] },
                };
            }
        }

        Task<LockResult> LockAsync(LockOptions how) => node.Locks.LockAsync(key, how, cancellationToken);
    }

    /// <summary>
    /// Warns if an application holds the lock of a value that looks like the text, such as 42 for "42".
    /// </summary>
    private static async Task WarnOfTwinAsync(PaxtorNode node, string key)
    {
        try
        {
            if (await KeySearch.TwinAsync(node.Admin.Keys, KeyScope.Locks, key).ConfigureAwait(false) is { } twin)
                Output.Warn(
                    $"locking the string {LockKey.From(key)}. "
                        + $"This does not exclude the owner of {twin}, which is a different lock."
                );
        }
        catch (PaxtorException)
        {
            // The request for the lock has the same problem, and reports it as --no-quorum says.
        }
    }
}
