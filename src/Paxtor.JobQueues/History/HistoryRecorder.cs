using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.JobQueues;

/// <summary>Counts a node's attempts, and adds them to the stored <see cref="QueueHistory"/>.</summary>
/// <remarks>
/// It has commits of its own, so no job waits for it. It never counts an attempt twice, but a crash loses the counts of
/// the last seconds.
/// </remarks>
[OnLoop]
internal sealed class HistoryRecorder(QueueStore queue)
{
    /// <summary>The most tries in a round while other nodes write too. The counts then wait for the next.</summary>
    private const int MaxTries = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>The longest time for which the last write delays a shutdown.</summary>
    private static readonly TimeSpan ShutdownWait = TimeSpan.FromSeconds(1);

    private readonly LoopAutoResetEvent wake = new(queue.Loop);
    private readonly LoopAutoResetEvent stopped = new(queue.Loop);
    private QueueHistory unwritten = new();

    /// <summary>A write whose outcome is unknown.</summary>
    private Transaction? unconfirmed;
    private bool isRunning;
    private bool isStopping;

    public void Count(AttemptCounts counts)
    {
        unwritten.Add(counts, queue.Now);
        if (isRunning)
            return;
        isRunning = true;
        LoopTasks.Run(queue.Loop, RunAsync());
    }

    /// <summary>Tries once to write what is left.</summary>
    public async ValueTask StopAsync()
    {
        isStopping = true;
        if (!isRunning)
            return;
        wake.Set();
        await stopped.WaitAsync(ShutdownWait);
    }

    private async ValueTask RunAsync()
    {
        bool isLastRound = false;
        while (!isLastRound && (!unwritten.IsEmpty || unconfirmed is not null))
        {
            await wake.WaitAsync(Interval);
            isLastRound = isStopping;
            try
            {
                await WriteAsync();
            }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                queue.Report(e);
            }
        }

        isRunning = false;
        if (isStopping)
            stopped.Set();
    }

    private async ValueTask WriteAsync()
    {
        if (unconfirmed is not null)
        {
            // Only one copy can commit. If this one does not, the first has, or else another node's write has overtaken
            // both. The two cases look alike, so the counts are not added again.
            await queue.Store.CommitAsync(unconfirmed);
            unconfirmed = null;
        }

        for (int i = 0; i < MaxTries && !unwritten.IsEmpty; i++)
        {
            if (await TryAddAsync())
                return;
        }
    }

    /// <summary>Returns false if another node has written meanwhile.</summary>
    private async ValueTask<bool> TryAddAsync()
    {
        (QueueHistory history, long revision) = await QueueHistory.ReadAsync(queue);
        QueueHistory added = unwritten;
        unwritten = new QueueHistory();
        history.Add(added, queue.Now);
        StoreKey key = queue.Keys.History;
        Transaction write = new([Compare.ModIs(key, revision)], [Operation.Put(key, history.Encode())], []);
        bool mayBeStored = false;
        try
        {
            mayBeStored = (await queue.Store.CommitAsync(write)).Succeeded;
        }
        catch (OutcomeUnknownException)
        {
            mayBeStored = true;
            unconfirmed = write;
        }
        finally
        {
            if (!mayBeStored)
                unwritten.Add(added, queue.Now);
        }

        return mayBeStored;
    }
}
