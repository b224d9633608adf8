using System.CommandLine;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Text;
using Paxtor.Locks;
using Paxtor.Node;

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

    private const string Description = """
        Runs a command while holding a distributed lock.

        The command receives its fencing token in PAXTOR_TOKEN. If the lock is lost, the command is terminated. On
        Linux, the command and all processes that it started have exited before another node can acquire the lock, even
        if paxtor is killed or suspended. Background processes that outlive the command are terminated, so start
        daemons through a service manager. Raise --session-margin if the command needs longer to clean up.

        Exit codes: the command's own (128 + n if it was killed by signal n); 64 usage error; 69 no quorum; 75 the lock
        is held by another owner, or timed out; 77 access denied for this credential; 78 invalid configuration; 79 the
        lock was lost and the command was terminated; 126 the command cannot be executed; 127 the command was not found.

        Examples:
          paxtor lock nightly-report --no-wait -- ./report.sh --all
          paxtor lock nightly-report --engine etcd --endpoints https://10.0.0.1:2379 -- ./report.sh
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
        Option<bool> noWait = new("--no-wait") { Description = "If the lock is held, exit with code 75 at once." };
        Option<double?> timeout = new("--timeout", "-t")
        {
            Description = "Wait at most this many seconds, then exit with code 75.",
            HelpName = "seconds",
        };
        Option<NoQuorum> noQuorum = new("--no-quorum")
        {
            Description =
                "What to do without a quorum: 'retry' indefinitely (the default); 'fail' or 'return' exit with code "
                + "69 within 2 s, 'return' silently.",
            DefaultValueFactory = static _ => NoQuorum.Retry,
            HelpName = "retry|fail|return",
        };
        Option<LogLevel> log = Logging.Option(LogLevel.Warning);
        Command result = new(Name, Description) { key, command, noWait, timeout, noQuorum, log };
        cluster.AddTo(result);
        engine.AddTo(result);
        result.Validators.Add(parsed =>
        {
            if (parsed.GetValue(noWait) && parsed.GetValue(timeout) is not null)
                parsed.AddError("--no-wait and --timeout cannot be combined: --no-wait does not wait at all.");
        });
        result.SetAction(
            (parsed, cancellationToken) =>
                CommandErrors.RunAsync(async () =>
                {
                    LockOptions options = new()
                    {
                        // The node then frees the lock only after the handle is disposed, when the command is gone.
                        OnLost = OperatingSystem.IsLinux() ? OnLost.FailFast : OnLost.Fence,
                        Block = !parsed.GetValue(noWait),
                        NoQuorum = parsed.GetValue(noQuorum),
                        Timeout = parsed.GetValue(timeout) is { } seconds
                            ? ClusterOptions.Seconds("--timeout", seconds)
                            : null,
                    };
                    using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
                    PaxtorOptions node = cluster.Read(parsed);
                    engine.Apply(parsed, node);
                    return await RunAsync(
                            node,
                            parsed.GetRequiredValue(key),
                            parsed.GetRequiredValue(command),
                            options,
                            logging,
                            cancellationToken
                        )
                        .ConfigureAwait(false);
                })
        );
        return result;
    }

    private static async Task<int> RunAsync(
        PaxtorOptions node,
        string key,
        string[] command,
        LockOptions options,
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
                Task<LockResult> asked = started.Locks.LockAsync(key, options, cancellationToken);
                warned = WarnOfTwinAsync(started, key);
                // A node that cannot go on may never reply.
                if (await Task.WhenAny(asked, fatal.Task).ConfigureAwait(false) == fatal.Task)
                    return Output.Fail(
                        ExitCodes.Fatal,
                        $"fatal node error: {(await fatal.Task.ConfigureAwait(false)).Message}"
                    );
                answer = await asked.ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                return Output.Fail(
                    ExitCodes.Busy,
                    $"'{VisibleText.Line(key)}' could not be locked within "
                        + $"{options.Timeout!.Value.TotalSeconds.ToString(CultureInfo.InvariantCulture)} s"
                );
            }
            catch (QuorumUnavailableException e)
            {
                return Output.Fail(ExitCodes.NoQuorum, e.Message);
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
                return Output.Fail(ExitCodes.Busy, $"'{VisibleText.Line(key)}' is held by {answer.Holder}");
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
                if (code == ExitCodes.LockLost)
                    Output.Fail(code, $"'{VisibleText.Line(key)}' was lost; the command was terminated");
                return code;
            }
        }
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
