using Paxtor.Etcd.Tests.Servers;
using Paxtor.Node;

namespace Paxtor.Etcd.Tests.Members;

/// <summary>With etcd, each node itself keeps what has happened since its start.</summary>
[Collection(nameof(LockMembers))]
[Trait("Run", "Full")]
public sealed class ClusterEventTests(LockMembers cluster) : IDisposable
{
    private readonly CancellationTokenSource limit = new(Wait.Limit);

    [Fact]
    public async Task Node_KnowsWhoJoined_WhoLeft_WhoWasLost_AndItsActions()
    {
        await using PaxtorNode watcher = await StartAsync("watcher");
        await watcher.WhenMemberAsync(watcher.Name, limit.Token);
        PaxtorNode leaver = await StartAsync("leaver");
        PaxtorNode crasher = await StartAsync("crasher", Deadlines.Expiring);
        await EventAsync(watcher, e => e.Kind == ClusterEventKind.NodeJoined && e.Node == leaver.Name);
        await EventAsync(watcher, e => e.Kind == ClusterEventKind.NodeJoined && e.Node == crasher.Name);

        // The leaver announces its end only if it knows that it has a session and a quorum. A lock proves both.
        LockHandle held = await leaver.Locks.AcquireAsync("a", cancellationToken: limit.Token);
        await held.DisposeAsync();
        await leaver.DisposeAsync();
        await crasher.KillAsync();
        ClusterEvent left = await EventAsync(watcher, e => IsEnd(e, leaver));
        Assert.Equal(("leaver@127.0.0.1 ended its session.", false), (left.Text, left.IsLoss));
        ClusterEvent lost = await EventAsync(watcher, e => IsEnd(e, crasher));
        Assert.StartsWith("crasher@127.0.0.1 was lost.", lost.Text, StringComparison.Ordinal);
        Assert.True(lost.IsLoss);

        await watcher.Admin.RecordAsync("ada releases the lock\n\"a\"", limit.Token);
        ClusterEvent action = await EventAsync(watcher, static e => e.Kind == ClusterEventKind.Action);
        Assert.Equal((watcher.Name, "ada releases the lock?\"a\""), (action.Node, action.Text));
        ClusterReport report = await watcher.Admin.GetReportAsync(limit.Token);
        Assert.Equal(report.Events.Count, report.Events.Select(static e => e.Id).Distinct().Count());
    }

    public void Dispose() => limit.Dispose();

    private static bool IsEnd(ClusterEvent e, PaxtorNode of) =>
        e.Kind == ClusterEventKind.SessionEnded && e.Node == of.Name;

    private Task<PaxtorNode> StartAsync(string name, Action<PaxtorOptions>? change = null)
    {
        PaxtorOptions options = new PaxtorOptions { Name = $"{name}@127.0.0.1", Listen = "127.0.0.1:0" }.Patient();
        change?.Invoke(options);
        return PaxtorNode.StartAsync(options.UseEtcd(cluster.Options("events/")));
    }

    private async Task<ClusterEvent> EventAsync(PaxtorNode node, Func<ClusterEvent, bool> isWanted) =>
        (await Wait.ForAsync(() => node.Admin.GetReportAsync(limit.Token), r => r.Events.Any(isWanted))).Events.First(
            isWanted
        );
}
