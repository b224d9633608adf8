using System.Text;
using Paxtor.Coordination;

namespace Paxtor.Pool.Master;

/// <summary>
/// The right to be the master of a pool that has standbys: a lock in the pool's own network. The master keeps its
/// <see cref="MasterRecord"/> beside the lock, for the next master.
/// </summary>
/// <remarks>
/// Each write of the record replaces the one that this master has read or written last. The next master begins with a
/// write. So a former master that was only paused can change nothing after that.
/// </remarks>
internal sealed class MasterSeat
{
    private static readonly StoreKey RecordKey = StoreKey.FromText("paxtor/pool/master");
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <summary>A standby waits for as long as the master lives, which is no slow wait.</summary>
    private static readonly LockOptions AsStandby = new() { IsStandby = true };

    private readonly PaxtorNode node;
    private readonly LockHandle held;
    private long revision;

    private MasterSeat(PaxtorNode node, LockHandle held)
    {
        this.node = node;
        this.held = held;
    }

    /// <summary>The record that another master has written last. Null for the first master.</summary>
    public MasterRecord? Found { get; private set; }

    /// <summary>
    /// Whether this node is the master now. Checks the clock, so it is right also after a pause of the process.
    /// Thread-safe.
    /// </summary>
    public bool IsHeld => held.IsHeld;

    /// <summary>Cancelled when another node may become the master.</summary>
    public CancellationToken Lost => held.Lost;

    /// <summary>Waits until this node can be the master, and reads the record.</summary>
    public static async Task<MasterSeat> TakeAsync(PaxtorNode node, CancellationToken cancellationToken)
    {
        while (true)
        {
            LockResult granted = await node
                .Locks.LockAsync("paxtor.pool.master", AsStandby, cancellationToken)
                .ConfigureAwait(false);
            MasterSeat seat = new(node, granted.Handle!);
            try
            {
                seat.Learn(await seat.CommitAsync(Operation.Get(RecordKey)).ConfigureAwait(false));
                return seat;
            }
            catch (Exception e) when (e is LockLostException or OperationCanceledException)
            {
                // Without a quorum, the seat was lost before the record was read. Wait for it again.
                await seat.LeaveAsync().ConfigureAwait(false);
            }
            catch
            {
                await seat.LeaveAsync().ConfigureAwait(false);
                throw;
            }
        }
    }

    /// <summary>Writes the record. Returns when the next master will read it.</summary>
    /// <returns>
    /// False if another master has written one since. It is in <see cref="Found"/>. The last write of the master before
    /// may come late, and then this call can be repeated.
    /// </returns>
    /// <exception cref="LockLostException">Another node may be the master by now.</exception>
    public async Task<bool> TryWriteAsync(MasterRecord record)
    {
        byte[] text = Encoding.UTF8.GetBytes(record.Write());
        KeyValue? now = await CommitAsync(Operation.Put(RecordKey, text)).ConfigureAwait(false);
        // After an unknown outcome, this record may be there already.
        if (now is null || !now.Value.Span.SequenceEqual(text))
        {
            Learn(now);
            return false;
        }

        revision = now.ModRevision;
        return true;
    }

    /// <summary>Lets another node be the master.</summary>
    public ValueTask LeaveAsync() => held.DisposeAsync();

    private void Learn(KeyValue? known)
    {
        if (known is null)
            return;
        Found = MasterRecord.Read(Encoding.UTF8.GetString(known.Value.Span));
        revision = known.ModRevision;
    }

    /// <summary>
    /// Runs an operation if the record is still the one that is known here, and returns the record after it.
    /// </summary>
    private async Task<KeyValue?> CommitAsync(Operation operation)
    {
        Operation read = Operation.Get(RecordKey);
        Transaction transaction = new([Compare.ModIs(RecordKey, revision)], [operation, read], [read]);
        while (true)
        {
            held.ThrowIfLost();
            try
            {
                TransactionResult result = await node.OnStoreAsync(store => store.CommitAsync(transaction))
                    .ConfigureAwait(false);
                return result.Results[^1].First;
            }
            catch (QuorumUnavailableException)
            {
                await Task.Delay(Again, TimeProvider.System, held.Lost).ConfigureAwait(false);
            }
        }
    }
}
