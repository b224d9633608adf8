using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Locks;

/// <summary>
/// Writes into the entries of an acquisition which other locks its caller has, once the wait is long. That is how
/// deadlocks are found.
/// </summary>
[OnLoop]
internal sealed class LockCallRecorder : IDisposable
{
    private readonly LockAcquisition acquisition;
    private readonly LoopTimer timer;

    /// <param name="acquisition">An acquisition that begins to wait.</param>
    public LockCallRecorder(LockAcquisition acquisition)
    {
        this.acquisition = acquisition;
        timer = acquisition.Loop.CreateTimer(static r => ((LockCallRecorder)r!).Record(), this);
        timer.Arm(LockAcquisition.RecordedWait);
    }

    /// <summary>What the entries say about the caller. Null until the wait is long.</summary>
    public LockCall? Call { get; private set; }

    public void Dispose() => timer.Dispose();

    private void Record()
    {
        if (acquisition.IsWaiting)
        {
            Call = acquisition.Requests.Select(static r => r.Call).FirstOrDefault(static c => c is not null);
            // Comparing the last revision changes only what the acquisition has put when it entered. A late copy finds
            // the entries removed, or with the value of an owner.
            LoopTasks.Run(
                acquisition.Loop,
                acquisition.RewriteAsync(acquisition.NewRecord(), Compare.ModIs, static a => a.IsWaiting && !a.IsLost)
            );
        }
        else if (acquisition.IsPending)
        {
            timer.Arm(LockAcquisition.RecordedWait);
        }
    }
}
