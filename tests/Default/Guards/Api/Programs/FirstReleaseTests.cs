using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using Paxtor;
using Paxtor.Foundation.Loop;
using Paxtor.Pooling.Jobs;
#pragma warning disable IDE0005 // The line itself must compile.
using Paxtor.Processes.Contracts;
#pragma warning restore IDE0005
using Paxtor.Raft;
using Paxtor.Testing;
using Paxtor.Transport;

namespace Shop;

/// <summary>Code as it was written against the release 6250294. Never adapt it to a later API.</summary>
public sealed class FirstReleaseTests
{
    [Fact]
    public async Task Names_TakeTheirRestartAsAnArgument()
    {
        await using TestCluster cluster = new();
        PaxtorNode node = await cluster.StartNodeAsync("a", o => o.Processes.Add<Cart>().Add(typeof(Cart)));
        ProcessSpec spec = ProcessSpec.For<Cart>();
        NameOptions options = new() { StartTimeout = Wait.Limit };
        ProcessRef[] carts =
        [
            node.Names.Name(0, spec, NameRestart.Permanent),
            node.Names.Name(1, spec, NameRestart.Permanent, options),
            node.Names.Name(2, spec, NameRestart.Temporary, options),
            node.Names.Name(3, spec, options: options),
            node.Names.Name(4, spec),
        ];

        List<bool> permanent = [];
        foreach ((int key, ProcessRef cart) in carts.Index())
        {
            Assert.Equal(1, await node.Processes.Get<ICart>(cart, new() { Timeout = Wait.Limit }).AddAsync());
            permanent.Add(await node.Names.RemoveAsync(key));
        }

        Assert.Equal([true, true, false, false, false], permanent);
        await using LockHandle held = await node.Locks.AcquireAsync("invoice");
        Assert.Equal(held.Pid, await new LockRegistry(node.Locks).WhereIsAsync("invoice"));
    }

    [Fact]
    public async Task ProcessClasses_AreDeclaredForTheNamedCluster()
    {
        ServiceCollection services = new();
        services.AddProcess<Cart>("orders");
        await using ServiceProvider provider = services.BuildServiceProvider();
        await using TestCluster cluster = new();

        IConfigureOptions<PaxtorOptions> declared = provider.GetRequiredService<IConfigureOptions<PaxtorOptions>>();
        PaxtorNode node = await cluster.StartNodeAsync("a", o =>
            ((IConfigureNamedOptions<PaxtorOptions>)declared).Configure("orders", o)
        );

        ProcessRef cart = node.Names.Name("ada", ProcessSpec.For<Cart>());
        Assert.Equal(1, await node.Processes.Get<ICart>(cart, new() { Timeout = Wait.Limit }).AddAsync());
    }

    [Fact]
    public void Singletons_TakeTheClusterBeforeTheKey()
    {
        ServiceCollection services = new();
        int configured = 0;
        services.AddProcess<Cart>();
        services.AddClusterSingleton<Nightly>("orders", "nightly");
        services.AddClusterSingleton<Nightly>(name: "stock", ("nightly", 1), _ => configured++);
        services.AddClusterSingleton<Nightly>("nightly", _ => configured++);

        using ServiceProvider provider = services.BuildServiceProvider();
        Assert.Equal(2, configured);
        Assert.Equal(
            ["paxtor.orders.singletons", "paxtor.stock.singletons", "paxtor.singletons"],
            provider.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations.Select(r => r.Name)
        );
    }

    [Fact]
    public async Task Pool_RunsJobsAsAJobPool()
    {
        await using WorkerPool workers = await WorkerPool.StartAsync(new PoolOptions { Hosts = [] });
        JobPool pool = workers;
        int[] prices = [1];

        Assert.Equal("Paxtor.Pooling.Jobs", typeof(JobPool).Namespace);
        Assert.Equal(42, await pool.RunAsync(() => Prices.Double(21)));
        Assert.Equal(42, await pool.RunAsync(() => Prices.DoubleAsync(21)));
        Assert.Equal(42, await pool.RunAsync(() => Prices.DoubleSoonAsync(21)));
        Assert.Equal(2, (await pool.MapAsync(prices, price => Prices.Double(price)).SingleAsync()).Result);
        Assert.Equal(workers.Node, (await pool.SpawnAsync(() => Prices.DoubleAsync(21))).Node);
        await Assert.ThrowsAsync<ArgumentException>(() => workers.AttachAsync(node: " "));
    }

    [Fact]
    public void Hosts_TakeTheirWorkersByName()
    {
        Assert.Equal(new PoolHost("render1") { Workers = 2 }, new PoolHost("render1", Workers: 2));
        Assert.Equal(2, new PoolHost(Workers: 2, Name: "render1").Workers);
    }

    [Fact]
    public void Options_CanBeValidated()
    {
        new SessionOptions().Validate();
        Assert.ThrowsAny<ArgumentException>(new SessionOptions { TimeToLive = TimeSpan.Zero }.Validate);
        Assert.ThrowsAny<ArgumentException>(new LockServiceOptions { MaxRequests = 0 }.Validate);
        Assert.Equal((1, 1), ((int)SessionState.Established, (int)SessionLoss.LeaseGone));
    }

    [Fact]
    public void MembersThatGainedAParameter_WorkWithoutIt()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest(
            "CN=a",
            key,
            HashAlgorithmName.SHA256
        ).CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        Func<X509Certificate2, X509Certificate2Collection, TransportSecurity> secure =
            TransportSecurity.FromCertificates;

        Assert.Throws<TransportException>(() => secure(certificate, []));
        Assert.Equal([2UL], new RaftConfiguration([1], [2]).Learners.ToArray());
        Assert.Null(new JobFaultedException(new FaultInfo("Type", "message"), default, "job").InnerException);
        Assert.True(typeof(IThreadPoolWorkItem).IsAssignableFrom(typeof(SerialLoop)));
        Assert.IsAssignableFrom<PaxtorException>(new OutOfStockException("tea"));
    }
}
