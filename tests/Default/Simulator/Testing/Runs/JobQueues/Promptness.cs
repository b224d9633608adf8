using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Checks that, with a healthy store, nothing is left to the workers' periodic inspection.</summary>
internal sealed class Promptness(RunState run, QueueAudit audit, List<QueueNode> nodes)
{
    /// <summary>Enough for a few conflicts and lost answers, and well below the interval of inspections.</summary>
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(2.5);

    /// <summary>Since when each wait has lasted. Its text changes with any progress.</summary>
    private Dictionary<string, TimeSpan> waits = [];

    /// <summary>Checks now, and regularly for the rest of the run.</summary>
    public void Watch()
    {
        TimeSpan now = run.Simulation.Now;
        waits = FindWaits().ToDictionary(static wait => wait, wait => waits.GetValueOrDefault(wait, now));
        foreach ((string wait, TimeSpan since) in waits)
        {
            if (now - since >= Bound)
                run.Fail($"For {Bound.TotalSeconds} s, {wait}.");
        }

        run.Simulation.After(TimeSpan.FromMilliseconds(100), Watch);
    }

    private IEnumerable<string> FindWaits()
    {
        foreach ((string id, Attempt attempt) in audit.Running)
        {
            bool mustStop = audit.Jobs[id].Stop != JobStop.None;
            if (mustStop && attempt.IsValid && !attempt.Cancellation.IsCancellationRequested)
                yield return $"the attempt {attempt.Token} at the stopped job {id} is not cancelled";
        }

        foreach (QueueNode node in nodes.Where(static node => node.IsHealthyWorker))
        {
            string name = node.Node.Name;
            foreach (StoredJob job in audit.Jobs.Values)
            {
                bool canClaim = node.HasFreeWorker && !audit.IsPaused && !node.Handling.Contains(job.Id);
                if (job.Stage == JobStage.Ready && canClaim)
                    yield return $"{job.Id} is ready ({job.At}) while {name} is free ({node.HandlersStarted} done)";
                if (job.Stage == JobStage.Scheduled && job.At <= node.Client.Queue.Now)
                    yield return $"{job.Id} stays scheduled (for {job.At}) although it is due on {name}";
                if (job.Stage == JobStage.Running && audit.Running[job.Id].IsOrphan)
                    yield return $"{name} does not restart {job.Id}, whose session has ended";
            }
        }
    }
}
