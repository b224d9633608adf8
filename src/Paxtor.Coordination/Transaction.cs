using System.Diagnostics;
using Paxtor.Foundation.Loop;

namespace Paxtor.Coordination;

/// <summary>
/// An atomic if-then-else request: a list of conditions that selects one of two branches of operations.
/// </summary>
/// <param name="Compares">The conditions. They may be empty.</param>
/// <param name="Then">The operations that run, in this order, if all conditions hold.</param>
/// <param name="Else">The operations that run, in this order, if a condition does not hold.</param>
/// <remarks>
/// As in etcd, a branch must not put a key twice, or both put and delete it. etcd 3.4 misses this if the deleted range
/// is unbounded, so engines check it with <see cref="StoreRequestValidator"/> before sending.
/// </remarks>
internal sealed record Transaction(Compare[] Compares, Operation[] Then, Operation[] Else)
{
    /// <summary>The activity under which the transaction is traced, or null. It does not affect the outcome.</summary>
    public Activity? Trace { get; init; }

    /// <summary>
    /// An optional signal that completes once all later requests will see the transaction's changes, before they are
    /// durable. The default is null.
    /// </summary>
    /// <remarks>
    /// If the leader fails at that point, the changes may be lost or take effect later, so only the transaction's
    /// result is authoritative. Some engines never complete the signal.
    /// </remarks>
    public LoopCompletion<bool>? Ordered { get; init; }

    /// <summary>
    /// The key prefix of a queue that the transaction modifies. Setting it allows the leader to delay the transaction
    /// by about 1 ms, to share a disk write with the next one.
    /// </summary>
    /// <remarks>
    /// The default is empty, which means no delay. With <see cref="Ordered"/>, the transaction is delayed if at most
    /// one key has the prefix, since nobody is waiting for the change. Without it, the transaction is delayed if
    /// several keys remain in the queue, since the caller has to wait anyway.
    /// </remarks>
    public StoreKey LazyUnderPrefix { get; init; }

    /// <summary>Whether it releases a lock that has passed on within the node, so no other node waits for it.</summary>
    internal bool IsPassedOn { get; init; }

    /// <summary>Whether it only reads, and needs no order with the node's requests that are under way.</summary>
    internal bool MayOvertake { get; init; }

    /// <summary>Creates a transaction without conditions.</summary>
    /// <param name="operations">The operations, in order.</param>
    public static Transaction Of(params Operation[] operations) => new([], operations, []);

    /// <summary>Whether neither branch writes.</summary>
    public bool IsReadOnly =>
        Array.TrueForAll(Then, static o => o.Kind == OperationKind.Get)
        && Array.TrueForAll(Else, static o => o.Kind == OperationKind.Get);
}
