using System.Text.Json.Nodes;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Transport;
using SessionRecord = Paxtor.Sessions.SessionRecord;

namespace Paxtor.Cli.Tests.Processes;

/// <summary>A node meets a session whose protocol is two apart, on the real servers of each engine.</summary>
[Trait("Run", "Full")]
public sealed class ProtocolTests
{
    private const int Distant = NodeProtocol.Current + 2;

    [Theory]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Etcd)]
    [InlineData(EngineKind.Postgres)]
    public async Task NodeStaysOut_UntilAnOperatorEndsTheSession(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await PutSessionsAsync(engine, TimeSpan.FromMinutes(30), Record("distant", Distant));
        TestLog log = new();
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("new"), log);
        string mismatch =
            $"'distant@h' uses protocol {Distant}, but '{node.Name}' uses protocol {NodeProtocol.Current}";
        await log.UntilAsync(mismatch);
        PaxtorNodeStatus status = await Wait.ForAsync(
            () => Task.FromResult(node.Status),
            s => s.Problem?.Contains(mismatch, StringComparison.Ordinal) == true
        );
        Assert.False(status.SessionValid);

        JsonArray listed = JsonNode.Parse(await SessionsAsync("--json"))!.AsArray();
        Assert.Equal(Distant, (int)Assert.Single(listed, static s => (string?)s!["node"] == "distant@h")!["protocol"]!);
        await SessionsAsync("end", "distant", "-y", "--watch", "0");
        await Wait.UntilAsync(() => node.Status.SessionValid);

        async Task<string> SessionsAsync(params string[] words)
        {
            (int code, string output, string errors) = await ChildProcess.RunAsync(
                Cluster.Program,
                ["sessions", .. words, .. engine.Arguments]
            );
            Assert.True(code == 0, $"{code}: {output}{errors}");
            return output;
        }
    }

    /// <summary>With PostgreSQL, only the refused node is there to let the session expire.</summary>
    [Theory]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Etcd)]
    [InlineData(EngineKind.Postgres)]
    public async Task SessionOfAStoppedNode_Expires_AndTheNodeJoins(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        await PutSessionsAsync(engine, TimeSpan.FromSeconds(10), Record("distant", Distant));
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("new"));
        await using LockHandle held = await node.Locks.AcquireAsync("k", Wait.Limit);
        Assert.DoesNotContain(await ClusterUsers.ReadSessionsAsync(node, default), static s =>
            s.Record?.Protocol == Distant
        );
    }

    [Theory]
    [InlineData(EngineKind.Quorum)]
    [InlineData(EngineKind.Etcd)]
    [InlineData(EngineKind.Postgres)]
    public async Task SessionsThatExceedOneResponse_AreCheckedToo(EngineKind kind)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        SessionRecord large = Record("large", NodeProtocol.Current) with { Backplane = new string('x', 1_000_000) };
        SessionRecord[] records = [.. Enumerable.Repeat(large, 5), Record("distant", Distant)];
        await PutSessionsAsync(engine, TimeSpan.FromMinutes(30), records);
        TestLog log = new();
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("new"), log);
        await log.UntilAsync($"'distant@h' uses protocol {Distant}");
    }

    private static SessionRecord Record(string name, int protocol) => new($"{name}@h", 1) { Protocol = protocol };

    private static async Task PutSessionsAsync(AnyEngine engine, TimeSpan timeToLive, params SessionRecord[] records)
    {
        await using PaxtorNode writer = await PaxtorNode.StartAsync(engine.ClientOptions("writer"));
        await Wait.UntilAsync(() => writer.Status.SessionValid);
        foreach ((int index, SessionRecord record) in records.Index())
        {
            LeaseId lease = new(index + 1);
            await writer.OnStoreAsync(store => store.GrantLeaseAsync(lease, timeToLive));
            Operation put = Operation.Put(SessionRecord.KeyOf(lease), record.Encode(), lease);
            await writer.OnStoreAsync(store => store.CommitAsync(Transaction.Of(put)));
        }
    }
}
