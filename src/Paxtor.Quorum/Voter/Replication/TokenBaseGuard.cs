using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Refuses transactions that could lower, delete or spoil <see cref="WellKnownKeys.TokenBase"/>. Fencing tokens would
/// repeat.
/// </summary>
/// <remarks>
/// Only the leader checks this, before it proposes. So voters of different versions apply the same commands. The log is
/// ahead of the store, so the leader also counts the values that it has admitted in its term, and first applies the
/// entries of earlier terms.
/// <para>A leader of a version without this guard does not check the token base, and neither does etcd.</para>
/// </remarks>
internal sealed class TokenBaseGuard(RaftNode raft, StoreStateMachine machine, Responder responder)
{
    /// <summary>The greatest base that sessions accept.</summary>
    private const long MaxBase = long.MaxValue / 2;

    /// <summary>The greatest base that was admitted in a term. Its transaction may not be applied yet.</summary>
    private (ulong Term, long Base) admitted;

    private static ReadOnlySpan<byte> Key => WellKnownKeys.TokenBase.Span;

    /// <summary>Returns whether a transaction may be proposed now. If not, it has been answered.</summary>
    /// <param name="origin">The origin of the request.</param>
    /// <param name="request">A checked <c>StoreRequest</c> with a transaction.</param>
    public bool Admits(in RequestOrigin origin, ReadOnlySpan<byte> request)
    {
        long highest = 0;
        OperationEnumerator operations = new(request);
        while (operations.MoveNext())
        {
            OperationView operation = operations.Current;
            if (operation.Kind == OperationKind.Get || !operation.Range.Contains(Key))
                continue;
            if (!HasAppliedEarlierTerms())
            {
                responder.Answer(origin, ResponseStatus.NoQuorum, "The new leader has not applied its log yet.");
                return false;
            }

            long? compared = operations.IsElse ? null : ComparedRevision(request);
            if (Refuse(operation, compared) is { } refusal)
            {
                responder.Answer(origin, ResponseStatus.Invalid, refusal);
                return false;
            }

            highest = Math.Max(highest, BaseOf(operation.Value) ?? 0);
        }

        if (highest > 0)
            admitted = (raft.Term, Math.Max(highest, Admitted));
        return true;
    }

    private long Admitted => admitted.Term == raft.Term ? admitted.Base : 0;

    private bool HasAppliedEarlierTerms() =>
        raft.OwnTermCommitted && raft.DescribeSnapshot(raft.Applied).Term == raft.Term;

    /// <summary>Says why a write to the token base is refused; null if it is allowed.</summary>
    /// <param name="operation">The put or delete.</param>
    /// <param name="compared">The mod revision that the key must have for the operation to run; null for any.</param>
    private string? Refuse(in OperationView operation, long? compared)
    {
        StoreRecord? stored = machine.Find(Key);
        long present = stored is null ? 0 : BaseOf(stored.Value) ?? 0;
        long modified = stored?.ModRevision ?? 0;
        if (operation.Kind != OperationKind.Put)
            return Math.Max(present, Admitted) == 0
                ? null
                : "The token base cannot be deleted: fencing tokens would repeat. Leave its key out of the range.";
        if (operation.Lease != 0 || BaseOf(operation.Value) is not { } next)
            return $"The token base must be a big-endian number of 8 bytes, from 0 to {MaxBase}, without a lease. Use 'paxtor tokens raise'.";

        // Of two raises at once, the slower one fails its comparison, and its client reads again. A put that compares
        // with the stored revision can only replace the stored value, whatever else is in the log.
        if (compared < modified)
            return null;
        long least = compared == modified ? present : Math.Max(present, Admitted);
        return next >= least
            ? null
            : $"The token base cannot decrease from {least} to {next}: fencing tokens would repeat. Use "
                + "'paxtor tokens raise'.";
    }

    private static long? ComparedRevision(ReadOnlySpan<byte> request)
    {
        TransactionProto transaction = TransactionProto.Read(StoreRequestProto.Read(request).Transaction);
        foreach (ReadOnlySpan<byte> bytes in transaction.Compares)
        {
            CompareView compare = CompareView.Read(bytes);
            if (
                compare is { Target: CompareTarget.ModRevision, Operator: CompareOperator.Equal, Range.IsSingle: true }
                && compare.Range.Contains(Key)
            )
                return compare.Number;
        }

        return null;
    }

    private static long? BaseOf(ReadOnlySpan<byte> value) =>
        value.Length == sizeof(long) && BinaryPrimitives.ReadInt64BigEndian(value) is >= 0 and <= MaxBase and var read
            ? read
            : null;
}
