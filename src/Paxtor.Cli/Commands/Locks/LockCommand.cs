using System.CommandLine;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;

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

    public static Command Create()
    {
        Argument<string> key = new("key")
        {
            Description = "The lock key. It is always a string, even 42.",
            HelpName = "KEY",
        };
        Argument<string[]> command = ProgramArgument.Create(ArgumentArity.OneOrMore);
        (command.Description, command.HelpName) = ("The command and its arguments, after '--'.", "-- COMMAND");
        Option<bool> noWait = new(NoWait, "--nonblock", "--nonblocking", "--nb")
        {
            Description = "Also -n. Do not wait: exit with code 75 if the lock is held, or 69 without a quorum.",
        };
        Option<double?> timeout = new(Timeout, "-t", "-w", "--wait")
        {
            Description = "Wait at most this many seconds, then exit with code 75, or 69 without a quorum.",
            HelpName = "seconds",
            CustomParser = Seconds.Parse,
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
        result.AddSettings(CommandSettings.OfMember);
        result.AddSettings(CommandSettings.OfEngines);
        conflict.Expect("an exit code from 0 to 255", static text =>
            byte.TryParse(text, CultureInfo.InvariantCulture, out _)
        );
        result.Validators.Add(parsed =>
        {
            // LockWords has replaced those on the command line.
            if (parsed.GetResult(line) is not null || parsed.GetResult(anyKey) is not null)
                parsed.AddError($"{Line} and {Key} cannot be in a response file.");
            if (parsed.GetValue(noWait) && parsed.GetResult(timeout) is not null)
                parsed.AddError("--no-wait and --timeout cannot be combined: --no-wait does not wait at all.");
        });
        return CommandErrors.SetAction(result, async (parsed, cancellationToken) =>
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
                Timeout = parsed.GetValue(timeout) is { } seconds ? Seconds.ToTime(Timeout, seconds) : null,
            };
            using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
            CommandSources sources = ProjectSettings.Load(parsed);
            PaxtorOptions node = ClusterOptions.Read(sources, CommandSettings.OfMember);
            EngineOptions.Apply(sources, node, ClusterUse.Creates);
            string[] program = parsed.GetRequiredValue(command);
            LockedRun run = new(parsed.GetRequiredValue(key), options, cancellationToken);
            return await run.RunAsync(node, program, parsed.GetValue(conflict) ?? ExitCodes.Busy, logging)
                .ConfigureAwait(false);
        });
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
}
