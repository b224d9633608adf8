using Paxtor.AspNetCore.Dashboard;
using Paxtor.JobQueues;
using Paxtor.Testing;

namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>The pages of a list, one after the other, have each job of all queues once.</summary>
public sealed class QueuedJobListTests : IAsyncLifetime
{
    private readonly TestCluster cluster = new();
    private PaxtorNode node = null!;

    public async ValueTask InitializeAsync() => node = await cluster.StartNodeAsync("web", static o => o.Patient());

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    [Theory]
    [InlineData("recurring")]
    [InlineData("failing")]
    [InlineData("scheduled")]
    public async Task Pages_EndWithinAndBetweenQueues(string state)
    {
        List<string> expected = [];
        foreach ((string queue, int jobs) in ((string, int)[])[("a", 50), ("a-b", 30), ("b", 75), ("c", 1)])
        {
            string[] ids = [.. Enumerable.Range(100, jobs).Select(static i => $"tenant/{i}")];
            await Task.WhenAll(ids.Select(id => AddFailingAsync(queue, id)));
            expected.AddRange(ids.Select(id => $"{queue} {id}"));
        }

        List<string[]> pages = await ReadAllAsync(new QueuedJobList(node, "", state, ""));
        Assert.Equal([50, 50, 50, 6], pages.Select(static page => page.Length));
        Assert.Equal(expected, pages.SelectMany(static page => page).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Search_FindsIdsFirst_ThenKeys()
    {
        await AddAsync("a", new() { Id = "1", Key = "x/y" });
        await AddAsync("a", new() { Id = "2", Key = "x/yz" });
        await AddAsync("b", new() { Id = "x/y", Key = "x/y" });
        await AddAsync("c", new() { Id = "x/y" });
        Assert.Equal(
            [
                ["b x/y", "c x/y", "a 1"],
            ],
            await ReadAllAsync(new QueuedJobList(node, "", "", "x/y"))
        );
        Assert.Equal(
            [
                ["a 1"],
            ],
            await ReadAllAsync(new QueuedJobList(node, "a", "", "x/y"))
        );
    }

    [Theory]
    [InlineData("failed", "x", "", "either 'state' or 'search'")]
    [InlineData("lost", "", "", "The state must be")]
    [InlineData("failed", "", "a", "first page")]
    [InlineData("failing", "", "a/-1", "first page")]
    public async Task BadRequest_SaysWhatIsWrong(string state, string search, string after, string message)
    {
        QueuedJobList list = new(node, "a", state, search);
        ArgumentException error = await Assert.ThrowsAsync<ArgumentException>(() => list.ReadAsync(after, default));
        Assert.Contains(message, error.Message);
    }

    private static async Task<List<string[]>> ReadAllAsync(QueuedJobList list)
    {
        List<string[]> pages = [];
        for (string? after = ""; after is not null; )
        {
            JobRowPage page = await list.ReadAsync(after, default);
            pages.Add([.. page.Jobs.Select(static job => $"{job.Queue} {job.Id}")]);
            after = page.Next;
        }

        return pages;
    }

    private Task<EnqueueResult> AddAsync(string queue, EnqueueOptions options) =>
        node.GetJobQueue<int>(queue).EnqueueAsync(1, options);

    private async Task AddFailingAsync(string queue, string id)
    {
        await AddAsync(queue, new() { Id = id, Schedule = Schedule.Every(TimeSpan.FromDays(99.5)) });
        await NodeQueues
            .Of(node)
            .ChangeAsync(
                queue,
                client => client.ChangeAsync(id, static (job, _) => job! with { Error = "broken" }, default),
                default
            );
    }
}
