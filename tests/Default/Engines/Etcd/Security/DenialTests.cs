using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;
using Paxtor.Tests.Names;

namespace Paxtor.Etcd.Tests.Security;

/// <summary>Tests nodes that etcd refuses, from their start or while they run.</summary>
[Trait("Run", "Full")]
public sealed class DenialTests(UserTests.Etcd etcd) : IClassFixture<UserTests.Etcd>, IDisposable
{
    private readonly TestLog log = new();
    private readonly TempFolder folder = new();
    private Exception? fatal;

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData("app", "wrong", "app/", "refuses the password of the user 'app'")]
    [InlineData("nobody", "secret", "app/", "refuses the password of the user 'nobody'")]
    [InlineData(null, null, "app/", "etcd requires a user")]
    [InlineData("app", "secret", "others/", "denies the user 'app' access to the prefix 'others/'")]
    public async Task RefusedNode_ThrowsAccessDenied_AndRunsOn(
        string? user,
        string? password,
        string prefix,
        string cause
    )
    {
        EtcdOptions options = etcd.Options(prefix);
        (options.UserName, options.Password) = (user, password);
        await using PaxtorNode node = await StartAsync(options);
        Func<Task>[] calls =
        [
            async () => await node.Locks.AcquireAsync("k"),
            async () => await node.Locks.TryAcquireAsync("k"),
            async () => await node.Locks.LockAsync("k", new LockOptions { Mode = LockMode.Shared }),
            async () => await node.Locks.GetQueueAsync("k"),
            async () => await node.ListLocksAsync().ToListAsync(),
            async () => await node.Names.ListAsync().ToListAsync(),
            async () => await DiaryOf(node).ReadAsync(),
            () => node.Admin.MoveNamesAsync("b"),
            () => node.Admin.TakeNamesAsync("b"),
        ];
        foreach (Func<Task> call in calls)
            Assert.Contains(
                cause,
                (await Assert.ThrowsAsync<AccessDeniedException>(call).WaitAsync(Wait.Limit)).Message,
                StringComparison.Ordinal
            );
        await Wait.UntilAsync(() => node.Status.Problem?.Contains(cause, StringComparison.Ordinal) == true);
        Assert.True(log.Has(cause));
        Assert.Null(fatal);
    }

    [Fact]
    public async Task UserWhoMayOnlyRead_Lists_ButGetsNoLockAndNoActor()
    {
        etcd.Control("role grant-permission app read readers/ --prefix");
        await using PaxtorNode node = await StartAsync(Options("readers/"));
        await Assert
            .ThrowsAsync<AccessDeniedException>(async () => await node.Locks.AcquireAsync("k"))
            .WaitAsync(Wait.Limit);
        await Assert.ThrowsAsync<AccessDeniedException>(async () => await DiaryOf(node).ReadAsync());
        Assert.Empty(await node.ListLocksAsync().ToListAsync());
        Assert.Null(fatal);
    }

    [Fact]
    public async Task RightsTakenFromARunningNode_AreLogged_AndAllWorksWhenTheyReturn()
    {
        etcd.Control("role grant-permission app readwrite running/ --prefix");
        await using PaxtorNode node = await StartAsync(Options("running/"));
        LockHandle held = await node.Locks.AcquireAsync("k");
        await DiaryOf(node).WriteAsync("before");

        etcd.Control("role revoke-permission app running/ --prefix");
        await log.UntilAsync("Error: etcd denies the user 'app'");
        await held.DisposeAsync();
        await Assert.ThrowsAsync<AccessDeniedException>(async () => await node.Locks.AcquireAsync("other"));

        etcd.Control("role grant-permission app readwrite running/ --prefix");
        await log.UntilAsync("etcd accepts this node's requests again");
        await using LockHandle again = await node.Locks.AcquireAsync("k").WaitAsync(Wait.Limit);
        Assert.Equal(["before"], (await DiaryOf(node).ReadAsync()).ToArray());
        Assert.Null(fatal);
    }

    [Fact]
    public async Task Renewal_WithoutTheRightToWrite_SucceedsOrIsDenied()
    {
        etcd.Control("role grant-permission app readwrite renewing/ --prefix");
        await using StoreHost host = new();
        EtcdStore store = await host.ConnectAsync(Options("renewing/"));
        LeaseId lease = new(4712);
        await host.OnLoop(async () =>
        {
            await store.GrantLeaseAsync(lease, TimeSpan.FromMinutes(10));
            await store.CommitAsync(Transaction.Of(Operation.Put(StoreKey.FromText("a"), "1"u8.ToArray(), lease)));
        });
        etcd.Control("role grant-permission app read renewing/ --prefix");

        // Which of the two depends on the version of etcd.
        Exception? error = await Record.ExceptionAsync(() =>
            host.OnLoop(async () => await store.KeepAliveAsync(lease))
        );
        Assert.True(error is null or PermissionDeniedException, $"{error}");
    }

    [Fact]
    public async Task WrongPassword_IsTriedAtGrowingIntervals_AndACorrectedFileIsRead()
    {
        EtcdOptions options = Options("app/");
        (options.Password, options.PasswordFile) = (null, folder["password"]);
        Save("wrong\n");
        await using PaxtorNode node = await StartAsync(options);
        await Wait.UntilAsync(() => Pauses().Length >= 2);
        Assert.InRange(Pauses()[0], 0.5, 1);
        Assert.InRange(Pauses()[1], 1, 2);

        File.Delete(options.PasswordFile);
        await log.UntilAsync("keeps the previous password");
        Save("secret\r\n");
        await using LockHandle held = await Wait.RetryAsync(
            () => node.Locks.AcquireAsync("corrected"),
            static e => e is AccessDeniedException
        );
        Assert.True(log.Has("has read the new password"));

        double[] Pauses() =>
            [
                .. log
                    .Entries.Where(static e => e.Event == "LogFailed")
                    .Select(static e => e.Values.OfType<double>().Single()),
            ];

        void Save(string text)
        {
            File.WriteAllText(folder["password"], text);
            if (!OperatingSystem.IsWindows())
                File.SetUnixFileMode(folder["password"], UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
    }

    private static IDiary DiaryOf(PaxtorNode node) => node.Names.Get<IDiary>("diary");

    private EtcdOptions Options(string prefix)
    {
        EtcdOptions options = etcd.Options(prefix);
        (options.UserName, options.Password) = ("app", "secret");
        return options;
    }

    private Task<PaxtorNode> StartAsync(EtcdOptions engine)
    {
        PaxtorOptions options = new PaxtorOptions { Name = "a@127.0.0.1", OnFatal = e => fatal = e }.Patient();
        options.Processes.Add<Diary>();
        return PaxtorNode.StartAsync(options.UseEtcd(engine), log);
    }
}
