using Paxtor.Coordination;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>A job's record with its mod revision, or null and 0 if there is none.</summary>
internal readonly record struct JobVersion(StoredJob? Job, long Revision);

/// <summary>What a <see cref="JobChange"/> has done.</summary>
/// <param name="IsChanged">Whether its transition has changed the job.</param>
/// <param name="Job">What the transition returned.</param>
/// <param name="Error">Why it was not committed, or why that is unknown.</param>
internal readonly record struct ChangeResult(bool IsChanged, StoredJob? Job, Exception? Error = null)
{
    /// <summary>The job as the commit has left it, which may have made further changes.</summary>
    public JobVersion Stored { get; init; }

    public static ChangeResult Failed(Exception error) => new(IsChanged: false, null, error);
}

/// <summary>A request for a <see cref="QueueWriter"/> to apply a transition to one job.</summary>
/// <param name="id">The job.</param>
/// <param name="transition">Runs again after each conflict, so it must have no effects.</param>
internal sealed class JobChange(string id, Func<StoredJob?, Moment, StoredJob?> transition)
{
    public string Id => id;

    public Func<StoredJob?, Moment, StoredJob?> Transition => transition;

    /// <summary>Called once, on the loop.</summary>
    public required Action<ChangeResult> OnDone { get; init; }

    /// <summary>The version that the job probably has. It saves a read, and the commit checks it.</summary>
    public JobVersion? Expected { get; set; }

    /// <summary>A worker's change is made only in this session, and is retried for as long as that is valid.</summary>
    public Session? Session { get; init; }

    /// <summary>The size from which the queue counts as full.</summary>
    public long? BacklogLimit { get; init; }

    /// <summary>Whether the store has refused it. The queue then counts as full, whatever its size.</summary>
    public bool FindsStoreFull { get; set; }

    /// <summary>Whether a full queue refuses it, if it adds to the backlog.</summary>
    public bool Enqueues { get; init; }

    /// <summary>The outbox row that it enqueues.</summary>
    public OutboxOrigin? Origin { get; init; }

    /// <summary>A write to make with it. If that key has changed, it fails as cancelled.</summary>
    public GuardedWrite? Companion { get; init; }

    /// <summary>A second transition in the same commit, after the limit of the job's key has been applied.</summary>
    public Func<StoredJob?, Moment, StoredJob?>? Claim { get; init; }

    /// <summary>Withdraws it unless it has been sent.</summary>
    public CancellationToken Cancellation { get; init; }

    /// <summary>The timestamp at which the writer got it.</summary>
    public long SubmittedAt { get; set; }
}

/// <summary>A put or deletion of one key, and the mod revision that the key must have; 0 if it is missing.</summary>
internal sealed record GuardedWrite(Operation Write, long Revision)
{
    public StoreKey Key => Write.Range.Start;
}

/// <summary>The outbox row that a job comes from.</summary>
/// <param name="Receipt">The key that says that the row was enqueued.</param>
/// <param name="Relayed">The mod revision of <see cref="QueueKeys.Relayed"/> before the row was read.</param>
internal sealed record OutboxOrigin(StoreKey Receipt, long Relayed);
