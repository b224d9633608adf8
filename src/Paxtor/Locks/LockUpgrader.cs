using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>
/// Upgrades a held lock. It also records since when the owner has the lock, because all changes of the entries must be
/// made one after the other.
/// </summary>
/// <remarks>
/// <para>An upgrade first tries to become exclusive at once, on condition that there are no shared entries. If there
/// are some, it announces itself (<see cref="UpgradeStage.Waiting"/>). Shared requests that come later wait for it.
/// Those before it may still get the lock, and it waits for them. An upgrade that does not wait reads the queue
/// instead.</para>
/// <para>It need not wait for shared entries behind an exclusive one that waits, W. They cannot have the lock. But W
/// can be cancelled, so the last step compares that W exists. Counter-example without that: the upgrade sees W and a
/// reader behind it. W is cancelled, and the reader gets the lock. Then the owner becomes exclusive beside it.</para>
/// <para>Each change compares the revision of the one before. So a late copy changes nothing.</para>
/// </remarks>
[OnLoop]
internal sealed class LockUpgrader(LockSetAcquisition held, LockQueueRecord entered)
{
    private readonly LoopAutoResetEvent writes = new(held.Loop);
    private LockQueueRecord record = entered;
    private UpgradeStage upgrade;
    private LockUpgrade? asked;

    private bool isWriting;
    private bool mustRecord;

    /// <summary>The revision of the last change of its entries.</summary>
    private long modRevision = held.CreateRevision;

    /// <summary>
    /// The <see cref="modRevision"/> at which a change was last sent more than once. Until the entries are written
    /// again, a late copy could still make the lock exclusive after its upgrade has given up.
    /// </summary>
    private long unsettledAt;

    /// <summary>Whether the caller of an upgrade was answered that the lock is exclusive. Never reset.</summary>
    public bool IsUpgraded { get; private set; }

    private LockService Service => held.Service;

    private bool IsOwner => held.IsHeld && !held.IsLost && !held.IsRevoked;

    public void Upgrade(LockUpgrade request)
    {
        if (asked is { IsAnswered: false })
        {
            request.Fail(
                new InvalidOperationException($"Another upgrade of the lock {held.Key} is in progress. Await it.")
            );
            return;
        }

        asked?.Undone();
        asked = request;
        request.OnChanged = writes.Set;
        BeginToWrite();
    }

    public void Record(LockQueueRecord owned)
    {
        record = owned;
        mustRecord = true;
        BeginToWrite();
    }

    public void Wake() => writes.Set();

    private void FailUpgrade(PermissionDeniedException denial) => asked?.Fail(StoreErrors.ToPublic(denial));

    private void BeginToWrite()
    {
        writes.Set();
        if (isWriting)
            return;
        isWriting = true;
        LoopTasks.Run(held.Loop, WriteAsync());
    }

    private async ValueTask WriteAsync()
    {
        while (IsOwner)
        {
            if (mustRecord)
            {
                // Not written yet if a copy of the last change while it waited has come in between.
                mustRecord = !await PutAsync(upgrade, condition: null);
            }
            else if (asked is not { IsAnswered: false })
            {
                if (IsUpgraded || (upgrade == UpgradeStage.None && unsettledAt != modRevision))
                    break;
                // The wait for the upgrade has ended. Shared owners are let in again.
                await PutAsync(UpgradeStage.None, condition: null);
            }
            else if (upgrade == UpgradeStage.Exclusive)
            {
                IsUpgraded = true;
                asked.Succeed();
            }
            else if (upgrade == UpgradeStage.Waiting)
            {
                await WaitForSharedAsync(asked);
            }
            else
            {
                Compare noneShared = Compare.NoneIn(
                    LockQueueKeys.PartOf(LockQueueKeys.QueueOf(held.Key), shared: true)
                );
                if (await PutAsync(UpgradeStage.Exclusive, noneShared))
                    continue;
                if (asked.IsAnswered || (!asked.Blocks && await TryPastSharedAsync(asked)))
                    continue;
                record = record with { CallerPids = asked.Call?.CallerPids, Call = asked.Call?.FindName() };
                await PutAsync(UpgradeStage.Waiting, condition: null);
            }
        }

        isWriting = false;
        if (!IsOwner)
            asked?.Fail(held.MakeLost());
        asked?.Undone();
        asked = null;
    }

    /// <summary>
    /// Makes the lock exclusive if all shared entries wait behind an exclusive one, and fails the request if a reader
    /// holds the lock. It announces nothing, so it keeps out no reader unless it succeeds.
    /// </summary>
    /// <returns>False if too many upgradeable entries stand before the first shared one to tell.</returns>
    private async ValueTask<bool> TryPastSharedAsync(LockUpgrade request)
    {
        TransactionResult? result = await StoreRetry.CommitAsync(
            Service.Store,
            Transaction.Of(held.ReadsOf(0)),
            request,
            r => IsOwner && !r.IsAnswered,
            writes,
            FailUpgrade
        );
        if (result?.Results[1].First is not { } reader)
            return true;
        KeyValue[] before = Array.FindAll(result.Results[0].Items, e => e.CreateRevision < reader.CreateRevision);
        if (
            Array.Find(before, e => LockQueueRecord.Read(e, Service.ForeignRecords).Mode == LockMode.Exclusive) is
            { } writer
        )
            await PutAsync(UpgradeStage.Exclusive, Compare.CreateIs(writer.Key, writer.CreateRevision));
        else if (before.Length < LockSetAcquisition.ReadEntries)
            request.TimeOut([reader]);
        else
            return false;
        return true;
    }

    /// <summary>Waits for the shared owners that asked before the upgrade, and makes the lock exclusive.</summary>
    private async ValueTask WaitForSharedAsync(LockUpgrade request)
    {
        LockQueueView view = Service.Views.Join(held.Key);
        view.Add(held.CreateRevision, held);
        RetryBackoff backoff = new(held.Loop.Random);
        while (IsOwner && !request.IsAnswered)
        {
            if (view.CanUpgrade(held.CreateRevision, modRevision, out Compare? guard))
            {
                if (await PutAsync(UpgradeStage.Exclusive, guard))
                    break;
                // The view does not know of the change yet that the store knows. Its signal may have come already.
                await writes.WaitAsync(backoff.Next());
            }
            else if (!request.Blocks && view.Revision >= modRevision)
            {
                request.TimeOut(view.ReadersBefore(modRevision));
            }
            else
            {
                await writes.WaitAsync();
            }
        }

        view.Remove(held.CreateRevision);
        Service.Views.Leave(held.Key, view);
    }

    /// <summary>Writes the entries again.</summary>
    /// <param name="stage">The stage of the upgrade.</param>
    /// <param name="condition">A condition for the change, or null.</param>
    /// <returns>
    /// Whether the entries are in this stage now. If not, the condition does not hold, or the lock is lost.
    /// </returns>
    private async ValueTask<bool> PutAsync(UpgradeStage stage, Compare? condition)
    {
        byte[] value = Service.Encode(record with { Upgrade = stage });
        List<Compare> compares = [.. held.Entries.Select(e => Compare.ModIs(e, modRevision))];
        if (condition is { } also)
            compares.Add(also);
        Transaction transaction = new(
            [.. compares],
            Array.ConvertAll(held.Entries, e => Operation.Put(e, value, held.Session!.Lease)),
            [Operation.Get(held.Entries[0])]
        );
        try
        {
            int attempts = 0;
            TransactionResult? result = await StoreRetry.CommitAsync(
                Service.Store,
                transaction,
                this,
                a => a.IsOwner && ++attempts > 0,
                writes,
                FailUpgrade
            );
            if (attempts > 1)
                unsettledAt = modRevision;
            if (result is null)
                return false;
            if (result.Succeeded)
            {
                modRevision = result.Revision;
                upgrade = stage;
                return true;
            }

            if (result.Results[0].First is { } own)
            {
                if (own.ModRevision == modRevision)
                    return false;
                // A copy of this transaction, or of the one before, has committed, and its response was lost.
                modRevision = own.ModRevision;
                upgrade = LockQueueRecord.Decode(own).Upgrade;
                return own.Value.Span.SequenceEqual(value);
            }
        }
        catch (LeaseNotFoundException)
        {
            // As when the entry is gone.
        }

        // The session has ended. Its renewal finds that out, and the owner is notified.
        while (IsOwner)
            await writes.WaitAsync();
        return false;
    }
}
