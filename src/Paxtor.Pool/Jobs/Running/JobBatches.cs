namespace Paxtor.Pool.Jobs;

/// <summary>
/// Reports the results of a map's short jobs together, so that their caller also sends the next ones together. A
/// message wakes several threads on both sides, whatever it carries. See <see cref="MapSlots"/>. Thread-safe.
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="report">Sends an outcome to a node. It neither blocks nor throws.</param>
internal sealed class JobBatches(TimeProvider time, Func<string, JobOutcome, Task> report)
{
    /// <summary>The time for which a result may wait, and over which the pace of the jobs is measured.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMilliseconds(250);

    /// <summary>The most work that may wait, in windows. It is twice what a map means to send ahead.</summary>
    private const int WindowsAhead = 4;

    private readonly Lock gate = new();
    private readonly List<(string Origin, JobOutcome Outcome, TaskCompletionSource<Task> Sending)> held = [];
    private long heldSince;
    private long finishedSince = time.GetTimestamp();
    private int finished;

    /// <summary>Reports the outcome of a job, after those that are held. Completes when it was sent.</summary>
    /// <param name="request">The job.</param>
    /// <param name="outcome">Its outcome.</param>
    /// <param name="waiting">
    /// The number of batched jobs that wait here. A quarter is left while the next batch travels, so that no job with a
    /// lower priority gets the slot.
    /// </param>
    public Task ReportAsync(JobRequest request, JobOutcome outcome, int waiting)
    {
        lock (gate)
        {
            finished++;
            bool mayWait = request is { IsBatched: true, IsAlone: false } && outcome.Kind == JobOutcomeKind.Returned;
            if (mayWait && held.Count < 3 * waiting)
            {
                if (held.Count == 0)
                    heldSince = time.GetTimestamp();
                TaskCompletionSource<Task> sending = new(TaskCreationOptions.RunContinuationsAsynchronously);
                held.Add((request.Origin, outcome, sending));
                return sending.Task.Unwrap();
            }

            SendHeld();
        }

        return report(request.Origin, outcome);
    }

    /// <summary>Sends what has waited long enough. Call it several times in each <see cref="Window"/>.</summary>
    /// <param name="waiting">The number of batched jobs that wait here.</param>
    /// <returns>
    /// True if they must go back to their callers, because they would wait too long at the pace of the last window.
    /// </returns>
    public bool Check(int waiting)
    {
        lock (gate)
        {
            if (time.GetElapsedTime(heldSince) >= Window)
                SendHeld();
            if (waiting > 0 && time.GetElapsedTime(finishedSince) < Window)
                return false;
            bool isTooSlow = waiting > WindowsAhead * finished;
            (finishedSince, finished) = (time.GetTimestamp(), 0);
            return isTooSlow;
        }
    }

    private void SendHeld()
    {
        foreach ((string origin, JobOutcome outcome, TaskCompletionSource<Task> sending) in held)
            sending.SetResult(report(origin, outcome));
        held.Clear();
    }
}
