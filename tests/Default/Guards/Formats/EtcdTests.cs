using System.Globalization;
using Paxtor.Fixtures;

namespace Paxtor.Formats.Tests;

/// <summary>An application continues on the keys that a release has stored in etcd.</summary>
public sealed class EtcdTests : IDisposable
{
    private readonly TempFolder folder = new();
    private readonly EtcdCluster etcd = new(1);

    private EtcdMember Member => etcd.Members[0];

    public void Dispose()
    {
        etcd.Dispose();
        folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesOnEtcd), MemberType = typeof(Fixture))]
    public async Task Snapshot_OpensWhole_WithItsSessionsAndLocks(string release)
    {
        Fixture fixture = await RestoreAsync(release, "filled.db");
        await using Cluster cluster = Cluster.OnEtcd(Member.ClientUrl);

        PaxtorNode observer = await cluster.JoinAsync("observer");

        await ClusterAssert.HasLocksAsync(observer, fixture);
        await ClusterAssert.HasMigratedRecordsAsync(observer, fixture);
        await ClusterAssert.ContinuesAsync(cluster, observer, fixture);
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesOnEtcd), MemberType = typeof(Fixture))]
    public async Task TokenFloor_StopsAllGrants_UntilTheTokensAreRaised(string release)
    {
        Fixture fixture = await RestoreAsync(release, "rewound.db");
        long given = long.Parse(File.ReadAllText(fixture["rewound-token"]), CultureInfo.InvariantCulture);
        // While a session exists, no node takes a base from the clock.
        Member.Control("put", "paxtor/paxtor/sessions/1", "");
        await using Cluster cluster = Cluster.OnEtcd(Member.ClientUrl);
        PaxtorNode node = await cluster.JoinAsync("fresh");

        Task<long> next = Application.NextTokenAsync(node);

        await Wait.UntilAsync(() => node.Status.Problem?.Contains("another node has seen") == true);
        Assert.False(next.IsCompleted);
        string[] raise = ["tokens", "raise", "--above", "5000000"];
        await Cluster.RunAsync([.. raise, "--engine", "etcd", "--endpoints", Member.ClientUrl], folder);
        Assert.InRange(await next.WaitAsync(Wait.Limit), given + 1, long.MaxValue);
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesOnEtcd), MemberType = typeof(Fixture))]
    public async Task TokenFloor_IsBelowTheBaseFromTheClock(string release)
    {
        Fixture fixture = await RestoreAsync(release, "rewound.db");
        long given = long.Parse(File.ReadAllText(fixture["rewound-token"]), CultureInfo.InvariantCulture);
        await using Cluster cluster = Cluster.OnEtcd(Member.ClientUrl);

        long next = await Application.NextTokenAsync(await cluster.JoinAsync("fresh")).WaitAsync(Wait.Limit);

        Assert.InRange(next, given + 1, long.MaxValue);
    }

    private async Task<Fixture> RestoreAsync(string release, string snapshot)
    {
        Fixture fixture = new(release, Voters: 0, IsOnEtcd: true);
        fixture.Unpack(folder);
        await UntilReadyAsync();
        Member.RestoreSnapshot(folder[snapshot], $"{Member.Name}={Member.PeerUrl}", "etcd-cluster");
        etcd.StartAll();
        await UntilReadyAsync();
        return fixture;

        Task UntilReadyAsync() =>
            Wait.RetryAsync(
                () => Task.Run(() => Member.Control("get", "a")),
                static e => e is InvalidOperationException
            );
    }
}
