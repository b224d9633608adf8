using Paxtor;
using Paxtor.JobQueues;

// Exports in a job queue: at most three at a time for each tenant, on whichever instances have a free worker.
//
//   dotnet run --project samples/Exports
//   curl -X POST localhost:5110/acme/exports/csv                     # any other format fails, and is retried
//   curl -X PUT 'localhost:5110/acme/schedule?cron=*/10+*+*+*+*+*'   # every ten seconds
//   curl -X DELETE localhost:5110/acme/schedule
//
// http://localhost:5110/paxtor shows the queue. Kill the program during an export, and its next start repeats it.

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddPaxtor();
builder.Services.AddJobQueue<Export, Exporter>("exports", static options =>
{
    options.LimitPerKey = 3;
    options.MaxRetries = 2;
    options.RunTimeout = TimeSpan.FromMinutes(10);
});

WebApplication app = builder.Build();
app.MapPaxtorDashboard("/paxtor");
app.MapPost("/{tenant}/exports/{format}", static (string tenant, string format, IJobQueue<Export> queue) =>
    queue.EnqueueAsync(new Export(tenant, format), new() { Key = tenant })
);
app.MapPut("/{tenant}/schedule", static (string tenant, string cron, IJobQueue<Export> queue) => queue.EnqueueAsync(
        new Export(tenant, "csv"),
        new()
        {
            Id = $"schedule/{tenant}",
            Key = tenant,
            Schedule = Schedule.Cron(cron),
            Replace = true,
        }
    ));
app.MapDelete("/{tenant}/schedule", static (string tenant, IJobQueues queues) =>
    queues.DeleteAsync("exports", $"schedule/{tenant}")
);
await app.RunAsync();

internal sealed record Export(string Tenant, string Format);

/// <summary>Each attempt has its own instance and service scope, so it could also take a <c>DbContext</c>.</summary>
internal sealed class Exporter(ILogger<Exporter> log) : IJobHandler<Export>
{
    public async Task RunAsync(Export job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        if (job.Format != "csv")
            throw new NotSupportedException($"There is no exporter for '{job.Format}'.");
        await Task.Delay(TimeSpan.FromSeconds(2), cancellationToken);
        log.LogInformation("Exported {Tenant} in attempt {Attempt}", job.Tenant, attempt.Number);
    }
}
