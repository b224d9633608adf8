using Paxtor.Names;

namespace Paxtor;

/// <summary>
/// The options for starting and restarting the process of a name. Set them once for a class, where it is declared
/// (<c>AddProcess&lt;Cart&gt;(o =&gt; …)</c>), or for one name by
/// <see cref="INames.Name(LockKey, ProcessSpec, NameOptions)"/>.
/// </summary>
public sealed record NameOptions
{
    internal static readonly NameOptions Default = new();

    internal static readonly TimeSpan ShortestIdleTimeout = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan LongestIdleTimeout = TimeSpan.FromDays(365);

    private int? maxStateBytes;
    private TimeSpan? reminderBackOff;
    private TimeSpan? maxReminderBackOff;

    /// <summary>
    /// The kind of restart. Default <see cref="NameRestart.Temporary"/>: the next use of the name starts the process
    /// again.
    /// </summary>
    public NameRestart Restart { get; set; } = NameRestart.Temporary;

    /// <summary>
    /// The treatment of a process whose node has lost its session. The process is requested to exit. Default
    /// <see cref="Paxtor.OnLost.FailFast"/>: if it has not ended when another may start, the node is ended.
    /// </summary>
    public OnLost OnLost
    {
        get;
        set => field = Enum.IsDefined(value) ? value : OnLost.FailFast;
    } = OnLost.FailFast;

    /// <summary>
    /// Chooses the node on which a use of the name starts the process. It gets the members whose class has the
    /// called method, and returns one of them. It runs on the node that uses the name, on any thread, and possibly more
    /// than once.
    /// Restarts of permanent names do not call it. Default null: of two members that are chosen by chance, the one with
    /// fewer named processes as far as this node knows.
    /// </summary>
    /// <remarks>
    /// It is a preference, not a constraint. It is not called either when a node shuts down or is drained, or when a
    /// reminder or queued one-way messages activate the actor. To keep a class off a node, do not register it there.
    /// </remarks>
    public Func<IReadOnlyList<NameCandidate>, NameCandidate>? Placement { get; set; }

    /// <summary>
    /// Whether a process stays on its node until it ends or the node leaves. Default false: idle processes with a
    /// <see cref="DurableState{T}"/> move to nodes that have fewer, for example to a new one. Processes of a class with
    /// a <see cref="Placement"/> rule are not rebalanced. A process that stays is not deactivated to make room in the
    /// store either, only by its <see cref="IdleTimeout"/>.
    /// </summary>
    /// <remarks>
    /// It also keeps a process from moving when its node runs a version of the class that lacks a called method. The
    /// call fails instead.
    /// </remarks>
    public bool Stays { get; set; }

    /// <summary>
    /// The time without a call, message or reminder after which the actor is deactivated: it stops and frees its memory
    /// and its place in the store. No call or message is lost, and the next one, or a reminder, activates it again.
    /// Between 1 s and 365 days; <see cref="Timeout.InfiniteTimeSpan"/> for never. Default null: an actor with a
    /// <see cref="DurableState{T}"/> is deactivated only when the store is almost full, and any other one never.
    /// </summary>
    /// <remarks>
    /// An actor stays active while a method or stream runs, while a reminder waits for a retry, and while it has a
    /// lock, link, monitor, timer or local name. A permanent actor cannot have a time-out. In the options of a single
    /// name, null means that of the class.
    /// </remarks>
    public TimeSpan? IdleTimeout { get; set; }

    /// <summary>
    /// The time limit for the constructor and <see cref="IProcessStart.OnStartAsync"/>. Default 5 s;
    /// <see cref="Timeout.InfiniteTimeSpan"/> for no limit.
    /// </summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The store for the <see cref="DurableState{T}"/> of the class. Use the same on every node. Default null: the
    /// states are in the coordination store, which needs no database but has room for small states only.
    /// </summary>
    /// <remarks>
    /// Each save writes the whole state. The cluster records the store of each class, and a node with another store, or
    /// with none, activates no actor of that class. A state that the coordination store still holds, such as one from
    /// <c>paxtor state import</c>, replaces the one in this store at the next activation.
    /// </remarks>
    public IStateStore? StateStore { get; set; }

    /// <summary>
    /// The limit for the size of a <see cref="DurableState{T}"/>, as the serializer writes it. Default 64 KiB, or 16
    /// MiB with a <see cref="StateStore"/>. The coordination store takes at most 1,000,000 bytes.
    /// </summary>
    public int MaxStateBytes
    {
        get => maxStateBytes ?? (StateStore is null ? 64 << 10 : 16 << 20);
        set => maxStateBytes = value;
    }

    /// <summary>
    /// How often a reminder whose handler throws is retried. After that its due time is given up, which is logged as an
    /// error, and the next due time runs normally. Default null: no limit. Set it where the class is declared.
    /// </summary>
    /// <remarks>
    /// The count is stored with the reminder, so it survives exits and moves. A failed activation, a crash of the node
    /// and a handler that a shutdown or a move cancels do not count.
    /// </remarks>
    public int? MaxReminderRetries { get; set; }

    /// <summary>
    /// The pause before the first retry of a reminder. Each further failure doubles it, up to
    /// <see cref="MaxReminderBackOff"/>. Default 1 s.
    /// </summary>
    public TimeSpan ReminderBackOff
    {
        get => reminderBackOff ?? TimeSpan.FromSeconds(1);
        set => reminderBackOff = value;
    }

    /// <summary>
    /// The longest pause before a retry of a reminder, up to 365 days. Default 30 s, or <see cref="ReminderBackOff"/>
    /// if that is longer.
    /// </summary>
    public TimeSpan MaxReminderBackOff
    {
        get => maxReminderBackOff ?? TimeSpan.FromTicks(Math.Max(30 * TimeSpan.TicksPerSecond, ReminderBackOff.Ticks));
        set => maxReminderBackOff = value;
    }

    /// <summary>The retry policy of reminders; null if none of its options is set.</summary>
    internal ReminderRetries? ReminderRetries =>
        MaxReminderRetries is null && reminderBackOff is null && maxReminderBackOff is null
            ? null
            : new ReminderRetries(MaxReminderRetries, ReminderBackOff, MaxReminderBackOff);

    internal void Validate()
    {
        ReminderRetries?.Validate();
        if (MaxStateBytes < 1 || (StateStore is null && MaxStateBytes > 1_000_000))
            throw Invalid(
                nameof(MaxStateBytes),
                MaxStateBytes,
                $"between 1 and 1,000,000. Larger states require a {nameof(StateStore)}, such as Paxtor.PostgreSql"
            );
        if (StartTimeout <= TimeSpan.Zero && StartTimeout != Timeout.InfiniteTimeSpan)
            throw Invalid(nameof(StartTimeout), StartTimeout, "greater than zero, or infinite");
        if (Restart is not (NameRestart.Temporary or NameRestart.Permanent))
            throw Invalid(nameof(Restart), Restart, "Temporary or Permanent");
        ValidateIdleTimeout(Restart);
    }

    internal void ValidateIdleTimeout(NameRestart restart)
    {
        if (IdleTimeout is not { } idle || idle == Timeout.InfiniteTimeSpan)
            return;
        if (idle < ShortestIdleTimeout || idle > LongestIdleTimeout)
            throw Invalid(nameof(IdleTimeout), idle, "between 1 second and 365 days, or infinite");
        if (restart == NameRestart.Permanent)
            throw new ArgumentException(
                $"{nameof(NameOptions)}.{nameof(IdleTimeout)} cannot be set for a permanent actor, which restarts "
                    + $"whenever it stops. Remove {nameof(IdleTimeout)}, or set {nameof(Restart)} to Temporary."
            );
    }

    /// <summary>Returns an idle time-out as nodes send it: milliseconds, 0 for null, -1 for never.</summary>
    internal static long WriteIdleTimeout(TimeSpan? timeout) => (long)(timeout?.TotalMilliseconds ?? 0);

    /// <summary>Reads what <see cref="WriteIdleTimeout"/> returns, within the limits of this version.</summary>
    internal static TimeSpan? ReadIdleTimeout(long ms) =>
        ms == 0 ? null
        : ms < 0 ? Timeout.InfiniteTimeSpan
        : TimeSpan.FromMilliseconds(
            Math.Clamp(ms, ShortestIdleTimeout.TotalMilliseconds, LongestIdleTimeout.TotalMilliseconds)
        );

    internal static ArgumentOutOfRangeException Invalid(string option, object value, string range) =>
        new(null, value, $"{nameof(NameOptions)}.{option} must be {range}.");
}

/// <summary>A node that can start the process of a name.</summary>
/// <param name="Member">The node.</param>
/// <param name="Names">
/// The number of named processes on it, as it last reported to this node. 0 if it has reported nothing.
/// </param>
public sealed record NameCandidate(ClusterMember Member, int Names);
