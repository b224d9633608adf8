using Paxtor;

// A job that runs once each night, on one of the nodes of this program. If that node stops or dies during the job,
// another one repeats it. If no node is up, the job runs at the next start. In Development the node is a quorum by
// itself; see docs/deploy/cluster.md for three. A night may be as short as you like:
//
//   dotnet run --project samples/NightlyJob -- --Every 00:00:05
//
// `paxtor jobs` shows the job's history, and runs, pauses and resumes it. In code, inject IScheduledJobs.

HostApplicationBuilder builder = Host.CreateApplicationBuilder(args);
builder.AddPaxtor();
Schedule nights = builder.Configuration.GetValue<TimeSpan?>("Every") is { } span
    ? Schedule.Every(span)
    : Schedule.Cron("0 2 * * *", "Europe/Berlin");
builder.Services.AddClusterSingleton<NightlyJob>("nightly job", nights, static options =>
{
    // A night that keeps failing is given up after four attempts, on whichever nodes they ran.
    options.MaxRetries = 3;
    options.BackOff = TimeSpan.FromSeconds(10);
});
await builder.Build().RunAsync();

/// <summary>An ordinary background service. Each night has its own instance.</summary>
internal sealed class NightlyJob(SingletonTenure tenure, ILogger<NightlyJob> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(200), stoppingToken);
        log.LogInformation("The report of {Night:O} was sent with fencing token {Token}", tenure.Due, tenure.Token);
    }
}
