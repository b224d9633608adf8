using Microsoft.Extensions.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>Holds up its host's start until the test lets it finish.</summary>
internal sealed class Migrator : IHostedService
{
    private readonly TaskCompletionSource begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public Task Begun => begun.Task.WaitAsync(Wait.Limit);

    public void Finish() => done.SetResult();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        begun.SetResult();
        return done.Task;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
