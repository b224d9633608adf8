using Paxtor.Tests.PostgreSql;

namespace Paxtor.Tests;

/// <summary>A plug-in that disposes of its nodes leaves no thread, and unloads.</summary>
public sealed class PluginTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData("single")]
    [InlineData("host")]
    public Task LoneNode_Unloads(string quorum) => UnloadsAsync(quorum);

    [Fact]
    [Trait("Run", "Long")]
    public Task Voters_Unload() =>
        UnloadsAsync(
            string.Join(',', OwnPorts.Take(3).Select(static port => $"n{port}@127.0.0.1=127.0.0.1:{port}")),
            "all",
            "beside"
        );

    [Fact]
    [Trait("Run", "Long")]
    public async Task ClientOfEtcd_Unloads()
    {
        using EtcdCluster etcd = new(1);
        await UnloadsAsync(etcd.Members[0].ClientUrl);
    }

    [Fact]
    [Trait("Run", "Long")]
    public async Task ClientOfPostgreSql_Unloads()
    {
        using PostgreSqlServer server = new();
        await UnloadsAsync(server.ConnectionString);
    }

    private static async Task UnloadsAsync(string quorum, params string[] moreLayouts)
    {
        foreach (string layout in (string[])["own", "shared", .. moreLayouts])
        {
            using TempFolder folder = new();
            var (code, output, errors) = await ChildProcess.RunAsync(
                "TestWorker",
                "plugin",
                layout,
                quorum,
                folder.Path
            );
            Assert.True(code == 0, $"{layout}: {output}{errors}");
        }
    }
}
