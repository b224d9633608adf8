using System.Collections.Concurrent;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// A process that starts other processes, its children, and restarts them when they end. It behaves as a supervisor of
/// OTP does. Every node declares this class. Start one by <c>ProcessSpec.For&lt;Supervisor&gt;(new SupervisorSpec { …
/// })</c>, derive a class that makes its own <see cref="SupervisorSpec"/>, or let the host start one
/// (<c>services.AddSupervisor</c>). Callers use <see cref="ISupervisor"/> and <see cref="SupervisionExtensions"/>.
/// </summary>
/// <remarks>
/// <para>The supervisor starts its children in order and is linked to each. If a child fails to start, the supervisor
/// stops those before it and does not start. When the supervisor ends, it stops its children in reverse order, each
/// within its time, and only then reports its own exit. When it is killed, its children are killed. It ends when its
/// parent (<see cref="ProcessContext.Parent"/>) ends or asks it to, and when code that is not a process asks it to
/// (<see cref="IProcesses.Exit"/>). Exits of other processes do not end it.</para>
/// <para>A restart that fails counts as a restart and is tried again. A new process of a child starts only when the old
/// one has ended: its handler has returned, and its locks are released. The supervisor waits for that as long as it
/// takes.</para>
/// <para>When the node shuts down, the supervisor has a quarter of <c>Paxtor:StopTimeout</c> to stop its children in
/// order, whatever their <c>Shutdown</c> is. Then all actors are asked to exit, and after half of it they are
/// killed.</para>
/// </remarks>
public class Supervisor : ISupervisor, ISupervisorControl, IExitHandler, IProcessStart, IProcessStop, IAsyncDisposable
{
    private readonly SupervisorLogic supervision;
    private bool isStopped;

    /// <summary>Called by the node when it starts the supervisor.</summary>
    /// <param name="spec">The children and the rules for their restarts.</param>
    /// <param name="context">The context of the supervisor's process.</param>
    /// <exception cref="ArgumentException">The spec cannot work.</exception>
    public Supervisor([StartArgument] SupervisorSpec spec, ProcessContext context)
    {
        ArgumentNullException.ThrowIfNull(spec);
        ArgumentNullException.ThrowIfNull(context);
        spec.Validate();
        Context = context;
        context.TrapExits = true;
        supervision = new SupervisorLogic(spec, context);
    }

    /// <summary>The context of the supervisor's process.</summary>
    protected ProcessContext Context { get; }

    ValueTask IProcessStart.OnStartAsync(CancellationToken cancellationToken) => supervision.BeginAsync();

    ValueTask IExitHandler.OnExitAsync(Pid from, ExitReason reason) => supervision.OnExitAsync(from, reason);

    ValueTask<StartAnswer> ISupervisor.StartChildAsync(ChildSpec child, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(child);
        return supervision.AddAsync(child);
    }

    ValueTask<bool> ISupervisor.TerminateChildAsync(string key) => supervision.TerminateAsync(key);

    ValueTask<StartAnswer> ISupervisor.RestartChildAsync(string key) => supervision.RestartAsync(key);

    ValueTask<bool> ISupervisor.DeleteChildAsync(string key) => new(supervision.Delete(key));

    ValueTask<SupervisedChildren> ISupervisor.GetChildrenAsync() => new(supervision.Describe());

    ValueTask ISupervisor.StopAsync()
    {
        Context.Exit();
        return ValueTask.CompletedTask;
    }

    ValueTask ISupervisorControl.RunAsync(long number, CancellationToken cancellationToken) =>
        SupervisorCallbacks.Take(Context.Self, number)(this, Context);

    ValueTask ISupervisorControl.TryAgainAsync(string key) => supervision.TryAgainAsync(key);

    async ValueTask IProcessStop.OnStopAsync(ExitReason reason)
    {
        isStopped = true;
        // Continues on the caller's context, if there is one. In the simulator that keeps the code on the loop.
        await supervision.EndAsync(kill: reason.Kind == ExitKind.Killed).ConfigureAwait(true);
    }

    /// <summary>
    /// Ends the children of a supervisor whose start failed or was abandoned. Such a supervisor is not stopped, but
    /// only disposed of.
    /// </summary>
    async ValueTask IAsyncDisposable.DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (!isStopped)
            await supervision.EndAsync(kill: false).ConfigureAwait(true);
    }

    /// <summary>Adds a child from within the supervisor's process.</summary>
    internal ValueTask<StartAnswer> AddAsync(ChildSpec child) => supervision.AddAsync(child);
}

/// <summary>The contract by which code of the same node controls a supervisor.</summary>
[ProcessContract("paxtor.supervisor.code")]
internal interface ISupervisorControl
{
    /// <summary>Runs a callback that was left in <see cref="SupervisorCallbacks"/>.</summary>
    /// <param name="number">The number of the callback.</param>
    /// <param name="cancellationToken">Ends the wait for it.</param>
    ValueTask RunAsync(long number, CancellationToken cancellationToken);

    /// <summary>
    /// Tries again to restart a child. This is a message, so that messages that came before are handled first.
    /// </summary>
    /// <param name="key">The key of the child.</param>
    [OneWay]
    ValueTask TryAgainAsync(string key);
}

/// <summary>
/// Callbacks that wait to run in the process of a supervisor of this program. Code cannot be sent in a message, so the
/// message holds the callback's number. Each runs at most once, and only in the supervisor that it was left for.
/// </summary>
internal static class SupervisorCallbacks
{
    private static readonly ConcurrentDictionary<
        (Pid Supervisor, long Number),
        Func<Supervisor, ProcessContext, ValueTask>
    > Waiting = new();
    private static long lastNumber;

    /// <summary>How many callbacks wait.</summary>
    public static int Count => Waiting.Count;

    /// <summary>Leaves a callback for a supervisor.</summary>
    /// <returns>Its number.</returns>
    public static long Leave(Pid supervisor, Func<Supervisor, ProcessContext, ValueTask> code)
    {
        long number = Interlocked.Increment(ref lastNumber);
        Waiting[(supervisor, number)] = code;
        return number;
    }

    /// <summary>Takes a callback, once.</summary>
    /// <exception cref="InvalidOperationException">There is none: its sender has abandoned it.</exception>
    public static Func<Supervisor, ProcessContext, ValueTask> Take(Pid supervisor, long number) =>
        Waiting.TryRemove((supervisor, number), out var code)
            ? code
            : throw new InvalidOperationException("The caller abandoned the delegate that the supervisor was to run.");

    /// <summary>Abandons a callback that was not taken.</summary>
    public static void Abandon(Pid supervisor, long number) => Waiting.TryRemove((supervisor, number), out _);
}
