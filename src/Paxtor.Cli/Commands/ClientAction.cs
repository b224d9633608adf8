using System.CommandLine;
using System.CommandLine.Parsing;
using Microsoft.Extensions.Logging;
using Paxtor.Transport;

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

            using ILoggerFactory logging = Logging.Factory(parsed.GetValue(log));
            PaxtorOptions options = cluster.ReadToAsk(parsed);
            engine.Apply(parsed, options, use);
            PaxtorNode node = await PaxtorNode.StartAsync(options, logging, cancellationToken).ConfigureAwait(false);
            await using (node.ConfigureAwait(false))
            {
                await PostgresEngine.PrepareAsync(node, options, cancellationToken).ConfigureAwait(false);
                return await action(node, parsed, cancellationToken).ConfigureAwait(false);
            }
        });
    }

    /// <summary>
    /// Does what the user has asked for, after the voters have recorded it. If it fails, they record that too. Without
    /// the role that it needs, nothing is recorded, because the command is refused.
    /// </summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="node">The node of the command.</param>
    /// <param name="change">The change, such as "releases the lock invoice".</param>
    /// <param name="action">Makes the change.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    public static async Task<T> RecordedAsync<T>(
        PaxtorNode node,
        string change,
        Func<Task<T>> action,
        CancellationToken cancellationToken
    )
    {
        if (node.Role != AccessRole.Operator)
            return await action().ConfigureAwait(false);
        await RecordAsync($"{change}.").ConfigureAwait(false);
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException)
        {
            await RecordAsync($"could not complete the action: {e.Message}").ConfigureAwait(false);
            throw;
        }

        Task RecordAsync(string text) => node.Admin.RecordAsync($"{Environment.UserName} {text}", cancellationToken);
    }
}
