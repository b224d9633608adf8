using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.JobQueues.Tests;

/// <summary>A service that a handler lacks is found when the host starts.</summary>
public sealed class HandlerServicesTests : QueueCluster
{
    private static readonly Dictionary<string, Action<IServiceCollection>> Correct = new()
    {
        ["registered"] = static s => s.AddScoped<Smtp>(static _ => throw new InvalidOperationException()),
        ["factory"] = static s => s.AddScoped<Mailer>(static _ => throw new InvalidOperationException()),
        ["no work"] = static s => s.Configure<PaxtorOptions>(static o => o.TakesWork = false),
        ["no workers"] = static s => s.Configure<JobQueueOptions>("mail", static o => o.Workers = 0),
    };

    public static TheoryData<string> CorrectNames => [.. Correct.Keys];

    [Fact]
    public async Task MissingService_StopsTheStart_WithItsRemedy()
    {
        var error = await Assert.ThrowsAsync<PaxtorConfigurationException>(() => StartAsync(add: AddMail));
        Assert.Matches(
            "^The constructor parameter 'smtp' of the job handler .*Mailer.*AddSingleton<Smtp>",
            error.Message
        );
        Assert.Equal(2, error.Message.Split(Environment.NewLine).Length);
    }

    [Theory]
    [MemberData(nameof(CorrectNames))]
    public async Task HandlerThatCanBeCreated_OrNeverRuns_IsNeitherRefusedNorCreated(string name)
    {
        IHost host = await StartAsync(add: services =>
        {
            AddMail(services);
            Correct[name](services);
        });
        Assert.True(
            host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.IsCancellationRequested
        );
    }

    private static void AddMail(IServiceCollection services) =>
        services.AddKeyedSingleton<Smtp>("backup").AddJobQueue<string, Mailer>("mail");

    public sealed class Smtp;

#pragma warning disable CS9113 // Only the parameters matter.
    public sealed class Mailer(
        Smtp smtp,
        [FromKeyedServices("backup")] Smtp backup,
        ILogger<Mailer> log,
        IEnumerable<Uri> none,
        Uri? optional = null
    ) : IJobHandler<string>
#pragma warning restore CS9113
    {
        public Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
