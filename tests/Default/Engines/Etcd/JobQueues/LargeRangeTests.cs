using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.JobQueues;

namespace Paxtor.Etcd.Tests.JobQueues;

/// <summary>Reads of the first keys of a large range, such as a queue's backlog. etcd counts the whole range.</summary>
[Collection(nameof(OneMember))]
public sealed class LargeRangeTests(OneMember cluster)
{
    [Fact]
    public async Task ReadingABacklogInPages_DoesNotMakeEtcdCountItForEachPage()
    {
        const int Keys = 20_000;
        const int Page = 40;
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(cluster.Options($"{Guid.NewGuid():N}/"));
        await host.OnLoop(async () =>
        {
            await PutAsync(store, "ready/", Enumerable.Range(0, Keys));
            KeyRange rest = KeyRange.Prefix(StoreKey.FromText("ready/"));
            long counted = 0;
            for (int first = 0; first < Keys; first += Page)
            {
                OperationResult page = (await store.CommitAsync(Transaction.Of(QueueStore.First(rest, Page)))).Results[
                    0
                ];
                Assert.Equal(
                    Enumerable.Range(first, Page).Select(i => Key("ready/", i)),
                    page.Items.Select(i => i.Key)
                );
                counted += page.Count;
                rest = KeyRange.Between(page.Items[^1].Key.Append([0]), rest.End);
            }

            // Whole ranges would have 10,000 keys on average.
            Assert.InRange(counted / (Keys / Page), Page, 2000);
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task AnyRead_FindsTheKeysThatAPlainReadFinds(int seed)
    {
        const int Numbers = 6000;
        string[] prefixes = ["a/", "b/"];
        Random random = new(seed);
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(cluster.Options($"{Guid.NewGuid():N}/"));
        await host.OnLoop(async () =>
        {
            int narrowed = 0;
            foreach (string prefix in prefixes)
                await PutAsync(store, prefix, Enumerable.Range(0, Numbers / 2).Select(static i => 2 * i));
            for (int step = 0; step < 150; step++)
            {
                string changed = prefixes[random.Next(2)];
                int from = random.Next(Numbers);
                int length = random.Next(1, 400);
                KeyRange deleted = KeyRange.Between(Key(changed, from), Key(changed, from + length));
                if (random.Next(2) == 0)
                    await PutAsync(store, changed, Enumerable.Range(from, length));
                else
                    await store.CommitAsync(Transaction.Of(Operation.Delete(deleted)));

                Operation[] gets = [.. Enumerable.Range(0, random.Next(1, 4)).Select(_ => AnyGet())];
                Operation[] plain = [.. gets.Select(static get => get with { IgnoresCount = false })];
                OperationResult[] expected = (await store.CommitAsync(Transaction.Of(plain))).Results;
                OperationResult[] found = (await store.CommitAsync(Transaction.Of(gets))).Results;
                Assert.Equal(expected.Select(KeysOf), found.Select(KeysOf));
                narrowed += expected.Zip(found).Count(static pair => pair.Second.Count < pair.First.Count);
            }

            Assert.InRange(narrowed, 20, int.MaxValue);
        });

        static StoreKey[] KeysOf(OperationResult result) => [.. result.Items.Select(static item => item.Key)];

        Operation AnyGet()
        {
            string prefix = prefixes[random.Next(2)];
            StoreKey start = Key(prefix, random.Next(2) * random.Next(Numbers));
            KeyRange range = random.Next(3) switch
            {
                0 => KeyRange.From(start),
                1 => KeyRange.Between(start, Key(prefix, random.Next(Numbers))),
                _ => KeyRange.Between(start, Key(prefix, 99_999)),
            };
            bool descending = random.Next(10) == 0;
            return Operation.Get(range, SortTarget.Key, descending, random.Next(1, 300)) with { IgnoresCount = true };
        }
    }

    private static StoreKey Key(string prefix, int number) => StoreKey.FromText($"{prefix}{number:D5}");

    private static async Task PutAsync(EtcdStore store, string prefix, IEnumerable<int> numbers)
    {
        foreach (int[] chunk in numbers.Chunk(store.Limits.MaxOperations))
            await store.CommitAsync(
                Transaction.Of([.. chunk.Select(i => Operation.Put(Key(prefix, i), "v"u8.ToArray()))])
            );
    }
}
