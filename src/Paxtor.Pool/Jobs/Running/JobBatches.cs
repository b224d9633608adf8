namespace Paxtor.Pool.Jobs;

/// <summary>
/// Reports the results of a map's short jobs together, so that their caller also sends the next ones together. A
/// message wakes several threads on both sides, whatever it carries. See <see cref="MapSlots"/>. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="report">Sends an outcome to a node. It neither blocks nor throws.</param>
internal sealed class JobBatches(TimeProvider time, Func<string, JobOutcome, Task> report)
{
    /// <summary>The time for which a result may wait, and for which jobs of a batch wait behind a long one.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMilliseconds(250);

    private readonly Lock gate = new();
    private readonly List<(string Origin, JobOutcome Outcome, TaskCompletionSource<Task> Sending)> held = [];
    private long heldSince;
    private long movedAt;

    /// <summary>Reports the outcome of a job, after those that are held. Completes when it was sent.</summary>
    /// <param name="request">The job.</param>
    /// <param name="outcome">Its outcome.</param>
    /// <param name="waiting">The number of jobs that wait here. A quarter is left while the next batch travels.</param>
    public Task ReportAsync(JobRequest request, JobOutcome outcome, int waiting)
    {
        lock (gate)
        {
            movedAt = time.GetTimestamp();
            bool mayWait = request is { IsBatched: true, IsAlone: false } && outcome.Kind == JobOutcomeKind.Returned;
            if (mayWait && held.Count < 3 * waiting)
            {
                if (held.Count == 0)
                    heldSince = movedAt;
                TaskCompletionSource<Task> sending = new(TaskCreationOptions.RunContinuationsAsynchronously);
                held.Add((request.Origin, outcome, sending));
                return sending.Task.Unwrap();
            }

            SendHeld();
        }

        return report(request.Origin, outcome);
    }

    /// <summary>Sends what has waited long enough. Call it several times in each <see cref="Window"/>.</summary>
    /// <param name="waiting">The number of jobs that wait here.</param>
    /// <returns>
    /// True if they have not moved for a window. Those of batches must then go back to their callers.
    /// </returns>
    public bool Check(int waiting)
    {
        lock (gate)
        {
            if (time.GetElapsedTime(heldSince) >= Window)
                SendHeld();
            bool isStuck = waiting > 0 && time.GetElapsedTime(movedAt) >= Window;
            if (isStuck || waiting == 0)
                movedAt = time.GetTimestamp();
            return isStuck;
        }
    }

    private void SendHeld()
    {
        foreach ((string origin, JobOutcome outcome, TaskCompletionSource<Task> sending) in held)
            sending.SetResult(report(origin, outcome));
        held.Clear();
    }
}
