using System.Diagnostics.CodeAnalysis;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Sessions;

/// <summary>
/// One lease of a node, and the resources that are attached to it. It is valid until its deadline, or until it is
/// marked as lost. The deadline counts from the sending of the last renewal that succeeded. A lost session stays lost.
/// </summary>
/// <remarks>The deadline, the lost mark and the list of resources are thread-safe. All else is on the loop.</remarks>
internal sealed class Session
{
    private readonly EventLoop loop;
    private readonly Lock gate = new();
    private readonly long endingTicks;
    private SessionResource? firstAttached;
    private SessionResource[] lostResources = [];
    private long deadline;
    private long lostAt = long.MaxValue;
    private volatile bool lost;
    private bool isEndLogged;
    private bool isUsed;

    public Session(
        EventLoop loop,
        ICoordinationStore store,
        LeaseId lease,
        StoreKey key,
        byte[] value,
        long fence,
        long tokenBase,
        TimeSpan margin
    )
    {
        this.loop = loop;
        Lease = lease;
        Key = key;
        Value = StoredValue = value;
        ReadKey = [Operation.Get(key)];
        TokenBase = tokenBase;
        MarginTicks = loop.Time.ToTimestamp(margin);
        endingTicks = loop.Time.ToTimestamp(SessionOptions.StopGraceOf(margin) * 0.75);
        deadline = long.MinValue;
        Fence = new SessionFence(loop, store, this, fence);
    }

    public LeaseId Lease { get; }

    /// <summary>The session's own key; its mod revision is the fence.</summary>
    public StoreKey Key { get; }

    /// <summary>The value of <see cref="Key"/>: a <see cref="SessionRecord"/>.</summary>
    public byte[] Value { get; set; }

    /// <summary>The last <see cref="Value"/> that the store surely has got.</summary>
    public byte[] StoredValue { get; set; }

    /// <summary>The operations that read <see cref="Key"/>, for the else branch of fenced transactions.</summary>
    public Operation[] ReadKey { get; }

    /// <summary>The number that is added to a revision to make a fencing token.</summary>
    public long TokenBase { get; }

    public SessionFence Fence { get; }

    /// <summary>See <see cref="SessionOptions.Margin"/>. In ticks of timestamps.</summary>
    public long MarginTicks { get; }

    /// <summary>See <see cref="SessionOptions.Grace"/>. A node that leaves has none. Thread-safe.</summary>
    public long GraceTicks
    {
        get => Loss == SessionLoss.Closed ? 0 : Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The timestamp from which <see cref="SessionOptions.StopGrace"/> counts. Thread-safe.</summary>
    public long GraceEnd => Math.Min(LostAt, Deadline) + GraceTicks;

    /// <summary>How much longer the lease lives: for the crash delay, the grace and pauses.</summary>
    public TimeSpan LeaseExtension { get; init; }

    /// <summary>The lease's time to live as last granted, without <see cref="LeaseExtension"/>.</summary>
    public TimeSpan TimeToLive { get; private set; }

    /// <summary>
    /// The timestamp at which the last successful grant or renewal was sent. The deadline counts from it.
    /// </summary>
    public long RenewedAt { get; private set; }

    /// <summary>A revision at which its key existed. A watch of the key begins at the next one.</summary>
    public long SeenRevision { get; init; }

    /// <summary>The reason of the loss. Only meaningful when <see cref="IsLost"/> is true.</summary>
    public SessionLoss Loss { get; private set; }

    /// <summary>Whether the session is marked as lost. Thread-safe.</summary>
    public bool IsLost => lost;

    /// <summary>The timestamp at which the session was marked as lost. Thread-safe.</summary>
    public long LostAt => Volatile.Read(ref lostAt);

    /// <summary>The resources that were attached when the session was lost.</summary>
    public SessionResource[] LostResources => lostResources;

    /// <summary>
    /// A lost resource that is not released yet, although it must be before another owner can get it. When the node
    /// leaves, that includes owners with <see cref="OnLost.Fence"/>, since their process is about to exit.
    /// </summary>
    public SessionResource? Straggler =>
        Array.Find(lostResources, resource =>
            resource.MustEndNode || (Loss == SessionLoss.Closed && resource.IsWorking)
        );

    /// <summary>Whether the session is lost and all its resources are notified. On the loop.</summary>
    public bool IsNotified { get; private set; }

    /// <summary>The timestamp at which the session ends unless it is renewed. Thread-safe.</summary>
    public long Deadline => Volatile.Read(ref deadline);

    /// <summary>
    /// Whether the node still owns what is attached to the session, by the clock at this moment. Thread-safe.
    /// </summary>
    public bool IsValid => !lost && loop.Time.GetTimestamp() < Deadline;

    /// <summary>
    /// The timestamp from which on an owner with <see cref="OnLost.FailFast"/> begins no more work, not even its own
    /// shutdown. It is three quarters of <see cref="SessionOptions.StopGrace"/> after the grace. The rest is for work
    /// that has begun. Thread-safe.
    /// </summary>
    public long EndsBeginUntil => GraceEnd + endingTicks;

    /// <summary>
    /// Returns true once, to the first owner that ended without its shutdown, so that only that one is logged.
    /// Thread-safe.
    /// </summary>
    public bool TryLogEnd() => !Interlocked.Exchange(ref isEndLogged, true);

    /// <summary>Called on the loop when the first resource is attached.</summary>
    public Action<Session>? OnUsed { get; set; }

    /// <summary>Called on the loop when the session is lost and all its resources are notified.</summary>
    public Action<Session>? OnNotified { get; set; }

    /// <summary>
    /// Moves the deadline after a successful grant or renewal. A deadline that has passed is not moved, because other
    /// code may have seen that the session has ended.
    /// </summary>
    /// <param name="sentAt">
    /// The timestamp just before the request was sent. The store counts from some later moment.
    /// </param>
    /// <param name="timeToLive">The time to live that the store granted.</param>
    public void Renewed(long sentAt, TimeSpan timeToLive)
    {
        if (Deadline != long.MinValue && !IsValid)
            return;
        TimeToLive = timeToLive - LeaseExtension;
        long until = sentAt + loop.Time.ToTimestamp(TimeToLive) - MarginTicks;
        if (until <= Deadline)
            return;
        RenewedAt = sentAt;
        Volatile.Write(ref deadline, until);
    }

    /// <summary>
    /// Checks whether the session's key, as read, shows that it was removed. A late copy of the request that created
    /// the key creates it again after a raise of the tokens, which must end this session nevertheless.
    /// </summary>
    public bool IsRemoved([NotNullWhen(false)] KeyValue? key) => key is null || key.CreateRevision > SeenRevision;

    /// <summary>Attaches a resource, unless the session has ended.</summary>
    public bool TryAttach(SessionResource resource)
    {
        lock (gate)
        {
            if (!IsValid)
                return false;
            resource.Next = firstAttached;
            if (firstAttached is not null)
                firstAttached.Previous = resource;
            firstAttached = resource;
            resource.IsListed = true;
            if (!isUsed && OnUsed is { } onUsed)
                loop.Post(static s => s.OnUsed(s.Session), (OnUsed: onUsed, Session: this));
            isUsed = true;
            return true;
        }
    }

    /// <summary>Detaches a resource. Does nothing when it is not attached any more.</summary>
    public void Detach(SessionResource resource)
    {
        lock (gate)
        {
            if (!resource.IsListed)
                return;
            resource.IsListed = false;
            if (resource.Previous is null)
                firstAttached = resource.Next;
            else
                resource.Previous.Next = resource.Next;
            if (resource.Next is not null)
                resource.Next.Previous = resource.Previous;
            resource.Previous = resource.Next = null;
        }
    }

    /// <summary>Marks the session as lost. From then on no resource can be attached to it. Thread-safe.</summary>
    /// <returns>The resources to notify, or null when the session was lost before.</returns>
    public SessionResource[]? TryLose(SessionLoss loss)
    {
        lock (gate)
        {
            if (lost)
                return null;
            Loss = loss;
            Volatile.Write(ref lostAt, loop.Time.GetTimestamp());
            lost = true;
            List<SessionResource> owned = [];
            for (SessionResource? resource = firstAttached; resource is not null; )
            {
                SessionResource? next = resource.Next;
                resource.Previous = resource.Next = null;
                resource.IsListed = false;
                owned.Add(resource);
                resource = next;
            }

            firstAttached = null;
            return lostResources = [.. owned];
        }
    }

    /// <summary>Called when all resources are notified. Thread-safe.</summary>
    public void AllNotified() => loop.Post(static session => session.Notified(), this);

    private void Notified()
    {
        if (!lost)
            throw new InvalidOperationException("A session that is not lost was reported as lost.");
        IsNotified = true;
        Fence.SessionEnded();
        OnNotified?.Invoke(this);
    }
}
