using System.Security.Cryptography;
using Microsoft.Extensions.Logging.Abstractions;
using Npgsql;
using Paxtor.Coordination;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>
/// Runs the same random batches on two clusters, with sets of steps and without, and compares the results of all steps,
/// the stored keys and the events.
/// </summary>
[Collection(nameof(StoreServer))]
[Trait("Run", "Full")]
public sealed class StepSetTests(PostgreSqlServer server)
{
    private const long FirstRevision = 1_000;
    private static readonly LeaseId Lease = new(7);

    [Fact]
    public async Task Sets_HaveTheResultsOfSingleSteps()
    {
        HashSet<string> seen = [];
        for (int seed = 1; seed <= TestOptions.Scale(3, 60); seed++)
            await RunAsync(seed, rounds: 150, hasLargeValues: false, seen);
        Assert.Superset(new HashSet<string> { "CompareAll", "GetAll", "PutAll", "DeleteAll", "a failed set" }, seen);
    }

    [Fact]
    public async Task Sets_StopAtTheLimitOfAnAnswer_AsSingleStepsDo()
    {
        HashSet<string> seen = [];
        for (int seed = 1; seed <= TestOptions.Scale(1, 10); seed++)
            await RunAsync(seed, rounds: 40, hasLargeValues: true, seen);
        Assert.Superset(new HashSet<string> { "GetAll", "a full answer" }, seen);
    }

    private static IEnumerable<string> CasesOf(Batch batch)
    {
        foreach ((int step, (Shortcut kind, int reach)) in batch.Shortcuts)
        {
            yield return kind.ToString();
            if (kind == Shortcut.CompareAll && batch.Numbers.AsSpan((step + 1)..reach).Contains(1))
                yield return "a failed set";
        }

        if (batch.Found.Sum(static item => item?.Length) > PostgreSqlStore.RequestLimits.MaxResponseBytes)
            yield return "a full answer";
    }

    private static string Digest(ReadOnlySpan<byte> bytes) => Convert.ToHexString(SHA256.HashData(bytes), 0, 4);

    private async Task RunAsync(int seed, int rounds, bool hasLargeValues, HashSet<string> seen)
    {
        await using LoopHost host = new();
        using Cluster single = new(server);
        using Cluster sets = new(server);
        Random random = new(seed);
        SetTransactions transactions = new(random, Lease);
        for (int round = 0; round < rounds; round++)
        {
            bool writes = !hasLargeValues && random.Next(4) > 0;
            Transaction[] sent =
                hasLargeValues && round == 0
                    ? transactions.LargeValues()
                    : [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => transactions.Next(writes))];
            Batch expected = Compile(sent);
            Batch actual = Compile(sent);
            StepSets.Mark(actual);

            string[] differences = [.. single.Run(expected).Zip(sets.Run(actual), Differ).OfType<string>()];
            Assert.True(differences.Length == 0, $"Seed {seed}: in round {round}, {differences.FirstOrDefault()}");
            seen.UnionWith(CasesOf(actual));
            transactions.Stored = single.ReadKeys().ToDictionary(static stored => stored.Key);
        }

        Batch Compile(Transaction[] all)
        {
            Batch batch = new();
            foreach (Transaction transaction in all)
                new TransactionRequest(host.Loop, transaction).AddTo(batch);
            return batch;
        }

        static string? Differ(string expected, string actual) =>
            expected == actual ? null : $"single steps give {expected}, but sets give {actual}";
    }

    /// <summary>A new cluster with a lease, at the <see cref="FirstRevision"/>.</summary>
    private sealed class Cluster : IDisposable
    {
        private readonly NpgsqlConnection connection;
        private readonly StoreRoutines routines;
        private readonly long id;
        private long polled = FirstRevision;

        public Cluster(PostgreSqlServer server)
        {
            PostgreSqlEngineOptions options = new() { ConnectionString = server.ConnectionString };
            EngineSettings settings = EngineSettings.Read(options, EngineServer.NewName("sets"), Wait.Limit);
            id = settings.ClusterId;
            connection = new NpgsqlConnection($"{server.ConnectionString};Pooling=false");
            connection.Open();
            routines = new StoreRoutines(settings, connection, NullLogger.Instance);
            routines.Open(known: 0);
            connection.Run(
                0,
                $"""
                UPDATE paxtor.paxtor_head SET revision = {FirstRevision}, compacted = 0, gap_to = 0,
                  writer = pg_current_xact_id()::xid WHERE cluster = {id};
                INSERT INTO paxtor.paxtor_leases VALUES ({id}, {Lease.Value}, 0, now(), 3600)
                """
            );
        }

        /// <summary>Runs a batch, and describes all that it has returned and changed.</summary>
        public string[] Run(Batch batch)
        {
            routines.Commit(batch, known: 0);
            PollResult poll = routines.Poll(polled + 1, KeyGroups.All, withLeases: false, known: 0);
            polled = poll.Reached;
            return
            [
                $"the numbers {string.Join(' ', batch.Numbers)}",
                .. batch.Found.Select(static (item, step) => $"{item?.Length} bytes {Digest(item)} in step {step}"),
                $"the events {Describe(poll.Changes)} up to {poll.Revision}",
                $"the keys {Describe(ReadKeys())}",
            ];
        }

        /// <summary>Reads the keys without a routine, and with hashes for their values.</summary>
        public KeyValue[] ReadKeys()
        {
            const string Item =
                "paxtor.paxtor_item(coalesce(long_key, key), sha256(value), created, modified, version, lease)";
            string all = $"SELECT string_agg({Item}, '' ORDER BY key) FROM paxtor.paxtor_kv WHERE cluster = {id}";
            return KeyValueReader.Read(connection.Run(0, all) as byte[]);
        }

        public void Dispose() => routines.Dispose();

        private static string Describe(IEnumerable<KeyValue> items) =>
            string.Join(
                ", ",
                items.Select(static item =>
                    $"{Digest(item.Key.Span)}={Digest(item.Value.Span)} {item.CreateRevision} {item.ModRevision} "
                    + $"{item.Version} {item.Lease.Value}"
                )
            );
    }
}
