using Microsoft.Playwright;
using Paxtor.Coordination;
using Paxtor.JobQueues;

namespace Paxtor.Dashboard.Tests.JobQueues;

/// <summary>
/// Writes the picture of a queue in the documentation. Runs only when it is asked for:
/// <c>./test.sh Dashboard -explicit only -class '*QueueScreenshot'</c>.
/// </summary>
[Collection(nameof(Site))]
public sealed class QueueScreenshot(Site site)
{
    [Fact(Explicit = true)]
    public async Task Write()
    {
        await using Shop shop = await Office.StartAsync("mail");
        await AddWeekAsync(shop, "mail", perMinute: 40);
        string[] errors = ["The mailbox is full.", "No such recipient.", "The server refused the connection."];
        for (int i = 0; i < errors.Length; i++)
        {
            await shop.EnqueueAsync("mail", errors[i], new() { Id = $"invoice-{4711 + i}", Key = $"tenant-{7 + i}" });
            await shop.UntilFailedAsync("mail", i + 1);
        }

        string file = Path.Combine(Tree.Root, "docs", "images", "dashboard-queue.png");
        await site.VisitAsync(
            "queues?queue=mail&state=failed",
            async page =>
            {
                await Assertions.Expect(page.Locator(".history b.bad")).ToHaveTextAsync("6");
                await Assertions.Expect(page.GetByRole(AriaRole.Rowheader)).ToHaveCountAsync(3);
                await Assertions.Expect(page.Link("3 failed")).ToBeVisibleAsync();
                await page.ScreenshotAsync(new() { Path = file });
                Assert.InRange(new FileInfo(file).Length, 1_000, 150_000);
            },
            look: new Look(1080, 720),
            shop: shop
        );
    }

    /// <summary>Stores the history of a week with busy afternoons, and an outage of some minutes each night.</summary>
    internal static async Task AddWeekAsync(Shop shop, string queue, int perMinute)
    {
        Random random = new(1);
        QueueHistory history = new();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        for (DateTimeOffset time = now.AddDays(-7); time < now; time = time.AddMinutes(1))
        {
            double load = 1.1 + Math.Sin((time.TimeOfDay.TotalHours - 8) * Math.PI / 12);
            bool isOutage = time is { Hour: 3, Minute: 0 };
            AttemptCounts counts = new(
                Completed: (long)(perMinute * load * random.NextDouble()),
                Retried: isOutage ? 25 : random.Next(21) / 20,
                GivenUp: isOutage ? 3 : 0
            );
            history.Add(counts, time.ToUnixTimeMilliseconds());
        }

        Transaction put = Transaction.Of(Operation.Put(new QueueKeys(queue).History, history.Encode()));
        await NodeQueues.Of(shop.Web).ReadAsync(queue, store => store.Store.CommitAsync(put), default);
    }
}
