using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Paxtor.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds Paxtor's health checks to an application.</summary>
public static class PaxtorHealthChecksBuilderExtensions
{
    /// <summary>Adds the health checks of all Paxtor nodes of the application.</summary>
    /// <param name="builder">The result of <c>AddHealthChecks</c>.</param>
    /// <remarks>
    /// <para><c>paxtor.live</c> (tag <c>live</c>) is unhealthy when the node has failed and needs a restart.
    /// <c>paxtor.ready</c> (tag <c>ready</c>) is unhealthy without a quorum or a session, so select the checks of a
    /// liveness probe by their tag. A node with singletons also has <c>paxtor.singletons</c>. All have the tag
    /// <c>paxtor</c>.</para>
    /// <para>The checks of a named node are <c>paxtor.name.live</c> and so on.</para>
    /// </remarks>
    /// <example>
    /// <code>
    /// builder.Services.AddHealthChecks().AddPaxtor();
    /// app.MapHealthChecks("/ready", new() { Predicate = check => check.Tags.Contains("ready") });
    /// </code>
    /// </example>
    public static IHealthChecksBuilder AddPaxtor(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        new NodeNeed("AddHealthChecks().AddPaxtor()", Cluster: null).AddTo(builder.Services);
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigureOptions<HealthCheckServiceOptions>, NodeChecks>()
        );
        return builder;
    }
}
