using Paxtor.JobQueues;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>Compares what callers have requested and were told with what the store has done.</summary>
internal sealed class RequestLedger(RunState run)
{
    /// <summary>A job's arguments are its position in this list, so each call is recognized, even a resend.</summary>
    private readonly List<Call> calls = [];

    /// <summary>An id for each replacement or deletion that may yet take effect.</summary>
    private readonly List<string> removals = [];

    /// <summary>The jobs that an operator may have sent to the end of their key's line.</summary>
    public HashSet<string> Retried { get; } = [];

    public bool AreAllAnswered => calls.All(static call => call.Answer is not null || !call.Sender.IsAlive);

    public JobPlan PlanOf(byte[] arguments) => CallOf(arguments).Plan;

    /// <summary>Records a call to enqueue, and returns the arguments for its job.</summary>
    public byte[] Send(JobPlan plan, SimulatedLoop sender)
    {
        if (plan.Options.Replace)
            BeginRemoval(plan.Options.Id!);
        calls.Add(new Call(plan, sender, run.NextMoment()));
        return BitConverter.GetBytes(calls.Count - 1);
    }

    public void Answer(byte[] arguments, ChangeResult result)
    {
        Call call = CallOf(arguments);
        call.Answer = result;
        call.AnsweredAt = run.NextMoment();
        if (call.IsRefused && call.WasStored)
            run.Fail($"An enqueue was stored, but its caller was told otherwise: {result}.");
        if (result.Error is not null)
            return;

        string id = result.Job!.Id;
        if (call.Plan.Options.Replace)
            EndRemoval(id);
        if (!result.IsChanged)
            run.Counts.Add("duplicates");
        else if (!call.WasStored && !removals.Contains(id)) // The same commit may have removed it.
            run.Fail($"The job {id} is lost: it was acknowledged, but never stored.");
    }

    public void BeginRemoval(string id) => removals.Add(id);

    public void EndRemoval(string id) => removals.Remove(id);

    public bool MayBeRemoved(string id) => removals.Contains(id);

    /// <summary>Checks the calls that a change of a record has added to the store, or dropped from it.</summary>
    public void CheckChange(string id, StoredJob? before, StoredJob? after, bool hasSucceeded)
    {
        foreach (Call added in CallsOf(after).Except(CallsOf(before)))
        {
            if (added.WasStored || added.IsRefused)
                run.Fail($"The enqueue of {id} took effect twice, or after it was refused.");
            added.WasStored = true;
        }

        if (before is null || MayBeRemoved(id))
            return;
        bool isDone = hasSucceeded && before.Recurrence is null;
        bool isOver = isDone || before.Stop == JobStop.Delete || before.Successor is not null;
        if (CallsOf(isOver ? before.Successor : before).Except(CallsOf(after)).Any())
            run.Fail($"The job {id} is lost: no valid attempt has completed it, and nobody has removed it.");
    }

    /// <summary>Whether a limit of one promises that one job of a key runs before another.</summary>
    public bool Precedes(StoredJob first, StoredJob second)
    {
        if (!IsOrdered(first) || !IsOrdered(second))
            return false;
        Call earlier = CallOf(first.Arguments);
        Call later = CallOf(second.Arguments);
        if (earlier.Answer?.Error is not null)
            return false;
        return earlier.Sender == later.Sender ? earlier.SentAt < later.SentAt : earlier.AnsweredAt < later.SentAt;
    }

    private bool IsOrdered(StoredJob job) =>
        !job.HasOwnId
        && job.Stage != JobStage.Failed
        && !Retried.Contains(job.Id)
        && PlanOf(job.Arguments).Options.Schedule is null;

    private Call CallOf(byte[] arguments) => calls[BitConverter.ToInt32(arguments)];

    private Call[] CallsOf(StoredJob? job) =>
        job is null || job.Stage == JobStage.Completed ? [] : [CallOf(job.Arguments), .. CallsOf(job.Successor)];

    private sealed class Call(JobPlan plan, SimulatedLoop sender, long sentAt)
    {
        public JobPlan Plan => plan;

        public SimulatedLoop Sender => sender;

        public long SentAt => sentAt;

        public long? AnsweredAt { get; set; }

        public ChangeResult? Answer { get; set; }

        public bool WasStored { get; set; }

        /// <summary>Whether the caller was told that nothing has changed.</summary>
        public bool IsRefused =>
            Answer?.IsChanged == false
            && Answer.Value.Error?.Message.Contains("may or may not", StringComparison.Ordinal) != true;
    }
}
