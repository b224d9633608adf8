using Paxtor.Coordination;
using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>What applications and operators ask of the queue. Each method runs on the loop of the given node.</summary>
internal sealed class QueueWorkload(
    RunState run,
    RequestLedger requests,
    QueueAudit audit,
    QueueConsistency consistency
)
{
    /// <summary>About 50 jobs, so that the queue drains soon, and is sometimes full.</summary>
    private const long BacklogLimit = 36_000;

    private readonly Random random = run.Simulation.CreateRandom();

    /// <summary>Makes one random request. Those for the same key can conflict.</summary>
    public Task ActAsync(QueueNode node, string key)
    {
        if (audit.IsPaused && random.Next(3) == 0)
            return SetPausedAsync(node, isPaused: false);
        switch (random.Next(60))
        {
            case 0:
                run.Counts.Add("pauses");
                return SetPausedAsync(node, isPaused: true);
            case 1:
                return TolerateOutageAsync(consistency.CheckBackupAsync(node.Client.Queue.Store));
            case < 6:
                return TolerateOutageAsync(
                    node.Client.ChangeAsync(AnyId(key), JobTransitions.Cancel, default).AsTask()
                );
            case < 10:
                string id = AnyId(key);
                requests.Retried.Add(id);
                return TolerateOutageAsync(node.Client.ChangeAsync(id, JobTransitions.Retry, default).AsTask());
            case < 17:
                return DeleteAsync(node, AnyId(key));
            default:
                Enqueue(node, AnyJob(key), BacklogLimit);
                return Task.CompletedTask;
        }
    }

    public void Enqueue(QueueNode node, JobPlan plan, long? backlogLimit)
    {
        byte[] arguments = requests.Send(plan, node.Loop);
        NewJob job = NewJob.Create(arguments, plan.Options, node.Loop.Time.GetUtcNow());
        node.Client.Submit(job, backlogLimit, null, OnDone, default);

        void OnDone(ChangeResult result)
        {
            requests.Answer(arguments, result);
            if (result.Error is LimitReachedException)
                run.Counts.Add("refusals of a full queue");
            else if (result.Error is not null && !IsOutage(result.Error))
                run.Fail($"An enqueue has failed: {result.Error}");
            if (result.Error is QuorumUnavailableException && plan.Options.Id is not null)
            {
                run.Counts.Add("resends");
                Enqueue(node, plan, backlogLimit);
            }
        }
    }

    public Task SetPausedAsync(QueueNode node, bool isPaused) =>
        TolerateOutageAsync(node.Client.SetPausedAsync(isPaused).AsTask());

    public Task DeleteAsync(QueueNode node, string id)
    {
        return TolerateOutageAsync(SendAsync());

        async Task SendAsync()
        {
            requests.BeginRemoval(id);
            await node
                .Client.ChangeAsync(id, static (job, _) => JobTransitions.Delete(job), default)
                .ConfigureAwait(false);
            requests.EndRemoval(id);
        }
    }

    private static bool IsOutage(Exception error) =>
        error is QuorumUnavailableException or AccessDeniedException
        || (error is StoreException ofStore && RunState.IsOutage(ofStore));

    private async Task TolerateOutageAsync(Task request)
    {
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (Exception e) when (IsOutage(e))
        {
            run.Counts.Add("commands that failed");
        }
    }

    private string AnyId(string key)
    {
        Func<StoredJob, bool> filter = random.Next(4) switch
        {
            0 => static job => job.Stage == JobStage.Failed,
            1 => job => job.Key == key && job.IsAdmitted,
            2 => job => job.Key == key,
            _ => static _ => true,
        };
        StoredJob[] jobs = [.. audit.Jobs.Values.Where(filter)];
        return jobs.Length == 0 ? OwnId(key) : jobs[random.Next(jobs.Length)].Id;
    }

    private string OwnId(string key) => $"{key}-{random.Next(2)}";

    private JobPlan AnyJob(string key)
    {
        EnqueueOptions options = new() { Key = random.Next(5) == 0 ? null : key };
        options = random.Next(16) switch
        {
            0 => options with { Id = OwnId(key), Replace = true, Schedule = Schedule.Every(TimeSpan.FromSeconds(2)) },
            < 4 => options with { Id = OwnId(key), Replace = true },
            < 7 => options with { Id = OwnId(key) },
            < 9 => options with { Schedule = Schedule.In(TimeSpan.FromMilliseconds(random.Next(1, 2_000))) },
            _ => options,
        };
        // The longest outlast a session's TTL and an inspection.
        int longest = random.Next(20) == 0 ? 8_000 : 100;
        return new JobPlan(options)
        {
            Length = TimeSpan.FromMilliseconds(random.Next(4) == 0 ? 0 : random.Next(longest)),
            Failures = random.Next(8) == 0 ? random.Next(1, QueueAudit.MaxRetries + 2) : 0,
            IgnoresToken = random.Next(3) == 0,
            IsUnreadable = random.Next(50) == 0,
        };
    }
}
