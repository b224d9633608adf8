using Paxtor;

namespace App._1;

/// <summary>Runs on one instance at a time. When that instance stops or dies, another one runs it.</summary>
public sealed class Worker(SingletonTenure tenure, ILogger<Worker> logger) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
        do
        {
            // Your work stands here. Pass the token along with each write, and let the database refuse a smaller one
            // than it has seen.
            logger.LogInformation("Working with fencing token {Token}", tenure.Token);
        } while (await timer.WaitForNextTickAsync(stoppingToken));
    }
}
