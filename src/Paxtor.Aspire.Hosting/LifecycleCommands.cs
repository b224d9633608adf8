using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Paxtor.Aspire.Hosting;

/// <summary>Start, Stop and Restart, which Aspire adds only to the resources that it runs itself.</summary>
internal static class LifecycleCommands
{
    public static IResourceBuilder<PaxtorResource> WithLifecycleCommands(
        this IResourceBuilder<PaxtorResource> builder,
        Func<IServiceProvider, ClusterRunner> runnerOf
    )
    {
        return builder
            .WithCommand(KnownResourceCommands.StartCommand, "Start", StartAsync, Options("Play", running: false))
            .WithCommand(KnownResourceCommands.StopCommand, "Stop", StopAsync, Options("Stop", running: true))
            .WithCommand(
                KnownResourceCommands.RestartCommand,
                "Restart",
                async context =>
                {
                    await StopAsync(context).ConfigureAwait(false);
                    return await StartAsync(context).ConfigureAwait(false);
                },
                Options("ArrowCounterclockwise", running: true, highlighted: false)
            );

        async Task<ExecuteCommandResult> StartAsync(ExecuteCommandContext context) =>
            await runnerOf(context.Services).StartClusterAsync(context.CancellationToken).ConfigureAwait(false)
                is { } error
                ? CommandResults.Failure(error)
                : CommandResults.Success();

        async Task<ExecuteCommandResult> StopAsync(ExecuteCommandContext context)
        {
            await runnerOf(context.Services).StopClusterAsync().ConfigureAwait(false);
            return CommandResults.Success();
        }
    }

    /// <param name="icon">The name of a Fluent UI icon.</param>
    /// <param name="running">Whether the command is offered while the cluster runs, or while it does not.</param>
    /// <param name="highlighted">Whether the command has a button outside the menu.</param>
    private static CommandOptions Options(string icon, bool running, bool highlighted = true) =>
        new()
        {
            IconName = icon,
            IconVariant = highlighted ? IconVariant.Filled : IconVariant.Regular,
            IsHighlighted = highlighted,
            UpdateState = context =>
            {
                string? state = context.ResourceSnapshot.State?.Text;
                if (state == KnownResourceStates.Starting || state == KnownResourceStates.Stopping)
                    return ResourceCommandState.Disabled;
                return (state == KnownResourceStates.Running) == running
                    ? ResourceCommandState.Enabled
                    : ResourceCommandState.Hidden;
            },
        };
}
