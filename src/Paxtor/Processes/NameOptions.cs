using Paxtor.Foundation.Time;

namespace Paxtor;

/// <summary>Options for the activation, placement, state and reminders of virtual actors.</summary>
/// <remarks>
/// Set them for a class in <c>AddProcess</c>, identically on every node, or for a single actor with
/// <see cref="INames.Name(LockKey, ProcessSpec, NameOptions)"/>. <see cref="StateStore"/>, <see cref="MaxStateBytes"/>
/// and the reminder options apply only to a class, and are ignored for a single actor.
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddProcess&lt;Cart&gt;(options =&gt;
/// {
///     options.IdleTimeout = TimeSpan.FromMinutes(15);
///     options.StartTimeout = TimeSpan.FromSeconds(30);
/// });
/// </code>
/// </example>
public sealed record NameOptions
{
    internal static readonly NameOptions Default = new();

    internal static readonly TimeSpan ShortestIdleTimeout = TimeSpan.FromSeconds(1);
    internal static readonly TimeSpan LongestIdleTimeout = TimeSpan.FromDays(365);

    private int? maxStateBytes;
    private TimeSpan? reminderBackOff;
    private TimeSpan? maxReminderBackOff;

    /// <summary>
    /// Whether the actor restarts automatically. The default is <see cref="NameRestart.Temporary"/>, which reactivates
    /// it on its next use.
    /// </summary>
    public NameRestart Restart { get; set; } = NameRestart.Temporary;

    /// <summary>
    /// What happens if the actor does not exit as requested after its node loses its session. Unless it is set, the
    /// <see cref="PaxtorOptions.OnLost"/> of that node applies, and it reads as <see cref="Paxtor.OnLost.FailFast"/>.
    /// </summary>
    public OnLost OnLost
    {
        get => ChosenOnLost ?? OnLost.FailFast;
        set => ChosenOnLost = Enum.IsDefined(value) ? value : OnLost.FailFast;
    }

    /// <summary>Null unless <see cref="OnLost"/> is set.</summary>
    internal OnLost? ChosenOnLost { get; set; }

    /// <summary>
    /// Selects the node on which a call activates the actor, from those whose class has the called method. The default
    /// is null, which selects the less loaded of two random nodes, by their last reported number of virtual actors.
    /// </summary>
    /// <remarks>
    /// <para>The function runs on the calling node, on any thread, and possibly more than once.</para>
    /// <para>The calling node is offered even while its host starts or stops. Other such nodes, and drained ones, are
    /// offered only as a last resort, or after the function has thrown or returned no candidate. The call then waits,
    /// up to its timeout, until the selected node takes the actor or leaves.</para>
    /// <para>It is a preference, not a constraint: it is not used when a permanent actor restarts, a node shuts down or
    /// is drained, or a reminder or queued one-way messages activate the actor. To keep a class off a node, do not
    /// register it there.</para>
    /// </remarks>
    public Func<IReadOnlyList<NameCandidate>, NameCandidate>? Placement { get; set; }

    /// <summary>
    /// Whether the actor stays on its node until it exits or the node leaves. The default is false, which allows idle
    /// actors with a <see cref="DurableState{T}"/> to be rebalanced.
    /// </summary>
    /// <remarks>
    /// <para>An actor that stays is not deactivated to make room in the store, but its <see cref="IdleTimeout"/>
    /// applies. A call to a method that its node's version of the class lacks fails instead of moving the actor.</para>
    /// <para>Rebalancing starts a minute after a node joins. Nodes that are 10% off the mean each move up to 100 actors
    /// per second, to nodes that have all their methods and at least their state version. It skips actors that are busy
    /// or monitored, have their own start arguments or a <see cref="Placement"/> rule, hold a lock, link, monitor,
    /// timer or stream, or received a remote one-way message in the last two minutes.</para>
    /// </remarks>
    public bool Stays { get; set; }

    /// <summary>
    /// How long the actor may go without a call, message or reminder before it is deactivated: from 1 s to 365 days, or
    /// <see cref="Timeout.InfiniteTimeSpan"/> for never. The default is null, which deactivates only actors with a
    /// <see cref="DurableState{T}"/>, and only when the store is almost full.
    /// </summary>
    /// <remarks>
    /// <para>Deactivation frees the actor's memory and releases its key; its state and reminders remain. The next call,
    /// message or reminder reactivates it. None is lost, unless a one-way message is in transit for more than 30 s. A
    /// permanent actor cannot have an idle timeout. In the options of a single actor, null means the timeout of its
    /// class.</para>
    /// <para>An actor stays active while a method or stream runs, while a reminder awaits a retry, and while it has a
    /// lock, link, monitor, timer or local name. Being monitored does not keep it active, except above about 1,000
    /// deactivations of monitored actors per second on its node.</para>
    /// <para>Nodes log a warning from 40% of the store's 384 MiB limit for actors. From 90% of that limit, or of the
    /// 256 MiB limit for growing states, they deactivate actors that have durable state and were idle for 10 s, least
    /// recently used first, down to 80%. If states fill the store, about 25,000 actors stay active. Exempt are
    /// permanent and monitored actors, those with <see cref="Stays"/> or an infinite timeout, and those with their own
    /// <see cref="ProcessSpec"/> and no timeout. With PostgreSQL or etcd, usage is estimated, and reaches the limit at
    /// about 2.5 million actors.</para>
    /// </remarks>
    public TimeSpan? IdleTimeout { get; set; }

    /// <summary>
    /// The timeout for the constructor and <see cref="IProcessStart.OnStartAsync"/>: greater than zero, or
    /// <see cref="Timeout.InfiniteTimeSpan"/>. The default is 5 s.
    /// </summary>
    public TimeSpan StartTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// An external store for the class's <see cref="DurableState{T}"/>. The default is null, which keeps states in the
    /// cluster's store; that needs no database, but suits only small states.
    /// </summary>
    /// <remarks>
    /// <para>Use the same store on every node. The cluster records the store of each class, and a node with a different
    /// store, or none, does not activate actors of that class. A class cannot move back into the cluster's
    /// store.</para>
    /// <para>Each save writes the whole state. A state that is still in the cluster's store, such as one from
    /// <c>paxtor state import</c>, replaces the external one at the next activation. Reminders stay in the cluster.
    /// <c>paxtor state</c> and <c>paxtor backup</c> do not include external states.</para>
    /// </remarks>
    public IStateStore? StateStore { get; set; }

    /// <summary>
    /// The maximum serialized size of the <see cref="DurableState{T}"/>, in bytes: at least 1 and, without a
    /// <see cref="StateStore"/>, at most 1,000,000. The default is 64 KiB, or 16 MiB with a state store.
    /// </summary>
    public int MaxStateBytes
    {
        get => maxStateBytes ?? (StateStore is null ? 64 << 10 : 16 << 20);
        set => maxStateBytes = value;
    }

    /// <summary>
    /// The maximum number of retries for a reminder whose handler throws: 0 or more. The default is null, which means
    /// no limit.
    /// </summary>
    /// <remarks>
    /// <para>Set it where the class is registered. After the last retry, the due time is abandoned and logged as an
    /// error. The next due time runs normally, and a reminder that has none is removed.</para>
    /// <para>The count is stored with the reminder, so it survives exits and moves. A failed activation, a node crash,
    /// a cancellation by a shutdown or move, and a failure that cannot be stored do not count.</para>
    /// </remarks>
    public int? MaxReminderRetries { get; set; }

    /// <summary>
    /// The backoff before the first retry of a reminder: greater than zero and at most 365 days. The default is 1 s.
    /// </summary>
    /// <remarks>
    /// It doubles with each further failure, up to <see cref="MaxReminderBackOff"/>. Due times that pass during a
    /// backoff neither shorten it nor reset the retry count; the retry receives the latest of them.
    /// </remarks>
    public TimeSpan ReminderBackOff
    {
        get => reminderBackOff ?? TimeSpan.FromSeconds(1);
        set => reminderBackOff = value;
    }

    /// <summary>
    /// The maximum backoff before a retry of a reminder, from <see cref="ReminderBackOff"/> to 365 days. The default is
    /// 30 s, or <see cref="ReminderBackOff"/> if that is longer.
    /// </summary>
    public TimeSpan MaxReminderBackOff
    {
        get => maxReminderBackOff ?? TimeSpan.FromTicks(Math.Max(30 * TimeSpan.TicksPerSecond, ReminderBackOff.Ticks));
        set => maxReminderBackOff = value;
    }

    /// <summary>The retry policy of reminders; null if none of its options is set.</summary>
    internal RetryPolicy? ReminderRetries =>
        MaxReminderRetries is null && reminderBackOff is null && maxReminderBackOff is null
            ? null
            : new RetryPolicy(new Backoff(ReminderBackOff, MaxReminderBackOff), MaxReminderRetries);

    internal void Validate()
    {
        ValidateReminderRetries();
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

    private void ValidateReminderRetries()
    {
        TimeSpan longest = TimeSpan.FromDays(365);
        if (MaxReminderRetries < 0)
            throw Invalid(nameof(MaxReminderRetries), MaxReminderRetries, "0 or more, or null for no limit");
        if (ReminderBackOff <= TimeSpan.Zero || ReminderBackOff > longest)
            throw Invalid(nameof(ReminderBackOff), ReminderBackOff, "greater than zero, and at most 365 days");
        if (MaxReminderBackOff < ReminderBackOff || MaxReminderBackOff > longest)
            throw Invalid(
                nameof(MaxReminderBackOff),
                MaxReminderBackOff,
                $"between {nameof(ReminderBackOff)} ({ReminderBackOff}) and 365 days"
            );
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

    /// <summary>Reads <see cref="ChosenOnLost"/> from the two flags in which nodes send and store it.</summary>
    internal static OnLost? ReadOnLost(bool fenced, bool failsFast) =>
        fenced ? OnLost.Fence
        : failsFast ? OnLost.FailFast
        : null;

    private static ArgumentOutOfRangeException Invalid(string option, object value, string range) =>
        new(null, value, $"{nameof(NameOptions)}.{option} must be {range}.");
}

/// <summary>A node that <see cref="NameOptions.Placement"/> can select for an activation.</summary>
/// <param name="Member">The node.</param>
/// <param name="Names">The number of virtual actors that it last reported to this node, or 0 if unknown.</param>
public sealed record NameCandidate(ClusterMember Member, int Names);
