using Paxtor.Cli.Tests.Processes;
using Paxtor.Cli.Tests.Singletons;
using Paxtor.Workers;

namespace Paxtor.Cli.Tests.Names;

/// <summary>
/// Named processes in real processes that are killed, paused and cut off. Of no name are there ever two at once, its
/// tokens grow, and a permanent one is back within a bound.
/// </summary>
public sealed class NameFaultTests
{
    /// <summary>
    /// From the last sign of life of a host until its permanent names run elsewhere: time to live, election, and a slow
    /// machine.
    /// </summary>
    private const long BackWithinMicros = (long)(NameHost.TimeToLive + 14) * 1_000_000;

    [Theory]
    [InlineData(EngineKind.Quorum, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Etcd)]
    [InlineData(EngineKind.Postgres, Traits = ["Run", "Long"])]
    public async Task HostKilled_PermanentNamesComeBack_TemporaryOnesByTheNextUse(EngineKind kind)
    {
        await using AnyEngine store = await AnyEngine.StartAsync(kind);
        string engine = store.Address;
        NameLines lines = new();
        await using PaxtorNode observer = await PaxtorNode.StartAsync(store.ClientOptions("observer"));
        await using NameHost first = new("p1", engine, lines);
        foreach (string key in new[] { "k1", "k2", "k3" })
            await StartAsync(observer, key, first, NameRestart.Permanent);
        await StartAsync(observer, "t1", first);
        await using NameHost second = new("p2", engine, lines);
        await JoinedAsync(observer, second);
        await first.Process.KillAsync();
        foreach (string key in new[] { "k1", "k2", "k3" })
        {
            Timeline.Tenure next = await lines.RunsOnAsync(key, second.Name);
            Timeline.Tenure before = lines[key].Tenures.Last(t => t.Player == first.Name);
            // The witness of the host may have reported its end at once.
            Assert.InRange(next.BeginMicros - before.LastMicros, 0, BackWithinMicros);
        }

        Assert.Single(lines["t1"].Tenures);
        await UntilAnsweredAsync(observer, "t1");
        await lines.RunsOnAsync("t1", second.Name);
        lines.Check();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task HostsPausedBeyondTheirSessions_FailFastEndsTheNode_FenceIsLeftToTheToken_AndIdleOnesLive()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        NameLines lines = new();
        await using PaxtorNode observer = await PaxtorNode.StartAsync(quorum.ClientOptions("observer"));
        await using NameHost idle = new("idle", quorum.Address, lines);
        await using NameHost fence = new("fence", quorum.Address, lines);
        await using NameHost fast = new("fast", quorum.Address, lines);
        await JoinedAsync(observer, idle, fence, fast);
        await observer
            .Names.Permanent.WhereIsAsync("i", ProcessSpec.For<Idler>(), On(idle))
            .AsTask()
            .WaitAsync(Wait.Limit);
        await observer
            .Names.Permanent.WhereIsAsync("s", ProcessSpec.For<Stubborn>(), On(fence) with { OnLost = OnLost.Fence })
            .AsTask()
            .WaitAsync(Wait.Limit);
        await observer
            .Names.Permanent.WhereIsAsync("f", ProcessSpec.For<Stubborn>(), On(fast))
            .AsTask()
            .WaitAsync(Wait.Limit);
        await using NameHost spare = new("spare", quorum.Address, lines);
        await JoinedAsync(observer, spare);
        foreach (NameHost host in new[] { idle, fence, fast })
            host.Process.Signal(Signals.SIGSTOP);
        await lines.RunsOnAsync("s", spare.Name);
        await lines.RunsOnAsync("f", spare.Name);
        await lines["i"].WhenAsync(t => t.Player == spare.Name);
        foreach (NameHost host in new[] { idle, fence, fast })
            host.Process.Signal(Signals.SIGCONT);
        await fast.Gone.WaitAsync(Wait.Limit);
        Assert.NotEqual(0, await fast.Process.ExitAsync());

        // The stubborn one goes on acting, with a token that the resource refuses; its node lives.
        await Wait.UntilAsync(() => lines.RefusedOf(fence.Name) > 50);
        Assert.Equal(spare.Name, lines["s"].Tenures[^1].Player);

        // The idle one is over without its node, which takes new names once it has another session.
        await JoinedAsync(observer, idle);
        await StartAsync(observer, "again", idle);
        INamed idler = observer.Processes.Get<INamed>(observer.Names.Permanent.Via("i"));
        Assert.Equal(lines["i"].Tenures[^1].Token, await idler.TokenAsync());
        lines.Check();
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task HostCutOff_ItsProcessesEndBeforeTheNextBegin_AndItsNodeComesBackWhenHealed()
    {
        await using LocalQuorum quorum = await LocalQuorum.StartAsync();
        await using Cut cut = new();
        NameLines lines = new();
        int port = OwnPorts.Take();
        await using PaxtorNode observer = await PaxtorNode.StartAsync(quorum.ClientOptions("observer"));
        await using NameHost apart = new(
            "apart",
            cut.To(quorum.Address),
            lines,
            $"127.0.0.1:{port}",
            $"127.0.0.1:{cut.To(port)}"
        );
        await StartAsync(observer, "k", apart, NameRestart.Permanent);
        await StartAsync(observer, "t", apart);
        await using NameHost other = new("other", quorum.Address, lines);
        await JoinedAsync(observer, other);
        cut.Silent = true;
        Timeline.Tenure next = await lines.RunsOnAsync("k", other.Name);
        Assert.InRange(next.BeginMicros - (await apart.EndedAsync("k")).LastMicros, 0, BackWithinMicros);
        await UntilAnsweredAsync(observer, "t");
        await lines.RunsOnAsync("t", other.Name);
        cut.Silent = false;
        await StartAsync(observer, "again", apart);
        lines.Check();
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task QuorumLost_AndThenTheWholeClusterKilled_PermanentNamesEndAndComeBackWithGreaterTokens()
    {
        await using Cluster cluster = new();
        NameLines lines = new();
        string[] keys = [.. Enumerable.Range(1, 6).Select(static i => $"k{i}")];
        await using (NameHost host = new("p1", cluster.Quorum, lines))
        {
            await using PaxtorNode observer = await PaxtorNode.StartAsync(cluster.ClientOptions("observer"));
            foreach (string key in keys)
                await StartAsync(observer, key, host, NameRestart.Permanent);
            await using NameHost fast = new("fast", cluster.Quorum, lines);
            await JoinedAsync(observer, fast);
            await observer
                .Names.Permanent.WhereIsAsync("f", ProcessSpec.For<Stubborn>(), On(fast))
                .AsTask()
                .WaitAsync(Wait.Limit);

            // Two of three voters stand still: the one that is left stops rather than to risk two owners.
            foreach (int voter in new[] { 0, 1 })
                cluster[voter].Signal(Signals.SIGSTOP);
            foreach (string key in keys)
                await host.EndedAsync(key);

            // What does not heed the loss is ended with its node.
            await fast.Gone.WaitAsync(Wait.Limit);
            Assert.NotEqual(0, await fast.Process.ExitAsync());
            foreach (int voter in new[] { 0, 1 })
                cluster[voter].Signal(Signals.SIGCONT);
            foreach (string key in keys)
                await lines[key].WhenAsync(t => t.Token > lines[key].Tenures[0].Token && t.LastMicros > t.BeginMicros);
            await lines.RunsOnAsync("f", host.Name);
        }

        for (int i = 0; i < Cluster.Voters; i++)
            await cluster.KillAsync(i);
        long[] before = [.. keys.Select(k => lines[k].Tenures[^1].Token)];
        for (int i = 0; i < Cluster.Voters; i++)
            cluster.Start(i);
        await using NameHost again = new("p1", cluster.Quorum, lines);
        for (int i = 0; i < keys.Length; i++)
            await lines[keys[i]].WhenAsync(t => t.Token > before[i] && t.LastMicros > t.BeginMicros);
        lines.Check();
    }

    private static NameOptions On(NameHost host) =>
        new() { Placement = c => c.Single(n => n.Member.Name == host.Name) };

    private static async Task StartAsync(
        PaxtorNode observer,
        string key,
        NameHost host,
        NameRestart restart = NameRestart.Temporary
    )
    {
        await JoinedAsync(observer, host);
        ProcessRef name = observer.Names.Name(key, ProcessSpec.For<Beater>(), On(host) with { Restart = restart });
        Pid? pid = null;
        await UntilDoneAsync(async () => pid = await observer.Processes.WhereIsAsync(name));
        Assert.Equal(host.Name, pid?.Node);
    }

    /// <summary>Ends when an observer knows the hosts.</summary>
    private static async Task JoinedAsync(PaxtorNode observer, params NameHost[] hosts)
    {
        Task joined = Wait.UntilAsync(() =>
            hosts.All(h => h.Ready.IsCompleted && observer.Processes.Members.Any(m => m.Name == h.Name))
        );
        Task first = await Task.WhenAny(hosts.Select(static h => h.Gone).Prepend(joined));
        if (first == joined && !joined.IsFaulted && !joined.IsCanceled)
            return;
        NameHost missing = hosts.First(h =>
            h.Gone.IsCompleted || !observer.Processes.Members.Any(m => m.Name == h.Name)
        );
        bool ended = missing.Gone.IsCompleted;
        await missing.Process.KillAsync();
        Assert.Fail(
            $"{missing.Name} {(ended ? "has ended" : "lives, and is no member")}: {await missing.Process.ErrorsAsync()}"
        );
    }

    /// <summary>Calls through a temporary name until there is an answer.</summary>
    private static async Task UntilAnsweredAsync(PaxtorNode observer, string key)
    {
        INamed named = observer.Processes.Get<INamed>(observer.Names.Name(key, ProcessSpec.For<Beater>()));
        await UntilDoneAsync(async () => await named.TokenAsync());
    }

    /// <summary>
    /// Asks again while it is refused: by a name on its way, or by a quorum that is lost for a moment.
    /// </summary>
    private static Task UntilDoneAsync(Func<Task> act) =>
        Wait.RetryAsync(act, static e => e is PaxtorException or TimeoutException);
}
