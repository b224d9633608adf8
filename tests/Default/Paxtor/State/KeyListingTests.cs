using System.Text.Json;
using Paxtor.Coordination;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.State;
using Paxtor.Store;
using Paxtor.Testing;
using Paxtor.Tests.States;

namespace Paxtor.Tests.State;

/// <summary>The stored keys of a class, from code.</summary>
public sealed class KeyListingTests : IAsyncDisposable
{
    private readonly TestCluster cluster = new();

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Pages_HaveEachStoredKeyOnce_WhichGetTakes(bool isExternal)
    {
        PaxtorNode node = await StartAsync(isExternal ? new MemoryStateStore() : null);
        LockKey[] keys =
        [
            "",
            "ada",
            "a\"\n€",
            255,
            -1,
            Guid.Empty,
            ("order", 7),
            new byte[] { 255 },
            new string('k', 4_000),
        ];
        foreach (LockKey key in keys)
            await Ledger(node, key).AddAsync($"{key}");
        await Ledger(node, "never saved").ReadAsync();
        await Ledger(node, "deleted").AddAsync("gone");
        await Ledger(node, "deleted").DeleteAsync();
        await node
            .Processes.Get<ILedger>(
                node.Names.Name(("ledger.v1", "a", "triple"), ProcessSpec.For<Ledger>()),
                Deadlines.PatientCalls
            )
            .AddAsync("x");
        // In an external class, it moves to the state store at its first activation.
        await StoreAsync(node, ("ledger.v1", "imported"), """{"Entries":["\"imported\""]}"""u8.ToArray());
        await StoreAsync(node, ("ledger.v10", "other class"), [1]);

        foreach (int size in (int[])[1, 3, 10, 1_000])
        {
            List<StoredKeyPage> pages = [await node.Names.ListKeysAsync<ILedger>(size, "")];
            while (pages[^1].ContinuationToken is { } token)
            {
                Assert.Equal((size, token), (pages[^1].Keys.Count, Uri.EscapeDataString(token)));
                pages.Add(await node.Names.ListKeysAsync<ILedger>(size, token));
            }

            Assert.NotEmpty(pages[^1].Keys);
            Assert.Equal(
                keys.Append("imported").Select(static k => $"{k}").Order(),
                pages.SelectMany(static p => p.Keys).Select(static k => $"{k}").Order()
            );
        }

        Assert.Null(await node.Names.LookupAsync<ILedger>("imported"));
        foreach (LockKey key in (await node.Names.ListKeysAsync<ILedger>()).Keys)
            Assert.Equal([$"{key}"], await Ledger(node, key).ReadAsync());
    }

    [Fact]
    public async Task Token_WorksOnAClient_AfterItsKeyIsDeleted_AndOthersAreRejected()
    {
        PaxtorNode node = await StartAsync(null);
        foreach (string key in (string[])["a", "b", "c"])
            await Ledger(node, key).AddAsync("");
        StoredKeyPage first = await node.Names.ListKeysAsync<ILedger>(2);
        await Ledger(node, "b").DeleteAsync();
        INames client = await ClientAsync();
        Assert.Equal(["c"], (await client.ListKeysAsync<ILedger>(2, first.ContinuationToken)).Keys);

        string[] invalid =
        [
            "?",
            "A",
            "AQ",
            " ",
            first.ContinuationToken![..^2],
            new('A', 100_000),
            new KeyListPosition(("cart.v1", "a"), false).ToToken(),
            new KeyListPosition(("ledger.v1", "a"), true).ToToken(),
            new KeyListPosition(("ledger.v1", new string('k', 4_075)), false).ToToken(),
        ];
        foreach (string token in invalid)
            await Assert.ThrowsAsync<ArgumentException>("continuationToken", () =>
                client.ListKeysAsync<ILedger>(2, token)
            );
        foreach (int size in (int[])[0, 1_001])
            await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => client.ListKeysAsync<ILedger>(size));
    }

    [Fact]
    public async Task NodeThatCannotSeeTheStateStore_SaysSo_InsteadOfListingNothing()
    {
        MemoryStateStore store = new();
        PaxtorNode node = await StartAsync(store);
        await Ledger(node, "ada").AddAsync("");
        INames client = await ClientAsync();
        await Assert.ThrowsAsync<ContractException>(() => client.ListKeysAsync<ILedger>());
        store.Id = "other";
        await Assert.ThrowsAsync<ContractException>(() => node.Names.ListKeysAsync<ILedger>());
    }

    [Fact]
    public async Task LargeValues_AreLeftOutOfAPage_UnlessTheTransactionWrites()
    {
        PaxtorNode node = await StartAsync(null);
        await StoreAsync(node, ("ledger.v1", "a"), new byte[1]);
        await StoreAsync(node, ("ledger.v1", "b"), new byte[1_000]);
        KeyRange range = KeyRange.Prefix(StateKeys.OfClass("ledger.v1"));
        StorePage page = await node.OnStoreAsync(s => StorePage.ReadAsync(s, range, 9, omitValuesOver: 100));
        Assert.Equal([false, true], page.Items.Select(static i => i.Value.IsEmpty));
        Transaction writes = Transaction.Of(Operation.Get(range) with { OmitValuesOver = 1 }, Operation.Delete(range));
        await Assert.ThrowsAsync<InvalidStoreRequestException>(() => node.OnStoreAsync(s => s.CommitAsync(writes)));
    }

    [Fact]
    public void ReminderInfo_ComesBackFromJson()
    {
        Schedule[] schedules =
        [
            Schedule.Cron("0 7 * * MON", "Europe/Berlin"),
            Schedule.Every(TimeSpan.FromDays(1.5)),
            Schedule.In(TimeSpan.Zero),
            Schedule.At(DateTimeOffset.FromUnixTimeMilliseconds(1_234)),
        ];
        ReminderInfo[] all = [.. schedules.Select(static s => new ReminderInfo("r", s, DateTimeOffset.UnixEpoch))];
        Assert.Equal(all, JsonSerializer.Deserialize<ReminderInfo[]>(JsonSerializer.Serialize(all)));
        foreach (string bad in (string[])["1", "{}", """{"every":"x"}""", """{"cron":"x"}""", """{"at":1}"""])
            Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<ReminderInfo>($$"""{"Schedule":{{bad}}}"""));
    }

    private static ILedger Ledger(PaxtorNode node, LockKey key) => node.Names.Get<ILedger>(key, Deadlines.PatientCalls);

    private static Task<Pid?> StoreAsync(PaxtorNode node, LockKey name, byte[] state) =>
        node.Admin.States.ChangeAsync(new StateAddress(name, IsSingleton: false), _ => new() { Value = state });

    private Task<PaxtorNode> StartAsync(IStateStore? store) =>
        cluster.StartNodeAsync(null, o => o.Processes.Add<Ledger>(n => n.StateStore = store));

    private async Task<INames> ClientAsync() =>
        (await cluster.StartNodeAsync(null, static o => o.Processes.AddClient<ILedger>("ledger.v1"))).Names;
}
