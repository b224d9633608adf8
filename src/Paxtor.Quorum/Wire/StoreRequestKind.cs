namespace Paxtor.Quorum.Wire;

/// <summary>The kinds of <c>StoreRequest</c>. They decide how a voter handles it.</summary>
internal enum StoreRequestKind
{
    /// <summary>A transaction that may write. It goes through the log.</summary>
    Transaction = 1,

    /// <summary>A transaction that only reads. It needs a read index, but not the log.</summary>
    ReadTransaction = 2,

    /// <summary>The grant of a lease. It goes through the log.</summary>
    GrantLease = 3,

    /// <summary>The revocation of a lease. It goes through the log.</summary>
    RevokeLease = 4,

    /// <summary>The renewal of a lease. The leader answers after a quorum round. It is never in the log.</summary>
    KeepAlive = 5,

    /// <summary>The expiry of leases. Only leaders may propose it.</summary>
    ExpireLeases = 6,
}

/// <summary>A lease that has expired on the leader.</summary>
/// <param name="Lease">Its id.</param>
/// <param name="Grant">Its <see cref="StateMachine.LeaseRecord.Grant"/>.</param>
internal readonly record struct LeaseExpiry(long Lease, long Grant);
