using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.State;

namespace Paxtor.Node;

/// <summary>Says whose state it is: that of a name, or of a cluster singleton.</summary>
/// <param name="Key">The name, or the key of the singleton.</param>
/// <param name="IsSingleton">Whether it is the key of a singleton.</param>
internal readonly record struct StateAddress(LockKey Key, bool IsSingleton)
{
    /// <summary>The key of the record.</summary>
    public StoreKey Record => IsSingleton ? StateKeys.OfSingleton(Key) : StateKeys.OfName(Key);

    /// <summary>The keys that exist while a process has the state: claims of the name, or the lock's queue.</summary>
    private KeyRange[] Claims =>
        IsSingleton
            ? [LockQueueKeys.QueueOf(Key)]
            : [KeyRange.Single(NameKeys.TemporaryClaim(Key)), KeyRange.Single(NameKeys.PermanentClaim(Key))];

    /// <summary>The conditions that no process has the state.</summary>
    public IEnumerable<Compare> IsFree => Claims.Select(Compare.NoneIn);

    /// <summary>The operations that read which process has the state.</summary>
    public IEnumerable<Operation> ReadOwner =>
        Claims.Select(static c => Operation.Get(c, SortTarget.CreateRevision, limit: 1));

    /// <summary>Reads the key of a record. Null when it is no such key.</summary>
    public static StateAddress? Read(StoreKey record) =>
        StateKeys.ReadName(record, StateKeys.Names) is { } name ? new StateAddress(name, IsSingleton: false)
        : StateKeys.ReadName(record, StateKeys.Singletons) is { } key ? new StateAddress(key, IsSingleton: true)
        : null;

    /// <summary>Returns the process that has the state; null when there is none.</summary>
    /// <param name="read">The results of <see cref="ReadOwner"/>.</param>
    /// <exception cref="ForeignValueException">The value was not written by Paxtor.</exception>
    public Pid? OwnerIn(IEnumerable<OperationResult> read) =>
        read.Select(static r => r.First).FirstOrDefault(static c => c is not null) is not { } claim ? null
        : IsSingleton ? LockQueueRecord.Decode(claim).Pid
        : ClaimRecord.Decode(claim).Pid;
}
