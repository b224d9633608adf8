using System.CommandLine;
using System.CommandLine.Parsing;
using Microsoft.Extensions.Logging;
using Paxtor.Node;

namespace Paxtor.Cli.Commands;

/// <summary>
/// Runs the action of a command on a node that joins the cluster as a client, for as long as the command runs.
/// </summary>
internal static class ClientAction
{
    /// <summary>Adds the options that find the cluster to a command, and sets its action.</summary>
    /// <param name="command">The command.</param>
    /// <param name="action">The action. It returns the exit code.</param>
    /// <param name="use">What the action does with the cluster.</param>
    public static void Set(
        Command command,
        Func<PaxtorNode, ParseResult, CancellationToken, Task<int>> action,
        ClusterUse use = ClusterUse.Reads
    )
    {
        ClusterOptions cluster = new();
        EngineOptions engine = new();
        Option<LogLevel> log = Logging.Option(LogLevel.Error);
        command.Add(log);
        cluster.AddToClient(command);
        engine.AddTo(command);
        CommandErrors.SetAction(command, async (parsed, cancellationToken) =>
        {
            CommandResult parent = (CommandResult)parsed.CommandResult.Parent!;
            if (parent.Children.OfType<OptionResult>().FirstOrDefault(static o => !o.Implicit) is { Option: var early })
            {
                string slip = $"{early.Name} has no effect before '{command.Name}'. Put it after that word.";
                // The other commands have accepted this in a release.
                if (parent.Command.Name == "sessions")
                    return Output.Fail(ExitCodes.Usage, slip);
                Output.Warn(slip);
            }

            PaxtorOptions options = cluster.ReadToAsk(parsed);
            engine.Apply(parsed, options, use);
            // Without voters, only this process has the audit entries.
            bool audit = options.Engine is not null && parsed.GetResult(log) is not { Implicit: false };
            using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log), audit);
            PaxtorNode node = await PaxtorNode.StartAsync(options, logging, cancellationToken).ConfigureAwait(false);
            await using (node.ConfigureAwait(false))
            {
                await PostgresEngine.PrepareAsync(node, options, cancellationToken).ConfigureAwait(false);
                return await action(node, parsed, cancellationToken).ConfigureAwait(false);
            }
        });
    }

    /// <summary>Returns the audit for the user of the command.</summary>
    public static OperatorAudit Audit(this PaxtorNode node) => node.Admin.Audit(Environment.UserName);
}
