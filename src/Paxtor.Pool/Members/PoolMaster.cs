using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Workers;
using Paxtor.Pools;

namespace Paxtor.Pool.Members;

/// <summary>The master of a pool: its node, the lifelines, and the workers that it started.</summary>
internal sealed partial class PoolMaster
{
    /// <summary>
    /// The time that workers have to leave in order. After it they are killed, or their lifeline is closed.
    /// </summary>
    private static readonly TimeSpan LeaveTime = PoolNode.StopTimeout * 2 + TimeSpan.FromSeconds(1);

    /// <summary>The pause before a master without a connection to a worker's shell tries again.</summary>
    private static readonly TimeSpan WatchPause = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly PoolOptions options;
    private readonly string here;
    private readonly WorkerStarter starter;
    private readonly ILogger log;

    /// <summary>Nodes that are being started or attached, each with the incarnation that it will have.</summary>
    private readonly Dictionary<string, long> expected = new(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<(string Node, long Incarnation), ShellProcess> workers = new();
    private readonly ConcurrentDictionary<(string Node, long Incarnation), TaskCompletionSource> leaving = new();
    private readonly HashSet<Task> starts = [];
    private readonly Dictionary<string, Task<WorkerStart>> starting = new(StringComparer.Ordinal);
    private readonly CancellationTokenSource stopping = new();
    private readonly LostWorkers lost;
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private JoinCredentials? credentials;
    private LifelineServer? lifelines;
    private JobPool? pool;
    private JobDispatcher? jobs;
    private Task? stop;
    private long incarnations;

    private PoolMaster(PoolOptions options, string here, PoolNode node, ILogger log)
    {
        this.options = options;
        this.here = here;
        starter = new WorkerStarter(options);
        this.log = log;
        Node = node;
        wanted = new WantedWorkers(here);
        lost = new LostWorkers(node, StartWorkerAsync, IsDrained, log, stopping.Token);
        standbys = new Standbys(node, options, here, KnownHosts, StartWorkerAsync, stopping.Token);
    }

    public PoolNode Node { get; }

    /// <summary>Whether the pool stops, or has stopped.</summary>
    public bool IsStopping => stopping.IsCancellationRequested;

    /// <summary>The number of workers that were lost.</summary>
    public long LostCount => lost.Count;

    /// <summary>The credentials that nodes join with.</summary>
    public JoinCredentials Credentials => credentials!;

    /// <summary>Completes when the pool has stopped.</summary>
    public Task Stopped => stopped.Task;

    /// <summary>
    /// Starts the master's node and its lifelines. No node can join before <see cref="OpenAsync"/>, but workers can be
    /// started from now on.
    /// </summary>
    public static async Task<PoolMaster> StartAsync(
        PoolOptions options,
        IReadOnlyList<PoolHost> hosts,
        string here,
        ILoggerFactory loggers,
        CancellationToken cancellationToken
    )
    {
        (PoolNode node, JoinCredentials given) = await PoolNode
            .BeginMasterAsync(
                options.Name,
                here,
                IsForThisMachine(options, here),
                PoolLimits.Of(options, hosts),
                JobPool.Declare,
                loggers,
                cancellationToken
            )
            .ConfigureAwait(false);
        PoolMaster master = new(options, here, node, loggers.CreateLogger("Paxtor.Pool")) { hosts = hosts };
        try
        {
            master.lifelines = ServeLifelines(node, given, master.IsKept, master.OnLifelineEnded, master.log);
            master.credentials = given with { LifelinePort = master.lifelines.Port };
            if (options.MasterFailover)
                master.Hold(await MasterSeat.TakeAsync(node.Node, cancellationToken).ConfigureAwait(false));
            return master;
        }
        catch (Exception e)
        {
            await master.StopAsync().ConfigureAwait(false);
            if (e is SocketException)
                throw new PoolException($"The master cannot listen for its workers: {e.Message}", e);
            throw;
        }
    }

    /// <summary>
    /// Whether all members will be on this machine: no host is another one, and no node of the application's cluster
    /// can be attached.
    /// </summary>
    public static bool IsForThisMachine(PoolOptions options, string here) =>
        options.Host is null && options.Node is null && here == "localhost";

    /// <summary>Lets workers join. The parts of the pool run on the node.</summary>
    /// <param name="owned">Disposed of with the pool, before the node.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task OpenAsync(JobPool owned, CancellationToken cancellationToken)
    {
        pool = owned;
        jobs = owned.Jobs;
        RunningPools.Add(owned.View);
        await Node.BeControlledAsync(this, cancellationToken).ConfigureAwait(false);
        await Node.OpenAsync(cancellationToken).ConfigureAwait(false);
        if (options.MasterFailover)
            _ = standbys.KeepAsync();
    }

    /// <summary>Begins to start workers, and to attach nodes that run already.</summary>
    /// <exception cref="PoolException">The pool is stopping.</exception>
    public WorkerStarts StartWorkers(IReadOnlyList<PoolHost> hosts, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (stop is not null)
                throw new PoolException($"The pool {options.Name} is stopping.");
            WorkerStarts begun = new(
                WorkerLocation.Of(hosts, options.Name, here),
                StartAndKeepAsync,
                starter.HasAnswered,
                Node.Time
            );
            starts.RemoveWhere(static start => start.IsCompleted);
            starts.Add(begun.All);
            return begun;
        }

        async Task<WorkerStart> StartAndKeepAsync(WorkerLocation location)
        {
            WorkerStart result = await StartWorkerAsync(location, cancellationToken).ConfigureAwait(false);
            if (result.Incarnation > 0)
                Keep(location, result.Incarnation);
            if (result.Failure is not { } failure)
                return result;
            if (IsStopping)
                failure = failure with { Reason = "It was not ready yet when the pool stopped." };
            options.StartFailed?.Invoke(failure);
            return result with { Failure = failure };
        }
    }

    /// <summary>Makes a node a member.</summary>
    /// <returns>The reason of a refusal. Null if the node is a member now.</returns>
    public string? Admit(PoolMemberInfo member)
    {
        // In one step with the check: an abandoned start first removes the node's name from those expected, and then
        // the node from the table.
        lock (gate)
        {
            if (stop is not null)
                return $"The pool {options.Name} is stopping.";
            if (returning.Remove(member))
                return null;
            if (!expected.TryGetValue(member.Node, out long incarnation) || incarnation != member.Incarnation)
                return $"The master does not expect {member.Node}: its start was abandoned.";
            wanted.Join(member.Node);
            return Node.Roster.Add(member)
                ? null
                : $"The pool {options.Name} already has a member named {member.Node}.";
        }
    }

    /// <summary>Starts a worker again when it is lost.</summary>
    private void Keep(WorkerLocation location, long incarnation)
    {
        lock (gate)
        {
            if (stop is null)
                starts.Add(lost.KeepAsync(location, incarnation));
        }
    }

    /// <summary>Starts a worker. If it is being started, waits for that start.</summary>
    private async Task<WorkerStart> StartWorkerAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        Task<WorkerStart>? start;
        bool isOwn;
        lock (gate)
        {
            isOwn = !starting.TryGetValue(location.Node, out start);
            if (isOwn)
                starting.Add(location.Node, start = StartNewAsync(location, cancellationToken));
        }

        if (!isOwn)
            return await start!.ConfigureAwait(false) with { Incarnation = 0 };
        try
        {
            return await start!.ConfigureAwait(false);
        }
        finally
        {
            lock (gate)
                starting.Remove(location.Node);
        }
    }

    private async Task<WorkerStart> StartNewAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        // Continues on another thread, because the caller holds the gate.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        if (Find(location.Node) is { } member)
            return member.IsDraining
                ? NotStarted(location, "It is being drained. Start it again when it has left the pool.")
                : default;
        if (await TakeInAsync(location, cancellationToken).ConfigureAwait(false) is { } taken)
            return taken;
        if (Credentials.IsLoopbackOnly && !location.IsHere)
            return NotStarted(
                location,
                "The pool was started for this machine only. Set PoolOptions.Host to a name that others can reach."
            );
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(
            cancellationToken,
            stopping.Token
        );
        limit.CancelAfter(options.StartTimeout);
        if (Expect(location.Node) is not { } incarnation)
            return NotStarted(
                location,
                stopping.IsCancellationRequested
                    ? "The pool is stopping."
                    : "A node with the same name is being attached."
            );
        // A worker that was removed and hangs still has its connection. Another node with its name would be refused
        // until the network has noticed.
        await Node.Node.DisconnectAsync(location.Node).ConfigureAwait(false);
        wanted.BeginStart(location);
        Task joined = Node.Table.WhenAsync(location.Node, incarnation, isMember: true, limit.Token);
        (ShellProcess? shell, PoolStartFailure? failure) = await starter
            .StartAsync(location, Credentials with { Incarnation = incarnation }, joined, limit.Token)
            .ConfigureAwait(false);
        lock (gate)
            expected.Remove(location.Node);
        wanted.EndStart(location.Node, failed: shell is null);
#pragma warning disable VSTHRD103 // Nothing that is registered there takes long.
        limit.Cancel();
#pragma warning restore VSTHRD103
        await joined.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (shell is null)
        {
            // It may have joined in the moment in which its start was abandoned.
            Strike(location.Node, incarnation);
            LogFailed(log, location.Node, location.Host, failure!.Reason);
            return new WorkerStart(0, failure);
        }

        LogStarted(log, location.Node, location.Host);
        workers[(location.Node, incarnation)] = shell;
        _ = WatchAsync(location, incarnation, shell);
        return new WorkerStart(incarnation, null);
    }

    private static WorkerStart NotStarted(WorkerLocation location, string reason) =>
        new(0, new PoolStartFailure(location.Host, location.Node, reason, null, []));

    /// <summary>Waits for the end of a worker's shell, which reports the worker's end.</summary>
    private async Task WatchAsync(WorkerLocation location, long incarnation, ShellProcess shell)
    {
        await shell.Ended.ConfigureAwait(false);
        WorkerEnd? end = shell.WorkerEnd;
        // Without the report, a remote shell has only lost its connection, and the worker goes on. A shell on this
        // machine was killed, and has not killed the child processes of the worker.
        if (end is not null || location.IsHere)
        {
            Strike(location.Node, incarnation);
            if (end is not null || WorkerProcessTree.Kill(shell.Id!))
                Node.Ends.End(location.Node, incarnation, end);
            OnLifelineEnded(location.Node, incarnation);
        }
        else if (
            Node
                .Members.Concat(Node.Ends.Awaited)
                .FirstOrDefault(m => m.Node == location.Node && m.Incarnation == incarnation) is
            { } worker
        )
        {
            _ = WatchAgainAsync(location, worker);
        }

        workers.TryRemove((location.Node, incarnation), out _);
        await shell.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Waits for the end of a worker whose shell has no connection to this master. Returns when the end is known, or
    /// the pool stops.
    /// </summary>
    private async Task WatchAgainAsync(WorkerLocation location, PoolMemberInfo worker)
    {
        if (worker.WorkerId.Length == 0)
            return;
        // Also completes, with an error, when the pool stops.
        Task known = Node.WhenEndedAsync(worker.Node, worker.Incarnation, stopping.Token);
        while (!known.IsCompleted)
        {
            try
            {
                ShellProcess shell = starter.WatchEnd(location, worker.WorkerId);
                await using (shell.ConfigureAwait(false))
                {
                    await Task.WhenAny(shell.Ended, known).ConfigureAwait(false);
                    if (shell.Ended.IsCompleted && shell.WorkerEnd is { } end)
                    {
                        Node.Ends.End(worker.Node, worker.Incarnation, end);
                        Strike(worker.Node, worker.Incarnation);
                    }
                }
            }
            catch (PoolException e)
            {
                LogUnwatched(log, worker.Node, e.Message);
            }

            await Task.WhenAny(known, Task.Delay(WatchPause, Node.Time, CancellationToken.None)).ConfigureAwait(false);
        }

        await known.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private PoolMemberInfo? Find(string node) => Node.Roster.Now.FirstOrDefault(m => m.Node == node);

    /// <summary>
    /// Lets a node join under this name, and returns its new incarnation. Null if a node with this name is expected
    /// already, or if the pool is stopping.
    /// </summary>
    private long? Expect(string node)
    {
        lock (gate)
        {
            if (stop is not null || !expected.TryAdd(node, incarnations + 1))
                return null;
            return ++incarnations;
        }
    }

    /// <summary>Whether a node is a member, or is being started. Null if this node is not the master now.</summary>
    public bool? IsKept(string node, long incarnation)
    {
        if (options.MasterFailover && seat is not { IsHeld: true })
            return null;
        lock (gate)
        {
            if (returning.Count > 0)
                answered.Add((node, incarnation));
            if (expected.TryGetValue(node, out long awaited) && awaited == incarnation)
                return true;
        }

        // By the list that was announced: a master that can announce nothing must end no worker.
        return Node.Members.Any(m => m.Node == node && m.Incarnation == incarnation);
    }

    /// <summary>Removes a member from the pool, if it is one.</summary>
    public void Strike(string node, long incarnation)
    {
        lock (gate)
        {
            if (Find(node) is not { } member || member.Incarnation != incarnation)
                return;
            // It was in the record until now, so that the next master would watch for its end.
            if (member.IsDraining)
                wanted.Remove(node);
            Node.Roster.Remove(member);
        }
    }

    /// <summary>Records that the lifeline of a node has ended.</summary>
    public void OnLifelineEnded(string node, long incarnation)
    {
        if (leaving.TryGetValue((node, incarnation), out TaskCompletionSource? gone))
            gone.TrySetResult();
    }

    // Nodes of the application's cluster.

    /// <summary>See <see cref="IPool.AttachAsync"/>.</summary>
    public async Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken)
    {
        if (Find(node) is not null || node == options.Node?.Name)
            return AttachResult.AlreadyAttached;
        if (options.Node is not { } own)
            throw new PoolException(
                term > 0
                    ? $"{node} cannot be attached: the master that started the pool {options.Name} is lost, and only that could reach the application's cluster."
                    : $"{node} cannot be attached: the pool {options.Name} was started without a node of the application's cluster (PoolOptions.Node)."
            );
        if (!Pid.IsNodeName(node))
            throw new PoolException($"'{node}' is not a valid node name: expected name@host.");
        // If two callers attach one node at once, the second one gets this error.
        if (Expect(node) is not { } incarnation)
            throw new PoolException(
                stop is null ? $"{node} is being attached by another caller." : $"The pool {options.Name} is stopping."
            );
        try
        {
            await AttachAsync(
                    own.Processes,
                    node,
                    new WorkerSettings(node, credentials! with { Incarnation = incarnation }).Write(),
                    cancellationToken
                )
                .ConfigureAwait(false);
            return AttachResult.Attached;
        }
        finally
        {
            lock (gate)
                expected.Remove(node);
        }
    }

    /// <summary>Starts the member's process on the node. It has started when the node has joined.</summary>
    private async Task AttachAsync(
        IProcesses processes,
        string node,
        string settings,
        CancellationToken cancellationToken
    )
    {
        StartOptions there = new() { Node = node, Timeout = options.StartTimeout };
        Task StartAsync(ProcessSpec spec) => processes.StartAsync(spec, there, cancellationToken);
        try
        {
            try
            {
                await StartAsync(ProcessSpec.For<AttachedMember>(settings)).ConfigureAwait(false);
            }
            catch (ContractException)
            {
                await StartAsync(ProcessSpec.For<CodeAcceptingMember>(settings)).ConfigureAwait(false);
            }
        }
        catch (ContractException e)
        {
            throw new PoolException(
                $"{node} cannot be attached: it was started without AddPaxtorPoolMember or PaxtorOptions.AddPoolMember.",
                e
            );
        }
        catch (Exception e) when (e is ProcessException or TimeoutException)
        {
            throw new PoolException($"{node} cannot be attached: {e.Message}", e);
        }
    }

    /// <summary>
    /// Attaches a node of the application's cluster that has the name of a worker. Null if there is none.
    /// </summary>
    private async Task<WorkerStart?> TakeInAsync(WorkerLocation location, CancellationToken cancellationToken)
    {
        if (options.Node?.Processes.Members.Any(m => m.Name == location.Node) != true)
            return null;
        try
        {
            await AttachAsync(location.Node, cancellationToken).ConfigureAwait(false);
            return default(WorkerStart);
        }
        catch (PoolException e)
        {
            return NotStarted(location, $"It is already running. {e.Message}");
        }
    }

    // The end of the pool.

    /// <summary>Stops the pool. Repeated calls return the same task.</summary>
    public Task StopAsync()
    {
        lock (gate)
            return stop ??= Task.Run(EndAsync);
    }

    private async Task EndAsync()
    {
        try
        {
            await AbandonStartsAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            PoolMemberInfo[] others = [.. Node.Members.Where(m => m.Node != Node.Name)];
            Task[] gone =
            [
                .. others.Select(m =>
                    leaving
                        .GetOrAdd((m.Node, m.Incarnation), static _ => new TaskCompletionSource(
                            TaskCreationOptions.RunContinuationsAsynchronously
                        ))
                        .Task
                ),
            ];
            Node.Roster.Replace([.. Node.Roster.Now.Where(m => m.Node == Node.Name)]);
            await WithinAsync(Task.WhenAll(gone), LeaveTime).ConfigureAwait(false);
            foreach (ShellProcess shell in workers.Values)
                await WorkerStarter.EndAsync(shell).ConfigureAwait(false);
        }
        finally
        {
            // No contact from now on: workers that are left end within the grace time.
            lifelines?.Dispose();
            await CloseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Await it before the process exits: a shell is suspended while its tree is being killed.</summary>
    private Task AbandonStartsAsync()
    {
#pragma warning disable VSTHRD103, CA1849, MA0042 // Nothing that is registered there takes long.
        stopping.Cancel();
#pragma warning restore VSTHRD103, CA1849, MA0042
        lock (gate)
            return Task.WhenAll([.. starts, .. starting.Values]);
    }

    // If something throws, such as a service of the application, the rest is closed all the same.
    private async Task CloseAsync()
    {
        try
        {
            if (pool is not null)
            {
                RunningPools.Remove(pool.View);
                await pool.EndAsync().ConfigureAwait(false);
            }
        }
        finally
        {
            try
            {
                await Node.DisposeAsync().ConfigureAwait(false);
            }
            finally
            {
                stopped.TrySetResult();
            }
        }
    }

    private async Task WithinAsync(Task task, TimeSpan limit)
    {
        try
        {
            await task.WaitAsync(limit, Node.Time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogSlow(log, options.Name, limit);
        }
    }

    [LoggerMessage(EventId = 520, Level = LogLevel.Information, Message = "The worker {Node} is running on {Host}.")]
    private static partial void LogStarted(ILogger log, string node, string host);

    [LoggerMessage(
        EventId = 521,
        Level = LogLevel.Warning,
        Message = "The worker {Node} could not be started on {Host}: {Reason}"
    )]
    private static partial void LogFailed(ILogger log, string node, string host, string reason);

    [LoggerMessage(EventId = 525, Level = LogLevel.Debug, Message = "Cannot watch worker {Node} for exit: {Reason}")]
    private static partial void LogUnwatched(ILogger log, string node, string reason);

    [LoggerMessage(
        EventId = 522,
        Level = LogLevel.Warning,
        Message = "Not all workers of pool {Pool} exited within {Limit}. Local workers are being killed; the others "
            + "exit when their lifeline is closed."
    )]
    private static partial void LogSlow(ILogger log, string pool, TimeSpan limit);
}
