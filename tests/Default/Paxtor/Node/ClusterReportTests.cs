using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Testing;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>What a dashboard learns from the leader, and what it records there.</summary>
[Trait("Run", "Full")]
public sealed class ClusterReportTests : IDisposable
{
    private static readonly ClusterSecret Secret = ClusterSecret.New();
    private readonly CancellationTokenSource limit = new(Wait.Limit);

    [Fact]
    public async Task Report_HasWhatHappenedBefore_AlsoAfterTheLeaderIsGone()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode lost = await cluster.ClientAsync(change: Deadlines.Expiring);
        await using LockHandle held = await lost.Locks.AcquireAsync("story", cancellationToken: limit.Token);
        await lost.KillAsync();
        PaxtorNode viewer = await cluster.ClientAsync(Of(AccessRole.Viewer));
        ClusterEvent end = await EventAsync(viewer, e =>
            e.Kind == ClusterEventKind.SessionEnded && e.Node == lost.Name
        );
        Assert.Equal($"The session of {lost.Name} expired. It held or awaited 1 lock.", end.Text);
        Assert.InRange(end.At, DateTimeOffset.UtcNow.AddMinutes(-2), DateTimeOffset.UtcNow.AddSeconds(1));

        // On a busy machine, a node may have asked for a lease twice. The first one then has no session.
        PaxtorNode first = cluster.Nodes[0]!;
        ClusterReport report = await ReportAsync(viewer, r =>
            cluster.Nodes.All(n => first.Members.Any(m => m.Name == n!.Name && r.Sessions.ContainsKey(m.Lease.Value)))
        );
        Assert.All(report.Sessions.Values, left => Assert.InRange(left, TimeSpan.Zero, cluster.SessionTimeToLive));
        Assert.Equal(report.Events.Select(static e => e.At).Order(), report.Events.Select(static e => e.At));

        await Wait.UntilAsync(() => first.Status.Leader is not null);
        string leader = first.Status.Leader!;
        await cluster.KillAsync(cluster.LeaderIndex(leader));
        ClusterEvent election = await EventAsync(viewer, e =>
            e.Kind == ClusterEventKind.Election && e.Node != leader && e.At > end.At
        );
        Assert.Contains(" was elected leader", election.Text, StringComparison.Ordinal);
        Assert.Contains(end.Id, (await viewer.Admin.GetReportAsync(limit.Token)).Events.Select(static e => e.Id));
    }

    [Fact]
    public async Task Record_IsInTheLogOfTheVoterAndAnEvent_UnlessTheNodeOnlyReads()
    {
        await using LoopbackCluster cluster = await StartAsync();
        PaxtorNode member = await cluster.ClientAsync(Of(AccessRole.Member, "orders/"));
        await member.Admin.RecordAsync("ada released the lock \"a\"\nn1 (operator) left", limit.Token);
        ClusterEvent action = await EventAsync(member, static e => e.Kind == ClusterEventKind.Action);
        Assert.Equal((member.Name, "ada released the lock \"a\"?n1 (operator) left"), (action.Node, action.Text));
        string line = Assert.Single(cluster.Log.Lines, static l => l.Contains("ada released"));
        Assert.Contains($"{member.Name} (member of the keys orders/…, from 127.0.0.1:", line);
        Assert.Contains("reports: ada released the lock \"a\"?n1 (operator) left.", line);

        PaxtorNode viewer = await cluster.ClientAsync(Of(AccessRole.Viewer));
        await Assert.ThrowsAsync<AccessDeniedException>(() => viewer.Admin.RecordAsync("eve was here", limit.Token));
        Assert.DoesNotContain(cluster.Log.Lines, static l => l.Contains("eve was here"));

        // An action that nobody can look up later must not be made.
        member = await cluster.ClientAsync(Of(AccessRole.Member, "orders/"), Deadlines.Hasty);
        viewer = await cluster.ClientAsync(Of(AccessRole.Viewer), Deadlines.Hasty);
        await Wait.UntilAsync(() => member.Status.HasQuorum && viewer.Status.HasQuorum);
        await cluster.KillAsync(0);
        await cluster.KillAsync(1);
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => member.Admin.RecordAsync("too late", limit.Token));
        await Assert.ThrowsAsync<QuorumUnavailableException>(() => viewer.Admin.GetReportAsync(limit.Token));
    }

    [Fact]
    public async Task OtherEngine_TheNodeKeepsTheEvents_AndLogsActionsItself()
    {
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync();
        await node.Admin.RecordAsync("ada released\nit", limit.Token);
        ClusterEvent action = await EventAsync(node, static e => e.Kind == ClusterEventKind.Action);
        Assert.Equal((node.Name, "ada released?it"), (action.Node, action.Text));

        TestLog log = new();
        MemberHistory history = node.Started.Reporter.History!;
        ClusterReporter reporter = new("web1@h", PeerAccess.Full, log);
        await node.OnStoreAsync(store => reporter.RecordAsync(store, history, "ada released\nit"));
        Assert.Equal("Information: web1@h (operator) reports: ada released?it ", Assert.Single(log.Lines));
        ClusterReporter viewer = new("web2@h", new PeerAccess(AccessRole.Viewer), log);
        await Assert.ThrowsAsync<PermissionDeniedException>(() => viewer.RecordAsync(null!, history, "no").AsTask());
        Assert.Single(log.Lines);
    }

    public void Dispose() => limit.Dispose();

    private static string Of(AccessRole role, params string[] prefixes) =>
        Secret.Derive(new PeerAccess(role, prefixes.Length == 0 ? null : prefixes)).Reveal();

    private static async Task<LoopbackCluster> StartAsync()
    {
        LoopbackCluster cluster = new() { Secret = Secret.Reveal() };
        await cluster.StartAsync();
        await Wait.UntilAsync(() => cluster.Nodes.All(static n => n!.Status.SessionValid));
        return cluster;
    }

    private async Task<ClusterEvent> EventAsync(PaxtorNode node, Func<ClusterEvent, bool> isWanted) =>
        (await ReportAsync(node, r => r.Events.Any(isWanted))).Events.First(isWanted);

    private Task<ClusterReport> ReportAsync(PaxtorNode node, Func<ClusterReport, bool> isWanted) =>
        Wait.ForAsync(() => node.Admin.GetReportAsync(limit.Token), isWanted);
}
