using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Node;

namespace Paxtor.JobQueues;

/// <summary>Warns when a node of 8f85121c makes jobs run without their request context.</summary>
/// <remarks>
/// Such a node neither stores the context of its enqueues nor gives its handlers one, and cannot say so itself. Its
/// workers are not kept from these jobs, since programs of that release may set a context only for their actors.
/// </remarks>
[OnLoop]
internal sealed class OlderNodes(QueueStore queue)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(15);

    /// <summary>The sessions of the older workers that the last check has found.</summary>
    private LeaseId[] reported = [];
    private bool isChecking;
    private bool hasReportedUnknownContext;
    private bool hasReportedEarlierContext;

    /// <summary>From the first job with a context on, keeps looking for older workers, which may join later.</summary>
    public void OnEnqueue(StoredJob job)
    {
        if (isChecking || job.Context is null or [])
            return;
        isChecking = true;
        LoopTasks.Run(queue.Loop, RunAsync());
    }

    public void OnAttempt(StoredJob job)
    {
        OnEnqueue(job);
        if (job.Context is null && !hasReportedUnknownContext)
        {
            hasReportedUnknownContext = true;
            QueueLog.UnknownContext(queue.Log, job.Id, queue.Keys.Name);
        }

        if (job.MayHaveEarlierContext && !hasReportedEarlierContext)
        {
            hasReportedEarlierContext = true;
            QueueLog.EarlierContext(queue.Log, job.Id, queue.Keys.Name);
        }
    }

    private async ValueTask RunAsync()
    {
        LoopAutoResetEvent pause = new(queue.Loop);
        while (true)
        {
            try
            {
                await CheckAsync();
            }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                queue.Report(e);
            }

            await pause.WaitAsync(CheckInterval);
        }
    }

    private async ValueTask CheckAsync()
    {
        (List<KeyValue> workers, _) = await queue.Store.ScanAsync(KeyRange.Prefix(queue.Keys.Workers));
        LeaseId[] older = [.. workers.Where(QueueKeys.IsOlderWriter).Select(static worker => worker.Lease)];
        foreach (LeaseId session in older.Except(reported))
        {
            string? node = queue.Node.Members?.AllSessions.FirstOrDefault(member => member.Lease == session)?.Name;
            QueueLog.OlderWorker(queue.Log, node ?? session.ToString(), queue.Keys.Name);
        }

        reported = older;
    }
}
