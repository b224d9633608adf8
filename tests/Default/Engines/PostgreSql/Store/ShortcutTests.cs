using System.Text.RegularExpressions;
using Paxtor.Coordination;
using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>The shortcuts of single steps. <see cref="StepSetTests"/> has those of several.</summary>
[Collection(nameof(StoreServer))]
public sealed class ShortcutTests(PostgreSqlServer server) : StoreConformance
{
    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);

    [Theory]
    [InlineData("kinds", typeof(StepKind), 0)]
    [InlineData("shortcuts", typeof(Shortcut), 1)]
    public void Script_HasTheNamesOfTheNode_InTheirOrder(string argument, Type names, int first)
    {
        string pattern = @"\{([^}]*)\}'::text\[\]\)\[" + argument;
        string list = Regex.Match(PostgreSqlEngineScript.Create(), pattern).Groups[1].Value;
        Assert.Equal(Enum.GetNames(names)[first..], list.Split(',', StringSplitOptions.TrimEntries));
    }

    [Fact]
    public Task Get_OfKeysWithUniquePrefixes_FindsEachOfThem() =>
        OnLoop(async () =>
        {
            Random random = new(1);
            StoreKey start = Key("count/");
            Operation plain = Operation.Get(KeyRange.Prefix(start));
            Operation hinted = plain with { UniquePrefixBytes = start.Length + 2 };
            await Store.CommitAsync(
                Transaction.Of(Operation.Put(Key("count"), default), Operation.Put(Key("d"), default))
            );
            for (int round = 0; round < 60; round++)
            {
                TransactionResult read = await Store.CommitAsync(Transaction.Of(plain, hinted));
                Assert.True(
                    read.Results[0].Items.Select(Describe).SequenceEqual(read.Results[1].Items.Select(Describe)),
                    $"In round {round}, a key was passed over."
                );

                StoreKey group = start.Append(random.GetItems<byte>([0, 1, 255], 2));
                await Store.CommitAsync(Transaction.Of(Operation.Delete(KeyRange.Prefix(group))));
                StoreKey next = group.Append(random.GetItems<byte>([0, 1, 255], random.Next(3)));
                await Store.CommitAsync(Transaction.Of(Operation.Put(next, Bytes($"{round}"))));
            }

            static string Describe(KeyValue item) =>
                $"{item.Key} {Convert.ToHexString(item.Value.Span)} {item.ModRevision} {item.Version}";
        });

    [Fact]
    public Task Put_ThatIsOnlyWatched_MakesARevisionAndAnEvent_ButNoRow() =>
        OnLoop(async () =>
        {
            LeaseId lease = new(7);
            await Store.GrantLeaseAsync(lease, Lasting);
            StoreKey signal = WellKnownKeys.QueueSignalPrefix.Append("mail");
            long before = (await Store.CommitAsync(Transaction.Of(Operation.Get(signal)))).Revision;
            WatchRecorder watch = Watch(KeyRange.Single(signal), before + 1);

            Operation put = Operation.Put(signal, Bytes("v"), lease) with { IsOnlyWatched = true };
            TransactionResult result = await Store.CommitAsync(Transaction.Of(put, Operation.Get(signal)));

            Assert.True(result.Revision == before + 1, "The put has made no revision.");
            Assert.Null(result.Results[1].First);
            await watch.Await(1, Wait.Limit);
            (WatchEventKind kind, KeyValue seen) = Assert.Single(watch.Events);
            Assert.Equal((WatchEventKind.Put, result.Revision, lease), (kind, seen.ModRevision, seen.Lease));
            Assert.Equal("v"u8, seen.Value.Span);
        });
}
