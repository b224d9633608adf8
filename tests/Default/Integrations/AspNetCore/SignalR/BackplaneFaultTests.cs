using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.AspNetCore.SignalR;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>
/// Instances and clients that are slow, gone, new or different cost only themselves, and never silently.
/// </summary>
public sealed class BackplaneFaultTests : BackplaneCluster
{
    private static readonly object[] Megabyte = [new string('x', 1 << 20)];

    private readonly ManualResetEventSlim thaw = new();

    /// <summary>The event is not disposed, since the thread pool may still write to a client.</summary>
    public override async ValueTask DisposeAsync()
    {
        thaw.Set();
        await base.DisposeAsync();
    }

    [Fact]
    public async Task AStuckInstance_DelaysNobody_LosesWhatExceedsItsBuffer_AndShowsInHealth()
    {
        (IHost sender, IHost fast, IHost stuck) = (await StartAsync("a"), await StartAsync("b"), await StartAsync("c"));
        FakeConnection quick = await ConnectAsync(fast, "quick");
        FakeConnection slow = await ConnectAsync(stuck, "slow");
        slow.StuckUntil = thaw;
        string[] sent = Numbers(40);
        foreach (string method in sent)
        {
            Assert.True(HubOf(sender).SendAllAsync(method, Megabyte).IsCompletedSuccessfully);
            await quick.UntilAsync(method);
        }

        await HubOf(sender).AddToGroupAsync("quick", "group").WaitAsync(Wait.Limit);
        await AdvanceUntilAsync(() => NodeOf(sender).ReachProblem is not null);
        HealthReportEntry health = await HealthOfAsync(sender);
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains($"{NodeOf(stuck).Name} at 127.0.0.1:", health.Description, StringComparison.Ordinal);

        thaw.Set();
        await DrainAsync(sender);
        Assert.Equal(sent, quick.Methods);
        Assert.Equal(sent[..31], slow.Methods);
        await AdvanceUntilAsync(() => NodeOf(sender).ReachProblem is null && LoggedDrops("MiB are waiting") >= 9);
        Assert.Equal(9, LoggedDrops(NodeOf(stuck).Name));
    }

    [Fact]
    public async Task AGroupChange_ThatAStuckInstanceDoesNotAnswer_Fails()
    {
        (IHost sender, IHost stuck) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection client = await ConnectAsync(stuck, "client");
        client.StuckUntil = thaw;
        await HubOf(sender).SendAllAsync("first", []);
        Task change = HubOf(sender).RemoveFromGroupAsync("client", "admins");
        await AdvanceUntilAsync(() => change.IsCompleted);
        NodeUnreachableException error = await Assert.ThrowsAsync<NodeUnreachableException>(() => change);
        Assert.Contains(NodeOf(stuck).Name, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ASlowClient_DelaysNobody_AndLosesWhatExceedsItsBuffer()
    {
        (IHost sender, IHost receiver) = (await StartAsync("a"), await StartAsync("b"));
        TaskCompletionSource reads = new();
        FakeConnection quick = await ConnectAsync(receiver, "quick");
        FakeConnection[] slow = [await ConnectAsync(receiver, "remote"), await ConnectAsync(sender, "local")];
        Array.ForEach(slow, client => client.OnWrite = () => reads.Task);
        string[] sent = Numbers(40);
        foreach (string method in sent)
        {
            Assert.True(HubOf(sender).SendAllAsync(method, Megabyte).IsCompletedSuccessfully);
            await quick.UntilAsync(method);
            await Task.WhenAll(slow.Select(client => client.UntilAsync(sent[0])));
        }

        await UntilHandledAsync(sender);
        Assert.Equal(sent, quick.Methods);
        reads.SetResult();
        await Task.WhenAll(slow.Select(client => client.UntilAsync(sent[32])));
        await HubOf(sender).SendAllAsync("last", []);
        await Task.WhenAll(slow.Select(static client => client.UntilAsync("last")));
        Assert.All(slow, client => Assert.Equal([.. sent[..33], "last"], client.Methods));
        await AdvanceUntilAsync(() => LoggedDrops("does not read fast enough") >= 14);
        Assert.Equal(14, LoggedDrops(""));
    }

    [Fact]
    public async Task ASendToALocalConnection_WaitsBehindItsEarlierMessages_AndHasNoSizeLimit()
    {
        IHost host = await StartAsync("a");
        TaskCompletionSource reads = new();
        FakeConnection client = await ConnectAsync(host, "client");
        client.OnWrite = () => reads.Task;
        await HubOf(host).SendAllAsync("1", []);
        await client.UntilAsync("1");
        await HubOf(host).SendAllAsync("2", []);
        Task direct = HubOf(host).SendConnectionAsync("client", "3", [new string('x', 9 << 20)]);
        Assert.False(direct.IsCompleted);
        reads.SetResult();
        await direct.WaitAsync(Wait.Limit);
        Assert.Equal(["1", "2", "3"], client.Methods);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 10)]
    public async Task MessagesThatWait_AreWrittenTogether_UnlessSignalRCountsTheWrites(bool isStateful, int expected)
    {
        IHost host = await StartAsync("a");
        TaskCompletionSource reads = new();
        FakeConnection client = new("client");
        int writes = 0;
        client.OnWrite = () =>
        {
            writes++;
            return reads.Task;
        };
        if (isStateful)
            client.UseStatefulReconnect();
        await ConnectAsync(host, client);
        foreach (string method in Numbers(10))
        {
            await HubOf(host).SendAllAsync(method, []);
            await client.UntilAsync("1");
        }

        reads.SetResult();
        await DrainAsync(host);
        Assert.Equal(Numbers(10), client.Methods);
        Assert.Equal(expected, writes - 1);
    }

    [Fact]
    public async Task ConcurrentSenders_EachStayInOrder_AtClientsThatOftenWait()
    {
        IHost[] hosts = [await StartAsync("a"), await StartAsync("b")];
        FakeConnection[] clients = [await ConnectAsync(hosts[0], "one"), await ConnectAsync(hosts[1], "two")];
        foreach (FakeConnection client in clients)
            client.OnWrite = () => client.Received.Count % 7 == 0 ? Task.Run(static () => { }) : Task.CompletedTask;
        string[] sent = Numbers(2_000);
        await Parallel.ForAsync(0, 4, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (sender, token) =>
        {
            foreach (string number in sent)
                await HubOf(hosts[sender % 2]).SendAllAsync($"{sender}:{number}", [], token);
        });

        await Wait.UntilAsync(() => clients.All(static client => client.Received.Count == 8_000));
        foreach (var ofSender in clients.SelectMany(static client => client.Methods.GroupBy(static m => m[0])))
            Assert.Equal(sent, ofSender.Select(static method => method[2..]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task BrokenConnections_NeverRepeatOrReorder_AndAllLossesAreLogged(bool isTcp)
    {
        IHost sender = await (isTcp ? StartOnTcpAsync("a", static o => o.Patient()) : StartAsync("a"));
        IHost receiver = await (isTcp ? StartOnTcpAsync("b", static o => o.Patient()) : StartAsync("b"));
        FakeConnection client = await ConnectAsync(receiver, "client");
        Random random = new(1);
        int sent = 0;
        for (int round = 0; round < 20; round++)
        {
            Task broken = round % 2 == 0 ? BreakAsync(sender, receiver) : BreakAsync(receiver, sender);
            for (int i = random.Next(200); i > 0; i--)
                await HubOf(sender).SendAllAsync($"{++sent}", []);
            await broken;
            await Wait.RetryAsync(() => UntilHandledAsync(sender), static e => e is NodeUnreachableException);
            await HubOf(sender).SendAllAsync($"{++sent}", []);
            await client.UntilAsync($"{sent}");
        }

        await sender.StopAsync();
        int[] numbers = Array.ConvertAll(client.Methods, int.Parse);
        Assert.Equal(numbers.Distinct().Order(), numbers);
        await Wait.UntilAsync(() => LoggedDrops(NodeOf(receiver).Name) >= Math.Max(1, sent - numbers.Length));
    }

    [Fact]
    public async Task AKilledInstance_FailsItsInvocations_AndWhatItHadNotConfirmedIsLogged()
    {
        (IHost sender, IHost victim) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection client = await ConnectAsync(victim, "client");
        client.StuckUntil = thaw;
        Task<int> result = HubOf(sender).InvokeConnectionAsync<int>("client", "ask", [], CancellationToken.None);
        await HubOf(sender).SendAllAsync("lost", []);

        Cluster.Kill("b");

        IOException error = await Assert.ThrowsAsync<IOException>(() => result.WaitAsync(Wait.Limit));
        Assert.Contains(NodeOf(victim).Name, error.Message, StringComparison.Ordinal);
        await AdvanceUntilAsync(() => LoggedDrops(NodeOf(victim).Name) == 2 && Log.Has("has lost its session"));
        await UntilHandledAsync(sender);
        Assert.Equal(HealthStatus.Healthy, (await HealthOfAsync(sender)).Status);
    }

    [Fact]
    public async Task ACutOffInstance_ServesItsOwnClients_ReportsTheOthers_AndRejoins()
    {
        (IHost other, IHost alone) = (await StartAsync("a"), await StartAsync("b"));
        (FakeConnection far, FakeConnection near) = (
            await ConnectAsync(other, "far"),
            await ConnectAsync(alone, "near")
        );
        Cluster.CutOff("b");
        await AdvanceUntilAsync(() => Log.Has($"do not reach {NodeOf(other).Name} at 127.0.0.1:"));
        await HubOf(alone).SendAllAsync("during", []);
        await Assert.ThrowsAsync<NodeUnreachableException>(() => HubOf(alone).AddToGroupAsync("far", "group"));

        Cluster.Heal();
        await AdvanceUntilAsync(() => NodeOf(alone).ReachProblem is null && LoggedDrops("There is no connection") == 2);
        await HubOf(alone).SendAllAsync("after", []);
        await DrainAsync(alone);
        Assert.Equal(["after"], far.Methods);
        Assert.Equal(["during", "after"], near.Methods);
    }

    [Fact]
    public async Task InstancesThatComeAndGoInOrder_LoseNothing_AndWarnOfNothing()
    {
        IHost stable = await StartAsync("stable");
        FakeConnection old = await ConnectAsync(stable, "old");
        string[] rounds = Numbers(10);
        foreach (string round in rounds)
        {
            IHost passing = await StartAsync("passing");
            FakeConnection client = await ConnectAsync(passing, "new");
            await HubOf(stable).SendConnectionAsync("new", "welcome", []);
            await client.UntilAsync("welcome");
            await HubOf(passing).SendAllAsync(round, []);
            await passing.StopAsync();
            await DisconnectAsync(client);
            await DrainAsync(stable);
            Assert.Contains(round, old.Methods);
        }

        await stable.StopAsync();
        Assert.Equal(rounds, old.Methods);
        Assert.Empty(Warnings);
    }

    [Fact]
    public async Task AToolThatNeverStartsItsHost_DeliversBeforeItExits()
    {
        FakeConnection client = await ConnectAsync(await StartAsync("web"), "client");
        IHost tool = Build("tool");
        string[] sent = Numbers(100);
        foreach (string method in sent)
            await HubOf(tool).SendAllAsync(method, []);
        // It could not start from a container that is being disposed.
        Assert.NotNull(NodeOf(tool).Runtime);
        await DiscardAsync(tool);
        await client.UntilAsync(sent[^1]);
        Assert.Equal(sent, client.Methods);
    }

    [Fact]
    public async Task SendsAfterTheHostIsGone_DoNotThrow_AndTheFirstIsLogged()
    {
        IHost sender = await StartAsync("a", signalR =>
            signalR.Services.AddSingleton(_ => LoggerFactory.Create(logging => logging.AddProvider(new Provider(Log))))
        );
        await ConnectAsync(await StartAsync("b"), "client");
        await UntilHandledAsync(sender);
        HubLifetimeManager<Hub> hub = HubOf(sender);
        await sender.StopAsync();
        await DiscardAsync(sender);

        await hub.SendAllAsync("late", []);
        await hub.SendAllAsync("later", []);
        await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        await Log.UntilAsync("or has stopped");
        Assert.Equal(1, LoggedDrops(""));
    }

    [Fact]
    public async Task AnIdleConnection_StaysOpen()
    {
        IHost[] hosts = [await StartAsync("a"), await StartAsync("b")];
        await ConnectAsync(hosts[1], "client");
        NodeLink link = NodeOf(hosts[0]).Remoting.LinkOf(NodeOf(hosts[1]).Name)!;
        long connection = link.Epoch;
        for (int minute = 0; minute < 20; minute++)
            await Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(connection, link.Epoch);
    }

    [Fact]
    public async Task AClientWhoseProtocolTheSenderLacks_IsNotAborted_AndTheLogSaysWhy()
    {
        (IHost worker, IHost web) = (await StartAsync("a"), await StartAsync("b", s => s.AddMessagePackProtocol()));
        FakeConnection json = await ConnectAsync(web, "json");
        FakeConnection packed = await ConnectAsync(
            web,
            new FakeConnection("packed", null, new MessagePackHubProtocol())
        );
        await HubOf(worker).SendAllAsync("hello", []);
        HubException error = await Assert.ThrowsAsync<HubException>(() =>
            HubOf(worker).InvokeConnectionAsync<int>("packed", "ask", [], CancellationToken.None).WaitAsync(Wait.Limit)
        );
        Assert.Contains("Add the same hub protocols", error.Message, StringComparison.Ordinal);
        await json.UntilAsync("hello");
        Assert.Empty(packed.Methods);
        await AdvanceUntilAsync(() => LoggedDrops("a messagepack client") == 2);
    }

    [Fact]
    public async Task AConnectionThatThrows_CostsOnlyItsOwnMessage()
    {
        (IHost sender, IHost receiver) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection[] clients = [await ConnectAsync(receiver, "one"), await ConnectAsync(receiver, "two")];
        Array.ForEach(clients, static client => client.OnWrite = static () => throw new IOException("broken"));
        await HubOf(sender).SendAllAsync("1", []);
        await HubOf(sender).SendAllAsync("2", []);
        await Task.WhenAll(clients.Select(static client => client.UntilAsync("2")));
        Assert.All(clients, static client => Assert.Equal(["1", "2"], client.Methods));
        await AdvanceUntilAsync(() => LoggedDrops("not be written") == 4);
    }

    [Fact]
    public async Task AMessageThatIsTooLargeOrUnserializable_Throws_AndReachesNobody()
    {
        (IHost sender, IHost receiver) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection[] clients = [await ConnectAsync(sender, "local"), await ConnectAsync(receiver, "remote")];
        await Assert.ThrowsAsync<LimitReachedException>(() =>
            HubOf(sender).SendAllAsync("large", [new string('x', BackplaneLimits.MessageBytes)])
        );
        await Assert.ThrowsAsync<NotSupportedException>(() => HubOf(sender).SendAllAsync("type", [typeof(int)]));
        await HubOf(sender).SendAllAsync("largest", [new string('x', BackplaneLimits.MessageBytes - 200)]);
        await DrainAsync(sender);
        Assert.All(clients, static client => Assert.Equal(["largest"], client.Methods));
    }

    [Fact]
    public async Task AFrameOfANewerVersion_IsLogged_AndLaterOnesArrive()
    {
        (IHost sender, IHost receiver) = (await StartAsync("a"), await StartAsync("b"));
        FakeConnection client = await ConnectAsync(receiver, "client");
        sender.Services.GetRequiredService<Backplane>().Outbox.Send([(byte)ProcessFrameKind.Backplane, 99, 1, 2]);
        await HubOf(sender).SendAllAsync("next", []);
        await client.UntilAsync("next");
        await sender.StopAsync();
        await AdvanceUntilAsync(() => LoggedDrops("could not be read") == 1);
        Assert.Equal(1, LoggedDrops(""));
    }

    private static string[] Numbers(int count) => [.. Enumerable.Range(1, count).Select(static n => $"{n}")];

    private static Task BreakAsync(IHost from, IHost to)
    {
        Remoting remoting = NodeOf(from).Remoting;
        return remoting.Loop.RunOnLoopAsync(() =>
        {
            if (remoting.LinkOf(NodeOf(to).Name)?.Peer is { } peer)
                remoting.Network.Close(peer);
        });
    }

    /// <summary>For a real logger factory, which throws once it is disposed.</summary>
    private sealed class Provider(ILogger log) : ILoggerProvider
    {
        public ILogger CreateLogger(string categoryName) => log;

        public void Dispose() { }
    }
}
