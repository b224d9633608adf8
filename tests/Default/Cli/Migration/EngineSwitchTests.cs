using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Coordination;
using Paxtor.Node;
using Paxtor.Workers;

namespace Paxtor.Cli.Tests.Migration;

/// <summary>An application moves to another engine and back, as in docs/deploy/switch-engines.md.</summary>
[Trait("Run", "Full")]
public sealed class EngineSwitchTests : IDisposable
{
    private static readonly StateAddress Ada = new(LockKey.From(("jar.v1", "ada")), IsSingleton: false);
    private static readonly StateAddress Bob = new(LockKey.From(("jar.v1", "bob")), IsSingleton: false);

    private readonly TempFolder folder = new();
    private readonly Channel<int> starts = Channel.CreateUnbounded<int>();
    private long token;

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData(EngineKind.Quorum, EngineKind.Postgres)]
    [InlineData(EngineKind.Quorum, EngineKind.Etcd, Traits = ["Run", "Long"])]
    [InlineData(EngineKind.Postgres, EngineKind.Etcd, Traits = ["Run", "Long"])]
    public async Task Application_KeepsEverything_ThereAndBack(EngineKind first, EngineKind second)
    {
        await using AnyEngine home = await AnyEngine.StartAsync(first);
        await using AnyEngine away = await AnyEngine.StartAsync(second);
        await RunAsync(home, tenure: 1, async node =>
        {
            await node.Names.Get<IJar>("ada").AddAsync(5);
            await node.Names.Get<IJar>("ada").PlanAsync();
            await node.Names.Get<IJar>("bob").AddAsync(1);
            await node.Names.Permanent.WhereIsAsync("keeper", ProcessSpec.For<Jar>());
            await Wait.UntilAsync(async () => (await node.Jobs.ListAsync()).Count == 1);
            await node.Jobs.RunNowAsync("report");
            await Wait.UntilAsync(async () =>
                (await node.Jobs.GetAsync("report")).Runs is [{ Outcome: ScheduledJobOutcome.Succeeded }]
            );
            await node.Jobs.PauseAsync("report");
            await ExpectAsync(75, "is in use by app@127.0.0.1. Stop", ["export", folder["early"], .. home.Arguments]);
        });

        await MoveAsync(home, away, "there");
        await RunAsync(away, tenure: 2, node => CheckAsync(node, coins: 6));
        await ChangeAsync(away, static node => node.Admin.States.DeleteAsync(Bob));

        await MoveAsync(away, home, "back", "--replace");
        await RunAsync(home, tenure: 3, async node =>
        {
            await CheckAsync(node, coins: 7);
            Assert.Null(await node.Admin.States.FindAsync(Bob));
        });
    }

    [Fact]
    public async Task Export_OfAMistypedEtcdCluster_Warns()
    {
        await using AnyEngine etcd = await AnyEngine.StartAsync(EngineKind.Etcd);
        (int code, _, string errors) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            ["migrate", "export", folder["none"], "--cluster", "paxtro", .. etcd.Arguments]
        );
        Assert.True(code == 0 && errors.Contains("has no data", StringComparison.Ordinal), errors);
    }

    private static async Task CheckAsync(PaxtorNode node, int coins)
    {
        // Nobody calls either actor.
        await Wait.UntilAsync(() => node.Names.IsAliveAsync("keeper"));
        await Wait.UntilAsync(async () =>
            await node.Names.GetRemindersAsync<IJar>("ada") is [var next] && next.Due > TimeProvider.System.GetUtcNow()
        );
        Assert.Equal(coins, await node.Names.Get<IJar>("ada").AddAsync(0));
        ScheduledJobInfo job = await node.Jobs.GetAsync("report");
        Assert.Equal((true, ScheduledJobOutcome.Succeeded), (job.IsPaused, Assert.Single(job.Runs).Outcome));
    }

    private async Task MoveAsync(AnyEngine from, AnyEngine to, string file, params string[] options)
    {
        // Ada's reminder comes due while the application is down.
        long due = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        await ChangeAsync(from, node =>
            node.Admin.States.ChangeAsync(Ada, r => r! with { Reminders = [r.Reminders[0] with { DueMs = due }] })
        );
        await ExpectAsync(
            0,
            "with reminders: 1; permanent: 1. Singletons",
            ["export", folder[file], .. from.Arguments]
        );
        await ExpectAsync(0, "Imported ", ["import", folder[file], .. options, .. to.Arguments]);
    }

    private async Task RunAsync(AnyEngine engine, int tenure, Func<PaxtorNode, Task> act)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddPaxtor(options => engine.Configure(options, "app").Listen = "127.0.0.1:0");
        builder.Services.AddSingleton(starts).AddProcess<Jar>();
        builder.Services.AddClusterSingleton<Starter>("starter");
        builder.Services.AddClusterSingleton<Report>("report", Schedule.Every(TimeSpan.FromDays(30)));
        using IHost host = builder.Build();
        await host.StartAsync();
        PaxtorNode node = host.Services.GetRequiredService<PaxtorNode>();
        Assert.Equal(tenure, await starts.Reader.ReadAsync().AsTask().WaitAsync(Wait.Limit));
        await using (LockHandle held = await node.Locks.AcquireAsync("fenced").WaitAsync(Wait.Limit))
        {
            // PostgreSQL's tokens begin at about 2^48. After a move from there, they must not leap by that much again.
            Assert.InRange(
                held.Token,
                token + 1,
                tenure == 1 || (tenure == 2 && engine.Arguments.Contains("postgres"))
                    ? 1L << 53
                    : token + (4 * WellKnownKeys.TokenBaseStep)
            );
            token = held.Token;
        }

        await act(node).WaitAsync(Wait.Limit);
        await host.StopAsync();
    }

    private static async Task ChangeAsync(AnyEngine engine, Func<PaxtorNode, Task<Pid?>> change)
    {
        await using PaxtorNode node = await PaxtorNode.StartAsync(engine.ClientOptions("operator"));
        Assert.Null(await change(node));
    }

    private static async Task ExpectAsync(int exitCode, string says, string[] arguments)
    {
        (int code, string output, string errors) = await ChildProcess.RunAsync("Paxtor.Cli", ["migrate", .. arguments]);
        Assert.True(code == exitCode, $"migrate {arguments[0]} exits with {code}: {errors}");
        Assert.Contains(says, code == 0 ? output : errors, StringComparison.Ordinal);
    }

    private sealed class Starter(DurableState<Starts> state, Channel<int> starts) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await state.SaveAsync(new Starts((state.Value?.Count ?? 0) + 1));
            await starts.Writer.WriteAsync(state.Value!.Count, stoppingToken);
        }
    }

    private sealed class Report : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.CompletedTask;
    }

    private sealed record Starts(int Count);
}
