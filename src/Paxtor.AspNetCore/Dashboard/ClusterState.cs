using Paxtor.JobQueues;
using Paxtor.Node;
using Paxtor.Pools;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Reads the parts of the cluster's state that the page shows.</summary>
internal sealed class ClusterState(PaxtorNode node, KeyViews keys, TimeProvider time)
{
    /// <summary>The lag below which a voter is up to date: entries that are on their way.</summary>
    private const long UsualLag = 1_000;

    /// <summary>For how long a node is shown that was lost.</summary>
    private static readonly TimeSpan LossTime = TimeSpan.FromHours(1);

    private ClusterReport report = ClusterReport.Empty;

    /// <summary>When the sessions end that were not renewed for long, by lease.</summary>
    private IReadOnlyDictionary<long, DateTimeOffset> silent = new Dictionary<long, DateTimeOffset>();

    /// <summary>The most time that each session had left, which is about its time to live.</summary>
    private Dictionary<long, TimeSpan> mostLeft = [];

    /// <summary>The parts, and how often each is read.</summary>
    public FeedPart[] Parts =>
        [
            new("cluster", TimeSpan.FromMilliseconds(500), ReadClusterAsync),
            new("members", TimeSpan.FromSeconds(1), ReadMembersAsync),
            new("nodes", TimeSpan.FromMilliseconds(500), ReadNodesAsync),
            new("keys", TimeSpan.FromMilliseconds(250), ReadKeysAsync),
            new("events", TimeSpan.FromSeconds(1), ReadEventsAsync),
            new("pools", TimeSpan.FromSeconds(1), ReadPoolsAsync),
            new("services", TimeSpan.FromSeconds(2), ReadServicesAsync),
            new("queues", TimeSpan.FromSeconds(2), ReadQueuesAsync),
            new("activity", ActivityRecorder.Period, async c =>
                await node.Admin.GetActivityAsync(c).ConfigureAwait(false)
            ),
        ];

    /// <summary>Reads the health of the cluster and of its voters. Needs no quorum.</summary>
    private async Task<object> ReadClusterAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<PaxtorVoterStatus> voters = await node.GetVotersAsync(cancellationToken).ConfigureAwait(false);
        PaxtorNodeStatus status = node.Status;
        ClusterView view = ClusterView.Of(node.Cluster, voters);
        long last = voters.Count == 0 ? 0 : voters.Max(static v => v.CommitIndex);
        VoterRow[] shown =
        [
            .. voters.Select(v => new VoterRow(
                v.Name,
                v.Endpoint,
                v.IsReached,
                Role: v.IsReached ? v.Role : null,
                Works: v.IsHealthy,
                Lag: v is { IsReached: true, Role: not VoterRoleNames.Unknown } && last - v.AppliedIndex > UsualLag
                    ? last - v.AppliedIndex
                    : 0,
                v.Problem,
                v.CertificateExpires
            )),
        ];
        return new ClusterPart(
            view.Cluster,
            view.ClusterId,
            HasVoters: voters.Count > 0,
            status.HasQuorum,
            view.IsSplit,
            node.Engine,
            // Who votes can change the voters, and who has the key of a voter.
            ChangesVoters: node.Engine is null
                && (node.Quorum.Signer is not null || voters.Any(v => v.Name == node.Name)),
            status.Problem,
            view.Leader,
            view.Term,
            // Members of etcd are no nodes, which could have locks or be replaced here.
            Voters: node.Engine is null ? shown : [],
            Servers: node.Engine is null ? null : shown
        );
    }

    /// <summary>Reads from the leader who votes, who could, and how many voters may fail.</summary>
    private async Task<object> ReadMembersAsync(CancellationToken cancellationToken)
    {
        QuorumStatus quorum = await node.Quorum.GetAsync(cancellationToken).ConfigureAwait(false);
        return new MembersPart(
            quorum.Spare,
            quorum.IsReached,
            quorum.WaitsFor,
            quorum.Members.Select(static m => new MemberRow(m.Name, m.Zone, m.IsVoter, m.IsLeaving)),
            quorum.Willing.Select(static w => new WillingRow(w.Name, w.Zone))
        );
    }

    /// <summary>Reads the nodes that have a session, and what each of them owns.</summary>
    private Task<object> ReadNodesAsync(CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<string, (int Locks, int Names)> owned = keys.ByNode;
        IReadOnlyDictionary<long, DateTimeOffset> ends = Volatile.Read(ref silent);
        IReadOnlyDictionary<long, TimeSpan> most = Volatile.Read(ref mostLeft);
        IReadOnlyCollection<Member> members = node.Members;
        IEnumerable<NodeRow> present = members.Select(m => new NodeRow(m.Name)
        {
            Endpoint = m.Endpoint,
            Classes = m.Classes.Count,
            KeepsOutNames = m.KeepsOutNames,
            Locks = owned.GetValueOrDefault(m.Name).Locks,
            Names = owned.GetValueOrDefault(m.Name).Names,
            EndsAt = ends.TryGetValue(m.Lease.Value, out DateTimeOffset end) ? end : null,
            TimeToLive = most.TryGetValue(m.Lease.Value, out TimeSpan live) ? (int)Math.Ceiling(live.TotalSeconds) : 0,
        });
        DateTimeOffset recent = time.GetUtcNow() - LossTime;
        IReadOnlyList<ClusterEvent> events = Volatile.Read(ref report).Events;
        IEnumerable<NodeRow> lost = events
            .Where(e => e.IsLoss && e.At > recent && members.All(m => m.Name != e.Node) && !IsReplaced(e))
            .GroupBy(static e => e.Node!)
            .Select(static g => new NodeRow(g.Key) { LostAt = g.Max(static e => e.At) });
        object nodes = present.Concat(lost).ToArray();
        return Task.FromResult(nodes);

        bool IsReplaced(ClusterEvent loss) =>
            events.Any(e => e.Kind == ClusterEventKind.VotersChanged && e.Node == loss.Node && e.At >= loss.At);
    }

    /// <summary>Reads the pools that run in this process.</summary>
    private Task<object> ReadPoolsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<object>(
            RunningPools
                .All.Select(static p => p.Read())
                .Select(static p => new PoolRow(p.Name, p.Members, p.Succeeded, p.Failed, p.Failures))
                .ToArray()
        );

    /// <summary>Reads how many locks and names there are, and the deadlocks.</summary>
    private Task<object> ReadKeysAsync(CancellationToken cancellationToken) =>
        Task.FromResult<object>(new KeysPart(keys.Locks, keys.Names, keys.Deadlocks));

    /// <summary>Reads what has happened lately.</summary>
    private async Task<object> ReadEventsAsync(CancellationToken cancellationToken)
    {
        ClusterReport read = await node.Admin.GetReportAsync(cancellationToken).ConfigureAwait(false);
        Volatile.Write(ref report, read);
        DateTimeOffset now = time.GetUtcNow();
        Dictionary<long, DateTimeOffset> ends = [];
        Dictionary<long, TimeSpan> most = new(read.Sessions.Count);
        foreach ((long lease, TimeSpan left) in read.Sessions)
        {
            // Nodes renew their sessions every third of the time to live.
            most[lease] = mostLeft.GetValueOrDefault(lease) > left ? mostLeft[lease] : left;
            if (left < most[lease] / 2)
                ends[lease] = now + left;
        }

        Volatile.Write(ref mostLeft, most);
        Volatile.Write(ref silent, ends);
        return read.Events.ToArray();
    }

    private async Task<object> ReadQueuesAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<JobQueueInfo> all = await node.GetJobQueues().ListAsync(cancellationToken).ConfigureAwait(false);
        return all.Select(QueueRow.Of).ToArray();
    }

    /// <summary>Reads the singletons that have a schedule.</summary>
    private async Task<object> ReadServicesAsync(CancellationToken cancellationToken)
    {
        SkippedRecords skipped = new();
        IReadOnlyList<ScheduledJobInfo> jobs = await node
            .Admin.Jobs.ListAsync(skipped, cancellationToken)
            .ConfigureAwait(false);
        List<object> services = [.. jobs.Select(ServiceRow.Of)];
        services.AddRange(
            skipped.All.Select(static s => new SkippedRow(
                StateAddress.Read(s.Key)?.Key.ToString() ?? s.Key.ToString(),
                s.Reason
            ))
        );
        return services;
    }
}
