using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Paxtor.Node;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Workers;
using Paxtor.Transport;

namespace Paxtor.Pool.Members;

/// <summary>
/// One member of a pool: its node in the pool's own network, and the list of all members. The parts of the pool on this
/// node are built on it. Its <see cref="Services"/> give them to their processes.
/// </summary>
internal sealed partial class PoolNode : IAsyncDisposable
{
    /// <summary>The time that a node of a pool may take to leave in order.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The time for which a node that joins tries to reach the master. On a machine where much starts at once, a single
    /// connection may fail because it takes too long. The network also needs some seconds to find out that an earlier
    /// node of the same name is dead. The time is not longer, because a name that is taken is reported only after it.
    /// </summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan JoinAgain = TimeSpan.FromMilliseconds(200);

    private readonly ILogger log;
    private readonly TaskCompletionSource<string> masterLost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource leaving = new();
    private readonly Lock following = new();
    private CancellationTokenSource moved = new();
    private string followed;
    private readonly MemberEndTimes ends;
    private readonly ExpectedWorkers lost;
    private Task membership = Task.CompletedTask;
    private long lostCount;
    private int disposed;
    private bool isDraining;

    private PoolNode(JoinCredentials credentials, PoolRole role, ILoggerFactory loggers)
    {
        PoolName = credentials.Pool;
        Role = role;
        Incarnation = credentials.Incarnation;
        followed = credentials.Master;
        Limits = credentials.Limits;
        Services = new PoolServices(loggers);
        Loggers = GuardedLoggerFactory.Of(loggers);
        log = Loggers.CreateLogger("Paxtor.Pool");
        ends = new MemberEndTimes(Time, Limits.MasterGrace);
        lost = new ExpectedWorkers(Time, Limits.StartTimeout, PendingStarts.BeginOfAnswered);
        Copies = new CopyProgress(Time, log);
        Table = new MemberTable(OnLeaving, OnChanged);
        Roster = Table;
        Services.Add(this);
    }

    /// <summary>
    /// Raised for each change of the members, one at a time, in order. Handlers must be short, and must not throw.
    /// </summary>
#pragma warning disable MA0046 // Only this library handles it, and needs no sender.
    public event Action<MembersChange>? MembersChanged;
#pragma warning restore MA0046

    /// <summary>The version of Paxtor that all members must run.</summary>
    public static string Version { get; } = typeof(PoolNode).Assembly.GetName().Version!.ToString(3);

    /// <summary>The pool's name.</summary>
    public string PoolName { get; }

    public PoolRole Role { get; }

    /// <summary>The node's incarnation: see <see cref="JoinCredentials.Incarnation"/>.</summary>
    public long Incarnation { get; }

    /// <summary>The name of the master's node. It changes if the pool has standbys.</summary>
    public string Master => Volatile.Read(ref followed);

    /// <summary>Says why a member that is drained refuses a job.</summary>
    public static string RefusalOfDrained(string node) => $"{node} accepts no new jobs, because it is being drained.";

    /// <summary>Whether this node is the master.</summary>
    public bool IsMaster => string.Equals(Master, Node.Name, StringComparison.Ordinal);

    public PoolLimits Limits { get; }

    /// <summary>
    /// Provides the parts to the processes of this node. A part adds itself before it starts its processes.
    /// </summary>
    public PoolServices Services { get; }

    public ILoggerFactory Loggers { get; }

    /// <summary>The node in the pool's network.</summary>
    public PaxtorNode Node { get; private set; } = null!;

    /// <summary>The node's name in the pool's network.</summary>
    public string Name => Node.Name;

    public IProcesses Processes => Node.Processes;

    /// <summary>The clock of the node.</summary>
    public TimeProvider Time => Foundation.Time.BootTimeProvider.Instance;

    /// <summary>All members now, the master first. Thread-safe.</summary>
    public IReadOnlyList<PoolMemberInfo> Members => Table.Now;

    /// <summary>
    /// Whether a worker was lost within the last <see cref="PoolLimits.StartTimeout"/> and is not back yet, or this
    /// master reached its host in that time. The master starts it again, so a job that no member can take may wait for
    /// it. <see cref="MembersChanged"/> reports its return. Thread-safe.
    /// </summary>
    public bool ExpectsWorkers => !masterLost.Task.IsCompleted && Admissions?.IsStopping != true && lost.Any;

    /// <summary>
    /// On the master, a line for each reason why workers did not start, to be appended to an error. Thread-safe.
    /// </summary>
    public string StartFailures => FailedStarts.Describe();

    /// <summary>The workers that were lost and are not back.</summary>
    public IReadOnlyList<string> MissingWorkers => lost.Nodes;

    /// <summary>The number of workers that this node has lost as the master. Thread-safe.</summary>
    public long LostCount => Volatile.Read(ref lostCount);

    /// <summary>
    /// Whether this worker is one of those for which <see cref="ExpectsWorkers"/> is true. Thread-safe.
    /// </summary>
    public bool Expects(string worker) => ExpectsWorkers && lost.Contains(worker);

    /// <summary>
    /// Whether this node takes no new jobs, and leaves the pool when it has finished those that it has. Thread-safe.
    /// </summary>
    public bool IsDraining => Volatile.Read(ref isDraining);

    /// <summary>Records, on the master, that a worker was lost. Thread-safe.</summary>
    public void CountLoss() => Interlocked.Increment(ref lostCount);

    /// <summary>Records that a worker takes no more jobs, and that the master starts it again. Thread-safe.</summary>
    public void ExpectAnother(string worker) => lost.Expect(worker);

    /// <summary>
    /// Completes, with a sentence that gives the reason, when the master is lost or has ended the pool for this member.
    /// Never completes on the master.
    /// </summary>
    public Task<string> MasterLost => masterLost.Task;

    /// <summary>The members, as the master has announced them.</summary>
    internal MemberTable Table { get; }

    /// <summary>
    /// On the master, the members as they shall be. A node that is removed here gets to know it, and ends. It is the
    /// <see cref="Table"/> itself, unless the pool has standbys. Then a change is announced once the standbys have it,
    /// so that the next master knows every removal that any member knows.
    /// </summary>
    internal MemberTable Roster { get; private set; }

    /// <summary>The port of this node's lifelines, on a standby. Set before it becomes a member.</summary>
    internal int LifelinePort { get; set; }

    /// <summary>See <see cref="PoolMemberInfo.WorkerId"/>. Set before it becomes a member.</summary>
    internal string WorkerId { get; set; } = "";

    /// <summary>The files of the program that started the pool. Null if that is this process's own program.</summary>
    internal ApplicationFiles? Application { get; set; }

    /// <summary>Reports, on the master, the progress of the files that it sends to hosts.</summary>
    internal CopyProgress Copies { get; }

    /// <summary>Knows when removed nodes have ended.</summary>
    internal MemberEndTimes Ends => ends;

    /// <summary>Decides, on the master, which nodes may join. Null on other nodes, and if all may join.</summary>
    internal Admissions? Admissions { get; set; }

    /// <summary>The workers that this node is starting, as the master.</summary>
    internal PendingStarts PendingStarts { get; } = new();

    /// <summary>Why this node, as the master, could not start workers.</summary>
    internal StartFailures FailedStarts { get; } = new();

    /// <summary>Completes, on the master, when others may join.</summary>
    internal Task Opened => opened.Task;

    /// <summary>
    /// Starts a node in a pool's network. When its parts run, <see cref="BecomeMemberAsync"/> makes it a member.
    /// </summary>
    /// <param name="credentials">The credentials that the master gave.</param>
    /// <param name="name">The node's name, <c>name@host</c>. Others must reach the host by that name.</param>
    /// <param name="role">Its role in the pool.</param>
    /// <param name="declare">Declares the process classes of the parts.</param>
    /// <param name="loggers">The loggers.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public static async Task<PoolNode> JoinAsync(
        JoinCredentials credentials,
        string name,
        PoolRole role,
        Action<ProcessOptions> declare,
        ILoggerFactory loggers,
        CancellationToken cancellationToken = default
    )
    {
        PoolNode node = new(credentials, role, loggers);
        PaxtorOptions options = new()
        {
            Name = name,
            Cluster = credentials.Network,
            Listen = ListenOn(name.Split('@', 2)[^1]),
            Secret = credentials.Secret,
            IsLoopbackOnly = credentials.IsLoopbackOnly,
            IsQuorumGenerated = true, // it names the first master, also after a failover
            StopTimeout = StopTimeout,
            OnFatal = error => node.LoseMaster($"The pool's node has failed: {error.Message}"),
            SurvivePauses = false, // the deadlines of workers count in real time
        };
        if (role is PoolRole.Master or PoolRole.Standby)
        {
            options.Durability = DurabilityMode.Memory;
            options.EndsWithItsVoter = true;
            if (credentials.Limits.MasterFailover)
                options.SessionTimeToLive = credentials.Limits.MasterSession;
            else
                options.Heartbeat = options.ElectionTimeout / 2; // Nobody hears it, and each wakes the thread pool.
        }

        if (role == PoolRole.Standby)
            (options.JoinsVoters, options.Found) = (true, false);
        string master = $"{credentials.Master.Split('@')[0]}@{credentials.Endpoint}";
        options.Quorum.Add(role == PoolRole.Master ? PaxtorOptions.SingleQuorum : master);
        declare(options.Processes.Add<MembersProcess>());
        node.Node = new PaxtorNode(NodeSettings.Read(options), node.Loggers, node.Services);
        await node.Node.StartAsync(cancellationToken).ConfigureAwait(false);
        return node;
    }

    /// <summary>
    /// Makes this node a member of the pool, known to all others. Returns when it is one. From then on,
    /// <see cref="MasterLost"/> reports the end.
    /// </summary>
    /// <exception cref="PoolException">The master refuses it, or cannot be reached.</exception>
    public async Task BecomeMemberAsync(CancellationToken cancellationToken = default)
    {
        TaskCompletionSource joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
        membership = FollowAsync(joined);
        await joined.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the member with a name, or null. Thread-safe.</summary>
    public PoolMemberInfo? Find(string node) => Members.FirstOrDefault(m => m.Node == node);

    /// <summary>Starts one of the pool's own processes on this node, under a local name.</summary>
    public Task<Pid> StartNamedAsync<T>(string name, CancellationToken cancellationToken)
        where T : class =>
        Processes.StartAsync(ProcessSpec.For<T>(), new StartOptions { Name = name }, cancellationToken);

    /// <summary>Returns a proxy of such a process on a member.</summary>
    public T GetNamed<T>(string name, string node, TimeSpan timeout)
        where T : class => Processes.Get<T>(ProcessRef.Named(name, node), new CallOptions { Timeout = timeout });

    /// <summary>
    /// Reports that the master is lost, when another part than this node's connection has noticed it, or that this
    /// worker must end for another reason. Thread-safe.
    /// </summary>
    public void LoseMaster(string reason) => masterLost.TrySetResult(reason);

    /// <summary>
    /// Follows another master from now on. Does nothing if this node follows it already. Thread-safe.
    /// </summary>
    /// <param name="node">The name of the master's node.</param>
    public void Follow(string node)
    {
        CancellationTokenSource former;
        lock (following)
        {
            if (string.Equals(followed, node, StringComparison.Ordinal))
                return;
            Volatile.Write(ref followed, node);
            former = moved;
            moved = new CancellationTokenSource();
        }

        former.Cancel();
        former.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref disposed, 1) != 0)
            return;
        // Not CancelAsync: the loop that follows the members must have seen the cancellation when the node stops.
#pragma warning disable CA1849, VSTHRD103, MA0042
        leaving.Cancel();
#pragma warning restore CA1849, VSTHRD103, MA0042
        await membership.ConfigureAwait(false);
        await Node.DisposeAsync().ConfigureAwait(false);
        ends.Dispose();
        leaving.Dispose();
    }

    // Called before the list without them can be seen. Otherwise a thread that sees the list, and asks when they have
    // ended, would learn that they never were there.
    private void OnLeaving(IReadOnlyList<PoolMemberInfo> gone)
    {
        lost.Lost(gone);
        foreach (PoolMemberInfo member in gone)
            ends.Begin(member);
    }

    private void OnChanged(MembersChange change)
    {
        lost.Joined(change.Joined);
        if (change.Members.Any(m => m.IsDraining && m.Incarnation == Incarnation && m.Node == Name))
            Volatile.Write(ref isDraining, true);
        MembersChanged?.Invoke(change);
    }

    /// <summary>Reads the master's list of the members, until this node or the master ends the membership.</summary>
    private async Task FollowAsync(TaskCompletionSource joined)
    {
        string end;
        try
        {
            long began = Time.GetTimestamp();
            while (!await TryFollowAsync(joined, began).ConfigureAwait(false))
                await Task.Delay(JoinAgain, Time, leaving.Token).ConfigureAwait(false);
            end = $"The master {Master} has removed this node from the pool {PoolName}.";
        }
        catch (OperationCanceledException) when (leaving.IsCancellationRequested)
        {
            end = "This node has left the pool.";
        }
#pragma warning disable CA1031 // Every end is reported to the callers that await the membership or its end.
        catch (Exception e)
#pragma warning restore CA1031
        {
            string reason = e is CallInterruptedException interrupted ? interrupted.Reason.ToString() : e.Message;
            end = $"The master {Master} of the pool {PoolName} is lost: {reason}";
            joined.TrySetException(new PoolException($"{Name} could not join the pool {PoolName}: {e.Message}", e));
        }

        joined.TrySetException(new PoolException(end));
        LogLeft(log, Name, end);
        masterLost.TrySetResult(end);
    }

    /// <summary>
    /// Reads until the master ends the stream. False if the request to join can be sent again: the master certainly
    /// never got it, or there may be another master soon.
    /// </summary>
    private async Task<bool> TryFollowAsync(TaskCompletionSource joined, long began)
    {
        string now;
        CancellationTokenSource until;
        lock (following)
        {
            now = followed;
            until = OrLeaving(moved.Token);
        }

        using (until)
        {
            try
            {
                // This node has become the master.
                if (string.Equals(now, Name, StringComparison.Ordinal))
                    await Task.Delay(Timeout.InfiniteTimeSpan, Time, until.Token).ConfigureAwait(false);
                // Members may stay the same for days. The connection shows when the master is gone.
                await foreach (
                    string members in GetNamed<IPoolMembers>(MembersProcess.LocalName, now, Timeout.InfiniteTimeSpan)
                        .JoinAsync(Name, Role, Incarnation, LifelinePort, WorkerId, Version, until.Token)
                        .ConfigureAwait(false)
                )
                {
                    Table.Replace(MemberListFormat.Read(members));
                    joined.TrySetResult();
                }

                until.Token.ThrowIfCancellationRequested();
                return true;
            }
            catch (NodeUnreachableException) when (!joined.Task.IsCompleted && Time.GetElapsedTime(began) < JoinTimeout)
            {
                return false;
            }
            catch (Exception e)
                when (Limits.MasterFailover
                    && joined.Task.IsCompletedSuccessfully
                    && !leaving.IsCancellationRequested
                    && !(e is CallFaultedException refusal && refusal.Is<PoolException>())
                )
            {
                // The watchdog finds the next master, or ends this node.
                return false;
            }
        }
    }

    /// <summary>Listens on loopback only if others reach the host there.</summary>
    private static string ListenOn(string host) =>
        host is "localhost" || (IPAddress.TryParse(host, out IPAddress? address) && IPAddress.IsLoopback(address))
            ? $"{Bracketed(host)}:0"
            : "*:0";

    /// <summary>Returns the endpoint at which others reach a node.</summary>
    internal static string EndpointOf(PaxtorNode node, string host) => $"{Bracketed(host)}:{node.LocalEndPoint!.Port}";

    private static string Bracketed(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;

    // The master's node.

    /// <summary>Starts the node that is a pool's master, and lets all join.</summary>
    /// <param name="pool">The pool's name.</param>
    /// <param name="host">The name or address by which others reach this machine.</param>
    /// <param name="limits">The settings that every member must know.</param>
    /// <param name="declare">Declares the process classes of the parts.</param>
    /// <param name="loggers">The loggers.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <returns>The node, and the credentials that others need to join it.</returns>
    public static async Task<(PoolNode Node, JoinCredentials Credentials)> StartMasterAsync(
        string pool,
        string host,
        PoolLimits limits,
        Action<ProcessOptions> declare,
        ILoggerFactory loggers,
        CancellationToken cancellationToken = default
    )
    {
        (PoolNode node, JoinCredentials credentials) = await BeginMasterAsync(
                pool,
                host,
                isLoopbackOnly: host == "localhost",
                limits,
                declare,
                loggers,
                cancellationToken
            )
            .ConfigureAwait(false);
        try
        {
            await node.OpenAsync(cancellationToken).ConfigureAwait(false);
            return (node, credentials);
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Starts the node that is a pool's master. It is a member from the beginning. Others can ask to join, and wait for
    /// <see cref="OpenAsync"/>. For the parameters see <see cref="StartMasterAsync"/> and
    /// <see cref="JoinCredentials.IsLoopbackOnly"/>.
    /// </summary>
    public static async Task<(PoolNode Node, JoinCredentials Credentials)> BeginMasterAsync(
        string pool,
        string host,
        bool isLoopbackOnly,
        PoolLimits limits,
        Action<ProcessOptions> declare,
        ILoggerFactory loggers,
        CancellationToken cancellationToken
    )
    {
        string id = RandomNumberGenerator.GetHexString(16, lowercase: true);
        JoinCredentials credentials = new()
        {
            Pool = pool,
            Network = $"pool-{pool[..Math.Min(pool.Length, 40)]}-{id}",
            Master = $"{pool}-master@{host}",
            Endpoint = "", // until the node listens
            Secret = ClusterSecret.New().Reveal(),
            IsLoopbackOnly = isLoopbackOnly,
            LifelinePort = 0,
            Limits = limits,
        };
        PoolNode node = await JoinAsync(
                credentials,
                credentials.Master,
                PoolRole.Master,
                declare,
                loggers,
                cancellationToken
            )
            .ConfigureAwait(false);
        try
        {
            node.Table.Add(new PoolMemberInfo(node.Name, PoolRole.Master));
            await node.BeginRosterAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await node.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        return (node, credentials with { Master = node.Name, Endpoint = EndpointOf(node.Node, host) });
    }

    /// <summary>Begins to keep the list of the members, on the master.</summary>
    public async Task BeginRosterAsync(CancellationToken cancellationToken)
    {
        if (Limits.MasterFailover)
        {
            Roster = new MemberTable(static _ => { }, static _ => { });
            Roster.Replace(Table.Now);
        }

        await StartNamedAsync<MembersProcess>(MembersProcess.LocalName, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets others join the master's pool, once they can find this node in its network.</summary>
    public async Task OpenAsync(CancellationToken cancellationToken)
    {
        await Node.WhenMemberAsync(Name, cancellationToken).ConfigureAwait(false);
        opened.TrySetResult();
    }

    [LoggerMessage(
        EventId = 500,
        Level = LogLevel.Information,
        Message = "{Node} is no longer a member of the pool: {Reason}"
    )]
    private static partial void LogLeft(ILogger log, string node, string reason);
}

/// <summary>Lets nodes join a pool. Served by its master.</summary>
[ProcessContract("paxtor.pool.members.v1")]
internal interface IPoolMembers
{
    /// <summary>
    /// Joins the pool, for as long as the stream is read. The first item reports that the node is a member. Each
    /// further item reports a change of the members. Every end of the stream ends the membership, on both sides.
    /// </summary>
    /// <param name="node">The name of the node that joins.</param>
    /// <param name="role">Its role in the pool.</param>
    /// <param name="incarnation">The node's incarnation.</param>
    /// <param name="lifelinePort">The port of its lifelines, if it is a standby. Otherwise 0.</param>
    /// <param name="workerId">See <see cref="PoolMemberInfo.WorkerId"/>.</param>
    /// <param name="version">Its version of Paxtor. It must be the master's.</param>
    /// <param name="cancellationToken">Leaves the pool.</param>
    /// <returns>The members, as <see cref="MemberListFormat"/> writes them.</returns>
    IAsyncEnumerable<string> JoinAsync(
        string node,
        PoolRole role,
        long incarnation,
        int lifelinePort,
        string workerId,
        string version,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Waits until a worker that was removed has certainly ended. The only item is the way in which it ended, as
    /// <see cref="WorkerEnd.Write"/> writes it, or empty if that is unknown.
    /// </summary>
    /// <param name="node">The worker's name.</param>
    /// <param name="incarnation">Its incarnation.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    IAsyncEnumerable<string> WhenEndedAsync(string node, long incarnation, CancellationToken cancellationToken);
}
