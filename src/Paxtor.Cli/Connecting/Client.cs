using System.CommandLine;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Printing;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Cli.Connecting;

/// <summary>Joins a cluster as a client, for as long as a command runs.</summary>
internal sealed class Client
{
    private readonly Option<LogLevel> log = Logging.Option(LogLevel.Error);

    /// <summary>Adds the options that find the cluster to a command.</summary>
    public Client(Command command, bool withEngines = true)
    {
        command.Add(log);
        command.AddSettings(CommandSettings.OfClient);
        if (withEngines)
            command.AddSettings(CommandSettings.OfEngines);
    }

    /// <summary>Makes a command run an action on any engine, as <see cref="AskAsync"/> does.</summary>
    public static Command Set(Command command, ClusterUse use, Func<ClientCall, Task<int>> action)
    {
        Client client = new(command);
        return CommandErrors.SetAction(command, (parsed, stop) => client.AskAsync(parsed, use, stop, action));
    }

    /// <summary>Runs a short action on the engine that the command line chooses, and returns its exit code.</summary>
    public Task<int> AskAsync(
        ParseResult parsed,
        ClusterUse use,
        CancellationToken stop,
        Func<ClientCall, Task<int>> action
    )
    {
        CommandSources sources = ProjectSettings.Load(parsed);
        PaxtorOptions options = ClusterOptions.ReadToAsk(sources);
        EngineOptions.Apply(sources, options, use);
        // Without voters, only this process has the audit entries.
        bool audit = options.Engine is not null && parsed.GetResult(log) is not { Implicit: false };
        return RunAsync(parsed, options, audit, stop, async call =>
        {
            await PostgresEngine.PrepareAsync(call.Node, options, stop).ConfigureAwait(false);
            return await action(call).ConfigureAwait(false);
        });
    }

    /// <summary>Starts the node, runs an action, and stops the node. See also <see cref="Logging.Factory"/>.</summary>
    public async Task<T> RunAsync<T>(
        ParseResult parsed,
        PaxtorOptions options,
        bool audit,
        CancellationToken stop,
        Func<ClientCall, Task<T>> action
    )
    {
        using ILoggerFactory loggers = Logging.Factory(parsed.GetValue(log), audit);
        PaxtorNode node = await PaxtorNode.StartAsync(options, loggers, stop).ConfigureAwait(false);
        await using (node.ConfigureAwait(false))
            return await action(new ClientCall(node, parsed, loggers, stop)).ConfigureAwait(false);
    }
}

/// <summary>One run of a command on its <see cref="Client"/>. SIGINT and SIGTERM cancel <c>Stop</c>.</summary>
internal sealed record ClientCall(PaxtorNode Node, ParseResult Parsed, ILoggerFactory Loggers, CancellationToken Stop)
{
    public OperatorAudit Audit => Node.Admin.Audit(Environment.UserName);

    public T? Get<T>(Option<T> option) => Parsed.GetValue(option);

    public T Get<T>(Argument<T> argument) => Parsed.GetValue(argument)!;

    /// <summary>Makes a change, and records it in the audit log under the user's name.</summary>
    public Task<T> ChangeAsync<T>(string change, Func<Task<T>> make, AccessRole needs = AccessRole.Operator) =>
        Audit.RunAsync(change, needs, make, Stop);
}
