using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;

namespace Paxtor.Testing.Tests.Runs.Schedules;

/// <summary>
/// Requests runs of the job of a <see cref="ScheduleRun"/>, pauses it and resumes it, from any node. Checks that no
/// request is lost or repeated, that a pause holds, and that no run has more attempts than its limit.
/// </summary>
internal sealed class JobOperator(SimulatedCluster cluster, LockKey key, int? maxRetries, RunCounts counts)
{
    private readonly Random random = cluster.Simulation.CreateRandom();
    private readonly HashSet<DateTimeOffset> acknowledged = [];
    private readonly HashSet<DateTimeOffset> recorded = [];
    private readonly HashSet<(DateTimeOffset Due, ScheduledJobTrigger Trigger)> succeeded = [];
    private readonly HashSet<(DateTimeOffset Due, ScheduledJobTrigger Trigger)> exhausted = [];
    private readonly Dictionary<(DateTimeOffset Due, ScheduledJobTrigger Trigger), int> attempts = [];
    private JobRecord job = new();
    private long revision;

    /// <summary>The due time of the last requested run that has returned, thrown or used up its retries.</summary>
    private DateTimeOffset? served;

    public bool IsPaused => job.IsPaused;

    /// <summary>
    /// Whether each acknowledged request has had its run, or was interrupted and served by a later one.
    /// </summary>
    public bool AreAllServed => acknowledged.All(due => recorded.Contains(due) && due <= served);

    public bool HasGivenUp(DateTimeOffset due) => exhausted.Contains((due, ScheduledJobTrigger.Schedule));

    /// <summary>Gives one order.</summary>
    public void Act()
    {
        int chance = random.Next(10);
        if (chance == 0)
            Order("pauses", async store => await JobOrders.PauseAsync(store, key).ConfigureAwait(false));
        else if (chance < 5 && IsPaused)
            Resume();
        else
            Order("runs requested", async store =>
                acknowledged.Add(await JobOrders.RunNowAsync(store, key).ConfigureAwait(false))
            );
    }

    public void Resume() =>
        Order("resumes", async store => await JobOrders.ResumeAsync(store, key).ConfigureAwait(false));

    /// <summary>Looks at the record, after a voter has applied an entry.</summary>
    public void Look(StoreRecord stored)
    {
        if (stored.ModRevision == revision)
            return;
        JobRecord before = job;
        (job, revision) = (JobRecordFormat.Decode(stored.Value), stored.ModRevision);
        if (before.Request is not null && job.Request is null && job.Extra?.Due != before.RequestedAt)
            Fail($"The request of {before.RequestedAt:O} is lost: it is gone, and its run has not begun.");
        if (before.IsPaused && !job.IsPaused && job.ResumedAt is null)
            Fail("The pause is lost: it is gone, and the job was not resumed.");
        if (
            before.IsPaused
            && (job.Scheduled?.Due, job.Scheduled?.Number) != (before.Scheduled?.Due, before.Scheduled?.Number)
        )
            Fail($"The run for {job.Scheduled?.Due:u} begins while the job is paused.");
        foreach (ScheduledJobRun run in job.Runs)
        {
            if (run.Outcome == ScheduledJobOutcome.Succeeded)
                succeeded.Add((run.Due, run.Trigger));
            if (run.RetriesExhausted && exhausted.Add((run.Due, run.Trigger)))
                counts.Add("runs given up");
            if (run.RetriesExhausted && run.Attempt != maxRetries + 1)
                Fail($"The run for {run.Due:u} is given up after {run.Attempt} attempts.");
            if (run.Trigger != ScheduledJobTrigger.Manual)
                continue;
            recorded.Add(run.Due);
            if (run.RetriesExhausted)
                Serve(run.Due);
        }
    }

    /// <summary>Called when the work begins.</summary>
    public void Began(SingletonTenure tenure)
    {
        (DateTimeOffset, ScheduledJobTrigger) run = (tenure.Due, tenure.Trigger);
        if (succeeded.Contains(run) || exhausted.Contains(run))
            Fail($"The run for {tenure.Due:O} begins again after its end was recorded.");
        if (tenure.Attempt <= attempts.GetValueOrDefault(run) || tenure.Attempt > maxRetries + 1)
            Fail($"The run for {tenure.Due:O} has attempt {tenure.Attempt} after {attempts.GetValueOrDefault(run)}.");
        attempts[run] = tenure.Attempt;
    }

    /// <summary>Called when a requested run has returned or thrown.</summary>
    public void Serve(DateTimeOffset due) => served = served > due ? served : due;

    private void Order(string what, Func<ICoordinationStore, Task> order)
    {
        SimulatedNode node = cluster.Nodes[random.Next(cluster.Nodes.Count)];
        if (node is not { IsRunning: true, IsLeaving: false })
            return;
        node.Loop!.Post(_ => Paxtor.Loop.LoopTasks.Run(node.Loop, SendAsync(node.Store!)), this);

        async ValueTask SendAsync(ICoordinationStore store)
        {
            try
            {
                await order(store).ConfigureAwait(false);
                counts.Add(what);
            }
            catch (Exception e) when (e is StoreException or ObjectDisposedException)
            {
                counts.Add("orders without an answer");
            }
        }
    }

    private void Fail(string what) => cluster.Simulation.Fail(new SimulationException(what));
}
