using System.Threading.Channels;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Runs an <see cref="OutboxRelay"/> after this node's saves, and at each poll.</summary>
internal sealed class OutboxService(OutboxDatabase database, IServiceProvider services) : BackgroundService
{
    private static readonly TimeSpan ShortestDelay = TimeSpan.FromMilliseconds(5);

    private readonly OutboxTarget[] targets = [.. OutboxTarget.AllOf(services)];
    private readonly Channel<bool> saves = Channel.CreateBounded<bool>(1);

    /// <summary>The timestamp of the latest save that has left its commit to the application; 0 for none.</summary>
    private long savedInTransactionAt;

    public TimeSpan PollInterval { get; set; } = TimeSpan.FromSeconds(5);

    private TimeProvider Time => targets[0].Time;

    public bool Serves(DbContext context) => database.ContextType.IsInstanceOfType(context);

    public void WakeAfterSave(DbContext context)
    {
        if (targets.Length == 0)
            return;
        context.SavedChanges -= OnSaved; // One subscription serves all jobs of a save.
        context.SavedChanges += OnSaved;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (targets.Length == 0)
            return;
        try
        {
            // Another hosted service may be the one that migrates the database.
            CancellationToken started = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
            await Task.Delay(Timeout.InfiniteTimeSpan, Time, started)
                .WaitAsync(stoppingToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            await RunAsync(stoppingToken).ConfigureAwait(false);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // Providers report a cancelled command with their own exceptions. Its rows wait for the next relay.
        }
    }

    private async Task RunAsync(CancellationToken stoppingToken)
    {
        OutboxRelay relay = new(database, targets);
        long? polledAt = null;
        while (!stoppingToken.IsCancellationRequested)
        {
            saves.Reader.TryRead(out _);
            bool isPoll = polledAt is null || Time.GetElapsedTime(polledAt.Value) >= PollInterval;
            bool hasMore = await relay.RunOnceAsync(isPoll, stoppingToken).ConfigureAwait(false);
            if (isPoll)
                polledAt = Time.GetTimestamp();
            if (!hasMore)
                await WaitForSaveAsync(NextDelay(polledAt!.Value), stoppingToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// A context has no event for a commit, which may also be that of a <see cref="TransactionScope"/> or another
    /// context. So a save in a transaction is followed by reads at doubling intervals.
    /// </summary>
    private TimeSpan NextDelay(long polledAt)
    {
        TimeSpan untilPoll = PollInterval - Time.GetElapsedTime(polledAt);
        long savedAt = Volatile.Read(ref savedInTransactionAt);
        TimeSpan sinceSave = savedAt == 0 ? TimeSpan.MaxValue : Time.GetElapsedTime(savedAt);
        TimeSpan delay = sinceSave < untilPoll ? sinceSave : untilPoll;
        return delay < ShortestDelay ? ShortestDelay : delay;
    }

    private async Task WaitForSaveAsync(TimeSpan limit, CancellationToken stoppingToken)
    {
        using CancellationTokenSource timeout = new(limit, Time);
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            stoppingToken
        );
        Task saved = saves.Reader.WaitToReadAsync(end.Token).AsTask();
        await saved.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void OnSaved(object? sender, SavedChangesEventArgs e)
    {
        DbContext context = (DbContext)sender!;
        context.SavedChanges -= OnSaved;
        bool isInTransaction =
            context.Database.CurrentTransaction is not null
            || context.Database.GetEnlistedTransaction() is not null
            || Transaction.Current is not null;
        if (isInTransaction)
            Volatile.Write(ref savedInTransactionAt, Time.GetTimestamp());
        saves.Writer.TryWrite(true);
    }
}
