using System.Collections.Concurrent;
using System.Diagnostics;
using Npgsql;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Tests how a node's own connections differ from the application's.</summary>
[Collection(nameof(EngineServer))]
public sealed class OwnConnectionTests(PostgreSqlServer server)
{
    [Fact]
    public async Task TheCallsOfANode_AreNotTraced()
    {
        ConcurrentQueue<Activity> spans = [];
        using ActivityListener listener = new()
        {
            ShouldListenTo = static source => source.Name == "Npgsql",
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        string database = await server.CreateDatabaseAsync();
        ActivitySource.AddActivityListener(listener);
        await using EngineNodes nodes = new();
        await (await nodes.StartAsync("a", EngineServer.At(server.Port, database))).PairAsync("k");
        string[] Traced() =>
            [.. spans.Where(s => s.Tags.Any(t => t.Value == database)).Select(static s => string.Join(' ', s.Tags))];
        Assert.Empty(Traced());

        await server.ExecuteAsync(database, "SELECT 'of the application'");
        Assert.Contains(Traced(), static span => span.Contains("of the application"));
    }

    [Theory]
    [InlineData("", "Disable")]
    [InlineData(";GSS Encryption Mode=Disable", "Disable")]
    [InlineData(";GssEncryptionMode=Prefer", "Prefer")]
    public void Gss_IsTriedOnlyOnRequest(string keyword, string mode)
    {
        using NpgsqlDataSource source = Read(keyword).Hosts[0]();
        Assert.Contains($"GSS Encryption Mode={mode}", source.ConnectionString);
    }

    private static EngineSettings Read(string keyword) =>
        EngineSettings.Read(new PostgreSqlEngineOptions { ConnectionString = App.Shop + keyword }, "c", Wait.Limit);
}
