using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using Paxtor.JobQueues;

namespace Paxtor.Dashboard.Tests.JobQueues;

/// <summary>An application that uses nothing but job queues. A job is the error that it throws, if any.</summary>
internal static class Office
{
    public static Task<Shop> StartAsync(params string[] queues) => Shop.StartAsync(Site.Map, services =>
        {
            // Only webhooks are retried.
            foreach (string queue in queues)
                services.AddJobQueue<string, Clerk>(queue, o => o.MaxRetries = queue == "webhooks" ? 1 : 0);
        });

    public static Task<EnqueueResult> EnqueueAsync(
        this Shop shop,
        string queue,
        string error,
        EnqueueOptions? options = null
    ) => shop.Web.GetJobQueue<string>(queue).EnqueueAsync(error, options);

    public static Task UntilFailedAsync(this Shop shop, string queue, int jobs) =>
        Wait.UntilAsync(async () => (await shop.Web.GetJobQueues().GetAsync(queue))?.Failed == jobs);

    public static ILocator Link(this IPage page, string name) =>
        page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    internal sealed class Clerk : IJobHandler<string>
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) =>
            job.Length == 0 ? Task.CompletedTask : throw new IOException(job);
    }
}
