using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Tests.Conformance;

namespace Paxtor.Etcd.Tests.Security;

/// <summary>Tests etcd with users: tokens, their renewal, and permissions.</summary>
[Trait("Run", "Full")]
public sealed class UserTests(UserTests.Etcd etcd) : IClassFixture<UserTests.Etcd>
{
    [Fact]
    public async Task User_IsServed_AndATokenThatEtcdForgot_IsRenewed()
    {
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(Options("app", "secret", "app/"));
        WatchRecorder? watch = null;
        LeaseId lease = new(4711);
        await host.OnLoop(async () =>
        {
            await store.GrantLeaseAsync(lease, TimeSpan.FromSeconds(60));
            long revision = await PutAsync(store, "a");
            watch = new WatchRecorder(store, new WatchRequest(KeyRange.Single(StoreKey.FromText("a")), revision + 1));
            await PutAsync(store, "a");
            await watch.Await(1, Wait.Limit);
        });

        // The member keeps simple tokens in memory, so it forgets them.
        etcd.Members[0].Kill();
        etcd.StartAll();
        await host.OnLoop(async () =>
            {
                await host.UntilQuorum(store, true);
                while (watch!.Events.Count < 2)
                    await RetriedAsync(store);
                Assert.True(await store.KeepAliveAsync(lease) > TimeSpan.Zero);
                Assert.Null(watch.Ended);
            })
            .WaitAsync(Wait.Limit);

        async Task RetriedAsync(EtcdStore asked)
        {
            try
            {
                await PutAsync(asked, "a");
                await watch!.Await(2, TimeSpan.FromSeconds(2));
            }
            catch (Exception e) when (e is NoQuorumException or OutcomeUnknownException or TimeoutException)
            {
                await host.Elapse(TimeSpan.FromMilliseconds(50));
            }
        }
    }

    [Fact]
    public async Task KeysOfOthers_AreRefused()
    {
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(Options("app", "secret", "others/"));
        await host.OnLoop(async () =>
            {
                await Assert.ThrowsAsync<PermissionDeniedException>(() => PutAsync(store, "a"));
            })
            .WaitAsync(Wait.Limit);
    }

    [Fact]
    public async Task Watch_BeyondThePermittedKeys_IsDenied()
    {
        etcd.Control("role grant-permission app read part/ part/u");
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(Options("app", "secret", "part/"));
        await host.OnLoop(async () =>
            {
                WatchRecorder watch = new(store, new WatchRequest(KeyRange.Single(StoreKey.FromText("z")), 1));
                await watch.AwaitEnd(Wait.Limit);
                Assert.IsType<PermissionDeniedException>(watch.Ended);
            })
            .WaitAsync(Wait.Limit);
    }

    [Theory]
    [InlineData("app", "wrong")]
    [InlineData(null, null)]
    public async Task WrongPasswordOrNoUser_GetsNothing(string? user, string? password)
    {
        await using StoreHost host = new();
        EtcdStore store = await host.MakeAsync(Options(user, password, "app/"), TestOptions.RequestTimeout);
        await host.OnLoop(async () => await Assert.ThrowsAsync<PermissionDeniedException>(() => PutAsync(store, "a")))
            .WaitAsync(Wait.Limit);
    }

    private static async Task<long> PutAsync(EtcdStore store, string key) =>
        (await store.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText(key), "1"u8.ToArray())))).Revision;

    private EtcdOptions Options(string? user, string? password, string prefix)
    {
        EtcdOptions options = etcd.Options(prefix);
        options.UserName = user;
        options.Password = password;
        return options;
    }

    /// <summary>One member with a user who may use the keys of app/.</summary>
    public sealed class Etcd() : EtcdCluster(1, "http", "--bcrypt-cost=4"), IAsyncLifetime
    {
        /// <summary>Runs etcdctl as root.</summary>
        public void Control(string command) => Members[0].Control(["--user=root:root", .. command.Split(' ')]);

        public async ValueTask InitializeAsync() => await AddLimitedUserAsync();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
