using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Tests.Conformance;

namespace Paxtor.Etcd.Tests.Security;

/// <summary>Counts the logins that members have to check. Each member has one processor.</summary>
[Trait("Run", "Full")]
public sealed class LoginTests
{
    [Fact]
    public Task EachNode_LogsInOnce_AtOneMember() => LogInAsync(members: 2, nodes: 3, cost: 4);

    [Fact]
    [Trait("Run", "Long")]
    public Task FortyNodes_WithRealPasswordHashes_LogInOnceEach() => LogInAsync(members: 1, nodes: 40, cost: 10);

    /// <summary>A stream keeps the token with which it was opened, and may be refused when that has expired.</summary>
    [Fact]
    public async Task StreamsWithAnOldToken_CostNoFurtherLogin()
    {
        using EtcdCluster etcd = new(1, "http", "--bcrypt-cost=4");
        await etcd.AddLimitedUserAsync();
        EtcdOptions options = etcd.Options("app/");
        (options.UserName, options.Password) = ("app", "secret");
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(options);
        LeaseId lease = new(4713);
        await host.OnLoop(async () => await store.GrantLeaseAsync(lease, TimeSpan.FromMinutes(10)));
        await UseStreamsAsync();

        // This makes etcd forget all tokens.
        etcd.Members[0].Control("--user=root:root", "auth", "disable");
        etcd.Members[0].Control("auth", "enable");
        await host.OnLoop(async () => await PutAsync());
        int before = await CountLoginsAsync(etcd);
        await UseStreamsAsync();
        Assert.Equal(before, await CountLoginsAsync(etcd));

        Task UseStreamsAsync() =>
            host.OnLoop(async () =>
                {
                    KeyRange key = KeyRange.Single(StoreKey.FromText("a"));
                    await new WatchRecorder(store, new WatchRequest(key, await PutAsync())).Await(1, Wait.Limit);
                    await store.KeepAliveAsync(lease);
                })
                .WaitAsync(Wait.Limit);

        async Task<long> PutAsync() =>
            (await store.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText("a"), default, lease)))).Revision;
    }

    [Fact]
    public async Task LoginOnADeadConnection_IsGivenUp_WhenItsMemberRespondsOnANewOne()
    {
        using TcpListener silent = new(IPAddress.Loopback, 0);
        silent.Start();
        Uri address = new($"http://{silent.LocalEndpoint}");
        EtcdEndpoint endpoint = new(address, () => new GrpcChannel(address, tls: null, Wait.Limit));
        TaskCompletionSource<string?> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        SkippingClock clock = new();
        using SerialLoop loop = new(clock, seed: 1, e => ended.TrySetException(e));
        using EtcdLogin login = new(
            loop,
            new EtcdUser("app", static () => "secret"),
            new ContinuityGuard(NullLogger.Instance),
            NullLogger.Instance,
            (_, failure) => ended.SetResult(failure)
        );
        loop.Post(login.TryAt, endpoint);
        await using NetworkStream dead = new(await silent.AcceptSocketAsync(), ownsSocket: true);
        await dead.WriteAsync(Convert.FromHexString("000000040000000000")); // the settings of HTTP/2
        byte[] sent = new byte[4096];
        for (int count = 0; sent.AsSpan().IndexOf("secret"u8) < 0; )
            count += await dead.ReadAtLeastAsync(sent.AsMemory(count), 1);

        clock.Skipped = TimeSpan.FromSeconds(20);
        loop.Post(static e => e.Reconnect(), endpoint);
        loop.Post(login.TryAt, endpoint);
        Assert.Equal("the login failed: the request timed out", await ended.Task.WaitAsync(Wait.Limit));
        endpoint.Reconnect();
    }

    private static async Task LogInAsync(int members, int nodes, int cost)
    {
        using EtcdCluster etcd = new(members, "http", $"--bcrypt-cost={cost}");
        await etcd.AddLimitedUserAsync();
        int before = await CountLoginsAsync(etcd);
        EtcdOptions options = etcd.Options("app/");
        (options.UserName, options.Password) = ("app", "secret");
        PaxtorNode[] started = await Task.WhenAll(Enumerable.Range(0, nodes).Select(StartAsync));
        try
        {
            await Wait.UntilAsync(
                () => Array.TrueForAll(started, static n => n.Status.SessionValid),
                () => string.Join('\n', started.Select(static n => n.Status))
            );
            Assert.Equal(nodes, await CountLoginsAsync(etcd) - before);
        }
        finally
        {
            await Task.WhenAll(started.Select(static n => n.KillAsync()));
        }

        Task<PaxtorNode> StartAsync(int number)
        {
            PaxtorOptions node = new PaxtorOptions { Name = $"n{number}@127.0.0.1", SessionWitness = false }.Patient();
            // The last login waits for the password hashes of all others.
            node.RequestTimeout = TimeSpan.FromMinutes(1);
            node.Processes.CallTimeout = Wait.Limit;
            node.SessionTimeToLive = TimeSpan.FromMinutes(5);
            return PaxtorNode.StartAsync(node.UseEtcd(options));
        }
    }

    private static async Task<int> CountLoginsAsync(EtcdCluster etcd)
    {
        using HttpClient http = new();
        int logins = 0;
        foreach (EtcdMember member in etcd.Members)
        {
            string metrics = await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics"));
            Match line = Regex.Match(metrics, """grpc_server_started_total\{grpc_method="Authenticate"[^}]*\} (\d+)""");
            logins += int.Parse(line.Groups[1].Value, CultureInfo.InvariantCulture);
        }

        return logins;
    }

    private sealed class SkippingClock : TimeProvider
    {
        public TimeSpan Skipped { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Skipped.TotalSeconds * TimestampFrequency);
    }
}
