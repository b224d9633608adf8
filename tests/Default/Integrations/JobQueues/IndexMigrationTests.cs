using Paxtor.Coordination;
using Paxtor.Store;

namespace Paxtor.JobQueues.Tests;

/// <summary>A queue without the marker gets its indexes of recurring and failing jobs from its records, once.</summary>
public sealed class IndexMigrationTests : QueueCluster
{
    private static readonly Schedule Yearly = Schedule.Cron("0 0 1 1 *");

    /// <summary>They lie on different pages of the records.</summary>
    private static readonly string[] Recurring = ["0 first", "1200 failing", "1200 mended", "last"];

    private QueueKeys Keys => new(Name);

    [Theory]
    [InlineData("status")]
    [InlineData("recurring")]
    [InlineData("failing")]
    public async Task QueueWithoutWorkers_IsMigratedByItsFirstReader(string read)
    {
        await StoreUnmigratedAsync();

        if (read == "status")
            Assert.Equal(1, (await InfoAsync()).Failing);
        else if (read == "failing")
            Assert.Equal("1200 failing", (await Queues.ListFailingJobsAsync(Name).SingleAsync()).Id);
        else
            Assert.Equal(Recurring, await ListRecurringAsync(Client));
        await AssertMigratedAsync();
    }

    [Fact]
    public async Task Worker_MigratesItsQueue_WithoutAReader()
    {
        await StoreUnmigratedAsync();
        await StartAsync();

        await Wait.ForAsync(MarkerAsync, IndexMigration.IsDone);
        await AssertMigratedAsync();
    }

    [Fact]
    public async Task InterruptedMigration_IsContinuedByAnotherNode()
    {
        await StoreUnmigratedAsync();
        await using (PaxtorNode first = await Cluster.StartNodeAsync("first", static o => o.Patient()))
            Assert.True(await StepAsync(first));
        Assert.False(IndexMigration.IsDone(await MarkerAsync()));
        Assert.Equal(["0 first", "deleted"], await IdsAsync(Keys.Recurring));

        Assert.True(await StepAsync(Client));
        Assert.True(await StepAsync(Client));
        await AssertMigratedAsync();
    }

    [Fact]
    public async Task SeveralNodes_MigrateAtOnce_WhileJobsChange()
    {
        await StoreUnmigratedAsync();
        PaxtorNode other = await Cluster.StartNodeAsync("other", static o => o.Patient());

        Task<string[][]> lists = Task.WhenAll(ListRecurringAsync(Client), ListRecurringAsync(other));
        do
        {
            foreach (string id in Recurring)
                await ChangeAsync(id, static job => job! with { Order = job.Order + 1 });
        } while (!lists.IsCompleted);

        Assert.All(await lists, static list => Assert.Equal(Recurring, list));
        await AssertMigratedAsync();
    }

    [Theory]
    [InlineData("enqueue")]
    [InlineData("pause")]
    [InlineData("worker")]
    public async Task NewQueue_IsCreatedWithItsMarker(string creator)
    {
        await (
            creator switch
            {
                "enqueue" => AddAsync("a"),
                "pause" => Queues.PauseAsync(Name),
                _ => StartAsync(),
            }
        );

        KeyValue? queue = await Wait.ForAsync(() => GetAsync(Keys.Queue), static record => record is not null);
        KeyValue? marker = await MarkerAsync();
        Assert.True(IndexMigration.IsDone(marker));
        Assert.Equal(queue!.CreateRevision, marker!.ModRevision);
    }

    [Fact]
    public async Task ReadingAQueueThatDoesNotExist_WritesNothing()
    {
        Assert.Null(await Queues.GetAsync(Name));
        Assert.Empty(await ListRecurringAsync(Client));
        Assert.Null(await MarkerAsync());
    }

    private async Task AssertMigratedAsync()
    {
        Assert.True(IndexMigration.IsDone(await MarkerAsync()));
        Assert.Equal(Recurring, await IdsAsync(Keys.Recurring));
        Assert.Equal(["1200 failing"], await IdsAsync(Keys.Failing));
        Assert.False(await StepAsync(Client));
    }

    /// <summary>Stores three pages of jobs, whose indexes lack the right entries and have stale ones.</summary>
    private async Task StoreUnmigratedAsync()
    {
        StoredJob waiting = new()
        {
            Id = "",
            Stage = JobStage.Scheduled,
            At = StoredTime.Write(Noon + (1000 * Hour)),
        };
        StoredJob[] jobs =
        [
            .. Enumerable.Range(0, 2_100).Select(i => waiting with { Id = $"{i:D4}" }),
            .. Recurring.Select(id =>
                waiting with
                {
                    Id = id,
                    Recurrence = Yearly,
                    Error = id == "1200 failing" ? "broken" : "",
                }
            ),
        ];
        await Task.WhenAll(jobs.Select(job => ChangeAsync(job.Id, _ => job)));
        await CommitAsync(
            Operation.Delete(Keys.Migrated),
            Operation.Delete(KeyRange.Prefix(Keys.Recurring)),
            Operation.Delete(KeyRange.Prefix(Keys.Failing))
        );
        await CommitAsync(
            Entry(Keys.Recurring, "0007"),
            Entry(Keys.Recurring, "deleted"),
            Entry(Keys.Failing, "1200 mended")
        );

        static Operation Entry(StoreKey index, string id) =>
            Operation.Put(index.Append(id), StoreKey.FromText(id).Memory);
    }

    private async Task<string[]> ListRecurringAsync(PaxtorNode node)
    {
        JobPage page = await new JobSearch(node, Name).ListRecurringAsync(null, 50, default);
        return [.. page.Jobs.Select(static job => job.Id)];
    }

    private Task<bool> StepAsync(PaxtorNode node) =>
        NodeQueues.Of(node).ReadAsync(Name, static queue => new IndexMigration(queue).StepAsync(), default);

    private Task<bool> ChangeAsync(string id, Func<StoredJob?, StoredJob> change) =>
        NodeQueues.Of(Client).ChangeAsync(Name, c => c.ChangeAsync(id, (job, _) => change(job), default), default);

    private Task<KeyValue?> MarkerAsync() => GetAsync(Keys.Migrated);

    private async Task<KeyValue?> GetAsync(StoreKey key) => (await CommitAsync(Operation.Get(key))).Results[0].First;

    private async Task<string[]> IdsAsync(StoreKey index) =>
        [.. (await CommitAsync(Operation.Get(KeyRange.Prefix(index)))).Results[0].Items.Select(QueueKeys.IdOf)];

    private Task<TransactionResult> CommitAsync(params Operation[] operations) =>
        NodeQueues.Of(Client).ReadAsync(Name, queue => queue.Store.CommitAsync(Transaction.Of(operations)), default);
}
