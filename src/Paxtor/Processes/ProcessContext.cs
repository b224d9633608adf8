using Paxtor.Foundation;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Gives a process access to its pid, locks, timers, links and monitors. It is injected into the constructor of the
/// process class. Only the code of the process may use it, while it handles a message.
/// </summary>
public abstract class ProcessContext
{
    private protected ProcessContext() { }

    /// <summary>The pid of this process.</summary>
    public abstract Pid Self { get; }

    /// <summary>
    /// The process that started this one with <see cref="StartOptions.Link"/>, as a supervisor does. Null for all
    /// others.
    /// </summary>
    public abstract Pid? Parent { get; }

    /// <summary>
    /// The clock and the timers of the node. In the simulator this is virtual time, so code that uses it can be tested
    /// there.
    /// </summary>
    public abstract TimeProvider Time { get; }

    /// <summary>
    /// Acquires locks for this process. They are released when the process exits, before links and monitors report the
    /// exit. An injected <see cref="ILocks"/> does the same.
    /// </summary>
    /// <remarks>
    /// The exit is reported only once the store has released the locks or the session is lost, so a missing quorum
    /// delays it. From the release on, code that the actor left running gets an <c>ObjectDisposedException</c>.
    /// </remarks>
    public abstract ILocks Locks { get; }

    /// <summary>
    /// The processes of the cluster. A process that is started through it with <see cref="StartOptions.Link"/> is
    /// linked to this one.
    /// </summary>
    public abstract IProcesses Processes { get; }

    /// <summary>
    /// Cancelled when this process must end. The handler that is running should return soon. When the node stops in
    /// order, the token of a call is cancelled later, so that the handler can still reply.
    /// </summary>
    /// <remarks>
    /// A method that waits for an event should observe both this token and its own. Otherwise it delays a graceful
    /// shutdown by a quarter of <c>Paxtor:StopTimeout</c>.
    /// </remarks>
    public abstract CancellationToken Stopping { get; }

    /// <summary>
    /// Whether this process traps exits: the exit of a linked process, or a request to exit, then comes as a message to
    /// <see cref="IExitHandler"/> and does not end the process. A kill always ends it. Default false.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The class of this process does not implement <see cref="IExitHandler"/>.
    /// </exception>
    public abstract bool TrapExits { get; set; }

    /// <summary>
    /// Returns a reference to this actor, to pass to others in place of <c>this</c>. That of a virtual actor calls it
    /// by key, and so outlives this activation. That of any other actor calls its pid.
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

    /// <summary>
    /// Ends this process when the handler that is running has returned. Only the first call has an effect.
    /// </summary>
    /// <param name="reason">Why it ends. Null for <see cref="ExitReason.Normal"/>.</param>
    public abstract void Exit(ExitReason? reason = null);

    /// <summary>
    /// Links this process with another. When one of them ends, the other gets a message if it traps exits. If it does
    /// not, it ends too, unless the reason is normal. A second link between the same processes has no effect.
    /// </summary>
    /// <param name="pid">
    /// The other process. If it does not exist, this process gets an exit with <see cref="ExitReason.NoProcess"/>.
    /// </param>
    public abstract void Link(Pid pid);

    /// <summary>Removes a link. Afterwards this process gets no exit through it.</summary>
    /// <param name="pid">The other process.</param>
    public abstract void Unlink(Pid pid);

    /// <summary>
    /// Monitors a process. When it ends, <see cref="IDownHandler.OnDownAsync"/> is called once. Each call of this
    /// method makes another monitor.
    /// </summary>
    /// <param name="process">
    /// A reference to the process. If the process does not exist, the handler is called at once. A registry is asked
    /// for the pid once. If it throws, the exception is the reason of the exit.
    /// </param>
    /// <exception cref="InvalidOperationException">
    /// The class of this process does not implement <see cref="IDownHandler"/>.
    /// </exception>
    public abstract MonitorRef Monitor(ProcessRef process);

    /// <summary>
    /// Removes a monitor. Afterwards its message does not reach this process, even if it is already in the mailbox.
    /// </summary>
    /// <param name="monitor">The monitor. Nothing happens if its message was handled.</param>
    public abstract void Demonitor(MonitorRef monitor);

    /// <summary>
    /// Runs a callback in this process after a delay, as a message between the others. With a <paramref name="period"/>
    /// it runs again and again. It stops when the timer is disposed, or the process ends.
    /// </summary>
    /// <param name="callback">The callback. If it throws, the process ends.</param>
    /// <param name="delay">The time until the first run.</param>
    /// <param name="period">The time between the end of one run and the start of the next. Null runs it once.</param>
    /// <exception cref="ArgumentOutOfRangeException">A time is negative, or longer than 49 days.</exception>
    public abstract IDisposable StartTimer(Func<ValueTask> callback, TimeSpan delay, TimeSpan? period = null);

    /// <inheritdoc cref="StartTimer(Func{ValueTask}, TimeSpan, TimeSpan?)"/>
    /// <param name="callback">The callback. If it throws, the process ends.</param>
    /// <param name="delay">The time until the first run.</param>
    /// <param name="period">The time between the end of one run and the start of the next. Null runs it once.</param>
    /// <param name="keepAlive">
    /// False if neither the timer nor its runs keep the actor from being deactivated when idle, or from being moved.
    /// </param>
    public virtual IDisposable StartTimer(Func<ValueTask> callback, TimeSpan delay, TimeSpan? period, bool keepAlive) =>
        throw DefaultMember.NotSupported(this, nameof(StartTimer));

    /// <summary>
    /// Sets a reminder that outlives this process: at each due time <see cref="IReminderHandler.OnReminderAsync"/> is
    /// called. If the name has no process then, one is started, within about a second. Completes when the reminder is
    /// durable. Setting it again with the same <see cref="Schedule.Cron"/> or <see cref="Schedule.Every"/> changes
    /// nothing, so a process can do it at each start.
    /// </summary>
    /// <param name="name">The name of the reminder. It replaces one with the same name.</param>
    /// <param name="schedule">The due times. A single time that has passed is due at once.</param>
    /// <exception cref="ArgumentException">The name is empty.</exception>
    /// <exception cref="InvalidOperationException">
    /// The process was started without a name, or its class does not implement <see cref="IReminderHandler"/>.
    /// </exception>
    /// <exception cref="LimitReachedException">The actor's record or the store is full.</exception>
    /// <exception cref="QuorumUnavailableException">There was no quorum for 2 s. Nothing has changed.</exception>
    public abstract ValueTask RemindAsync(string name, Schedule schedule);

    /// <summary>Removes a reminder. Nothing happens if there is none with this name.</summary>
    /// <param name="name">The name of the reminder.</param>
    /// <exception cref="QuorumUnavailableException">There was no quorum for 2 s. Nothing has changed.</exception>
    public abstract ValueTask ForgetAsync(string name);

    /// <summary>
    /// Returns the reminders of this process, the earliest first. It reads no store. A reminder keeps its due time
    /// until its handler has returned, or a save has marked it as handled.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The process was started without a name, or its class does not implement <see cref="IReminderHandler"/>.
    /// </exception>
    public virtual IReadOnlyList<ReminderInfo> GetReminders() =>
        throw DefaultMember.NotSupported(this, nameof(GetReminders));
}
