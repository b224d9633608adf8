using System.Threading.Channels;
using System.Transactions;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Runs a database's <see cref="OutboxRelay"/> after this node's saves to it, and at each poll.</summary>
internal sealed class RelayLoop(OutboxRelay relay, PollLimits limits, TimeProvider time)
{
    private static readonly TimeSpan ShortestDelay = TimeSpan.FromMilliseconds(5);

    /// <summary>For so long after a save, the application's pool has a connection anyway.</summary>
    private static readonly TimeSpan ActiveTime = TimeSpan.FromMinutes(1);

    private readonly SaveSignal saves = new(time);

    /// <summary>The timestamp of the latest save; 0 for none.</summary>
    private long savedAt;

    /// <summary>The timestamp of the latest save that has left its commit to the application; 0 for none.</summary>
    private long savedInTransactionAt;

    public OutboxRelay Relay => relay;

    private bool IsIdle => Since(Volatile.Read(ref savedAt)) >= ActiveTime;

    /// <param name="isInTransaction">Whether the save has left its commit to the application.</param>
    /// <param name="isCertain">False if the save may have been to another database, so this one may be idle.</param>
    public void Wake(bool isInTransaction, bool isCertain)
    {
        long now = time.GetTimestamp();
        if (isCertain)
            Volatile.Write(ref savedAt, now);
        if (isInTransaction)
            Volatile.Write(ref savedInTransactionAt, now);
        saves.Set();
    }

    public async Task RunAsync(CancellationToken stoppingToken)
    {
        long? polledAt = null;
        try
        {
            while (!stoppingToken.IsCancellationRequested)
            {
                saves.Reset();
                bool isPoll = polledAt is null || time.GetElapsedTime(polledAt.Value) >= limits.Interval;
                bool hasMore = await RunOnceAsync(isPoll, stoppingToken).ConfigureAwait(false);
                if (isPoll)
                    polledAt = time.GetTimestamp();
                if (!hasMore)
                    await saves.WaitAsync(NextDelay(polledAt!.Value), stoppingToken).ConfigureAwait(false);
            }
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // Providers report a cancelled command with their own exceptions. Its rows wait for the next relay.
        }
    }

    private async Task<bool> RunOnceAsync(bool isPoll, CancellationToken stoppingToken)
    {
        Channel<bool> slots = limits.SlotsFor(relay);
        bool hasSlot = IsIdle && await TakeSlotUnlessSavedAsync(slots, stoppingToken).ConfigureAwait(false);
        try
        {
            stoppingToken.ThrowIfCancellationRequested();
            relay.AvoidsPool = limits.AvoidsPools && IsIdle;
            bool hasMore = await relay.RunOnceAsync(isPoll, stoppingToken).ConfigureAwait(false);
            limits.WarnIfBoundToPool(relay.Database);
            return hasMore;
        }
        finally
        {
            if (hasSlot)
                slots.Reader.TryRead(out _);
        }
    }

    /// <summary>A job that this node has just saved does not wait for the polls of other databases.</summary>
    private async Task<bool> TakeSlotUnlessSavedAsync(Channel<bool> slots, CancellationToken stoppingToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken);
        Task slot = slots.Writer.WriteAsync(true, end.Token).AsTask();
        while (!slot.IsCompleted && IsIdle && !stoppingToken.IsCancellationRequested)
        {
            await Task.WhenAny(slot, saves.WaitAsync(end.Token)).ConfigureAwait(false);
            saves.Reset();
        }

#pragma warning disable VSTHRD103 // Its callbacks only complete the two waits.
        end.Cancel();
#pragma warning restore VSTHRD103
        await slot.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return slot.IsCompletedSuccessfully;
    }

    /// <summary>
    /// A context has no event for a commit, which may also be that of a <see cref="TransactionScope"/> or another
    /// context. So a save in a transaction is followed by reads at doubling intervals.
    /// </summary>
    private TimeSpan NextDelay(long polledAt)
    {
        TimeSpan untilPoll = limits.Interval - time.GetElapsedTime(polledAt);
        TimeSpan sinceSave = Since(Volatile.Read(ref savedInTransactionAt));
        TimeSpan delay = sinceSave < untilPoll ? sinceSave : untilPoll;
        return delay < ShortestDelay ? ShortestDelay : delay;
    }

    private TimeSpan Since(long timestamp) => timestamp == 0 ? TimeSpan.MaxValue : time.GetElapsedTime(timestamp);
}
