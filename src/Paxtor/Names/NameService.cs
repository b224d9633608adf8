using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor.Names;

/// <summary>The parts that make up the names of one node.</summary>
internal sealed class NameService : IClusterNames
{
    private readonly OneTimeWarning largeArguments = new();

    public NameService(
        ICoordinationStore store,
        SessionManager sessions,
        MemberList members,
        ProcessRuntime runtime,
        StarvationMonitor starvation,
        ILogger log
    )
    {
        store.Loop.AssertCurrent();
        Store = store;
        Members = members;
        Runtime = runtime;
        Starvation = starvation;
        Log = log;
        DefaultOnLost = sessions.DefaultOnLost;
        ForeignRecords = new ForeignRecordLog(store.Loop, log);
        Claims = new NameClaims(store, sessions);
        Idle = new IdleDeactivation(this);
        Host = new NameHost(this, Claims);
        HostedCounts = new HostedNameCounts(this);
        Versions = new ClusterVersions(this);
        Moves = new MethodMoves(this);
        SendQueues = new NameSendQueues(runtime);
        Watches = new NameWatches(store.Loop, runtime, Cache);
        CacheExpiry = new NameCacheExpiry(store.Loop, Cache, Watches);
        Resolver = new NameResolver(this);
        Permanents = new PermanentNameRestarter(this);
        Waker = new ReminderWaker(this);
        Balancer = new NameBalancer(this, sessions);
        Evacuation = new NameEvacuation(this, sessions);
        starvation.OnChanged = Evacuation.Publish;
        members.Observe(Evacuation.OnMembersChanged);
        Public = new NodeNames(runtime.Declarations, runtime.Processes);
        TopicProblems = new TopicProblems(runtime.Scheduler.Time, log);
        Topics = runtime.Declarations.Topics.Values.ToDictionary(
            static t => t.Name,
            t => ((TopicType)t).CreateFeeds(this)
        );
        Public.Begin(this);
        runtime.ClusterNames = this;
    }

    public ICoordinationStore Store { get; }

    public EventLoop Loop => Store.Loop;

    public ProcessRuntime Runtime { get; }

    public StarvationMonitor Starvation { get; }

    public MemberList Members { get; }

    public ILogger Log { get; }

    /// <inheritdoc cref="SessionManager.DefaultOnLost"/>
    public OnLost DefaultOnLost { get; }

    public ForeignRecordLog ForeignRecords { get; }

    public string Node => Runtime.Node;

    public IRemoting Remoting =>
        Runtime.Remoting ?? throw new NodeUnreachableException($"{Node} has no connections to other nodes.");

    public NameClaims Claims { get; }

    public NameHost Host { get; }

    public NameMetrics Metrics => Host.Metrics;

    public HostedNameCounts HostedCounts { get; }

    public ClusterVersions Versions { get; }

    public MethodMoves Moves { get; }

    public NameResolver Resolver { get; }

    /// <summary>The messages and calls that wait until the process of their name is found.</summary>
    public NameSendQueues SendQueues { get; }

    public NameCache Cache { get; } = new();

    public NameCacheExpiry CacheExpiry { get; }

    public IdleDeactivation Idle { get; }

    /// <summary>The monitors of processes that get one-way messages of this node.</summary>
    public NameWatches Watches { get; }

    public PermanentNameRestarter Permanents { get; }

    public ReminderWaker Waker { get; }

    public NameBalancer Balancer { get; }

    /// <summary>Keeps this node free of names for its maintenance.</summary>
    public NameEvacuation Evacuation { get; }

    /// <summary>The feeds of the declared topics, by name.</summary>
    public IReadOnlyDictionary<string, ITopicFeeds> Topics { get; }

    public TopicProblems TopicProblems { get; }

    /// <summary>The names as applications see them.</summary>
    public NodeNames Public { get; }

    /// <summary>
    /// Finds the process of a name, or has it started, for a caller without a time-out. It waits for as long as the
    /// start may take. While there is no quorum or no node can be reached, it waits only for as long as a call would.
    /// Thread-safe.
    /// </summary>
    public ValueTask<Pid> StartAsync(NamedProcessSpec spec, CancellationToken cancellationToken) =>
        FindAsync(
            new NameLookup(spec) { ProblemTimeout = Loop.Timeouts.ActorLookup },
            NameResolver.ReplyTimeoutOf(spec.Options.StartTimeout),
            cancellationToken
        );

    /// <summary>Finds or starts the process of a name. Thread-safe. Await it on the caller's context.</summary>
    public ValueTask<Pid> FindAsync(NameLookup lookup, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<Pid>(cancellationToken);
        if (Host.Access != PeerAccess.Full && KeyAccess.Refuse(Host.Access, Node, lookup.Spec.Key) is { } denial)
            return ValueTask.FromException<Pid>(new AccessDeniedException(denial));
        try
        {
            bool mayStayHere =
                lookup.Spec.Restart == NameRestart.Temporary
                && !Runtime.Declarations.TakesNoWork
                && Runtime.Declarations.Find(lookup.Spec.Class) is not null;
            lookup.Arguments = lookup.Spec.Write(Runtime.Serializer, mayStayHere);
        }
        catch (PaxtorException e)
        {
            return ValueTask.FromException<Pid>(e);
        }

        if (lookup.Arguments.Length > MessageLimits.FrameBytes)
            largeArguments.Log(
                Log,
                $"The start arguments of the actor {lookup.Spec} take over 16 MiB, so it can neither start on nor move "
                    + "to another node. Pass the data in calls, or store it elsewhere and pass its address."
            );
        ValueTask<Pid> found = lookup.Begin(Runtime.Sweeper, timeout, cancellationToken);
        Runtime.Sweeper.Wake();
        Loop.PostPaced(static s => s.Service.Resolver.Submit(s.Lookup), (Service: this, Lookup: lookup));
        return found;
    }

    /// <summary>
    /// Begins to restart permanent names, to wake names for their reminders, and to balance names. Needs no quorum.
    /// </summary>
    /// <param name="timeToLive">The time to live of sessions.</param>
    public void Start(TimeSpan timeToLive)
    {
        Permanents.Start();
        Waker.Start(timeToLive);
        Balancer.Start();
        CounterBaselines.Register(TopicTelemetry.AddZeros);
        if (Topics.Count == 0)
            return;
        StartOptions relay = new() { Name = DeclaredTopic.Relay, Timeout = Timeout.InfiniteTimeSpan };
        _ = Runtime.StartLocal(ProcessSpec.For<TopicRelay>(), relay, null, null, CancellationToken.None).Preserve();
    }

    /// <summary>Follows the host, which is ready for work between its start and its shutdown.</summary>
    public void SetTakesWork(bool takesWork)
    {
        Host.TakesWork = takesWork;
        Evacuation.Publish();
        if (!takesWork)
            return;
        Permanents.Resume();
        foreach (StatefulActivation activation in Host.All.OfType<StatefulActivation>())
            activation.ResumeReminders();
    }

    public void Close()
    {
        foreach (ITopicFeeds feeds in Topics.Values)
            feeds.Close();
        TopicProblems.Flush();
        Permanents.Close();
        Waker.Dispose();
        Balancer.Close();
        Idle.Close();
        CacheExpiry.Dispose();
        Watches.Dispose();
        Host.Forwarding.Close();
        SendQueues.Close();
        Runtime.Lost.Flush();
    }

    /// <summary>Asks another node to ensure that a name has its process.</summary>
    /// <param name="node">The node.</param>
    /// <param name="request">The name, and what to start.</param>
    /// <param name="timeout">How long the reply may take.</param>
    /// <param name="onReserved">Gets the process that the node reserves, if it does. Null to learn of none.</param>
    /// <returns>The reply, on the loop.</returns>
    /// <exception cref="NodeUnreachableException">
    /// The node cannot be reached, or has lost its session meanwhile. The connection to a dead node may seem open for
    /// longer than its session lives.
    /// </exception>
    [OnLoop]
    public async ValueTask<StartNameReply> RequestStartAsync(
        string node,
        StartNameRequest request,
        TimeSpan timeout,
        Action<Pid>? onReserved = null
    )
    {
        CancellationToken left = Members.Find(node)?.Left ?? CancellationToken.None;
        try
        {
            left.ThrowIfCancellationRequested();
            return await Remoting.RequestOnLoopAsync(
                node,
                request,
                (writer, id) => request.Write(writer, id, callsEarly: onReserved is not null),
                static (in ReplyFrame reply, NodeLink _) => StartNameReplyCodec.Read(reply.Payload),
                timeout,
                left,
                onReserved
            );
        }
        catch (OperationCanceledException)
        {
            throw new NodeUnreachableException($"{node} has lost its session.");
        }
    }

    /// <inheritdoc/>
    public object? FindService(Type type) => type == typeof(INames) ? Public : null;

    /// <inheritdoc/>
    public IProcessRegistry RegistryOf(NamedProcessSpec spec) =>
        spec.Restart == NameRestart.Permanent ? Public.Permanent : Public.Temporary;

    /// <inheritdoc/>
    public ProcessEndpoint CreateEndpoint(NamedProcessSpec spec, CallOptions options) =>
        new NamedEndpoint(Runtime, this, spec, options);

    /// <inheritdoc/>
    public Task<Pid?> HolderAsync(LockKey key) => Public.HolderAsync(key, null, CancellationToken.None);

    /// <inheritdoc/>
    public void Serve(ReplyAddress address, ReadOnlySpan<byte> frame)
    {
        StartNameFrame read = StartNameFrame.Read(frame);
        StartNameRequest request = read.ToRequest();
        // This node claims the name by its own credential, which may allow more than that of the caller.
        if (KeyAccess.Refuse(address.Link.Access, address.Link.Name, request.Key) is { } denial)
            address.Contract(denial);
        else
            LoopTasks.Run(Loop, ServeAsync(address, request, read.CallsEarly));
    }

    /// <inheritdoc/>
    public void ServeCount(ReplyAddress address)
    {
        ProtoWriter writer = new(128);
        NameCountCodec.Write(
            writer,
            new NameCount(
                Host.Count,
                Host.IsLeaving || Host.KeepsOut || !Host.TakesWork || Starvation.IsStarved
                    ? new Dictionary<ulong, int>()
                    : Runtime
                        .Declarations.All.Where(static d => d.Info.StateType is not null)
                        .ToDictionary(static d => ClassId.Of(d.Name), static d => d.Info.StateVersion)
            )
        );
        address.Payload(writer.Written);
    }

    /// <inheritdoc/>
    public PostResult Forward(long number, ProcessMessage message, out IMailbox? mailbox) =>
        Host.Forwarding.Forward(number, message, out mailbox);

    /// <inheritdoc/>
    public void WhenForwarded(long number, Action action) => Host.Forwarding.WhenForwarded(number, action);

    /// <inheritdoc/>
    public ValueTask DrainAsync(TimeSpan timeout) =>
        new LoopCall<TimeSpan, bool>(Loop, Host.Forwarding.DrainAsync, timeout).RunAsync(Runtime);

    /// <summary>
    /// Begins to leave: starts no more processes, and hands each name over when its process ends. On the loop.
    /// </summary>
    public void Leave() => Host.Leave();

    [OnLoop]
    private async ValueTask ServeAsync(ReplyAddress address, StartNameRequest request, bool callsEarly)
    {
        try
        {
            StartNameReply reply = await Moves.StartAsync(request, address.Link.Name, callsEarly ? address : null);
            Reply(address, Idle.TimeoutOf(request) is { } idle ? reply with { IdleTimeout = idle } : reply);
        }
        catch (LimitReachedException e)
        {
            address.Limit(e.Message);
        }
        catch (AccessDeniedException e)
        {
            // Another node may have the rights that this one lacks.
            Reply(address, new StartNameReply(StartNameOutcome.Leaving, Text: e.Message, Names: Host.Count));
        }
        catch (PaxtorException e)
        {
            // Serializing a cause runs code of the application, which must stay off the loop.
            if (e.InnerException is null)
                address.NotStarted(e);
            else
                Runtime.Scheduler.Queue(address.NotStarted, e);
        }
    }

    private static void Reply(ReplyAddress address, StartNameReply reply)
    {
        ProtoWriter writer = new(128);
        StartNameReplyCodec.Write(writer, reply);
        address.Payload(writer.Written);
    }
}
