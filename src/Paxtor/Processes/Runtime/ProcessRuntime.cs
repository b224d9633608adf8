using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Sessions;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>Runs the processes of one node. Thread-safe.</summary>
internal sealed partial class ProcessRuntime
{
    private readonly ConcurrentDictionary<string, ProcessCell> names = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<Type, ProcessKind> kinds = new();
    private readonly ILoggerFactory loggers;
    private readonly LockService lockService;
    private readonly Action<Exception> onBroken;
    private long lastReference;

    /// <summary>The exit reason of a start that failed because another process has the name.</summary>
    public const string NameTaken = "the name is taken";
    private volatile bool stopping;
    private volatile bool letsHandlersFinish;
    private volatile bool servesRunningWork;
    private volatile ProcessDrain? stop;

    /// <param name="node">The node's name.</param>
    /// <param name="incarnation">The incarnation of the node.</param>
    /// <param name="declarations">The process classes that can be started here.</param>
    /// <param name="scheduler">Where processes run.</param>
    /// <param name="lockService">The node's locks.</param>
    /// <param name="loggers">Makes the loggers of the runtime and of the processes.</param>
    /// <param name="services">The services of the application. Null when there are none.</param>
    /// <param name="onBroken">Called when an invariant is broken.</param>
    public ProcessRuntime(
        string node,
        long incarnation,
        ProcessDeclarations declarations,
        ProcessScheduler scheduler,
        LockService lockService,
        ILoggerFactory loggers,
        IServiceProvider? services,
        Action<Exception> onBroken
    )
    {
        Node = node;
        Incarnation = incarnation;
        Declarations = declarations;
        Scheduler = scheduler;
        Services = services;
        this.lockService = lockService;
        this.loggers = loggers;
        this.onBroken = onBroken;
        Sweeper = new CallTimeoutSweeper(scheduler);
        Cycles = new CycleDetector(this);
        Sweeper.Cycles = Cycles;
        Table = new ProcessTable(scheduler.IsDeterministic ? 1 : 8);
        Log = loggers.CreateLogger("Paxtor.Processes");
        declarations.Runtime = this;
        States = declarations.ForStates(scheduler.Time, Log);
        Processes = new NodeProcesses(this, null);
        Signals = new RemoteSignals(this);
        Budget = new MailboxBudget(this, declarations.MaxWaitingBytes ?? MailboxBudget.DefaultLimit);
        Lost = new LostMessages(this);
        Exceptions = new ExceptionChain(Serializer, Log, hasStacks: !scheduler.IsDeterministic);
    }

    public string Node { get; }

    public long Incarnation { get; }

    /// <summary>The name of the cluster.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>Tells clusters of one name apart. Returns 0 until the store has responded.</summary>
    public Func<ulong>? StoreId { get; init; }

    public ProcessDeclarations Declarations { get; }

    public IPayloadSerializer Serializer => Declarations.Serializer;

    public State.StateSerializer States { get; }

    public ProcessScheduler Scheduler { get; }

    /// <summary>Ends calls that time out, both local and remote ones.</summary>
    public CallTimeoutSweeper Sweeper { get; }

    public CycleDetector Cycles { get; }

    /// <summary>The application's call filters. Null when it has none.</summary>
    public CallFilters? Filters { get; init; }

    public ProcessTable Table { get; }

    public RemoteSignals Signals { get; }

    public ProcessMetrics Metrics { get; } = new();

    public MailboxBudget Budget { get; }

    public LostMessages Lost { get; }

    public ExceptionChain Exceptions { get; }

    public ILogger Log { get; }

    public IServiceProvider? Services { get; }

    /// <summary>The name that was given to <c>AddPaxtor</c>. Empty for the unnamed node.</summary>
    public string ServiceKey { get; init; } = "";

    /// <summary>Ends the streams of web requests at a shutdown. Null on a simulated node.</summary>
    public WebRequests? Requests { get; set; }

    /// <summary>The handlers that have run for long at the last check, the oldest first.</summary>
    public IReadOnlyList<SlowHandler> SlowHandlers
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = [];

    /// <summary>The processes, for code that is not a process.</summary>
    public IProcesses Processes { get; }

    /// <summary>Reaches the other nodes. Set before any process starts.</summary>
    public IRemoting Remoting { get; set; } = null!;

    /// <summary>The names of the cluster. Null when there are none.</summary>
    public IClusterNames? ClusterNames { get; set; }

    /// <summary>
    /// Whether messages within the node are written and read. See <c>ProcessOptions.CopyLocalMessages</c>.
    /// </summary>
    public bool CopiesMessages { get; init; }

    /// <summary>
    /// Whether call objects are reused. False in the simulator, whose runs must repeat, because the content of the
    /// pools depends on earlier runs.
    /// </summary>
    public bool PoolsCalls => !Scheduler.IsDeterministic;

    public LockService LockService => lockService;

    /// <summary>The sender of signals that do not come from a process.</summary>
    public Pid NodePid => new(Node, Incarnation, 0);

    public Pid PidOf(long number) => Pid.OfChecked(Node, Incarnation, number);

    /// <summary>Returns a new number for a monitor or an unlink, unique on this node.</summary>
    public long NextReference() => Interlocked.Increment(ref lastReference);

    /// <summary>Returns whether a pid belongs to this node, in this incarnation or another.</summary>
    public bool IsOfThisNode(Pid pid) => string.Equals(pid.Node, Node, StringComparison.Ordinal);

    /// <summary>Finds a process by its number, in any phase. Returns null when it does not exist.</summary>
    public ProcessCell? Find(long number) => Table.Find(number);

    /// <summary>Finds a process by its pid. Returns null when it does not exist on this node.</summary>
    public ProcessCell? Find(Pid pid) =>
        pid.Incarnation == Incarnation && IsOfThisNode(pid) ? Table.Find(pid.Number) : null;

    /// <summary>Finds a process by its local name.</summary>
    public ProcessCell? Find(string name) => names.GetValueOrDefault(name);

    /// <summary>Finds the process of this node to which a reference with a pid or name refers.</summary>
    public ProcessCell? FindLocal(ProcessRef process) => process.Pid is { } pid ? Find(pid) : Find(process.Name!);

    /// <summary>Returns the other node to which a reference with a pid or name refers. Null for this node.</summary>
    public string? RemoteNodeOf(ProcessRef process)
    {
        string node = process.Pid?.Node ?? process.Node ?? Node;
        return string.Equals(node, Node, StringComparison.Ordinal) ? null : node;
    }

    public ProcessKind KindOf(ProcessSpec spec) =>
        kinds.GetOrAdd(spec.Type, static (t, d) => new ProcessKind(d.Find(t) ?? throw NotDeclared(t)), Declarations);

    /// <summary>Gives a process a local name.</summary>
    /// <param name="name">The name.</param>
    /// <param name="cell">The process.</param>
    /// <param name="holder">The process that has the name, if it is in use.</param>
    /// <returns>False when the name is in use.</returns>
    public bool TryName(string name, ProcessCell cell, out ProcessCell? holder)
    {
        holder = names.GetOrAdd(name, cell);
        return ReferenceEquals(holder, cell);
    }

    /// <summary>Removes a local name from its process.</summary>
    /// <returns>Whether a process had the name.</returns>
    public bool Unname(string name)
    {
        while (names.TryGetValue(name, out ProcessCell? cell))
        {
            if (cell.Resources.DropName(name))
                return true;
        }

        return false;
    }

    /// <summary>Removes a local name from a process, if it has it. The process removes it from its own list.</summary>
    public bool TryUnname(string name, ProcessCell cell) =>
        names.TryRemove(new KeyValuePair<string, ProcessCell>(name, cell));

    /// <summary>
    /// Releases the locks of a process. Completes when others can acquire them, or the session has ended.
    /// </summary>
    public ValueTask CloseOwnerAsync(LockOwnerState owner)
    {
        owner.TryDispose();
        return new LoopCall<(LockService Service, LockOwnerState Owner), bool>(
            lockService.Loop,
            static s => CloseOwnerAsync(s.Service, s.Owner),
            (lockService, owner)
        ).RunAsync(this);
    }

    [OnLoop]
    private static async ValueTask<bool> CloseOwnerAsync(LockService service, LockOwnerState owner)
    {
        await service.CloseOwnerAsync(owner);
        // That ends with the first attempt to release, which may have failed. When the exit of the process is reported,
        // its locks must be free.
        await owner.WaitForRemovalsAsync(service.Loop);
        return true;
    }

    /// <summary>
    /// Makes a logger for a process on a node without services. Returns null when the type is not a logger.
    /// </summary>
    public object? FindLogger(Type type)
    {
        if (type == typeof(ILoggerFactory))
            return loggers;
        return type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ILogger<>)
            ? Instances.Of<ILogger>(typeof(Logger<>), type.GetGenericArguments(), loggers)
            : null;
    }

    /// <summary>Converts an exception so that it can be sent to other nodes.</summary>
    public FaultInfo FaultOf(Exception error, bool withStacks = true) =>
        Scheduler.IsDeterministic ? FaultInfo.Of(error).WithoutStack() : FaultInfo.Of(error, withStacks);

    /// <summary>Cancels a token that the application's code uses. Exceptions of its callbacks are logged.</summary>
    public void Cancel(TwoStepCancellation source)
    {
        try
        {
            source.Mark();
            source.RunCallbacks();
        }
        catch (AggregateException e)
        {
            ProcessLogMessages.CallbackThrew(Log, e);
        }
    }

    /// <summary>Cancels a token at once, however busy the scheduler is. Only its callbacks wait for that.</summary>
    public void BeginCancel(TwoStepCancellation source)
    {
        source.Mark();
        Scheduler.Queue(Cancel, source);
    }

    /// <summary>
    /// A process has ended. Its links and monitors have been notified, except for code of this node that waits for the
    /// end.
    /// </summary>
    public void Ended(ProcessCell cell, ExitReason reason, Exception? error)
    {
        // Before the process is removed from the table: once the last one is removed, the node has stopped.
        Metrics.Exited(reason.Kind);
        if (error is not null)
            ProcessLogMessages.EndedByError(Log, error, cell.Pid, cell.Kind.Name);
        Table.Remove(cell);
        stop?.Check();
    }

    /// <summary>Ends the node, because an invariant is broken.</summary>
    public void Broken(Exception error) => onBroken(error);

    private static ContractException NotDeclared(Type type) =>
        new(
            $"The actor class {type} is not declared on this node: add it with services.AddProcess<{type.Name}>() "
                + "or PaxtorOptions.Processes."
        );

    /// <summary>
    /// The entries that are left although no process exists and no code waits. Empty when there are none. For checks.
    /// </summary>
    public string Leftovers =>
        string.Join(", ", TableSizes.Where(static a => a.Count > 0).Select(static a => $"{a.Count} {a.What}"));

    /// <summary>The number of entries in each table of processes, for checks.</summary>
    public (string What, int Count)[] TableSizes =>
        [("processes", Table.Count), ("names", names.Count), .. Signals.TableSizes];

    // Starts of processes, and the stop of the node.

    /// <summary>Starts a process of a declared class on this node.</summary>
    /// <param name="spec">The class and its start arguments.</param>
    /// <param name="options">The options of the start.</param>
    /// <param name="starter">The process of this node that starts the new one with a link. Null for none.</param>
    /// <param name="remoteStarter">
    /// The process of another node that starts the new one with a link. Null for none.
    /// </param>
    /// <param name="cancellationToken">Abandons the start.</param>
    /// <param name="made">Gets the process before it begins.</param>
    public ValueTask<Pid> StartLocal(
        ProcessSpec spec,
        StartOptions options,
        ProcessCell? starter,
        Pid? remoteStarter,
        CancellationToken cancellationToken,
        Action<ProcessCell>? made = null
    )
    {
        ProcessKind kind = KindOf(spec);
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<Pid>(cancellationToken);
        ThrowIfStopping();
        ClassStart start = new(CopiesMessages ? Copy(kind, spec) : spec)
        {
            Starter = starter?.Pid ?? remoteStarter,
            Chain = CallContext.CaptureChain(),
        };
        ProcessCell cell = new(this, kind, start);
        if (options.Name is { } name && !cell.Resources.TryTakeName(name, out ProcessCell? holder))
        {
            Table.Remove(cell);
            return ValueTask.FromException<Pid>(
                new ProcessStartException(
                    $"The actor {kind.Name} did not start: {holder?.Pid} is already registered as '{name}'.",
                    ExitReason.Custom(NameTaken)
                )
            );
        }

        cell.SetParent(starter?.Pid ?? remoteStarter);
        if (remoteStarter is { } far)
            cell.LinkTable.OnLink(far);
        starter?.LinkTable.TryLink(cell);
        made?.Invoke(cell);
        return start.Launch(cell, options.Timeout, cancellationToken);
    }

    /// <summary>Makes a process with a pid and a mailbox that does not begin yet.</summary>
    /// <param name="spec">The class and its start arguments. No other code may use this object.</param>
    /// <param name="loop">The loop on which the start is awaited. Null if it is awaited elsewhere.</param>
    /// <returns>The process, and its start, which launches or drops it.</returns>
    public (ProcessCell Cell, ClassStart Start) Reserve(ProcessSpec spec, EventLoop? loop = null)
    {
        if (!servesRunningWork)
            ThrowIfStopping();
        ClassStart start = new(spec) { Loop = loop };
        return (new ProcessCell(this, KindOf(spec), start), start);
    }

    /// <summary>
    /// Makes a process that is in the table and does not run. The caller either executes it once on a thread of its
    /// choice, or launches it.
    /// </summary>
    /// <param name="kind">The kind of the process, made by <see cref="ProcessKind.OfWork"/>.</param>
    /// <param name="start">Starts the process.</param>
    /// <exception cref="ObjectDisposedException">The node is stopping.</exception>
    public ProcessCell Make(ProcessKind kind, ProcessMessage start)
    {
        ThrowIfStopping();
        return new ProcessCell(this, kind, start);
    }

    public Pid StartDelegate(
        Func<ProcessContext, CancellationToken, Task> body,
        StartOptions options,
        ProcessCell? starter
    )
    {
        ProcessCell cell = Make(ProcessKind.Delegate, new DelegateStart(body));
        if (options.Name is { } name && !cell.Resources.TryTakeName(name, out ProcessCell? holder))
        {
            Table.Remove(cell);
            throw new ProcessStartException(
                $"The actor did not start: {holder?.Pid} is already registered as '{name}'.",
                ExitReason.Custom(NameTaken)
            );
        }

        cell.SetParent(starter?.Pid);
        starter?.LinkTable.TryLink(cell);
        Pid pid = cell.Pid;
        cell.Launch();
        return pid;
    }

    /// <summary>
    /// Stops all processes in order. No new ones start. Each process is asked to exit with
    /// <see cref="ExitReason.Shutdown"/>. Those that trap exits and still run after half of the time are killed. A
    /// process whose parent runs is left to its parent for the first quarter of the time, so that supervisors stop
    /// their children in order. Completes when all have ended, and their one-way messages are passed on.
    /// </summary>
    /// <param name="timeout">The longest time for the stop.</param>
    public ValueTask StopAsync(TimeSpan timeout)
    {
        BeginStop();
        return DrainAsync(timeout, TimeSpan.Zero);
    }

    /// <summary>The first half of <see cref="StopAsync"/>. Running handlers can finish.</summary>
    public void BeginStop()
    {
        letsHandlersFinish = true;
        stopping = true;
        foreach (ProcessCell cell in Table.Snapshot())
        {
            if (cell.Parent is not { } parent || Find(parent) is null)
                cell.OnExitRequest(NodePid, ExitReason.Shutdown);
        }
    }

    /// <summary>Lets virtual actors start after <see cref="BeginStop"/>, until <see cref="EndServing"/>.</summary>
    public void BeginServing() => servesRunningWork = true;

    /// <summary>Asks the virtual actors that have started meanwhile to exit.</summary>
    public void EndServing()
    {
        servesRunningWork = false;
        foreach (ProcessCell cell in Table.Snapshot())
        {
            // One that traps exits may have its signal already.
            if (cell.ClusterName is not null && !cell.TrapExits)
                cell.OnExitRequest(NodePid, ExitReason.Shutdown);
        }
    }

    /// <summary>The second half of <see cref="StopAsync"/>.</summary>
    /// <param name="timeout">The longest time for the stop.</param>
    /// <param name="waited">The time that handlers have already had to finish.</param>
    public ValueTask DrainAsync(TimeSpan timeout, TimeSpan waited)
    {
        ProcessDrain wait = new(this, timeout);
        ValueTask ended = wait.Begin(waited);
        // A full barrier, or this and the last process to end could each leave the check to the other.
        Interlocked.Exchange(ref stop, wait);
        wait.Check();
        return ended;
    }

    /// <summary>Whether any process does. It looks at all of them.</summary>
    public bool DoesApplicationWork => Table.Snapshot().Exists(static cell => cell.DoesApplicationWork);

    /// <summary>
    /// Whether the node has just begun to stop, so that handlers can finish and reply. Then their tokens are cancelled.
    /// Thread-safe.
    /// </summary>
    /// <param name="reason">The reason for which their process exits.</param>
    public bool LetsFinish(ExitReason reason) => letsHandlersFinish && reason.Kind == ExitKind.Shutdown;

    /// <summary>Whether virtual actors can start although the node stops, since running work may call them.</summary>
    public bool ServesRunningWork => servesRunningWork;

    /// <summary>Asks all processes that have not ended to exit, and their handlers to return.</summary>
    public void StopRest()
    {
        letsHandlersFinish = false;
        foreach (ProcessCell cell in Table.Snapshot())
        {
            cell.OnExitRequest(NodePid, ExitReason.Shutdown);
            cell.CancelHandler();
        }
    }

    /// <summary>Ends the runtime as in a crash. No message is handled afterwards.</summary>
    public void Abort()
    {
        if (IsAborted)
            return;
        stopping = true;
        letsHandlersFinish = servesRunningWork = false;
        IsAborted = true;
        Sweeper.Dispose();
        foreach (ProcessCell cell in Table.Snapshot())
        {
            cell.RequestExit(ExitReason.Killed);
            cell.ReportUnserved();
        }

        Lost.Flush();
    }

    /// <summary>
    /// Whether <see cref="Abort"/> was called. Then locks are not released, because the node no longer works.
    /// </summary>
    public bool IsAborted { get; private set; }

    public void KillRest()
    {
        List<ProcessCell> rest = Table.Snapshot();
        int running = rest.Count(static c => c.Phase < ProcessPhase.Exiting);
        if (running > 0)
            ProcessLogMessages.Killing(Log, running);
        // Those that are exiting keep their reason, but their cleanup is cancelled.
        foreach (ProcessCell cell in rest)
            cell.RequestExit(ExitReason.Killed);
    }

    /// <summary>Writes and reads the start arguments, as if they went to another node.</summary>
    private ProcessSpec Copy(ProcessKind kind, ProcessSpec spec)
    {
        ProcessClassInfo info = kind.Declaration!.Info;
        ProtoWriter bytes = MessageLimits.Write(
            $"The start of {info}",
            Serializer,
            spec.Arguments,
            info.WriteArguments
        );
        return Declarations.ReadSpec(kind.Name, bytes.Written);
    }

    private void ThrowIfStopping()
    {
        if (stopping)
            throw new ObjectDisposedException("Paxtor.PaxtorNode");
    }

    // Endpoints.

    /// <summary>Makes the endpoint of a process by its pid.</summary>
    public ProcessEndpoint EndpointOf(Pid pid, CallOptions options) =>
        IsOfThisNode(pid) ? new LocalEndpoint(this, pid, name: null, options) : Remoting.CreateEndpoint(pid, options);

    /// <summary>Makes the endpoint of a reference.</summary>
    public ProcessEndpoint EndpointOf(ProcessRef process, CallOptions options)
    {
        if (options.Timeout <= TimeSpan.Zero && options.Timeout != Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(
                nameof(options),
                options.Timeout,
                $"{nameof(CallOptions)}.{nameof(CallOptions.Timeout)} must be greater than zero, or infinite."
            );
        if (process is { Key: NamedProcessSpec spec } && ClusterNames is { } names)
            return names.CreateEndpoint(spec, options);
        if (process.Registry is { } registry)
            return new RegistryEndpoint(this, registry, process.Key!, options);
        if (process.Pid is { } pid)
            return EndpointOf(pid, options);
        string? node = RemoteNodeOf(process);
        return node is null
            ? new LocalEndpoint(this, default, process.Name!, options)
            : Remoting.CreateEndpoint(node, process.Name!, options);
    }
}
