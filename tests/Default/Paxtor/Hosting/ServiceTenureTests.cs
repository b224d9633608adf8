using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Hosting;

namespace Paxtor.Tests.Hosting;

public sealed class ServiceTenureTests
{
    /// <summary>
    /// A thread pool that is busy would hold up each step that needs it, and the node would be ended for it.
    /// </summary>
    [Fact]
    public void Loss_StopsTheServiceAndReportsItsEnd_WithoutTheThreadPool()
    {
        using CancellationTokenSource lost = new();
        SingletonTenure ownership = new(new Ownership(lost.Token));
        ServiceCollection services = new();
        SlowToStop service = new();
        services.AddScoped<SingletonTenureAccessor>().AddSingleton(service);
        using ServiceProvider provider = services.BuildServiceProvider();
        SingletonRegistration registration = new("", "k", typeof(Wrapper), new ClusterSingletonOptions());
        ServiceTenure tenure = new(
            registration,
            ownership,
            provider.GetRequiredService<IServiceScopeFactory>(),
            NullLogger.Instance
        );
        Task<TenureEnd> end = tenure.RunAsync();
        Assert.False(end.IsCompleted);

        lost.Cancel();
        Assert.Equal(Environment.CurrentManagedThreadId, service.StoppedOn);
        Assert.False(end.IsCompleted);

        service.Work.SetResult();
        Assert.True(end.IsCompletedSuccessfully);
    }

    /// <summary>Work that ends some time after it was told to stop.</summary>
    private sealed class SlowToStop
    {
        public TaskCompletionSource Work { get; } = new();

        public int StoppedOn { get; set; }
    }

    private sealed class Wrapper(SlowToStop service) : BackgroundService
    {
        public override Task? ExecuteTask => service.Work.Task;

        public override Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override Task StopAsync(CancellationToken cancellationToken)
        {
            service.StoppedOn = Environment.CurrentManagedThreadId;
            return Task.CompletedTask;
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => service.Work.Task;
    }

    private sealed class Ownership(CancellationToken lost) : LockHandle
    {
        public override LockKey Key => "k";

        public override IReadOnlyList<LockKey> Keys => [Key];

        public override LockMode Mode => LockMode.Exclusive;

        public override long Token => 1;

        public override Pid Pid => default;

        public override CancellationToken Lost => lost;

        public override bool IsHeld => !lost.IsCancellationRequested;

        public override void ThrowIfLost() { }

        public override Task UpgradeAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();

        public override ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
