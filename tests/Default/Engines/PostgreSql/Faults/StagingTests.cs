using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

[Trait("Run", "Full")]
public sealed class StagingTests
{
    [Fact]
    public async Task NodeOnACopiedDisk_IsRefused_WhileThoseOfTheRestartedOriginalAreServed()
    {
        using PostgreSqlServer original = new();
        await using EngineNodes nodes = new();
        PaxtorNode host = await nodes.StartAsync("host", original.ConnectionString, Declare);
        Assert.Equal(1, await AddAsync(host));
        PaxtorNode early = await nodes.StartAsync("early", original.ConnectionString, Declare);
        Assert.Equal(2, await AddAsync(early));

        using PostgreSqlServer copy = PostgreSqlServer.CopyOf(original.Port);
        // Otherwise its port would give the copy away, which that of another machine does not.
        await copy.ExecuteAsync("DELETE FROM paxtor.paxtor_kv WHERE key = 'origin'");
        PaxtorNode staging = await nodes.StartAsync("staging", copy.ConnectionString, Declare);
        await staging.UntilSessionAsync();
        Task<int> stray = AddAsync(staging);
        await await Task.WhenAny(stray, nodes.LogOf(host).UntilAsync("staging@127.0.0.1 is refused"));
        Assert.False(stray.IsCompletedSuccessfully);

        original.Stop();
        original.Start();
        await host.PairAsync("back");
        Assert.Equal(3, await AddAsync(early));
        Assert.Equal(4, await AddAsync(await nodes.StartAsync("late", original.ConnectionString, Declare)));
    }

    private static void Declare(PaxtorOptions options) => options.Processes.Add<Cart>();

    private static Task<int> AddAsync(PaxtorNode node) =>
        node.Names.Get<ICart>("cart", new CallOptions { Timeout = Wait.Limit }).AddAsync("item").AsTask();
}
