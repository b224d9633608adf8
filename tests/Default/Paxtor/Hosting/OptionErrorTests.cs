using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Paxtor.Hosting;
using Paxtor.Tests.Lifetime;

namespace Paxtor.Tests.Hosting;

/// <summary>An application has dozens of registrations, so an error in the options of one must name it.</summary>
public sealed class OptionErrorTests
{
    [Theory]
    [InlineData(false, null, null, 1, 30)]
    [InlineData(true, null, null, 5, 3600)]
    [InlineData(true, 7200, null, 7200, 7200)]
    [InlineData(true, null, 2, 2, 2)]
    [InlineData(true, null, 3600, 5, 3600)]
    public void Delays_OfAScheduledRun_AreThoseOfAQueue(bool isScheduled, int? first, int? longest, int from, int to)
    {
        ClusterSingletonOptions options = new() { HasSchedule = isScheduled };
        if (first is not null)
            options.BackOff = TimeSpan.FromSeconds(first.Value);
        if (longest is not null)
            options.MaxBackOff = TimeSpan.FromSeconds(longest.Value);
        options.Validate();
        Assert.Equal(from, options.RetryPolicy.Delay(failures: 1, jitter: null).TotalSeconds);
        Assert.Equal(to, options.RetryPolicy.Delay(failures: 20, jitter: null).TotalSeconds);
        Assert.Equal(first ?? 1, options.ElectionDelays.First.TotalSeconds);
        Assert.InRange(options.ElectionDelays.Longest.TotalSeconds, 1, first ?? 30);
    }

    private static readonly Dictionary<string, Action<ClusterSingletonOptions>> WrongJobs = new()
    {
        ["OnLost"] = static o => o.OnLost = (OnLost)7,
        ["WhenCompleted"] = static o => o.WhenCompleted = (SingletonCompletion)7,
        ["WhenMissed"] = static o => o.WhenMissed = (LateRun)7,
        ["WhenInterrupted"] = static o => o.WhenInterrupted = (LateRun)7,
        ["MaxRetries"] = static o => o.MaxRetries = -1,
        ["RunTimeout"] = static o => o.RunTimeout = TimeSpan.Zero,
        ["BackOff is 00:00:00"] = static o => o.BackOff = TimeSpan.Zero,
        ["BackOff is 2.00:00:00"] = static o => o.BackOff = TimeSpan.FromDays(2),
        ["MaxBackOff"] = static o => (o.BackOff, o.MaxBackOff) = (TimeSpan.FromMinutes(5), TimeSpan.FromSeconds(30)),
    };

    private static readonly ChildSpec Child = ChildSpec.Of("child", static (_, _) => Task.CompletedTask);

    private static readonly Dictionary<string, SupervisorSpec> WrongSupervisors = new()
    {
        ["MaxRestarts"] = new() { MaxRestarts = -1 },
        ["Within"] = new() { Within = TimeSpan.Zero },
        ["strategy"] = new() { Strategy = (SupervisionStrategy)7 },
        ["Two children"] = new() { Children = [Child, Child] },
        ["shutdown timeout"] = new() { Children = [Child with { Shutdown = TimeSpan.FromDays(100) }] },
        ["restart kind"] = new() { Children = [Child with { Restart = (Restart)7 }] },
    };

    private static readonly Dictionary<string, Action<NameOptions>> WrongActors = new()
    {
        ["MaxStateBytes"] = static o => o.MaxStateBytes = 0,
        ["ReminderBackOff"] = static o => o.ReminderBackOff = TimeSpan.Zero,
        ["IdleTimeout"] = static o => (o.Restart, o.IdleTimeout) = (NameRestart.Permanent, TimeSpan.FromHours(1)),
    };

    public static TheoryData<string> JobOptions => [.. WrongJobs.Keys];

    public static TheoryData<string> SupervisorOptions => [.. WrongSupervisors.Keys];

    public static TheoryData<string> ActorOptions => [.. WrongActors.Keys];

    [Theory]
    [InlineData(10, 3600)]
    [InlineData(7200, 7200)]
    public void BackOff_RaisesAMaximumThatIsNotSet(int backOff, int expected)
    {
        using ServiceProvider services = new ServiceCollection()
            .AddClusterSingleton<Chore>("report", Chore.Once, o => o.BackOff = TimeSpan.FromSeconds(backOff))
            .BuildServiceProvider();
        ClusterSingletonOptions options = services.GetRequiredService<SingletonRegistration>().Options;
        Assert.Equal(TimeSpan.FromSeconds(expected), options.MaxBackOff);
    }

    [Theory]
    [MemberData(nameof(JobOptions))]
    public void OfAJob_NamesIt(string option) =>
        AssertNames("Chore (\"report\")", $"ClusterSingletonOptions.{option}", () =>
            new ServiceCollection().AddClusterSingleton<Chore>("report", Chore.Once, WrongJobs[option])
        );

    [Theory]
    [MemberData(nameof(SupervisorOptions))]
    public void OfASupervisor_NamesIt(string option) =>
        AssertNames("'shop'", option, () => new ServiceCollection().AddSupervisor("shop", WrongSupervisors[option]));

    [Theory]
    [MemberData(nameof(ActorOptions))]
    public void OfAnActorClass_NamesIt(string option) =>
        AssertNames(nameof(Clerk), option, () => new ProcessOptions().Add<Clerk>(WrongActors[option]));

    [Fact]
    public async Task StateVersionOfAJob_NamesItAndItsOption()
    {
        HostApplicationBuilder builder = TestHost.Builder(TestHost.InMemory()).AddPaxtor();
        builder.Services.AddClusterSingleton<Migrating>("report");
        using IHost host = builder.Build();
        ContractException error = await Assert.ThrowsAsync<ContractException>(() => host.StartAsync());
        Assert.Contains("Migrating (\"report\")", error.Message, StringComparison.Ordinal);
        Assert.Contains("set ClusterSingletonOptions.StateVersion to 1", error.Message, StringComparison.Ordinal);
    }

    private static void AssertNames(string owner, string option, Action register)
    {
        ArgumentException error = Assert.ThrowsAny<ArgumentException>(register);
        Assert.Contains(owner, error.Message, StringComparison.Ordinal);
        Assert.Contains(option, error.Message, StringComparison.Ordinal);
    }

    internal sealed record OldCursor(int Row = 0);

    [StateFrom(typeof(OldCursor))]
    internal sealed record Cursor(long Row = 0)
    {
        public static Cursor From(OldCursor old) => new(old.Row);
    }

    internal sealed class Migrating(DurableState<Cursor> state) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken) =>
            await state.SaveAsync(new Cursor(1));
    }
}
