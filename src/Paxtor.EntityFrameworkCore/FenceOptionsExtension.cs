using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Update;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Wraps the provider's <see cref="ICommandBatchPreparer"/> in a <see cref="FenceBatchPreparer"/>.</summary>
internal sealed class FenceOptionsExtension : IDbContextOptionsExtension
{
    public DbContextOptionsExtensionInfo Info => new ExtensionInfo(this);

    public void ApplyServices(IServiceCollection services)
    {
        Func<IServiceProvider, object>? create = null;
        services.AddScoped<ICommandBatchPreparer>(scope =>
        {
            create ??= FindWrapped(scope.GetRequiredService<IDbContextOptions>());
            return new FenceBatchPreparer((ICommandBatchPreparer)create(scope));
        });
    }

    public void Validate(IDbContextOptions options) { }

    /// <summary>
    /// Finds what would be registered without this extension. <see cref="ApplyServices"/> cannot see that if
    /// <c>UseFences</c> was called before the provider was chosen.
    /// </summary>
    private static Func<IServiceProvider, object> FindWrapped(IDbContextOptions options)
    {
        ServiceCollection services = [];
        foreach (
            IDbContextOptionsExtension other in options.Extensions.Where(static e => e is not FenceOptionsExtension)
        )
            other.ApplyServices(services);
        ServiceDescriptor wrapped = services.Last(static s => s.ServiceType == typeof(ICommandBatchPreparer));
        if (wrapped.ImplementationFactory is { } factory)
            return factory;
        ObjectFactory construct = ActivatorUtilities.CreateFactory(wrapped.ImplementationType!, []);
        return scope => construct(scope, null);
    }

    private sealed class ExtensionInfo(FenceOptionsExtension extension) : DbContextOptionsExtensionInfo(extension)
    {
        public override bool IsDatabaseProvider => false;

        public override string LogFragment => "using fences ";

        public override int GetServiceProviderHashCode() => 0;

        public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
            other is ExtensionInfo;

        public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) =>
            debugInfo["Paxtor:UseFences"] = "1";
    }
}
