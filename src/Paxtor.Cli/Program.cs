using System.CommandLine;
using System.CommandLine.Invocation;
using Paxtor.Cli.Commands;
using Paxtor.Cli.Connecting;
using Paxtor.Cli.Parsing;
using Paxtor.Cli.Printing;
using Paxtor.Cli.Running;

if (args is [GuardProcess.Name, var channel])
    return GuardProcess.Run(channel);

PosixSignals.KeepExitCodes();
bool runsOnPool = args is ["pool", PoolMapCommand.Name or PoolRunCommand.Name, ..];
if (runsOnPool)
{
    args = OwnProcess.Arguments(args);
    if (FirstProcess.IsThis)
        return FirstProcess.Run(args);
}

if (args is [LockCommand.Name, ..] or ["pool", PoolMapCommand.Name or PoolRunCommand.Name, ..])
    TerminalMode.Keep();

RootCommand root = CommandTree.Create();
ParseResult parsed;
try
{
    if (args is [LockCommand.Name, ..])
        args = LockWords.Rewrite(root, args, OwnProcess.Arguments(args));
    args = CommandWords.Separate(root, args);
    // For the pool's commands, a word such as @all is always data.
    parsed = runsOnPool
        ? root.Parse(args, new ParserConfiguration { ResponseFileTokenReplacer = null })
        : ResponseFiles.Parse(root, args);
}
catch (Exception e) when (e is FormatException or InvalidOperationException)
{
    // The parser throws the latter when a command's validator reads a malformed value.
    return Output.Fail(ExitCodes.Usage, ParserErrors.Hide(e.Message, args));
}
catch (FileNotFoundException e) when (e.FileName == CommandPlatform.Shell)
{
    return Output.Fail(ExitCodes.NotFound, e.Message);
}

if (EmbeddedOnly.Check(args, new CommandSources(parsed)) is { } refusal)
    return Output.Fail(ExitCodes.Configuration, refusal);
if (UnknownOptions.Check(parsed) is { } unknown)
    return Output.Fail(ExitCodes.Usage, ParserErrors.Hide(unknown, args));

// Their help is long, and would hide the error.
if (
    parsed is { Action: ParseErrorAction error, CommandResult.Command.Name: PoolMapCommand.Name or PoolRunCommand.Name }
)
    error.ShowHelp = false;

// A command under a lock may take a while to end after a signal. If this program ended first, the command would go on
// without the lock.
bool guards = parsed.CommandResult.Command.Name is LockCommand.Name or PoolRunCommand.Name;
InvocationConfiguration invocation = new()
{
    Error = new ParserErrors(args),
    ProcessTerminationTimeout = guards ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(10),
};

// The other commands print their progress, or the output of other programs.
if (
    args
    is [
        "state"
        or "names"
        or "whereis"
        or "locks"
        or "sessions"
        or "status"
        or "quorum"
        or "tokens"
        or "secret"
        or "backup"
        or "migrate"
        or "postgres"
        or "restore",
        ..,
    ]
)
    StandardOutput.Bytes.Install();
int code = await parsed.InvokeAsync(invocation).ConfigureAwait(false);

// The option that was refused may not be on the command line.
if (
    (parsed.Errors.Count > 0 || code == ExitCodes.Configuration)
    && args is ["pool", PoolMapCommand.Name, ..]
    && CommandWords.DefaultOptions().Any()
)
    Output.Warn($"the variable PARALLEL adds these options: {string.Join(' ', CommandWords.DefaultOptions())}");
return parsed.Errors.Count > 0
    ? ExitCodes.Usage
    : StandardOutput.Bytes.ExitCodeFor(
        code,
        countsClosedPipe: parsed.CommandResult.Command.Name is "export" or PoolRunCommand.Name
    );
