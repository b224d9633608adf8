using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>
/// Releases many claims in one transaction, so that deactivations keep up with any rate of activations.
/// </summary>
/// <remarks>
/// The transaction compares the revision of each claim, as <see cref="NameClaims.ReleaseAsync"/> does, so a late copy
/// changes nothing. If one claim is gone, it releases none, and each is released alone.
/// </remarks>
[OnLoop]
internal sealed class ClaimReleases(ICoordinationStore store)
{
    /// <summary>The size of a comparison or an operation in a request, besides its key.</summary>
    private const int OverheadBytes = 32;

    private Batch? open;
    private int sending;

    /// <summary>Releases the claim of a name together with others.</summary>
    /// <param name="name">The name.</param>
    /// <param name="record">The record of the name, if it is empty and so to be removed too.</param>
    /// <returns>False when the claim may still be there.</returns>
    public ValueTask<bool> TryReleaseAsync(Activation name, StoreKey? record)
    {
        StoreKey claim = NameKeys.Claim(name.Key, name.Request.Restart);
        int bytes = 3 * (claim.Length + OverheadBytes);
        // An engine may put a prefix before each key.
        if (
            open is { } full
            && (
                full.Deletes.Count + 2 > store.Limits.MaxOperations
                || full.Bytes + bytes > store.Limits.MaxRequestBytes / 4
            )
        )
            Send();
        if (open is null)
        {
            open = new Batch(name, new LoopBroadcast<bool>(store.Loop));
            if (sending == 0)
                store.Loop.PostPaced(static s => s.Send(), this);
        }

        open.Compares.Add(Compare.ModIs(claim, name.Revision));
        open.Deletes.Add(Operation.Delete(claim));
        if (record is { } empty)
            open.Deletes.Add(Operation.Delete(empty));
        open.Bytes += bytes;
        return open.Done.WaitAsync();
    }

    private void Send()
    {
        if (open is not { } batch)
            return;
        open = null;
        LoopTasks.Run(store.Loop, SendAsync(batch));
    }

    private async ValueTask SendAsync(Batch batch)
    {
        sending++;
        TransactionResult? result = null;
        try
        {
            Transaction release = new([.. batch.Compares], [.. batch.Deletes], []);
            result = await StoreRetry.CommitAsync(store, release, batch.First.Session!, static s => !s.IsLost);
        }
        catch (InvalidStoreRequestException)
        {
            // The server has lower limits than this node assumes. A single release reports any other cause.
        }

        sending--;
        batch.Done.Set(result is { Succeeded: true });
        Send();
    }

    private sealed class Batch(Activation first, LoopBroadcast<bool> done)
    {
        public Activation First => first;

        public LoopBroadcast<bool> Done => done;

        public List<Compare> Compares { get; } = [];

        public List<Operation> Deletes { get; } = [];

        public int Bytes { get; set; }
    }
}
