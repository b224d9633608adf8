using System.Net.Sockets;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Files;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Lifelines;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;
using Paxtor.Pools;
using Paxtor.Transport;

namespace Paxtor.Pool.Master;

/// <summary>The master of a pool: starts its parts, or takes over from another master, and shuts them down.</summary>
/// <remarks>
/// With <see cref="PoolOptions.MasterFailover"/>, two standbys vote with the master in the pool's network. When it is
/// lost, one of them gets its <see cref="MasterSeat"/>, and continues from its <see cref="MasterRecord"/>.
/// </remarks>
internal sealed partial class PoolMaster
{
    /// <summary>The incarnation of a worker that does not run.</summary>
    private const long Missing = -1;

    private readonly PoolOptions options;
    private readonly string here;
    private readonly ILogger log;
    private readonly MasterLifetime lifetime;
    private readonly WorkerStarter starter;
    private readonly WantedWorkers wanted;
    private readonly Admissions admissions;
    private readonly MemberDrains drains;
    private readonly NodeAttacher attacher;
    private readonly MemberExits exits;
    private readonly WorkerLauncher launcher;
    private readonly LostWorkers lost;
    private readonly Standbys standbys;
    private readonly TaskCompletionSource stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The tasks that start or restart workers, which the shutdown waits for.</summary>
    private readonly HashSet<Task> starts = [];

    /// <summary>The hosts that the pool was started with.</summary>
    private IReadOnlyList<PoolHost> hosts = [];

    private JoinCredentials? credentials;
    private LifelineServer? lifelines;
    private JobPool? pool;
    private MasterSeat? seat;

    private PoolMaster(PoolOptions options, string here, PoolNode node, ILogger log)
    {
        this.options = options;
        this.here = here;
        this.log = log;
        Node = node;
        node.Copies.Observer = options.Progress;
        lifetime = new MasterLifetime(options.Name);
        starter = new WorkerStarter(options, log, node.Copies, node.Time, node.PendingStarts);
        wanted = new WantedWorkers(here);
        admissions = new Admissions(node, options, lifetime, wanted);
        drains = new MemberDrains(node, options, lifetime, admissions, log);
        attacher = new NodeAttacher(options, lifetime, admissions, () => Credentials);
        exits = new MemberExits(node, options, lifetime, admissions, starter, log);
        Random random = new(RandomNumberGenerator.GetInt32(int.MaxValue));
        launcher = new(node, lifetime, admissions, wanted, starter, attacher, exits, () => Credentials, random, log);
        lost = new LostWorkers(node, launcher.StartAsync, drains.IsDrained, log, lifetime.Stopping);
        standbys = new Standbys(node, options, here, KnownHosts, launcher.StartAsync, lifetime.Stopping);
    }

    public PoolNode Node { get; }

    /// <summary>The credentials that nodes join with.</summary>
    public JoinCredentials Credentials => credentials!;

    /// <summary>Completes when the pool has stopped.</summary>
    public Task Stopped => stopped.Task;

    /// <summary>Declares the process classes of a member that may be the master.</summary>
    public static void Declare(ProcessOptions options)
    {
        options.Add<MasterProcess>();
        JobPool.Declare(options);
    }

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
                PoolLimits.Of(options, hosts) with
                {
                    Serializer = PoolSerializer.ReferenceTo(options.SerializerFactory),
                },
                Declare,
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

    /// <summary>Lets workers join. <paramref name="owned"/> is disposed with the pool, before the node.</summary>
    public async Task OpenAsync(JobPool owned, CancellationToken cancellationToken)
    {
        pool = owned;
        drains.Jobs = owned.Jobs;
        RunningPools.Add(owned.View);
        await TakeRequestsAsync(cancellationToken).ConfigureAwait(false);
        await Node.OpenAsync(cancellationToken).ConfigureAwait(false);
        if (options.MasterFailover)
            _ = standbys.KeepAsync();
    }

    /// <summary>Begins to start workers, and to attach nodes that run already.</summary>
    /// <exception cref="PoolException">The pool is stopping.</exception>
    public WorkerStarts StartWorkers(IReadOnlyList<PoolHost> hosts, CancellationToken cancellationToken)
    {
        lock (lifetime.Gate)
        {
            lifetime.ThrowIfClosed();
            WorkerStarts begun = new(
                WorkerLocation.Of(hosts, options.Name, here),
                StartAndKeepAsync,
                location => Node.PendingStarts.BeginOfAnswered(location.Node) is not null,
                Node.Time
            );
            starts.RemoveWhere(static start => start.IsCompleted);
            starts.Add(begun.All);
            return begun;
        }

        async Task<WorkerStart> StartAndKeepAsync(WorkerLocation location)
        {
            WorkerStart result = await launcher.StartAsync(location, cancellationToken).ConfigureAwait(false);
            if (result.Incarnation > 0)
                RestartWhenLost(location, result.Incarnation);
            PoolStartFailure? failure = result.Failure;
            if (failure is null)
                return result;
            if (admissions.IsStopping && failure.RetryFor == TimeSpan.Zero)
                failure = failure with { Reason = "It was not ready yet when the pool stopped." };
            options.StartFailed?.Invoke(failure);
            return result with { Failure = failure };
        }
    }

    private void RestartWhenLost(WorkerLocation location, long incarnation)
    {
        lock (lifetime.Gate)
        {
            if (!lifetime.IsClosed)
                starts.Add(lost.KeepAsync(location, incarnation));
        }
    }

    // The requests of members and lifelines.

    /// <summary>Begins to decide which nodes join, and to serve the requests of members.</summary>
    private async Task TakeRequestsAsync(CancellationToken cancellationToken)
    {
        Node.Admissions = admissions;
        Node.Services.Add(this);
        await Node.StartNamedAsync<MasterProcess>(IPoolMaster.Name, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="MemberDrains.Drain"/>
    public void Drain(string node, long asked = 0) => drains.Drain(node, asked);

    /// <inheritdoc cref="NodeAttacher.AttachAsync"/>
    public Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken) =>
        attacher.AttachAsync(node, cancellationToken);

    /// <summary>Whether a node is a member, or is being started. Null if this node is not the master now.</summary>
    public bool? IsKept(string node, long incarnation)
    {
        bool isMaster = !options.MasterFailover || seat?.IsHeld == true;
        return isMaster ? admissions.IsKept(node, incarnation) : null;
    }

    /// <inheritdoc cref="MemberExits.OnLifelineEnded"/>
    public void OnLifelineEnded(string node, long incarnation) => exits.OnLifelineEnded(node, incarnation);

    /// <summary>Opens the port for lifelines, on the master or a standby.</summary>
    public static LifelineServer ServeLifelines(
        PoolNode node,
        JoinCredentials credentials,
        Func<string, long, bool?> isKept,
        Action<string, long> ended,
        ILogger log
    ) =>
        new(
            node.Node.LocalEndPoint!.Address,
            new LifelineSecurity(credentials.OpenSecurity(), node.Name, node.Time),
            node.Limits.MasterGrace,
            isKept,
            ended,
            log
        );

    // Failover.

    /// <summary>Waits for the standbys to start, and returns the failures that delay them.</summary>
    public Task<IReadOnlyList<PoolStartFailure>> WhenGuardedAsync(CancellationToken cancellationToken) =>
        standbys.WhenStartedAsync(cancellationToken);

    /// <summary>
    /// Creates the master that a standby becomes. It answers no lifeline before <see cref="BeginTermAsync"/>.
    /// </summary>
    /// <param name="record">The record that names the standby as the master.</param>
    /// <param name="node">The standby's node.</param>
    /// <param name="credentials">The credentials that the standby has joined with.</param>
    public static PoolMaster ForStandby(MasterRecord record, PoolNode node, JoinCredentials credentials)
    {
        record.Options.MasterGrace = node.Limits.MasterGrace;
        string host = NodeName.HostOf(node.Name);
        return new PoolMaster(record.Options, host, node, node.Loggers.CreateLogger("Paxtor.Pool"))
        {
            credentials = credentials with
            {
                Master = node.Name,
                Endpoint = PoolNode.EndpointOf(node.Node, host),
                LifelinePort = node.LifelinePort,
            },
        };
    }

    /// <summary>Continues where the previous master stopped.</summary>
    public async Task BeginTermAsync(
        MasterSeat taken,
        MasterRecord record,
        JobPool parts,
        CancellationToken cancellationToken
    )
    {
        LogTakesOver(log, Node.Name, options.Name);
        drains.Jobs = parts.Jobs;
        admissions.Inherit(record.Term, record.Members);
        Node.Table.Replace(record.Members);
        Node.Follow(Node.Name);
        // Members can ask to join from here on. They wait until the node is open.
        await Node.BeginRosterAsync(cancellationToken).ConfigureAwait(false);
        // Hold writes the record at once. Without these workers in it, the next master would not start them again.
        lock (lifetime.Gate)
        {
            wanted.Inherit(record.Workers);
            drains.Inherit(record);
        }

        Hold(taken);
        await TakeRequestsAsync(cancellationToken).ConfigureAwait(false);
        Node.Services.Add(new FileRoot(null, 0));
        await parts.StartMasterProcessesAsync(cancellationToken).ConfigureAwait(false);
        await Node.OpenAsync(cancellationToken).ConfigureAwait(false);
        foreach ((string worker, PoolHost host) in record.Workers)
        {
            WorkerLocation location = new(host, worker, ThisMachine.HasName(host.Name));
            RestartWhenLost(location, record.Members.FirstOrDefault(m => m.Node == worker)?.Incarnation ?? Missing);
            // Also watch workers that the previous master removed, whose exit is not yet confirmed.
            foreach (PoolMemberInfo member in record.Members.Concat(Node.Ends.Awaited).Where(m => m.Node == worker))
                _ = exits.WatchAgainAsync(location, member);
        }

        drains.Resume(record);
        _ = standbys.KeepAsync();
        _ = admissions.RemoveMissingAsync();
        _ = StopWhenIdleAsync(parts.Jobs);
    }

    /// <summary>Begins to be the master, until the seat is lost.</summary>
    private void Hold(MasterSeat taken)
    {
        seat = taken;
        _ = PublishAsync(taken);
    }

    /// <summary>
    /// Announces each change of the members as soon as the next master would know it, until the seat is lost.
    /// </summary>
    private async Task PublishAsync(MasterSeat taken)
    {
        string reason = "another member has taken over.";
        try
        {
            while (true)
            {
                (IReadOnlyList<PoolMemberInfo> members, Task changed) = Node.Roster.Read();
                if (!await taken.TryWriteAsync(RecordOf(members)).ConfigureAwait(false))
                    break;
                Node.Table.Replace(members);
                await changed.WaitAsync(taken.Lost).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            reason = "it was paused, or had no contact with the standbys.";
        }
#pragma warning disable CA1031 // A master whose members do not hear of changes must not go on.
        catch (Exception e)
#pragma warning restore CA1031
        {
            reason = e.Message;
        }

        // Does nothing if the pool has stopped, which has ended this method.
        _ = lifetime.CloseAsync(() => AbdicateAsync(reason));
    }

    private MasterRecord RecordOf(IReadOnlyList<PoolMemberInfo> members)
    {
        lock (lifetime.Gate)
        {
            return new MasterRecord
            {
                Term = admissions.Term,
                Master = Node.Name,
                Members = members,
                Workers = wanted.Read(),
                Options = options,
            };
        }
    }

    /// <summary>The hosts on which standbys may run: those of the workers, and those of the pool's start.</summary>
    private PoolHost[] KnownHosts() => [.. wanted.Read().Values, .. hosts];

    // The shutdown.

    /// <summary>Stops the pool. Repeated calls return the same task.</summary>
    public Task StopAsync() => lifetime.CloseAsync(EndAsync);

    /// <summary>
    /// Stops the pool when no job runs and no node is attached. The program that has started it is gone, so nothing
    /// else would stop it.
    /// </summary>
    private async Task StopWhenIdleAsync(JobDispatcher jobs)
    {
        bool isIdle = await new IdleDetector(Node, jobs, lifetime.Stopping).WaitAsync().ConfigureAwait(false);
        if (!isIdle)
            return;
        LogIdle(log, options.Name);
        await StopAsync().ConfigureAwait(false);
    }

    private async Task EndAsync()
    {
        try
        {
            await AbandonStartsAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await exits.DismissAllAsync().ConfigureAwait(false);
        }
        finally
        {
            // No contact from now on: workers that are left end within the grace time.
            lifelines?.Dispose();
            await CloseAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Stops this node's part in the pool, because another member is the master, or will be. The workers go on.
    /// </summary>
    private async Task AbdicateAsync(string reason)
    {
        LogAbdicates(log, Node.Name, options.Name, reason);
        Task abandoned = AbandonStartsAsync();
        lifelines?.Dispose();
        await abandoned
            .WaitAsync(MemberExits.LeaveTime, Node.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await CloseAsync().ConfigureAwait(false);
    }

    /// <summary>Await it before the process exits: a shell is suspended while its tree is being killed.</summary>
    private Task AbandonStartsAsync()
    {
        lifetime.CancelWork();
        lock (lifetime.Gate)
            return Task.WhenAll([.. starts, .. launcher.StartsInProgress()]);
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
                await starter.Tunnels.CloseAllAsync().ConfigureAwait(false);
                stopped.TrySetResult();
            }
        }
    }

    [LoggerMessage(
        EventId = 530,
        Level = LogLevel.Warning,
        Message = "The master of pool {Pool} was lost; {Node} is taking over."
    )]
    private static partial void LogTakesOver(ILogger log, string node, string pool);

    [LoggerMessage(
        EventId = 531,
        Level = LogLevel.Warning,
        Message = "{Node} is no longer the master of pool {Pool}: {Reason} The workers continue with the next master."
    )]
    private static partial void LogAbdicates(ILogger log, string node, string pool, string reason);

    [LoggerMessage(
        EventId = 532,
        Level = LogLevel.Information,
        Message = "The pool {Pool} is stopping: its original master is lost, no job is running, "
            + "and no node is attached."
    )]
    private static partial void LogIdle(ILogger log, string pool);
}
