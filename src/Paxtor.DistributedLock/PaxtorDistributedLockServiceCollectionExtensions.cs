using Medallion.Threading;
using Paxtor;
using Paxtor.DistributedLock;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers Paxtor's locks for code that uses the interfaces of DistributedLock.</summary>
public static class PaxtorDistributedLockServiceCollectionExtensions
{
    /// <summary>
    /// Registers <see cref="IDistributedLockProvider"/> and the other DistributedLock providers, backed by the node
    /// that <c>AddPaxtor</c> adds.
    /// </summary>
    /// <param name="services">The service collection.</param>
    public static IServiceCollection AddPaxtorDistributedLock(this IServiceCollection services)
    {
        ArgumentNullException.ThrowIfNull(services);
        return services
            .AddSingleton(static s => new PaxtorSynchronizationProvider(
                s.GetService<ILocks>()
                    ?? throw new InvalidOperationException(
                        "AddPaxtorDistributedLock has no node: also call builder.AddPaxtor() or services.AddPaxtor()."
                    )
            ))
            .AddSingleton<IDistributedLockProvider>(Find)
            .AddSingleton<IDistributedReaderWriterLockProvider>(Find)
            .AddSingleton<IDistributedUpgradeableReaderWriterLockProvider>(Find)
            .AddSingleton<IDistributedSemaphoreProvider>(Find);

        static PaxtorSynchronizationProvider Find(IServiceProvider services) =>
            services.GetRequiredService<PaxtorSynchronizationProvider>();
    }
}
