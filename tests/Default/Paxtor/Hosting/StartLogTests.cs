using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Sessions;

namespace Paxtor.Tests.Hosting;

/// <summary>What the start of a one-node cluster logs.</summary>
public sealed class StartLogTests
{
    private static readonly string[] Steps =
    [
        "is running as a voter",
        "bootstrapped cluster",
        "is bootstrapped",
        "The leader of term",
        "Quorum restored",
        "The quorum is available",
        "established with a TTL",
    ];

    [Fact]
    public async Task InDevelopment_ThreeLines_AndTheRestAtDebug()
    {
        using TempFolder root = new();
        TestLog log = new(LogLevel.Debug);
        using IHost host = await StartAsync(TestHost.Builder("Development", root.Path), log);
        // The host's own events have no names. A busy machine may add a warning of its disk or thread pool.
        Assert.Equal(
            ["LogVoters", "LogSurvivesPauses", "LogSingle"],
            log.Entries.Where(static e => e is { Level: LogLevel.Information, Event: not null })
                .Select(static e => e.Event)
        );
        Assert.All(Steps, step => Assert.Equal([LogLevel.Debug], LevelsOf(log, step)));

        // What happens later is news.
        SessionManager sessions = host.Services.GetRequiredService<PaxtorNode>().LockService!.Sessions;
        sessions.Lose(sessions.Valid!);
        await Wait.UntilAsync(() => log.CountOf("established with a TTL") == 2);
        Assert.Equal([LogLevel.Debug, LogLevel.Information], LevelsOf(log, "established with a TTL"));
        await host.StopAsync();
    }

    [Fact]
    public async Task InProduction_EveryStep()
    {
        TestLog log = new();
        using IHost host = await StartAsync(TestHost.Builder(TestHost.InMemory()), log);
        Assert.All(Steps, step => Assert.Equal([LogLevel.Information], LevelsOf(log, step)));
        await host.StopAsync();
    }

    private static LogLevel[] LevelsOf(TestLog log, string text) =>
        [.. log.Entries.Where(e => e.Line.Contains(text, StringComparison.Ordinal)).Select(static e => e.Level)];

    private static async Task<IHost> StartAsync(HostApplicationBuilder builder, TestLog log)
    {
        builder.AddPaxtor(static o => o.Patient()).Services.AddSingleton(log);
        IHost host = builder.Build();
        await host.StartAsync();
        await log.UntilAsync("established with a TTL");
        return host;
    }
}
