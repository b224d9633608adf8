using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.JobQueues.Tests;

/// <summary>Which handlers terminate their process when they outlive its session.</summary>
public sealed class LostAttemptTests : QueueCluster
{
    private readonly TaskCompletionSource<Exception> fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory]
    [InlineData("key", null, true)]
    [InlineData("recurring", null, true)]
    [InlineData("plain", null, false)]
    [InlineData("key", OnLost.Fence, false)]
    [InlineData("key that stops", null, false)]
    public async Task HandlerThatGoesOn_FollowsOnLost_IfItMustRunAlone(string job, OnLost? onLost, bool terminates)
    {
        IHost host = await StartAsync(add: services =>
            services.Configure<PaxtorOptions>(options =>
            {
                (options.OnLost, options.SessionGrace) = (onLost, TimeSpan.Zero);
                options.SessionMargin = TimeSpan.FromSeconds(terminates ? 1 : 25);
                options.OnFatal = error => fatal.TrySetResult(error);
            })
        );
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        await AddAsync("a", job.StartsWith("key") ? "acme" : null, job == "recurring" ? Schedule.Every(Hour) : null);
        if (job == "recurring")
            await Cluster.AdvanceAsync(Hour);
        Run run = await NextAsync("a");
        LockHandle held = await node.Locks.AcquireAsync("of the session");

        node.LockService!.Sessions.Lose(node.LockService.Sessions.Valid!);
        await run.CancelledAsync();
        if (job == "key that stops")
            run.Return();

        // The lease is revoked only once no owner can terminate the process.
        await Wait.UntilAsync(async () => fatal.Task.IsCompleted || await Client.Locks.WhereIsAsync(held.Key) is null);
        Assert.Equal(terminates, node.Started.Failure.Error is not null);
        if (terminates)
            Assert.Contains($"The job a of the queue {Name} was lost", $"{await fatal.Task.WaitAsync(Wait.Limit)}");
        GC.KeepAlive(held);
    }

    [Fact]
    public async Task NodeWithAHandler_HasTheGrace()
    {
        PaxtorNode node = (
            await StartAsync(add: static s => s.Configure<PaxtorOptions>(static o => o.OnLost = null))
        ).Services.GetRequiredService<PaxtorNode>();
        Assert.Equal(TimeSpan.FromSeconds(10), node.Started.Settings.Session.Grace);
    }
}
