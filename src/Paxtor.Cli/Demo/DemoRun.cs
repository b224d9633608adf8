using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs the <see cref="LockDemo"/>, the <see cref="NameDemo"/>, the <see cref="QuorumDemo"/> and the
/// <see cref="PoolDemo"/>. On request, a browser shows the cluster, which then stays (<see cref="DemoDashboard"/>).
/// </summary>
internal sealed class DemoRun(Narrator narrator, EventStream events, Func<string, DemoEngine> engine, bool open)
{
    /// <summary>
    /// On Windows, each pipe of a child blocks a thread. Events that wait for one would be out of order.
    /// </summary>
    private const int WindowsThreads = 64;

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows())
            ThreadPool.SetMinThreads(WindowsThreads + Environment.ProcessorCount, 1);
        string folder = Directory.CreateTempSubdirectory("paxtor-demo-").FullName;
        try
        {
            return await RunAsync(folder, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task<int> RunAsync(string folder, CancellationToken cancellationToken)
    {
        // What the user does on the dashboard may take any time.
        using CancellationTokenSource limit = new(
            open ? Timeout.InfiniteTimeSpan : DemoSettings.Limit,
            TimeProvider.System
        );
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            limit.Token,
            events.Failed
        );
        DemoCluster cluster = new(events, folder, engine(folder));
        await using (cluster.ConfigureAwait(false))
        {
            DemoDashboard? dashboard = null;
            try
            {
                DemoStage stage = new(narrator, cluster, events, either.Token);
                LockDemo locks = new(stage);
                await locks.StartAsync().ConfigureAwait(false);
                if (open)
                    dashboard = await DemoDashboard.StartAsync(stage).ConfigureAwait(false);
                bool holds = await locks.RunAsync().ConfigureAwait(false);
                holds &= await new NameDemo(stage).RunAsync().ConfigureAwait(false);
                if (cluster.Engine is DemoQuorum)
                    holds &= await new QuorumDemo(stage).RunAsync().ConfigureAwait(false);
                holds &= await new PoolDemo(narrator, cluster.Folder).RunAsync(either.Token).ConfigureAwait(false);
                string passed = narrator.IsVerbose
                    ? "All checks passed."
                    : $"All checks passed; --verbose lists all {narrator.Checks}.";
                if (!holds)
                    narrator.Bad("A check failed.");
                else if (dashboard is null)
                    narrator.Good($"{passed} No processes or files are left behind.");
                else
                    narrator.Good(passed);
                if (dashboard is not null)
                    await dashboard.StayAsync(events, cancellationToken).ConfigureAwait(false);
                return holds ? ExitCodes.Ok : ExitCodes.Failed;
            }
            catch (OperationCanceledException)
                when (events.Failure is { } reason && !cancellationToken.IsCancellationRequested)
            {
                return Output.Fail(ExitCodes.Failed, reason);
            }
            catch (OperationCanceledException) when (limit.IsCancellationRequested)
            {
                narrator.Bad($"The demo did not complete within {DemoSettings.Limit.TotalSeconds} s.");
                return ExitCodes.Failed;
            }
            finally
            {
                if (dashboard is not null)
                    await dashboard.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
