using FromHangfire;
using Paxtor;
using Paxtor.JobQueues;

// An application that has moved from Hangfire, and still enqueues method calls. Its former lines are in the comments.
//
//   dotnet run --project samples/FromHangfire
//   curl -X POST localhost:5120/acme/users/ada
//
// http://localhost:5120/jobs shows the queue and its recurring job.

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.Services.AddScoped<Tenant>().AddScoped<IMailer, Mailer>();

// services.AddHangfire(...).AddHangfireServer(options => options.WorkerCount = 20);
builder.AddPaxtor(static options => options.MaxQueueWorkers = 20);
builder.Services.AddJobQueue<MethodCall, MethodCallRunner>("default", static options =>
{
    options.Workers = 20;

    // RecurringJob.AddOrUpdate<Cleanup>("cleanup", x => x.Run(30), "*/10 * * * * *");
    options.AddRecurringJob("cleanup", Schedule.Cron("*/10 * * * * *"), MethodCall.Of<Cleanup>(x => x.Run(30)));
});

// A JobActivator that reads the job parameter "tenant".
builder.Services.AddScoped<IQueuedJobFilter, TenantFilter>();

WebApplication app = builder.Build();

// app.UseHangfireDashboard("/jobs");
app.MapPaxtorDashboard("/jobs");

// An IClientFilter that writes the job parameter "tenant".
app.Use(
    static (http, next) =>
    {
        PaxtorRequestContext.Set("tenant", http.GetRouteValue("tenant") as string);
        return next(http);
    }
);

app.MapPost("/{tenant}/users/{user}", static async (string user, IJobQueue<MethodCall> jobs, IMailer mailer) =>
{
    // BackgroundJob.Enqueue<IMailer>(x => x.SendAsync(new Mail(user, "Welcome"), CancellationToken.None));
    await jobs.EnqueueAsync<IMailer>(x => x.SendAsync(new Mail(user, "Welcome"), default));

    // BackgroundJob.Schedule(() => mailer.SendAsync(tips, CancellationToken.None), TimeSpan.FromSeconds(2));
    Mail tips = new(user, "Tips");
    await jobs.EnqueueAsync(() => mailer.SendAsync(tips, default), Schedule.In(TimeSpan.FromSeconds(2)));
    return Results.Accepted();
});
await app.RunAsync();

internal sealed record Mail(string To, string Subject);

internal sealed class Tenant
{
    public string? Id { get; set; }
}

internal sealed class TenantFilter(Tenant tenant) : IQueuedJobFilter
{
    public ValueTask InvokeAsync(QueuedJobContext context)
    {
        tenant.Id = PaxtorRequestContext.Get("tenant");
        return context.InvokeAsync();
    }
}

internal interface IMailer
{
    Task SendAsync(Mail mail, CancellationToken cancellationToken);
}

internal sealed class Mailer(Tenant tenant, ILogger<Mailer> log) : IMailer
{
    public async Task SendAsync(Mail mail, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(100), cancellationToken);
        log.LogInformation("Sent {Subject} to {To} of {Tenant}", mail.Subject, mail.To, tenant.Id);
    }
}

internal sealed class Cleanup(ILogger<Cleanup> log)
{
    public void Run(int days) => log.LogInformation("Deleted what is older than {Days} days", days);
}
