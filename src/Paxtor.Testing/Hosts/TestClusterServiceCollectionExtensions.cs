using Paxtor;
using Paxtor.Testing;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Extension methods that add an application under test to a <see cref="TestCluster"/>.</summary>
public static class TestClusterServiceCollectionExtensions
{
    /// <summary>
    /// Adds the application's node to a test cluster, overriding its quorum, engine, security and file settings. Call
    /// it in the test, in addition to the application's own <c>AddPaxtor</c>.
    /// </summary>
    /// <remarks>
    /// For a worker service without endpoints, <c>WebApplicationFactory</c> also needs
    /// <c>web.Configure(_ =&gt; { })</c>.
    /// </remarks>
    /// <param name="services">The services of the application.</param>
    /// <param name="cluster">The cluster, whose clock is registered as the <see cref="TimeProvider"/>.</param>
    /// <param name="node">The node's name, such as <c>web1</c>, or null to generate one.</param>
    /// <example>
    /// <code>
    /// using Paxtor.Testing;
    ///
    /// await using TestCluster cluster = new();
    /// await using WebApplicationFactory&lt;Program&gt; web1 = new WebApplicationFactory&lt;Program&gt;()
    ///     .WithWebHostBuilder(web =&gt; web.ConfigureServices(s =&gt; s.AddTestCluster(cluster, "web1")));
    /// using HttpClient client = web1.CreateClient();
    /// </code>
    /// </example>
    public static IServiceCollection AddTestCluster(
        this IServiceCollection services,
        TestCluster cluster,
        string? node = null
    )
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(cluster);
        string name = cluster.ChooseName(node);
        services.AddSingleton(cluster.Time);
        return services.PostConfigure<PaxtorOptions>(options => cluster.Configure(options, name));
    }
}
