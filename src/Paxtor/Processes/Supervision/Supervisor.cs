using System.Collections.Concurrent;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>An actor that starts child actors and restarts them when they exit, like an OTP supervisor.</summary>
/// <remarks>
/// <para>Every node registers this class. Start one with <c>AddSupervisor</c> or
/// <c>ProcessSpec.For&lt;Supervisor&gt;(spec)</c>, or derive a class that supplies its own
/// <see cref="SupervisorSpec"/>. Control it through <see cref="ISupervisor"/> and
/// <see cref="SupervisionExtensions"/>.</para>
/// <para>The supervisor starts its children in order, without a timeout, and links to each. If one fails to start, it
/// stops the earlier ones and fails to start itself. On exit, it stops its children in reverse order, each within its
/// shutdown timeout, before it reports its own exit. If it is killed, so are its children.</para>
/// <para>It exits when its <see cref="ProcessContext.Parent"/> exits or asks it to, or when code outside an actor calls
/// <see cref="IProcesses.Exit"/> with any reason but <see cref="ExitReason.Normal"/>. Exit signals from other actors do
/// not stop it, unless they kill it.</para>
/// <para>A failed restart counts as a restart and is retried. A replacement starts only after the old child's method
/// has returned and its locks are released, however long that takes.</para>
/// <para>A supervisor from <c>AddSupervisor</c> stops before its node, within the host's shutdown timeout. One that is
/// still running when the node shuts down has the <see cref="PaxtorOptions.StopTimeout">time of a handler</see> to stop
/// its children, regardless of <see cref="ChildSpec.Shutdown"/>. Then all actors are asked to exit, and a quarter of
/// <c>Paxtor:StopTimeout</c> later they are killed.</para>
/// <para>OTP's <c>simple_one_for_one</c> and automatic shutdown have no equivalent.</para>
/// </remarks>
public class Supervisor : ISupervisor, ISupervisorControl, IExitHandler, IProcessStart, IProcessStop, IAsyncDisposable
{
    private readonly SupervisorLogic supervision;
    private bool isStopped;

    /// <summary>Initializes the supervisor. The node calls this constructor when it starts the actor.</summary>
    /// <param name="spec">The children and the restart policy.</param>
    /// <param name="context">The supervisor's context.</param>
    /// <exception cref="ArgumentException">The specification is invalid.</exception>
    public Supervisor([StartArgument] SupervisorSpec spec, ProcessContext context)
    {
        ArgumentNullException.ThrowIfNull(spec);
        ArgumentNullException.ThrowIfNull(context);
        spec.Validate();
        Context = context;
        context.TrapExits = true;
        supervision = new SupervisorLogic(spec, context);
    }

    /// <summary>The supervisor's context.</summary>
    protected ProcessContext Context { get; }

    ValueTask IProcessStart.OnStartAsync(CancellationToken cancellationToken) => supervision.BeginAsync();

    ValueTask IExitHandler.OnExitAsync(Pid from, ExitReason reason, CancellationToken cancellationToken) =>
        supervision.OnExitAsync(from, reason);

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

    async ValueTask IProcessStop.OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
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
