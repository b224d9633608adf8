using Microsoft.AspNetCore.SignalR;
using Paxtor;
using Paxtor.AspNetCore.SignalR;
using Paxtor.Transport;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds Paxtor's backplane to SignalR.</summary>
public static class PaxtorSignalRServerBuilderExtensions
{
    /// <summary>
    /// Makes all hubs reach the clients of all instances, as the Redis backplane does. Messages travel directly from
    /// node to node. Call it on each instance, also on workers that only use an <c>IHubContext</c>.
    /// </summary>
    /// <remarks>
    /// <para>Delivery is at most once, and the messages of one sender stay in order. No send waits for the store or for
    /// another instance. What a slow or unreachable instance or client cannot take is dropped, counted in
    /// <c>paxtor.signalr.dropped</c> and logged.</para>
    /// <para>A send throws <see cref="LimitReachedException"/> for a message of more than 8 MiB, unless it is for one
    /// connection of this instance. Changing the groups of a connection throws <see cref="NodeUnreachableException"/>
    /// if that connection may be on an instance that does not answer.</para>
    /// <para>Hubs are matched by the full name of their type. The node listens for the other instances, so it needs the
    /// cluster's secret unless all run on one machine. A credential's key prefixes do not restrict messages.</para>
    /// </remarks>
    /// <example>
    /// <code>
    /// builder.AddPaxtor();
    /// builder.Services.AddSignalR().AddPaxtorBackplane();
    /// </code>
    /// </example>
    /// <param name="builder">The result of <c>AddSignalR</c>.</param>
    /// <param name="name">
    /// Only instances with the same name exchange messages, so give each application in a cluster its own. It takes the
    /// place of Redis's channel prefix.
    /// </param>
    /// <param name="cluster">The cluster name passed to <c>AddPaxtor</c>, or null for the default cluster.</param>
    /// <exception cref="ArgumentException">The name is not valid.</exception>
    /// <exception cref="InvalidOperationException">An earlier call had other arguments.</exception>
    public static ISignalRServerBuilder AddPaxtorBackplane(
        this ISignalRServerBuilder builder,
        string name = "signalr",
        string? cluster = null
    )
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(name);
        if (!NodeName.IsValidCluster(name))
            throw new ArgumentException(
                $"'{name}' is not a valid name for a backplane: use 1 to {NodeName.MaxNameChars} ASCII letters, "
                    + "digits, '-', '_' and '.'.",
                nameof(name)
            );

        IServiceCollection services = builder.Services;
        BackplaneRegistration registration = new(name, cluster ?? "");
        if (services.FirstOrDefault(static d => d.ServiceType == typeof(BackplaneRegistration)) is { } earlier)
            return registration.Equals(earlier.ImplementationInstance)
                ? builder
                : throw new InvalidOperationException(
                    "AddPaxtorBackplane was called before with another name or cluster. All hubs of an application "
                        + "share one backplane, so remove one of the calls."
                );

        registration.Need.AddTo(services);
        services.AddSingleton(registration);
        services.AddSingleton(provider => new Backplane(registration, provider));
        services
            .AddOptions<PaxtorOptions>(registration.Cluster)
            .Configure<Backplane>(static (options, backplane) => options.Backplane = backplane);
        services.AddSingleton(typeof(HubLifetimeManager<>), typeof(PaxtorHubLifetimeManager<>));
        return builder;
    }
}
