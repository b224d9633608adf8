using Paxtor.Coordination;
using Paxtor.Tests.Conformance;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Store;

/// <summary>Lock requests that are sent together must end as they do one at a time.</summary>
[Collection(nameof(StoreServer))]
public sealed class LockRunTests(PostgreSqlServer server) : StoreConformance
{
    private static readonly StoreKey Fence = StoreKey.FromText("paxtor/sessions/one");
    private static readonly LeaseId Lease = new(7);

    protected override ValueTask<StoreHarness> StartAsync() => PostgreSqlHarness.StartAsync(server);

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Requests_InOneBatch_HaveTheResultsAndEventsOfSingleOnes(int seed)
    {
        List<string> single = await RunAsync(seed, together: false);
        Assert.Equal(single, await RunAsync(seed, together: true));
        Assert.Contains(single, static s => s.StartsWith("False", StringComparison.Ordinal));
        Assert.Contains(nameof(LeaseNotFoundException), single);
    }

    private static Transaction Enter(StoreKey queue, StoreKey entry, long fence, LeaseId lease) =>
        new(
            [Compare.ModIs(Fence, fence), Compare.CreateIs(entry, 0)],
            [
                Operation.Get(KeyRange.Prefix(queue), SortTarget.CreateRevision, descending: true, limit: 1) with
                {
                    IgnoresCount = true,
                },
                Operation.Put(entry, entry.Memory[^4..], lease),
            ],
            [Operation.Get(Fence)]
        );

    private async Task<List<string>> RunAsync(int seed, bool together)
    {
        List<string> story = [];
        await OnLoop(async () =>
        {
            await Store.GrantLeaseAsync(Lease, Lasting);
            long start = (await Store.CommitAsync(Transaction.Of(Operation.Put(Fence, Bytes("v"), Lease)))).Revision;
            WatchRecorder watch = Watch(KeyRange.Prefix(WellKnownKeys.Locks), start + 1);
            Random random = new(seed);
            List<(StoreKey Queue, StoreKey Entry)> entered = [];
            for (int round = 0; round < 20; round++)
            {
                List<Task<string>> sent = [];
                foreach (Transaction transaction in Round(random, round, entered, start))
                {
                    sent.Add(Describe(Store.CommitAsync(transaction)));
                    if (!together)
                        await sent[^1];
                }

                foreach (Task<string> outcome in sent)
                    story.Add(await outcome);
            }

            await Store.RevokeLeaseAsync(Lease);
            long end = await Revision();
            await watch.Until(() => watch.NotifiedRevision >= end, Wait.Limit);
            story.AddRange(watch.Events.Select(e => $"{e.Kind} {Item(e.Item)}"));

            string Item(KeyValue i) =>
                $"{i.Key} {Text(i.Value)} {Math.Max(0, i.CreateRevision - start)} {i.ModRevision - start} {i.Version} {i.Lease}";

            async Task<string> Describe(ValueTask<TransactionResult> commit)
            {
                try
                {
                    TransactionResult result = await commit;
                    return $"{result.Succeeded} {result.Revision - start} "
                        + string.Join(
                            ';',
                            result.Results.Select(r => $"{r.Kind} {r.Count} {string.Concat(r.Items.Select(Item))}")
                        );
                }
                catch (LeaseNotFoundException)
                {
                    return nameof(LeaseNotFoundException);
                }
            }
        });
        return story;
    }

    /// <summary>Enters queues and leaves them. Some rounds have one flaw, for which the server refuses the run.</summary>
    private static IEnumerable<Transaction> Round(
        Random random,
        int round,
        List<(StoreKey Queue, StoreKey Entry)> entered,
        long fence
    )
    {
        int flaw = round % 8;
        for (int i = 0; i < 8; i++)
        {
            StoreKey queue = WellKnownKeys.Locks.Append($"{random.Next(12):00}.");
            (queue, StoreKey entry) =
                flaw == 1 && i == 4
                    ? entered[random.Next(entered.Count)]
                    : (queue, queue.Append($"{round:00000000}{i:00000000}"));
            if (flaw is not (3 or 5) && !entered.Contains((queue, entry)))
                entered.Add((queue, entry));
            yield return Enter(queue, entry, flaw == 3 ? fence + 1 : fence, flaw == 5 ? new LeaseId(8) : Lease);
        }

        for (int i = 0; i < 5 && entered.Count > 3; i++)
        {
            (StoreKey Queue, StoreKey Entry) leaves = entered[random.Next(entered.Count)];
            entered.Remove(leaves);
            yield return Transaction.Of(
                Operation.Delete(flaw == 7 && i == 2 ? leaves.Entry.Append("?") : leaves.Entry)
            );
        }
    }
}
