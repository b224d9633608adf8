using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Paxtor;
using Paxtor.Hosting;
using Paxtor.Trimming;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Declares the process classes of an application.</summary>
public static class ProcessServiceCollectionExtensions
{
    /// <summary>
    /// Declares a process class for the node that <c>AddPaxtor</c> adds. This node and others can then start its
    /// processes here and call them by its contracts. <see cref="INames.Get"/> calls a process by its key.
    /// </summary>
    /// <typeparam name="TProcess">
    /// The class. It must have one public constructor. Its parameters are injected or marked with
    /// <see cref="StartArgumentAttribute"/>.
    /// </typeparam>
    /// <param name="services">The services.</param>
    /// <param name="configure">
    /// Sets how processes are started by a key, such as <c>o =&gt; o.Restart = NameRestart.Permanent</c>. Use the same
    /// options on every node. Null for the defaults.
    /// </param>
    /// <param name="cluster">The name that was given to <c>AddPaxtor</c>. Null for the default cluster.</param>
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

    /// <summary>Declares a process class with the default options.</summary>
    /// <typeparam name="TProcess">The class.</typeparam>
    /// <param name="services">The services.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static IServiceCollection AddProcess<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>(
        this IServiceCollection services
    )
        where TProcess : class => AddProcess<TProcess>(services, configure: null);

    /// <summary>Declares a process class with the default options, for one of several clusters.</summary>
    /// <typeparam name="TProcess">The class.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="name">The name that was given to <c>AddPaxtor</c>.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    public static IServiceCollection AddProcess<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>(
        this IServiceCollection services,
        string name
    )
        where TProcess : class => AddProcess<TProcess>(services, configure: null, cluster: name);

    /// <summary>
    /// Sets which process class <see cref="INames.Get"/> calls for a contract. A node needs it when it does not declare
    /// the class, or declares several classes with this contract.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="services">The services.</param>
    /// <param name="process">
    /// The name of the class between nodes, as its <see cref="ProcessAttribute"/> sets it.
    /// </param>
    /// <param name="cluster">The name that was given to <c>AddPaxtor</c>. Null for the default cluster.</param>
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
