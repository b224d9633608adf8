using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Paxtor;
using Paxtor.Raft;

namespace Shop;

/// <summary>
/// Code as it was written against the release 47027ecd, where an overload for the first release could capture a call or
/// make it ambiguous. Never adapt it to a later API.
/// </summary>
public sealed class SecondReleaseTests
{
    [Fact]
    public void Hosts_TakeTheirSlotsByPosition()
    {
        PoolHost host = new("render1", 2);
        (string name, int? slots) = host;

        Assert.Equal(("render1", 2, 1), (name, slots, host.Workers));
        Assert.Equal(new PoolHost("render1"), new PoolHost("render1", null));
        Assert.Equal(host, new PoolHost("render1", Slots: 2));
    }

    [Fact]
    public void Hosts_AreReadFromSettingsAndJson()
    {
        IConfiguration settings = new ConfigurationBuilder()
            .AddInMemoryCollection([new("Hosts:0:Name", "render1"), new("Hosts:0:Slots", "2")])
            .Build();

        Assert.Equal([new PoolHost("render1", 2)], settings.Get<PoolOptions>()!.Hosts);
        Assert.Equal(new("render1", 2), JsonSerializer.Deserialize<PoolHost>("""{ "Name": "render1", "Slots": 2 }"""));
    }

    [Fact]
    public void Services_TakeTheClusterLast()
    {
        ServiceCollection services = new();
        services.AddProcess<Cart>(null).AddProcess<Cart>(cluster: "orders").AddProcess<Cart>(o => o.Stays = true);
        services.AddClusterSingleton<Nightly>("a");
        services.AddClusterSingleton<Nightly>("b", Schedule.Every(TimeSpan.FromDays(1)));
        services.AddClusterSingleton<Nightly>("c", configure: null);
        services.AddClusterSingleton<Nightly>("d", o => o.StateVersion = 1, "orders");

        using ServiceProvider provider = services.BuildServiceProvider();
        Assert.Equal(
            ["paxtor.singletons", "paxtor.orders.singletons"],
            provider.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations.Select(r => r.Name)
        );
    }

    [Fact]
    public void Names_TakeTheirRestartFromTheOptions()
    {
        INames names = new SecondNames();
        ProcessSpec spec = ProcessSpec.For<Cart>();

        Assert.All([names.Name(1, spec), names.Name(1, spec, null), names.Name(1, spec, default)], name =>
            Assert.Equal(ProcessRef.Named("-"), name)
        );
        Assert.Equal(ProcessRef.Named("Temporary-FailFast"), names.Name(1, spec, new()));
    }

    [Fact]
    public async Task Pool_CallsTheNodeOther()
    {
        await using WorkerPool workers = await WorkerPool.StartAsync(new PoolOptions { Name = "second", Hosts = [] });
        Paxtor.JobPool pool = workers;

        Assert.Equal(42, await pool.RunAsync(() => Prices.Double(21)));
        await Assert.ThrowsAsync<ArgumentException>(() => workers.AttachAsync(other: " "));
        await Assert.ThrowsAsync<ArgumentException>(() => workers.DrainAsync(other: " "));
    }

    [Fact]
    public void RaftConfiguration_NeedsOnlyVoters() => Assert.Empty(new RaftConfiguration([1]).Learners.ToArray());
}
