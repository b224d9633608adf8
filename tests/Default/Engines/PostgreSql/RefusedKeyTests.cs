using System.Text;
using Npgsql;
using Paxtor.Node;
using Paxtor.Tests.Fences;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests;

/// <summary>Keys and other text that the fence and state tables cannot hold, and those that they just can.</summary>
[Collection(nameof(PostgreSqlServer))]
[Trait("Run", "Full")]
public sealed class RefusedKeyTests(PostgreSqlServer server) : IAsyncLifetime
{
    private const string Fences = "refused_fences";
    private const string States = "refused_states";

    /// <summary>The longest text that fits without compression. That of a string has two quotation marks.</summary>
    private const int Longest = 2692;

    private static readonly byte[] State = [1];

    private readonly PostgreSqlStateStore store = new(server.ConnectionString) { Table = States };

    /// <summary>Keys that PostgreSQL cannot compress enough.</summary>
    public static TheoryData<string> TooLong => ["one more", "bytes", "cyrillic", "beyond a page"];

    public async ValueTask InitializeAsync()
    {
        await server.ExecuteAsync($"DROP TABLE IF EXISTS {Fences}, {States}, refused_rows");
        await store.GetIdAsync();
    }

    public ValueTask DisposeAsync()
    {
        store.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [MemberData(nameof(TooLong))]
    public async Task Guard_KeyBeyondTheIndex_IsRefusedByName(string kind)
    {
        LockKey key = KeyOf(kind);
        // Once while the call creates the table, once while it exists.
        for (int i = 0; i < 2; i++)
        {
            ArgumentException error = await Assert.ThrowsAsync<ArgumentException>(() =>
                GuardAsync(new Owner(5, "short", key))
            );
            AssertNames(key, Fences, error.Message);
            Assert.DoesNotContain("\"short\"", error.Message, StringComparison.Ordinal);
            await GuardAsync(new Owner(4, "short"));
        }
    }

    [Theory]
    [MemberData(nameof(TooLong))]
    public async Task Open_NameBeyondTheIndex_IsRefusedByName(string kind)
    {
        LockKey key = KeyOf(kind);
        StateStoreException error = await Assert.ThrowsAsync<StateStoreException>(async () =>
            await store.OpenAsync(key, 1)
        );
        AssertNames(key, States, error.Message);
        Assert.False(await store.SaveAsync(key, 1, 1, State));
        Assert.Empty(await store.ListNamesAsync($"{key}", $"{key}", 1));
    }

    [Fact]
    public async Task Guard_ThatWasRefused_LetsTheTransactionWriteNothing()
    {
        await server.ExecuteAsync("CREATE TABLE refused_rows (number int)");
        await using NpgsqlConnection connection = new(server.ConnectionString);
        await connection.OpenAsync();
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
        await using NpgsqlCommand write = new("INSERT INTO refused_rows VALUES (1)", connection);
        await write.ExecuteNonQueryAsync();
        await Assert.ThrowsAsync<ArgumentException>(() =>
            transaction.GuardAsync(new LockFence(Letters(3000), 5), Fences)
        );
        await Assert.ThrowsAsync<PostgresException>(write.ExecuteNonQueryAsync);
        await transaction.CommitAsync();
        Assert.Equal(0L, await server.ExecuteAsync("SELECT count(*) FROM refused_rows"));
    }

    [Fact]
    public async Task KeysThatFit_HaveTheirTextAsTheirRow()
    {
        LockKey[] keys = [Letters(Longest - 2), new string('n', 4000), "a\0b\uffff\U0010ffff", '\0', '\ud800'];
        foreach (LockKey key in keys)
        {
            await GuardAsync(new Owner(12, key));
            await Assert.ThrowsAsync<StaleTokenException>(() => GuardAsync(new Owner(5, key)));
            await store.OpenAsync(key, 12);
            Assert.True(await store.SaveAsync(key, 12, 1, State));
            Assert.Equal([key], await store.ListNamesAsync($"{key}", null, 2));
        }

        string[] rows = (string[])(await server.ExecuteAsync($"SELECT array_agg(key) FROM {Fences}"))!;
        Assert.Equivalent(keys.Select(static k => $"{k}"), rows, strict: true);
    }

    /// <summary>
    /// Why a refused key gets no row under a hash: a session with another compression would add a second row for it.
    /// </summary>
    [Fact]
    public async Task KeyThatOnlyAnotherCompressionFits_HasOneRowForAllSessions()
    {
        const string HasLz4 = "SELECT 'lz4' = ANY (enumvals) FROM pg_settings WHERE name = 'default_toast_compression'";
        Assert.SkipWhen(await server.ExecuteAsync(HasLz4) is false, "This server was built without lz4.");
        LockKey key = Letters(2600) + new string('n', 400);
        string lz4 = $"{server.ConnectionString};Options=-c default_toast_compression=lz4";
        string pglz = $"{server.ConnectionString};Options=-c default_toast_compression=pglz";
        await Assert.ThrowsAsync<ArgumentException>(() => GuardAsync(new Owner(5, key), pglz));
        await GuardAsync(new Owner(5, key), lz4);
        await GuardAsync(new Owner(12, key), pglz);
        await Assert.ThrowsAsync<StaleTokenException>(() => GuardAsync(new Owner(5, key), lz4));
        Assert.Equal(1L, await server.ExecuteAsync($"SELECT count(*) FROM {Fences}"));
    }

    [Fact]
    public async Task GuardedStatement_TakesAnyKey()
    {
        await server.ExecuteAsync("CREATE TABLE refused_rows AS SELECT 1 AS number, 0::bigint AS token");
        await using NpgsqlConnection connection = new(server.ConnectionString);
        await connection.OpenAsync();
        await using NpgsqlCommand write = new(
            "UPDATE refused_rows SET token = @token WHERE number = 1 AND token <= @token",
            connection
        );
        Assert.Equal(1, await write.ExecuteNonQueryAsync(new Owner(12, Letters(3000))));
        await Assert.ThrowsAsync<StaleTokenException>(() => write.ExecuteNonQueryAsync(new Owner(5, Letters(3000))));
    }

    [Fact]
    public async Task KeyOutsideTheEncodingOfTheDatabase_IsRefusedByName()
    {
        await server.ExecuteAsync("CREATE DATABASE refused_latin ENCODING 'LATIN1' TEMPLATE template0");
        string latin = $"{server.ConnectionString};Database=refused_latin";
        using PostgreSqlStateStore states = new(latin);
        await states.GetIdAsync();
        await GuardAsync(new Owner(5, "Zoë"), latin);
        Assert.NotNull(await states.OpenAsync("Zoë", 5));
        Exception[] errors =
        [
            await Assert.ThrowsAsync<ArgumentException>(() => GuardAsync(new Owner(5, "plain", "5 €"), latin)),
            await Assert.ThrowsAsync<StateStoreException>(async () => await states.OpenAsync("5 €", 5)),
        ];
        Assert.All(errors, static e => Assert.Matches("key \"5 €\" .*LATIN1.*UTF8", e.Message));
    }

    [Fact]
    public async Task Listing_TakesEveryPrefixOfAKey()
    {
        string[] ends = ["\ud7ff", "\uffff", "\U0001f3ff", "\U0010ffff"];
        LockKey instant = DateTimeOffset.UnixEpoch;
        foreach (LockKey key in ends.Select(static e => (LockKey)$"a{e}z").Append("b").Append(instant))
        {
            await store.OpenAsync(key, 1);
            await store.SaveAsync(key, 1, 1, State);
        }

        foreach (string end in ends)
            Assert.Equal([(LockKey)$"a{end}z"], await store.ListNamesAsync($"\"a{end}", null, 9));
        Assert.Empty(await store.ListNamesAsync("\U0010ffff", null, 9));
        // The row with the id of the table has this prefix too.
        Assert.Equal([instant], await store.ListNamesAsync("i", null, 1));
    }

    [Fact]
    public async Task TextThatPostgreSqlCannotReceive_IsRefusedByItsParameter()
    {
        foreach (string text in (string[])["a\0", "a\ud800", "\udc00a"])
        {
            await Assert.ThrowsAsync<ArgumentException>("prefix", async () =>
                await store.ListNamesAsync(text, null, 1)
            );
            await Assert.ThrowsAsync<ArgumentException>("after", async () => await store.ListNamesAsync("a", text, 1));
            await Assert.ThrowsAsync<ArgumentException>("table", () => GuardAsync(new Owner(5), table: text));
            Assert.Throws<ArgumentException>(() => new PostgreSqlStateStore(server.ConnectionString) { Table = text });
        }
    }

    /// <summary>Actor keys can be this long with the default settings.</summary>
    [Fact]
    public async Task ActorWithARefusedKey_DoesNotStart_AndItsStateStaysInTheCluster()
    {
        using TempFolder data = new();
        string key = Letters(3000);
        await using (PaxtorNode node = await StartAsync(data.Path, null))
            await node.Names.Get<ICart>(key).AddAsync("apples");
        await using (PaxtorNode node = await StartAsync(data.Path, store))
        {
            ProcessStartException error = await Assert.ThrowsAsync<ProcessStartException>(async () =>
                await node.Names.Get<ICart>(key).AddAsync("pears")
            );
            AssertNames(("cart.v1", key), States, error.Message);
            Assert.Equal(1, await node.Names.Get<ICart>("ada").AddAsync("pears"));
            StateInfo kept = Assert.Single(
                await node.Admin.States.ExportAsync(node.NameService.ForeignRecords, default).ToListAsync(),
                static s => s.Record.Value is not null
            );
            Assert.Contains("apples", Encoding.UTF8.GetString(kept.Record.Value!.Value.Span), StringComparison.Ordinal);
        }
    }

    private static void AssertNames(LockKey key, string table, string message)
    {
        string[] parts = [$"{key}"[..20], $"{Encoding.UTF8.GetByteCount($"{key}")} bytes", table, "2692", "a hash"];
        Assert.All(parts, p => Assert.Contains(p, message, StringComparison.Ordinal));
        Assert.InRange(message.Length, 0, 1000);
    }

    private static LockKey KeyOf(string kind) =>
        kind switch
        {
            "one more" => Letters(Longest - 1),
            "bytes" => new Random(1).GetItems([.. Enumerable.Range(0, 256).Select(static b => (byte)b)], 2000),
            "cyrillic" => new Random(1).GetString(
                "абвгдежзийклмнопрстуфхцчшщъыьэюяАБВГДЕЖЗИЙКЛМНОПРСТУФХЦЧШЩЪЫЬЭЮЯ",
                2000
            ),
            _ => Letters(20_000),
        };

    private static string Letters(int length) =>
        new Random(1).GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", length);

    private static Task<PaxtorNode> StartAsync(string data, IStateStore? states)
    {
        PaxtorOptions options = new PaxtorOptions
        {
            Quorum = { PaxtorOptions.SingleQuorum },
            DataDirectory = data,
        }.Patient();
        options.Processes.Add<Cart>(o => o.StateStore = states);
        return PaxtorNode.StartAsync(options);
    }

    private async Task GuardAsync(Owner owner, string? connectionString = null, string table = Fences)
    {
        await using NpgsqlConnection connection = new($"{connectionString ?? server.ConnectionString};Pooling=false");
        await connection.OpenAsync();
        await using NpgsqlTransaction transaction = await connection.BeginTransactionAsync();
        await transaction.GuardAsync(owner, table);
        await transaction.CommitAsync();
    }
}
