using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Writes into the entries of an acquisition which other locks its caller has, once the wait is long. That is how
/// deadlocks are found. On the loop.
/// </summary>
internal sealed class LockCallRecorder : IDisposable
{
    private readonly LockAcquisition acquisition;
    private readonly LockService service;
    private readonly List<LockRequest> requests;
    private readonly LoopTimer timer;

    /// <param name="acquisition">An acquisition that begins to wait.</param>
    /// <param name="service">The locks of its node.</param>
    /// <param name="requests">Its requests, which come and go.</param>
    public LockCallRecorder(LockAcquisition acquisition, LockService service, List<LockRequest> requests)
    {
        this.acquisition = acquisition;
        this.service = service;
        this.requests = requests;
        timer = service.Loop.CreateTimer(static r => ((LockCallRecorder)r!).Record(), this);
        timer.Arm(LockAcquisition.RecordedWait);
    }

    /// <summary>What the entries say about the caller. Null until the wait is long.</summary>
    public LockCall? Call { get; private set; }

    public void Dispose() => timer.Dispose();

    private void Record()
    {
        if (acquisition.IsWaiting)
        {
            Call = requests.Select(static r => r.Call).FirstOrDefault(static c => c is not null);
            LoopTasks.Run(service.Loop, WriteAsync());
        }
        else if (acquisition.IsPending)
        {
            timer.Arm(LockAcquisition.RecordedWait);
        }
    }

    /// <summary>
    /// The transaction compares the last revision of the entries, so it changes only what the acquisition has put when
    /// it entered. A late copy finds the entries removed, or with the value of an owner.
    /// </summary>
    private async ValueTask WriteAsync()
    {
        byte[] value = service.Encode(acquisition.NewRecord());
        Transaction transaction = new(
            Array.ConvertAll(acquisition.Entries, e => Compare.ModIs(e, acquisition.CreateRevision)),
            Array.ConvertAll(acquisition.Entries, e => Operation.Put(e, value, acquisition.Session!.Lease)),
            []
        );
        try
        {
            await StoreRetry
                .CommitAsync(service.Store, transaction, acquisition, static a => a.IsWaiting && !a.IsLost)
                .ConfigureAwait(false);
        }
        catch (LeaseNotFoundException)
        {
            // The session has ended. The requests ask again, and the new entries have the value from the beginning.
        }
    }
}
