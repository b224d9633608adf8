using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Paxtor.Etcd;
using Paxtor.Node;
using static Paxtor.PostgreSql.Tests.Hosting.App;

namespace Paxtor.PostgreSql.Tests.Hosting;

/// <summary>Selects engines in a service collection, as a <c>Startup</c> class does. Nothing connects.</summary>
public sealed class ServiceCollectionTests
{
    private const string Etcd = "http://127.0.0.1:1";

    [Theory]
    [InlineData("configured")]
    [InlineData("name")]
    [InlineData("text")]
    [InlineData("data source")]
    [InlineData("function")]
    public void PostgreSql_IsSelected_AndTheWholeSectionIsRead(string form)
    {
        using NpgsqlDataSource source = NpgsqlDataSource.Create(Shop);
        HostApplicationBuilder builder = Builder(
            (form == "configured" ? Own : "ConnectionStrings:db", Shop),
            ("Paxtor:Cluster", "shop"),
            ("Paxtor:PostgreSql:Schema", "locks")
        );
        IServiceCollection services = builder.Services.AddPaxtor(static o => o.Zone = "code");
        _ = form switch
        {
            "configured" => services.UsePaxtorPostgreSql(),
            "name" => services.UsePaxtorPostgreSql("db"),
            "text" => services.UsePaxtorPostgreSql(Shop),
            "data source" => services.UsePaxtorPostgreSql(source),
            _ => services.UsePaxtorPostgreSql(_ => source),
        };
        NodeSettings settings = builder.Settings();
        Assert.Equal(["127.0.0.1:1/shop (schema locks)"], settings.Origin.Entries);
        Assert.Equal(("shop", "code"), (settings.Cluster, settings.Zone));
        Assert.Empty(settings.Warnings);
    }

    [Fact]
    public void NamedNodes_GetTheirEngines()
    {
        Assert.Equal(["127.0.0.1:1/shop (schema paxtor)"], Servers("a"));
        Assert.Equal(["127.0.0.1:1/other (schema paxtor)"], Servers("b"));
        Assert.Equal([Etcd], Servers("c"));

        static IReadOnlyList<string> Servers(string node)
        {
            HostApplicationBuilder builder = Builder(("ConnectionStrings:a", Shop), ("Paxtor:c:Etcd:Endpoints", Etcd));
            builder.Services.AddPaxtor("a").UsePaxtorPostgreSql("a");
            builder.Services.AddPaxtor("b").UsePaxtorPostgreSql("b", Other);
            builder.Services.AddPaxtor("c").UsePaxtorEtcd("c");
            return builder.Settings(node).Origin.Entries;
        }
    }

    [Fact]
    public void Etcd_IsSelected_AndTheWholeSectionIsRead()
    {
        HostApplicationBuilder builder = Builder(("Paxtor:Etcd:Endpoints", Etcd), ("Paxtor:Cluster", "shop"));
        builder.Services.AddPaxtor(static o => o.Zone = "code").UsePaxtorEtcd();
        NodeSettings settings = builder.Settings();
        Assert.Equal([Etcd], settings.Origin.Entries);
        Assert.Equal("shop", settings.Cluster);
    }

    /// <summary>Otherwise it would share no locks with the nodes that are added to a builder.</summary>
    [Fact]
    public void EngineFromTheCallback_GetsTheWholeSection()
    {
        HostApplicationBuilder builder = Builder(
            (Own, Shop),
            ("Paxtor:PostgreSql:Schema", "locks"),
            ("Paxtor:Cluster", "shop")
        );
        builder.Services.AddPaxtor(static o => o.UsePostgreSql(Shop));
        NodeSettings settings = builder.Settings();
        Assert.Equal(["127.0.0.1:1/shop (schema locks)"], settings.Origin.Entries);
        Assert.Equal("shop", settings.Cluster);
        Assert.Empty(settings.Warnings);
    }

    [Theory]
    [InlineData("false", "0", "Paxtor:MaxQueueWorkers")]
    [InlineData("never", "1", "Paxtor:TakesWork")]
    public void EngineFromTheCallback_NeverTakesWorkBecauseOfAMistake(string takesWork, string workers, string wrong)
    {
        HostApplicationBuilder builder = Builder(("Paxtor:TakesWork", takesWork), ("Paxtor:MaxQueueWorkers", workers));
        builder.Services.AddPaxtor(static o => o.UsePostgreSql(Shop));
        Assert.Contains(wrong, Assert.ThrowsAny<Exception>(() => builder.Settings()).Message);
    }

    [Theory]
    [InlineData("PostgreSql:ConnectionString", Shop)]
    [InlineData("Etcd:Endpoints", Etcd)]
    public void EngineThatIsGivenItsSection_CausesNoWarning(string key, string value)
    {
        HostApplicationBuilder builder = Builder(($"Paxtor:{key}", value));
        builder.Services.AddPaxtor(o =>
        {
            if (value == Etcd)
                o.UseEtcd(builder.Configuration.GetSection("Paxtor:Etcd"));
            else
                o.UsePostgreSql(builder.Configuration.GetSection("Paxtor:PostgreSql"));
        });
        Assert.Empty(builder.Settings().Warnings);
    }
}
