using System.Diagnostics.CodeAnalysis;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Trimming;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods for registering actor classes.</summary>
public static class ProcessServiceCollectionExtensions
{
    /// <summary>
    /// Registers an actor class, so that this node can host its actors and <see cref="INames.Get"/> can call them by
    /// key.
    /// </summary>
    /// <remarks>
    /// Services are injected from a scope that lasts as long as the activation. A node that lacks one fails to start.
    /// If the class has a <see cref="NameOptions.Placement"/> rule, the node logs a warning instead, and leaves the
    /// actors to other nodes.
    /// </remarks>
    /// <typeparam name="TProcess">
    /// The actor class. It needs one public constructor, whose parameters are injected or marked with
    /// <see cref="StartArgumentAttribute"/>.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">
    /// Configures the class's virtual actors, such as <c>o =&gt; o.Restart = NameRestart.Permanent</c>. Use the same
    /// options on every node. Null for the defaults.
    /// </param>
    /// <param name="cluster">The cluster name passed to <c>AddPaxtor</c>, or null for the default cluster.</param>
    public static IServiceCollection AddProcess<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>(
        this IServiceCollection services,
        Action<NameOptions>? configure = null,
        string? cluster = null
    )
        where TProcess : class
    {
        ArgumentNullException.ThrowIfNull(services);
        new NodeNeed($"AddProcess<{typeof(TProcess).Name}>", cluster ?? "").AddWithPlaceholdersTo(services);
        return services.Configure<PaxtorOptions>(cluster ?? Options.Options.DefaultName, o =>
            o.Processes.Add<TProcess>(configure)
        );
    }

    /// <summary>
    /// Specifies which actor class <see cref="INames.Get"/> calls for a contract. A node needs it when it does not
    /// register the class, or registers several classes with this contract.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="process">The class's wire name, as set by its <see cref="ProcessAttribute"/>.</param>
    /// <param name="cluster">The cluster name passed to <c>AddPaxtor</c>, or null for the default cluster.</param>
    public static IServiceCollection AddProcessClient<TContract>(
        this IServiceCollection services,
        string process,
        string? cluster = null
    )
        where TContract : class
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(process);
        new NodeNeed($"AddProcessClient<{typeof(TContract).Name}>", cluster ?? "").AddWithPlaceholdersTo(services);
        return services.Configure<PaxtorOptions>(cluster ?? Options.Options.DefaultName, o =>
            o.Processes.AddClient<TContract>(process)
        );
    }
}
