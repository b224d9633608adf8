using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Voter;
using Paxtor.Quorum.Wire;
using Paxtor.Sessions;
using Paxtor.Testing.Cluster;
using Paxtor.Testing.Disks;
using Paxtor.Testing.Network;
using Paxtor.Testing.Tracing;

namespace Paxtor.Testing;

/// <summary>
/// A node of a <see cref="SimulatedCluster"/>: real node code with a simulated clock, network and disk. It can be
/// paused, killed and restarted; a restarted voter recovers from its disk.
/// </summary>
public sealed class SimulatedNode
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    private readonly SimulatedCluster cluster;
    private SimulatedUserContext? context;
    private SimulatedLocks? locks;
    private NodeServices? services;
    private SimulatedWitness? witness;

    /// <summary>The loop of the last incarnation that was asked to leave in order.</summary>
    private SimulatedLoop? leavingLoop;

    internal SimulatedNode(SimulatedCluster cluster, string name, bool votes)
    {
        this.cluster = cluster;
        Name = name;
        Votes = votes;
        Quorum = cluster.VoterAddresses;
        if (votes)
            Disk = new SimulatedDisk($"/{name}", cluster.Simulation.CreateRandom());
    }

    /// <summary>The node's name, <c>name@host</c>.</summary>
    public string Name { get; }

    /// <summary>Whether the node is a voter, or can become one.</summary>
    public bool Votes { get; }

    /// <summary>Whether the node is running. Also true while it is paused.</summary>
    public bool IsRunning => Loop is { IsAlive: true };

    /// <summary>Whether the node is leaving in order. See <see cref="Leave"/>.</summary>
    internal bool IsLeaving => IsRunning && ReferenceEquals(leavingLoop, Loop);

    /// <summary>
    /// The error that stopped the node or kept it from starting. Null if it is running or was killed.
    /// </summary>
    public Exception? Problem { get; private set; }

    /// <summary>Whether the cluster has removed this node from its voters since it was started.</summary>
    internal bool IsRemoved { get; private set; }

    /// <summary>The number of times that the node was started.</summary>
    public int Starts { get; private set; }

    /// <summary>The clocks of the running node.</summary>
    public SimulatedTimeProvider Clock => (Loop ?? throw NotRunning()).Clock;

    /// <summary>See <see cref="PaxtorOptions.SessionCrashDelay"/>. Applies from the next start on.</summary>
    internal TimeSpan CrashDelay { get; set; }

    internal TimeSpan SessionGrace { get; set; }

    /// <summary>The voters in the node's settings, from its next start on. Only itself is like <c>single</c>.</summary>
    internal IReadOnlyList<VoterAddress> Quorum { get; set; }

    /// <summary>See <see cref="PaxtorOptions.Found"/>. It counts from the next start on.</summary>
    internal bool MayFound { get; set; } = true;

    /// <summary>The classes of this node from its next start on; null for those of the cluster's options.</summary>
    internal ProcessOptions? Program { get; set; }

    internal SimulatedLoop? Loop { get; private set; }

    /// <summary>The number of the latest incarnation. Each start has a greater one.</summary>
    internal long Incarnation { get; private set; }

    internal SimulatedNetwork? Network { get; private set; }

    internal SimulatedDisk? Disk { get; private set; }

    internal QuorumVoter? Voter { get; private set; }

    internal QuorumStore? QuorumStore { get; private set; }

    /// <summary>The store that the node's recipes use.</summary>
    internal ICoordinationStore? Store { get; private set; }

    /// <summary>The node's lock API, for code in <see cref="Run"/>. Valid until the node stops.</summary>
    public ILocks Locks => locks ?? throw NotRunning();

    /// <summary>The service behind <see cref="Locks"/>. On the loop.</summary>
    internal LockService? LockService => services?.LockService;

    /// <summary>The node's actor API, for code in <see cref="Run"/>. Valid until the node stops.</summary>
    public IProcesses Processes => ProcessRuntime?.Processes ?? throw NotRunning();

    /// <summary>The node's virtual actor API, for code in <see cref="Run"/>. Valid until the node stops.</summary>
    public INames Names => NameService?.Public ?? throw NotRunning();

    /// <summary>The service behind <see cref="Names"/>.</summary>
    internal NameService? NameService => services?.Names;

    /// <summary>The commands of operators at this node. On the loop.</summary>
    internal NodeCommands? Commands => services?.Commands;

    /// <summary>The runtime behind <see cref="Processes"/>.</summary>
    internal ProcessRuntime? ProcessRuntime => services?.Processes;

    internal NodeServices? Services => services;

    internal StarvationMonitor? Starvation => services?.Starvation;

    internal SimulatedUserContext? Context => context;

    internal VoterStorage? Storage { get; private set; }

    private SimulatedLogWorker? Worker { get; set; }

    /// <summary>
    /// Starts or restarts the node. A voter with a corrupt disk does not start; see <see cref="Problem"/>.
    /// </summary>
    public void Start()
    {
        if (IsRunning)
            throw new InvalidOperationException($"{Name} is already running.");
        Problem = null;
        IsRemoved = false;
        Starts++;
        if (Votes && !TryOpenStorage())
            return;
        SimulatedLoop loop = cluster.Simulation.CreateLoop(Name);
        loop.OnFatal = OnFatal;
        loop.Timeouts = cluster.Timeouts;
        Loop = loop;
        context = new SimulatedUserContext(loop);
        Incarnation = (cluster.Simulation.NowTicks << 8) + Starts;
        Network = cluster.Fabric.CreateNetwork(Name, loop, Incarnation);
        cluster.Simulation.Record(TraceKind.Start, loop.Index, Starts, 0, Name);
        loop.RunNow(Assemble);
    }

    /// <summary>Crashes the node immediately.</summary>
    /// <param name="kind">Whether only the process fails, or the whole machine.</param>
    public void Kill(NodeEndKind kind = NodeEndKind.Process)
    {
        if (!IsRunning)
            return;
        Loop!.Crash();
        Bury(kind);
    }

    /// <summary>
    /// Begins a graceful shutdown: the node releases its locks and virtual actors, transfers leadership and closes its
    /// connections. It stops after at most 5 s of virtual time.
    /// </summary>
    public void Leave()
    {
        if (!IsRunning || ReferenceEquals(leavingLoop, Loop))
            return;
        SimulatedLoop leaving = Loop!;
        leavingLoop = leaving;
        leaving.Post(static n => LoopTasks.Run(n.Loop!, n.LeaveAsync()), this);
        cluster.Simulation.After(StopTimeout, () => End(leaving));
    }

    /// <summary>
    /// Pauses the node, as a long garbage collection or SIGSTOP would. Afterwards it continues without noticing.
    /// </summary>
    /// <param name="span">The duration of the pause, measured by <see cref="Simulation.Now"/>.</param>
    public void Pause(TimeSpan span) => Loop?.Pause(span);

    /// <summary>Resumes a paused node.</summary>
    public void Resume() => Loop?.Resume();

    /// <summary>
    /// Runs test code as this node's application, on the node's loop and in virtual time. The code stops when the node
    /// is killed.
    /// </summary>
    /// <remarks>
    /// The code must take time only from <see cref="Clock"/>, <see cref="Delay"/> or <c>ProcessContext.Time</c>. It
    /// must not use <c>ConfigureAwait(false)</c> or be compiled for runtime async, since both resume on the thread
    /// pool.
    /// </remarks>
    /// <param name="code">The code.</param>
    /// <returns>A task that completes with the code, or never if the node is killed first.</returns>
    public Task Run(Func<Task> code)
    {
        ArgumentNullException.ThrowIfNull(code);
        var done = new TaskCompletionSource();
        (context ?? throw NotRunning()).Post(static s => ((Action)s!)(), (Action)(() => _ = Follow(code, done)));
        return done.Task;
    }

    /// <summary>
    /// Returns a task that completes after a delay on the node's clock, for code in <see cref="Run"/>.
    /// </summary>
    /// <param name="span">The delay.</param>
    public Task Delay(TimeSpan span) => Task.Delay(span, Clock);

    /// <summary>Replaces the disk, as after a loss or for a restored backup. The node must not run.</summary>
    internal void ReplaceDisk(SimulatedDisk disk)
    {
        if (IsRunning)
            throw new InvalidOperationException($"{Name} is still running.");
        Disk = disk;
    }

    [OnLoop]
    private async ValueTask LeaveAsync()
    {
        SimulatedLoop leaving = Loop!;
        NameService?.Leave();
#pragma warning disable LOOP001 // The actors of a simulated node run on its loop, so their stop completes here.
        if (ProcessRuntime is { } running)
            await running.StopAsync(StopTimeout);
#pragma warning restore LOOP001
        // The stop completes under the context of the actors, which the next awaits must not capture.
        SynchronizationContext.SetSynchronizationContext(null);
        await LockService!.CloseAsync();
        services!.Close(inOrder: true);
        if (Voter is not null)
        {
            var left = new LoopCompletion<bool>(leaving);
            Voter.Leave(() => left.TrySetResult(true));
            await left.Task;
        }

        // The last frames are sent at the end of this turn.
        cluster.Simulation.After(TimeSpan.Zero, () => End(leaving));
    }

    /// <summary>Ends one incarnation of the node after it has left in order.</summary>
    private void End(SimulatedLoop leaving)
    {
        if (!leaving.IsAlive || !ReferenceEquals(leaving, Loop))
            return;
        Network!.Shutdown();
        Kill();
    }

    private static async Task Follow(Func<Task> code, TaskCompletionSource done)
    {
        try
        {
            await code().ConfigureAwait(true);
            done.SetResult();
        }
#pragma warning disable CA1031 // The task gives it to the caller.
        catch (Exception e)
#pragma warning restore CA1031
        {
            done.SetException(e);
        }
    }

    private bool TryOpenStorage()
    {
        try
        {
            Storage = VoterStorage.Open(
                Disk!,
                cluster.StorageOptions with
                {
                    Time = new TrueTime(cluster.Simulation),
                    FillRandom = FillRandom,
                },
                VoterIdentity.Configured(Name, Quorum)
            );
            return true;
        }
        catch (Exception e) when (e is StorageException or IOException)
        {
            Problem = e;
            Disk!.Kill();
            cluster.Simulation.Record(TraceKind.Disk, -1, 0, 0, $"{Name} does not start: {e.Message}");
            return false;
        }
    }

    /// <summary>
    /// Fills the key of a new directory: another one for each directory, and the same in each run of a seed.
    /// </summary>
    internal void FillRandom(Span<byte> target)
    {
        string text = $"{Name} {Starts} {cluster.Simulation.NowTicks}";
        System.Security.Cryptography.SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(text)).CopyTo(target);
    }

    private void Assemble()
    {
        if (Votes)
        {
            Voter = new QuorumVoter(
                cluster.VoterOptions(Name) with
                {
                    Voters = Quorum,
                    MayFound = MayFound,
                    Key = Storage!.Key,
                    Endpoint = () => $"{Name.Replace('@', '.')}:4700",
                },
                Storage.Identity,
                Storage.Recovered,
                Loop!,
                Network!,
                StartWorker,
                new Owner(this),
                NullLogger.Instance
            );
            if (cluster.TimePerKey > TimeSpan.Zero)
            {
                StoreStateMachine machine = Voter.Machine;
                Loop!.ProcessorTime = () => new TimeSpan(machine.KeysTouched * cluster.TimePerKey.Ticks);
            }

            cluster.OnVoterMade(this, Voter);
        }

        QuorumStore = new QuorumStore(
            Loop!,
            Network!,
            Quorum,
            Voter is null ? null : new LocalVoter(Voter),
            cluster.StoreOptions,
            null
        );
        Store = cluster.DecorateStore(this, QuorumStore);
        SessionOptions session = new()
        {
            TimeToLive = cluster.Options.SessionTimeToLive,
            Margin = cluster.Options.SessionMargin,
            CrashDelay = CrashDelay,
            Grace = SessionGrace,
            OnLost = cluster.Options.OnLost,
        };
        services = new NodeServices(
            new NodeServicesOptions
            {
                Name = Name,
                Incarnation = Incarnation,
                Store = Store,
                Network = Network!,
                Watchdog = new LoopSessionWatchdog(Loop!, session.StopGrace, reason =>
                    OnFatal(new InvalidOperationException(reason))
                ),
                Scheduler = new SimulatedScheduler(Loop!, context!),
                OnBroken = OnFatal,
                Session = session,
                IsKeptByQuorum = QuorumStore.Keeps,
                Listens = static () => true,
                Declarations = cluster.Options.HasActors
                    ? new ProcessDeclarations(Program ?? cluster.Options.Processes)
                    : null,
                CopiesMessages = true,
                Loggers = cluster.Loggers,
            }
        );
        locks = new SimulatedLocks(services.LockService);
        witness = new SimulatedWitness(cluster, Network!, services.Sessions, CrashDelay);
        Network!.Start(
            new NodeFrameRouter(new QuorumFrameRouter(Voter, QuorumStore), services.Remoting, services.CrashNotices)
        );
        Voter?.Start();
        services.Start($"sim:{Name}");
    }

    private ILogWorker StartWorker(ILogWorkerEvents events) =>
        Worker = new SimulatedLogWorker(Loop!, Storage!, Disk!, events);

    private void OnFatal(Exception error)
    {
        Problem = error;
        // The loop may be in the middle of a turn. The rest of the node ends right after it.
        SimulatedLoop loop = Loop!;
        cluster.Simulation.After(TimeSpan.Zero, () =>
        {
            loop.Crash();
            if (ReferenceEquals(loop, Loop))
                Bury(NodeEndKind.Process);
        });
        cluster.OnNodeFailed(this, error);
    }

    private void Bury(NodeEndKind kind)
    {
        // The client's connections show which voters the real witness could reach.
        if (kind == NodeEndKind.Process && QuorumStore is not null)
            witness?.ProcessEnded(QuorumStore.ChooseTwo().Select(static v => v.Name));
        witness = null;
        cluster.Fabric.NodeDied(Network!, kind == NodeEndKind.Machine);
        Worker?.Dispose();
        Worker = null;
        Voter = null;
        QuorumStore = null;
        Store = null;
        services = null;
        locks = null;
        Storage = null;
        if (kind == NodeEndKind.Machine)
            Disk?.Crash();
        else
            Disk?.Kill();
    }

    private InvalidOperationException NotRunning() => new($"{Name} is not running.");

    /// <summary>The clock for the pauses of the log worker, which has no loop.</summary>
    private sealed class TrueTime(Simulation simulation) : TimeProvider
    {
        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => simulation.NowTicks;
    }

    private sealed class Owner(SimulatedNode node) : IQuorumVoterEvents
    {
        public void OnFatal(Exception error) => node.OnFatal(error);

        public void OnRemoved() => node.IsRemoved = true;

        public void OnStatusChanged(LocalVoterStatus status) => node.cluster.OnStatusChanged(node, status);
    }
}

/// <summary>
/// Runs the processes of a simulated node on its loop. The context keeps the awaits of their handlers there.
/// </summary>
internal sealed class SimulatedScheduler(SimulatedLoop loop, SimulatedUserContext context) : ProcessScheduler
{
    public override TimeProvider Time => loop.Time;

    public override bool IsDeterministic => true;

    public override void Queue(IThreadPoolWorkItem item) =>
        context.Post(static s => ((IThreadPoolWorkItem)s!).Execute(), item);
}
