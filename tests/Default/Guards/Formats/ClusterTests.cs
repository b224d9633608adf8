using Paxtor.Fixtures;

namespace Paxtor.Formats.Tests;

/// <summary>An application continues on what a release has stored: in place, from a backup or an export.</summary>
public sealed class ClusterTests : IDisposable
{
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [MemberData(nameof(Fixture.Clusters), MemberType = typeof(Fixture))]
    public async Task DataDirectories_OpenWhole_AndTokensGrow(string release, int voters)
    {
        Fixture fixture = new(release, voters);
        await using Cluster cluster = await Cluster.StartAsync(
            fixture.Unpack(folder),
            voters > 1 ? fixture.Secret : null
        );

        await ClusterAssert.HasLocksAsync(cluster.Voter, fixture);
        await ClusterAssert.ContinuesAsync(cluster, cluster.Voter, fixture);
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithTopics), MemberType = typeof(Fixture))]
    public async Task StoredSubscriber_GetsMessages_AndCallsItsStoredReference(string release)
    {
        Fixture fixture = new(release, Voters: 3);
        await using Cluster cluster = await Cluster.StartAsync(fixture.Unpack(folder), fixture.Secret);
        PaxtorNode reader = await cluster.JoinAsync("reader", Follower.Declare);
        Basket offer = new("figs", 7);

        await reader.Names.GetTopic<Basket>(Follower.Topic).PublishAsync(offer);

        await Wait.UntilAsync(async () => await reader.Names.Get<ICart>("changed").ReadAsync() == offer);
    }

    [Theory]
    [MemberData(nameof(Fixture.Releases), MemberType = typeof(Fixture))]
    public async Task Backup_IsRestoredWhole_AndTokensGrow(string release)
    {
        Fixture fixture = new(release);
        string[] restore = ["restore", fixture["backup"], "--to", folder["restored"]];
        await Cluster.RunAsync([.. restore, "--quorum", $"n1@127.0.0.1:{OwnPorts.Take()}"], folder);
        await using Cluster cluster = await Cluster.StartAsync([folder["restored/n1@127.0.0.1"]]);

        Assert.Equal(
            Samples.NameKeys.Append("claimed").Select(static key => $"{key}").Order(),
            (await cluster.Voter.Names.ListAsync().ToListAsync()).Select(static name => $"{name.Key}").Order()
        );
        await ClusterAssert.ContinuesAsync(cluster, cluster.Voter, fixture, isCopy: true);
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    public async Task MigrationFromPostgreSql_IsImportedWhole_AndTokensGrow(string release)
    {
        Fixture fixture = new(release, Voters: 0);
        await using Cluster cluster = await Cluster.StartAsync([null]);

        await Cluster.RunAsync(["migrate", "import", fixture["migration"], "--quorum", cluster.Quorum], folder);

        PaxtorNode observer = await cluster.JoinAsync("observer");
        await ClusterAssert.HasMigratedRecordsAsync(observer, fixture);
        await ClusterAssert.ContinuesAsync(cluster, observer, fixture, isCopy: true);
    }

    [Theory]
    [MemberData(nameof(Fixture.LaterReleases), MemberType = typeof(Fixture))]
    public async Task StateExport_IsImportedWhole_AndExportedAsItWas(string release)
    {
        Fixture fixture = new(release);
        string export = File.ReadAllText(fixture["states.jsonl"]);
        await using Cluster cluster = await Cluster.StartAsync([null]);

        await cluster.StateAsync("import", folder, export);

        Assert.Equal(export, await cluster.StateAsync("export", folder));
        await ClusterAssert.HasStatesAsync(
            await cluster.JoinAsync("reader", static o => o.Processes.Add<Cart>()),
            fixture
        );
        Assert.Equal(Report.Saved, await Application.RunReportAsync(o => cluster.Configure(o, "next"), 1, Wait.Limit));
    }

    [Theory]
    [MemberData(nameof(Fixture.LaterReleases), MemberType = typeof(Fixture))]
    public async Task RoleCredentials_AreAccepted_WithTheirLimits(string release)
    {
        Fixture fixture = new(release);
        await using Cluster cluster = await Cluster.StartAsync([null], fixture.Secret);
        PaxtorNode member = await JoinAsync("member");
        PaxtorNode viewer = await JoinAsync("viewer");

        await using LockHandle held = await member.Locks.AcquireAsync("orders/1");
        await Assert.ThrowsAsync<AccessDeniedException>(() => member.Locks.AcquireAsync("stock/1"));
        Assert.Equal(held.Token, Assert.Single(await viewer.Locks.GetQueueAsync("orders/1")).Token);
        await Assert.ThrowsAsync<AccessDeniedException>(() => viewer.Locks.AcquireAsync("orders/2"));

        Task<PaxtorNode> JoinAsync(string role) =>
            cluster.JoinAsync(role, o => (o.Secret, o.Listen) = (File.ReadAllText(fixture.Common(role)), null));
    }
}
