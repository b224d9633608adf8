using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>A worker whose host lacks the master's time zone would compute other local times.</summary>
public sealed class LocalTimeZoneTests
{
    [Fact]
    public async Task Worker_ThatLacksTheZone_DoesNotStart()
    {
        PoolOptions options = new();
        JoinCredentials credentials = new()
        {
            Pool = "zone",
            Network = "zone",
            Master = "master@localhost",
            Endpoint = "localhost:1",
            Secret = "",
            IsLoopbackOnly = true,
            LifelinePort = 1,
            Limits = new()
            {
                Program = ProgramSettings.OfThisProcess(options.Environment) with
                {
                    TimeZone = new LocalTimeZone("Mars/Olympus", "03:00:00 04:00:00"),
                },
            },
        };
        (_, PoolStartFailure? failure) = await new WorkerStarter(options).StartAsync(
            WorkerLocation.Of([new PoolHost("localhost")], "zone", "localhost").Single(),
            credentials,
            new TaskCompletionSource().Task,
            CancellationToken.None
        );
        Assert.Contains(
            "time zone, Mars/Olympus. Install the package tzdata",
            failure!.Reason,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void ZoneWithoutAName_WhoseOffsetsTheHostHas_LeavesTheHostsZone()
    {
        LocalTimeZone own = LocalTimeZone.OfThisProcess();
        (own with { Id = "Local" }).Adopt();
        Assert.Equal(own, LocalTimeZone.OfThisProcess());
        Assert.NotEqual("Local", Environment.GetEnvironmentVariable("TZ"));
    }

    [Fact]
    public void Zone_ThatTheOptionsName_IsLeftToWorkers()
    {
        PoolOptions options = new() { Environment = new Dictionary<string, string> { ["TZ"] = "UTC" } };
        Assert.Null(ProgramSettings.OfThisProcess(options.Environment).TimeZone);
    }
}
