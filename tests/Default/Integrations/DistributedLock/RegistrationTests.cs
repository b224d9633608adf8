using Medallion.Threading;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Paxtor.DistributedLock.Tests;

public sealed class RegistrationTests
{
    /// <summary>A library that knows nothing of Paxtor.</summary>
    private sealed class Library(IDistributedLockProvider locks, IDistributedSemaphoreProvider semaphores)
    {
        public async Task WorkAsync()
        {
            await using (await locks.AcquireAllLocksAsync(["a", "b"]))
            {
                Assert.Null(locks.TryAcquireLock("a"));
                Assert.Null(locks.TryAcquireAllLocks(["c", "b"]));
                using IDistributedSynchronizationHandle? c = locks.TryAcquireLock("c");
                Assert.NotNull(c);
            }

            using IDistributedSynchronizationHandle? all = semaphores.TryAcquireAllSemaphores(["a", "b"], 2);
            Assert.NotNull(all);
            Assert.True(all.HandleLostToken.CanBeCanceled);
            Assert.Throws<ArgumentException>("handle", all.GetLockHandle);
        }
    }

    [Fact]
    public async Task OneLine_MakesLibrariesUsePaxtor()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            new HostApplicationBuilderSettings { DisableDefaults = true, EnvironmentName = Environments.Development }
        );
        builder.AddPaxtor(static o =>
        {
            o.Name = "one@here";
            o.Quorum.Add(PaxtorOptions.SingleQuorum);
            o.Durability = DurabilityMode.Memory;
        });
        builder.Services.AddPaxtorDistributedLock();
        builder.Services.AddSingleton<Library>();
        using IHost host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<Library>().WorkAsync();
        using (IServiceScope scope = host.Services.CreateScope())
        {
            object provider = scope.ServiceProvider.GetRequiredService<PaxtorSynchronizationProvider>();
            Assert.Same(provider, scope.ServiceProvider.GetService<IDistributedLockProvider>());
            Assert.Same(provider, scope.ServiceProvider.GetService<IDistributedReaderWriterLockProvider>());
            Assert.Same(provider, scope.ServiceProvider.GetService<IDistributedUpgradeableReaderWriterLockProvider>());
            Assert.Same(provider, scope.ServiceProvider.GetService<IDistributedSemaphoreProvider>());
        }

        await host.StopAsync();
    }
}
