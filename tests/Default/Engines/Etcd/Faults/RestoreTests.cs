using System.Globalization;
using System.Text.RegularExpressions;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Tests.Names;

namespace Paxtor.Etcd.Tests.Faults;

/// <summary>Tests running nodes whose etcd is restored from a snapshot, or is not one cluster.</summary>
[Trait("Run", "Full")]
public sealed partial class RestoreTests : IAsyncLifetime
{
    private readonly EtcdCluster etcd = new(1);
    private readonly List<PaxtorNode> nodes = [];

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(nodes.Select(static n => n.DisposeAsync().AsTask()));
        etcd.Dispose();
    }

    [Theory]
    [InlineData("etcd-cluster", "this node has seen revision")]
    [InlineData("another-token", "its cluster id is")]
    public async Task Restore_EndsTheSessionOfAnIdleOwner_AndNoNodeGrants_UntilTheTokensAreRaised(
        string token,
        string cause
    )
    {
        PaxtorNode owner = await StartAsync("owner", etcd.Options());
        await using LockHandle held = await HoldAfterSnapshotAsync(owner);
        long seen = owner.Status.Revision;
        etcd.RestoreSnapshot(token);
        etcd.StartAll();

        await Wait.UntilAsync(() => held.Lost.IsCancellationRequested && owner.Status.Problem?.Contains(cause) == true);
        Assert.False(owner.Status.HasQuorum || owner.Status.SessionValid);
        await UntilFloorAsync(owner);

        // Neither a node that knows nothing of the past is served, nor does it help that the revision catches up.
        PaxtorNode fresh = await StartAsync("fresh", etcd.Options());
        Task<LockHandle> next = fresh.Locks.AcquireAsync("k");
        await Wait.UntilAsync(() => fresh.Status.Problem?.Contains("another node has seen") == true);
        await WriteAsync(fresh, 150);
        await Wait.UntilAsync(() => owner.Status.Revision > seen);
        Assert.False(next.IsCompleted || owner.Status.HasQuorum || fresh.Status.SessionValid);
        Assert.All(await fresh.GetVotersAsync(), static voter => Assert.False(voter.HasQuorum));

        await RaiseAsync(owner);
        await using (LockHandle granted = await next.WaitAsync(Wait.Limit))
            Assert.True(granted.Token > held.Token);
        await using LockHandle again = await owner.Locks.AcquireAsync("k", Wait.Limit);
        Assert.True(again.Token > held.Token);
    }

    /// <summary>etcd holds back a request until it has applied the log entry that has issued the auth token.</summary>
    [Fact]
    public async Task Restore_IsDetected_ByANodeThatHasLoggedIn()
    {
        await etcd.AddLimitedUserAsync();
        EtcdOptions options = etcd.Options("app/");
        (options.UserName, options.Password) = ("app", "secret");
        PaxtorNode owner = await StartAsync("owner", options);
        await using LockHandle held = await HoldAfterSnapshotAsync(owner, "--user=root:root");
        etcd.RestoreSnapshot();
        etcd.StartAll();

        await Wait.UntilAsync(
            () => held.Lost.IsCancellationRequested && owner.Status.Problem?.Contains("was restored") == true,
            () => $"the detection: {owner.Status}"
        );
        await RaiseAsync(owner);
        await using LockHandle again = await owner.Locks.AcquireAsync("k", Wait.Limit);
        Assert.True(again.Token > held.Token);
    }

    [Fact]
    public async Task Restore_WhoseRevisionHasCaughtUpUnseen_EndsTheSession()
    {
        PaxtorNode owner = await StartAsync("owner", etcd.Options());
        await using LockHandle held = await HoldAfterSnapshotAsync(owner);
        etcd.RestoreSnapshot();
        EtcdMember member = etcd.Members[0];
        int usual = member.ClientPort;
        member.ClientPort = OwnPorts.Take();
        etcd.StartAll();
        await using (PaxtorNode other = await StartAsync("other", etcd.Options("another-application/")))
            await WriteAsync(other, 150);
        member.Kill();
        member.ClientPort = usual;
        etcd.StartAll();

        await Wait.UntilAsync(() =>
            held.Lost.IsCancellationRequested && owner.Status.Problem?.Contains("lacks") == true
        );
    }

    [Fact]
    public async Task Restart_WithTheSameData_KeepsTheSession()
    {
        PaxtorNode owner = await StartAsync("owner", etcd.Options());
        await using LockHandle held = await HoldAfterSnapshotAsync(owner);
        etcd.Members[0].Kill();
        etcd.StartAll();

        await (await owner.Locks.AcquireAsync("another", Wait.Limit)).DisposeAsync();
        Assert.True(held.IsHeld);
    }

    [Fact]
    public async Task Restore_APermanentNameRunsAgain_AfterTheTokensAreRaised()
    {
        PaxtorNode node = await StartAsync("host", etcd.Options());
        Desk desk = new();
        Pid? first = await Wait.ForQuorumAsync(async () =>
            await node.Names.Permanent.EnsureStartedAsync("k", ProcessSpec.For<Clerk>(desk.Id))
        );
        await desk.BeganAsync("k", 1);
        await using LockHandle held = await HoldAfterSnapshotAsync(node);
        await node.Processes.Get<IClerk>(first!.Value, Deadlines.PatientCalls).ExitAsync();
        await desk.BeganAsync("k", 2);
        etcd.RestoreSnapshot();
        etcd.StartAll();

        await RaiseAsync(node);
        await desk.BeganAsync("k", 3);
        Assert.True(desk.Tenancies[2].Token > desk.Tenancies[1].Token);
    }

    [Fact]
    public async Task EndpointsOfTwoClusters_InEitherOrder_GetNoSession()
    {
        using EtcdCluster second = new(1);
        await UntilSessionAsync(await StartAsync("one", etcd.Options()));
        await UntilSessionAsync(await StartAsync("two", second.Options()));
        string[] urls = [etcd.Members[0].ClientUrl, second.Members[0].ClientUrl];
        foreach (string endpoints in (string[])[$"{urls[0]},{urls[1]}", $"{urls[1]},{urls[0]}"])
        {
            await using PaxtorNode node = await StartAsync("both", new EtcdOptions { Endpoints = { endpoints } });
            await Wait.UntilAsync(() => node.Status.Problem?.Contains("different etcd clusters") == true);
            Assert.False(node.Status.HasQuorum || node.Status.SessionValid);
            Assert.Equal([false, false], (await node.GetVotersAsync()).Select(static v => v.HasQuorum));
        }
    }

    [Fact]
    public async Task EndpointOfAnotherCluster_ThatRespondsLater_EndsTheSession()
    {
        using EtcdCluster second = new(1);
        second.Members[0].Kill();
        EtcdOptions options = etcd.Options();
        options.Endpoints.Add(second.Members[0].ClientUrl);
        PaxtorNode owner = await StartAsync("owner", options);
        await using LockHandle held = await owner.Locks.AcquireAsync("k", Wait.Limit);
        second.StartAll();

        await Wait.UntilAsync(() =>
            held.Lost.IsCancellationRequested && owner.Status.Problem?.Contains("different etcd clusters") == true
        );
    }

    [GeneratedRegex(@"paxtor tokens raise --above (?<above>\d+)", RegexOptions.None, 10_000)]
    private static partial Regex Remedy { get; }

    /// <summary>Does what the node's problem tells the operator to do.</summary>
    private static async Task RaiseAsync(PaxtorNode node)
    {
        Match remedy = Match.Empty;
        await Wait.UntilAsync(() => (remedy = Remedy.Match(node.Status.Problem ?? "")).Success);
        long above = long.Parse(remedy.Groups["above"].Value, CultureInfo.InvariantCulture);
        await Wait.ForQuorumAsync(() => node.Admin.RaiseTokensAsync(above));
    }

    private static async Task WriteAsync(PaxtorNode node, int count)
    {
        Transaction put = Transaction.Of(Operation.Put(StoreKey.FromText("other"), new byte[1]));
        for (int i = 0; i < count; i++)
            await CommitAsync(node, put);
    }

    private static Task<TransactionResult> CommitAsync(PaxtorNode node, Transaction transaction) =>
        Wait.ForQuorumAsync(() => node.OnStoreAsync(store => store.CommitAsync(transaction)));

    private static Task UntilFloorAsync(PaxtorNode node) =>
        Wait.UntilAsync(async () => TokenKeys.Of(await CommitAsync(node, TokenKeys.Read)).Floor != 0);

    private static Task UntilSessionAsync(PaxtorNode node) => Wait.UntilAsync(() => node.Status.SessionValid);

    /// <summary>Takes a lock that the snapshot lacks, under a session that it has.</summary>
    private async Task<LockHandle> HoldAfterSnapshotAsync(PaxtorNode owner, params string[] flags)
    {
        await UntilSessionAsync(owner);
        etcd.SaveSnapshot(flags);
        await WriteAsync(owner, 100);
        return await owner.Locks.AcquireAsync("k", Wait.Limit);
    }

    /// <summary>Starts a node whose session outlasts every test, so that it cannot end by expiring.</summary>
    private async Task<PaxtorNode> StartAsync(string name, EtcdOptions endpoints)
    {
        PaxtorOptions options = new()
        {
            Name = $"{name}@127.0.0.1",
            SessionTimeToLive = TimeSpan.FromMinutes(10),
            StopTimeout = TimeSpan.FromSeconds(1),
            SessionMargin = TimeSpan.FromSeconds(30),
            OnFatal = static e => Console.Error.WriteLine(e),
        };
        options.Processes.Add<Clerk>();
        PaxtorNode node = await PaxtorNode.StartAsync(options.UseEtcd(endpoints));
        nodes.Add(node);
        return node;
    }
}
