using Paxtor.Processes;

namespace Paxtor;

/// <summary>Gives an actor access to its pid, locks, timers, reminders, links and monitors.</summary>
/// <remarks>
/// Inject it into the actor's constructor. Use it only from the actor's own code, while it handles a message.
/// </remarks>
/// <example>
/// <code>
/// public sealed class Sweeper(ProcessContext context, Feed feed) : IProcessStart
/// {
///     public ValueTask OnStartAsync(CancellationToken cancellationToken)
///     {
///         context.StartTimer(SweepAsync, delay: TimeSpan.Zero, period: TimeSpan.FromMinutes(1));
///         return ValueTask.CompletedTask;
///     }
///
///     private async ValueTask SweepAsync(CancellationToken cancellationToken) =&gt;
///         await feed.SweepAsync(cancellationToken);
/// }
/// </code>
/// </example>
public abstract class ProcessContext
{
    private protected ProcessContext() { }

    /// <summary>The pid of this actor.</summary>
    public abstract Pid Self { get; }

    /// <summary>
    /// The actor, such as a supervisor, that started this one with <see cref="StartOptions.Link"/>; otherwise null.
    /// </summary>
    public abstract Pid? Parent { get; }

    /// <summary>The node's clock and timers. In the simulator, it provides virtual time for tests.</summary>
    public abstract TimeProvider Time { get; }

    /// <summary>
    /// Acquires locks for this actor. They are released when the actor exits, before links and monitors report the
    /// exit. An injected <see cref="ILocks"/> does the same.
    /// </summary>
    /// <remarks>
    /// <para>The exit is reported only once the store has released the locks or the session is lost, so a missing
    /// quorum delays it. After the release, code that the actor left running gets an
    /// <c>ObjectDisposedException</c>.</para>
    /// <para>Services registered with <c>AddSingleton</c>, and scopes that you create, get the node's
    /// <see cref="ILocks"/> instead. They deadlock if they request a lock that the actor holds.</para>
    /// </remarks>
    public abstract ILocks Locks { get; }

    /// <summary>
    /// Starts, finds and calls other actors. Those started with <see cref="StartOptions.Link"/> are linked to this one.
    /// </summary>
    public abstract IProcesses Processes { get; }

    /// <summary>
    /// Cancelled when this actor must exit, so the running method should return promptly. In a graceful shutdown, a
    /// handler's own token is cancelled later, so that it can still finish.
    /// </summary>
    /// <remarks>
    /// A method that waits for an event should observe both this token and its own. Otherwise it delays a graceful
    /// shutdown until then; see <see cref="PaxtorOptions.StopTimeout"/>. A reminder handler that stops early for this
    /// token must throw, since returning marks the reminder as handled.
    /// </remarks>
    public abstract CancellationToken Stopping { get; }

    /// <summary>
    /// Whether exit signals are delivered to <see cref="IExitHandler"/> instead of making this actor exit. The default
    /// is false.
    /// </summary>
    /// <remarks>This covers the exits of linked actors and requests to exit. A kill cannot be trapped.</remarks>
    /// <exception cref="InvalidOperationException">
    /// The actor's class does not implement <see cref="IExitHandler"/>.
    /// </exception>
    public abstract bool TrapExits { get; set; }

    /// <summary>
    /// Returns a proxy for this actor, to pass to others instead of <c>this</c>. It addresses a virtual actor by key,
    /// so it outlives the activation, and any other actor by pid.
    /// </summary>
    /// <typeparam name="TContract">A contract that the actor's class implements.</typeparam>
    /// <exception cref="ContractException">The class does not implement such a contract.</exception>
    public TContract SelfAs<TContract>()
        where TContract : class
    {
        ProcessCell cell = (ProcessCell)this;
        if (cell.Kind.Declaration?.Type.IsAssignableTo(typeof(TContract)) != true)
            throw new ContractException(
                $"The actor {cell.Kind.Name} does not implement {WireTypeNames.Of(typeof(TContract))}. Call SelfAs "
                    + "with one of its own contracts."
            );
        return Processes.Get<TContract>(
            cell.ClusterName is { } name ? ProcessRef.Via(ReceivedNameRegistry.Instance, name.Spec) : Self
        );
    }

    /// <summary>Stops this actor once the running method returns. Only the first call has an effect.</summary>
    /// <param name="reason">The exit reason, or null for <see cref="ExitReason.Normal"/>.</param>
    public abstract void Exit(ExitReason? reason = null);

    /// <summary>
    /// Links this actor to another, so that each exits when the other does, for any reason but
    /// <see cref="ExitReason.Normal"/>.
    /// </summary>
    /// <remarks>
    /// An actor that traps exits receives a message instead, whatever the reason. Linking the same actors again has no
    /// effect.
    /// </remarks>
    /// <param name="pid">
    /// The other actor. If it does not exist, this actor receives an exit signal with
    /// <see cref="ExitReason.NoProcess"/>.
    /// </param>
    public abstract void Link(Pid pid);

    /// <summary>Removes a link. This actor receives no further exit signal through it.</summary>
    /// <param name="pid">The other actor.</param>
    public abstract void Unlink(Pid pid);

    /// <summary>
    /// Monitors an actor, so that <see cref="IDownHandler"/> is called once when it exits. Each call
    /// creates a separate monitor.
    /// </summary>
    /// <remarks>
    /// If the actor does not exist, the handler is called immediately. A registry is queried once; if it throws, the
    /// exception is reported as the exit reason. Monitoring a virtual actor activates it.
    /// </remarks>
    /// <param name="process">The actor to monitor.</param>
    /// <exception cref="InvalidOperationException">
    /// The actor's class does not implement <see cref="IDownHandler"/>.
    /// </exception>
    public abstract MonitorRef Monitor(ProcessRef process);

    /// <summary>Removes a monitor and discards its notification, even if that is already in the mailbox.</summary>
    /// <param name="monitor">The monitor. Nothing happens if its message was handled.</param>
    public abstract void Demonitor(MonitorRef monitor);

    /// <summary>
    /// Starts a timer whose callback runs in this actor like any other message. The timer stops when it is disposed or
    /// the actor exits.
    /// </summary>
    /// <param name="callback">The callback. If it throws, the actor exits.</param>
    /// <param name="delay">The time until the first run; <see cref="Timeout.InfiniteTimeSpan"/> for never.</param>
    /// <param name="period">
    /// The pause between runs, which may be zero. Null or <see cref="Timeout.InfiniteTimeSpan"/> runs it once.
    /// </param>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The delay or period is negative or longer than 49 days, and not infinite.
    /// </exception>
    public abstract IDisposable StartTimer(Func<ValueTask> callback, TimeSpan delay, TimeSpan? period = null);

    /// <inheritdoc cref="StartTimer(Func{ValueTask}, TimeSpan, TimeSpan?)"
    ///     path="/summary|/remarks|/returns|/exception"/>
    /// <param name="callback">The callback. If it throws, the actor exits.</param>
    /// <param name="delay">The time until the first run; <see cref="Timeout.InfiniteTimeSpan"/> for never.</param>
    /// <param name="period">
    /// The pause between runs, which may be zero. Null or <see cref="Timeout.InfiniteTimeSpan"/> runs it once.
    /// </param>
    /// <param name="keepAlive">
    /// Whether the timer and its callbacks keep the actor from being moved or deactivated when idle. If false, the
    /// timer pauses for up to a minute after the idle timeout, until no such callback is running.
    /// </param>
    public abstract IDisposable StartTimer(Func<ValueTask> callback, TimeSpan delay, TimeSpan? period, bool keepAlive);

    /// <summary>
    /// Sets a durable reminder, which calls <see cref="IReminderHandler"/> at each due time. Completes
    /// when the reminder is stored.
    /// </summary>
    /// <remarks>
    /// An inactive actor is activated within about a second of the due time. Setting the same
    /// <see cref="Schedule.Cron"/> or <see cref="Schedule.Every"/> again changes nothing, so it is safe on every
    /// activation. <see cref="Schedule.In"/> restarts its delay, and a <see cref="Schedule.At"/> that was already
    /// handled fires again.
    /// </remarks>
    /// <param name="name">The name of the reminder. It replaces one with the same name.</param>
    /// <param name="schedule">The due times. A single time that has passed is due immediately.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    /// <exception cref="InvalidOperationException">
    /// This is not a virtual actor, or its class does not implement <see cref="IReminderHandler"/>.
    /// </exception>
    /// <exception cref="LimitReachedException">The actor's record or the store is full.</exception>
    /// <exception cref="QuorumUnavailableException">
    /// There was no quorum for 2 s (by default). Nothing has changed.
    /// </exception>
    public abstract ValueTask RemindAsync(string name, Schedule schedule);

    /// <summary>Removes a reminder. Nothing happens if there is none with this name.</summary>
    /// <param name="name">The name of the reminder.</param>
    /// <exception cref="QuorumUnavailableException">
    /// There was no quorum for 2 s (by default). Nothing has changed.
    /// </exception>
    public abstract ValueTask ForgetAsync(string name);

    /// <summary>
    /// Returns this actor's reminders, earliest first, without reading the store. A reminder keeps its due time until
    /// its handler returns or a save marks it as handled.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// This is not a virtual actor, or its class does not implement <see cref="IReminderHandler"/>.
    /// </exception>
    public abstract IReadOnlyList<ReminderInfo> GetReminders();
}
