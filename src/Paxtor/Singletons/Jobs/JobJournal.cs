using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Hosting;

/// <summary>Reads, watches and writes the <see cref="JobRecord"/> of a job that this node owns.</summary>
/// <remarks>
/// A job must run even if this record cannot be saved, as in a full store. Then the record lives in this object, which
/// outlives a tenure for that reason, until a later save succeeds.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="registration">The job.</param>
/// <param name="wake">Set when an operator has changed the record.</param>
/// <param name="log">The log.</param>
[OnLoop]
internal sealed class JobJournal(
    ICoordinationStore store,
    SingletonRegistration registration,
    LoopAutoResetEvent wake,
    ILogger log
) : IWatchObserver
{
    /// <summary>The time after which the record is read without a signal, which a full store does not take.</summary>
    public static readonly TimeSpan ReadInterval = TimeSpan.FromMinutes(1);

    private readonly StoreKey key = JobKeys.Record(registration.Key);
    private IWatch? watch;
    private long? readAt;
    private long revision;
    private int storedBytes;
    private long saves;
    private bool isRefused;

    public JobRecord Record { get; private set; } = new();

    /// <summary>Whether the store has a record.</summary>
    public bool IsStored => revision != 0;

    /// <summary>Reads the record if it may have changed, and watches for the next change.</summary>
    /// <param name="isWanted">Asked before each attempt.</param>
    /// <returns>False when the read is not wanted any more.</returns>
    /// <exception cref="ForeignValueException">The record cannot be read.</exception>
    public async ValueTask<bool> RefreshAsync(Func<bool> isWanted)
    {
        // A signal during the read asks for another.
        while (readAt is not { } last || store.Loop.Time.GetElapsedTime(last) >= ReadInterval)
        {
            readAt = store.Loop.Time.GetTimestamp();
            if (await CommitAsync(Transaction.Of(Operation.Get(key)), isWanted) is not { } read)
                return false;
            Take(read.Results[0].First);
            watch ??= store.Watch(
                new WatchRequest(KeyRange.Single(JobKeys.Signal(registration.Key)), read.Revision + 1),
                this
            );
        }

        return true;
    }

    /// <summary>Called at the end of a tenure.</summary>
    public void Close()
    {
        watch?.Dispose();
        (watch, readAt) = (null, null);
    }

    /// <summary>Saves a change of the record.</summary>
    /// <param name="hold">The ownership.</param>
    /// <param name="change">
    /// Makes the next record from the present one; the same object for no change. It is called again if an operator has
    /// changed the record meanwhile.
    /// </param>
    /// <param name="isWanted">Asked before each attempt.</param>
    /// <returns>False when this node must give up the ownership: it is lost, or the outcome is unknown.</returns>
    /// <exception cref="ForeignValueException">The record cannot be read.</exception>
    public async ValueTask<bool> ChangeAsync(LockHold hold, Func<JobRecord, JobRecord> change, Func<bool> isWanted)
    {
        while (true)
        {
            JobRecord next = change(Record);
            if (ReferenceEquals(next, Record))
                return true;
            next = next with { Stamp = (hold.Token, ++saves) };
            long compared = revision;
            if (!await SaveAsync(hold, next, isWanted))
                return false;
            if (Record.Stamp == next.Stamp)
                return true;
            // The record is as it was compared, so the fence has failed.
            if (revision == compared)
                return false;
        }
    }

    void IWatchObserver.OnEvents(IReadOnlyList<WatchEvent> events, long upTo)
    {
        if (events.Count > 0)
            ReadSoon();
    }

    void IWatchObserver.OnEnded(StoreException reason)
    {
        watch = null;
        // A store that refuses the watch would refuse it again. The next regular read tries that.
        if (reason is CompactedException)
            ReadSoon();
    }

    /// <summary>Tries to save a record, and takes what the store has afterwards.</summary>
    /// <returns>False when the save is not wanted any more.</returns>
    private async ValueTask<bool> SaveAsync(LockHold hold, JobRecord next, Func<bool> isWanted)
    {
        byte[] bytes = next.Encode();
        Transaction save = new(
            [hold.Fence, Compare.ModIs(key, revision)],
            [Operation.Put(key, bytes)],
            [Operation.Get(key)]
        );
        try
        {
            if (await CommitAsync(save, isWanted, ThrowIfFinal) is not { } result)
                return false;
            if (result.Succeeded)
                (Record, revision, storedBytes, isRefused) = (next, result.Revision, bytes.Length, false);
            else
                Take(result.Results[0].First);
        }
        catch (InvalidStoreRequestException e)
        {
            if (IsStored && e is not PermissionDeniedException && bytes.Length > storedBytes && !next.Runs.IsEmpty)
                return await SaveAsync(hold, next.Within(storedBytes), isWanted);
            if (!isRefused)
                JobLogMessages.NoRecord(log, registration.Key, registration.Service.Name, e.Message);
            (Record, isRefused) = (next, true);
        }

        return true;
    }

    private static void ThrowIfFinal(PermissionDeniedException denial)
    {
        if (denial.IsFinal)
            StoreRetry.ThrowDenial(denial);
    }

    private ValueTask<TransactionResult?> CommitAsync(
        Transaction transaction,
        Func<bool> isWanted,
        Action<PermissionDeniedException>? onDenied = null
    ) => StoreRetry.CommitAsync(store, transaction, isWanted, static wanted => wanted(), wake, onDenied);

    private void Take(KeyValue? stored)
    {
        if ((stored?.ModRevision ?? 0) == revision)
            return;
        Record = JobRecordFormat.Decode(stored);
        (revision, storedBytes) = (stored?.ModRevision ?? 0, stored?.Value.Length ?? 0);
    }

    private void ReadSoon()
    {
        readAt = null;
        wake.Set();
    }
}
