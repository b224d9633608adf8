using System.Diagnostics;
using Paxtor.Foundation.Loop;

namespace Paxtor.Coordination;

/// <summary>Conditions, and two branches of operations. One of the branches runs.</summary>
/// <param name="Compares">The conditions. They may be empty.</param>
/// <param name="Then">The operations that run, in this order, if all conditions hold.</param>
/// <param name="Else">The operations that run, in this order, if a condition does not hold.</param>
/// <remarks>
/// As in etcd, a branch may not put a key twice, or put and delete it. etcd 3.4 does not notice this if the deleted
/// range has no end. So engines check it with <see cref="StoreRequestValidator"/> before they send the request.
/// </remarks>
public sealed record Transaction(Compare[] Compares, Operation[] Then, Operation[] Else)
{
    /// <summary>
    /// The activity that the transaction belongs to, for traces. Usually null. It does not change what the transaction
    /// does.
    /// </summary>
    public Activity? Trace { get; init; }

    /// <summary>
    /// Completed when all later requests will see the changes of the transaction, although they are not durable yet. If
    /// the leader fails at that moment, they may be lost, or come later. The result says what has happened. Null, the
    /// default, if no caller needs this. Some engines never complete it.
    /// </summary>
    public LoopCompletion<bool>? Ordered { get; init; }

    /// <summary>
    /// The prefix of a queue that the transaction changes. The leader may delay it by about 1 ms, so that it shares a
    /// write to the disks with the next one. With <see cref="Ordered"/>, it does so if at most one key begins with
    /// these bytes, since no one waits for the change then. Without, it does so if several do and stay, since the
    /// caller has to wait anyway. Empty, the default: no delay.
    /// </summary>
    public StoreKey LazyUnderPrefix { get; init; }

    /// <summary>Whether it releases a lock that has passed on within the node, so no other node waits for it.</summary>
    internal bool IsPassedOn { get; init; }

    /// <summary>Makes a transaction without conditions.</summary>
    /// <param name="operations">The operations, in order.</param>
    public static Transaction Of(params Operation[] operations) => new([], operations, []);

    /// <summary>Whether neither branch writes.</summary>
    public bool IsReadOnly =>
        Array.TrueForAll(Then, static o => o.Kind == OperationKind.Get)
        && Array.TrueForAll(Else, static o => o.Kind == OperationKind.Get);
}
