using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Testing;
using Paxtor.Tests.Hosting;

namespace Paxtor.Tests.Lifetime;

/// <summary>How a node tells of an actor's handler that does not return.</summary>
public sealed class SlowHandlerTests : IAsyncLifetime
{
    private const string Warning = "has not returned for over";

    private readonly TestCluster cluster = new();
    private readonly Desk desk = new();
    private readonly string name = $"n{Guid.NewGuid():N}@test";
    private IHost host = null!;

    private PaxtorNode Node => host.Services.GetRequiredService<PaxtorNode>();

    private TestLog Log => host.Services.GetRequiredService<TestLog>();

    private IClerk Clerk => Node.Names.Get<IClerk>("ada", new CallOptions { Timeout = Timeout.InfiniteTimeSpan });

    public ValueTask InitializeAsync() => default;

    public async ValueTask DisposeAsync()
    {
        desk.Finish();
        await ((IAsyncDisposable)host).DisposeAsync();
        await cluster.DisposeAsync();
    }

    [Theory]
    [InlineData(Handler.Call, false, "WorkAsync")]
    [InlineData(Handler.Call, true, "WorkAsync")]
    [InlineData(Handler.OneWay, false, "PostAsync")]
    [InlineData(Handler.Reminder, false, "OnReminderAsync")]
    [InlineData(Handler.Timer, true, "a timer")]
    [InlineData(Handler.Down, false, "OnDownAsync")]
    public async Task Handler_IsInTheLogOnce_AndInTheMetricAndTheSession_UntilItReturns(
        Handler handler,
        bool interleaves,
        string method
    )
    {
        await StartAsync(s => _ = interleaves ? s.AddProcess<InterleavedClerk>() : s.AddProcess<Clerk>());
        Task call = Clerk.BeginAsync(handler);
        await desk.TurnAsync(1);

        await AdvanceUntilAsync(async () => (await ReadSessionsAsync()).Length > 0);
        await LookTwiceAsync();

        await Log.UntilAsync(Warning);
        string warning = Assert.Single(Log.Lines, static line => line.Contains(Warning, StringComparison.Ordinal));
        Assert.Matches($"""actor \("clerk", "ada"\) .* over [3-9]\d s: .*{method}""", warning);
        Assert.EndsWith(method, Assert.Single(await ReadSessionsAsync()).Name, StringComparison.Ordinal);
        (double age, string[] tags) = Assert.Single(Measure());
        Assert.True(age >= 30);
        Assert.Contains("clerk", tags);
        Assert.Contains(tags, tag => tag.EndsWith(method, StringComparison.Ordinal));

        desk.Finish();
        await call;
        await AdvanceUntilAsync(async () => (await ReadSessionsAsync()).Length == 0);
        Assert.Empty(Measure());
    }

    [Fact]
    public async Task MethodThatBlocksItsThread_IsReportedToo()
    {
        using ManualResetEventSlim released = new();
        desk.Work = _ => Task.FromResult(released.Wait(Wait.Limit, CancellationToken.None));
        await StartAsync(static s => s.AddProcess<Clerk>());
        Task call = Clerk.WorkAsync().AsTask();
        await desk.TurnAsync(1);

        await AdvanceUntilAsync(() => Task.FromResult(Log.Has(Warning)));

        released.Set();
        await call;
    }

    /// <summary>Each look finds a call, and the object of a call is reused.</summary>
    [Fact]
    public async Task BusyActor_WhoseMethodsReturn_IsNotReported()
    {
        await StartAsync(static s => s.AddProcess<Clerk>());
        for (int i = 1; i <= 6; i++)
        {
            TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
            desk.Work = _ => done.Task;
            Task call = Clerk.WorkAsync().AsTask();
            await desk.TurnAsync(i);
            await LookAsync();
            done.SetResult();
            await call;
        }

        Assert.Empty(Measure());
        Assert.False(Log.Has(Warning), Log.ToString());
    }

    private async Task StartAsync(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = TestHost.Builder().AddPaxtor(static o => o.Patient());
        add(builder.Services.AddTestCluster(cluster, name).AddSingleton(desk));
        host = builder.Build();
        await host.StartAsync();
    }

    private Task AdvanceUntilAsync(Func<Task<bool>> condition) =>
        Wait.UntilAsync(async () =>
        {
            await LookAsync();
            return await condition();
        });

    private async Task LookTwiceAsync()
    {
        await LookAsync();
        await LookAsync();
    }

    /// <summary>Each look makes a new list, even if it is empty.</summary>
    private async Task LookAsync()
    {
        SlowHandler[] before = [new("", new SlowMethod(0, "", default))];
        Node.ProcessRuntime.SlowHandlers = before;
        await cluster.AdvanceAsync(SlowHandlerWatch.Interval * 1.2);
        await Wait.UntilAsync(() => !ReferenceEquals(Node.ProcessRuntime.SlowHandlers, before));
    }

    private async Task<SlowMethod[]> ReadSessionsAsync() =>
        [.. (await ClusterUsers.ReadSlowMethodsAsync(Node, default)).SelectMany(static methods => methods)];

    private List<(double Age, string[] Tags)> Measure()
    {
        List<(double, string[])> measured = [];
        using MeterListener listener = new();
        listener.InstrumentPublished = static (instrument, self) =>
        {
            if (instrument.Name == "paxtor.process.slow_method.age")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(
            (_, age, tags, _) =>
            {
                string[] values = [.. tags.ToArray().Select(static tag => $"{tag.Value}")];
                if (values.Contains(name))
                    measured.Add((age, values));
            }
        );
        listener.Start();
        listener.RecordObservableInstruments();
        return measured;
    }
}
