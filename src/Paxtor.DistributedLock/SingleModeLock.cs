using Medallion.Threading;

namespace Paxtor.DistributedLock;

/// <summary>A lock that is always acquired in the same mode. Thread-safe.</summary>
internal abstract class SingleModeLock(ILocks locks, string name, LockKey key, LockMode mode)
    : Requests<IDistributedSynchronizationHandle>(locks, key, mode, static held => new SynchronizationHandle(held))
{
    public string Name => name;
}
