using Paxtor.Cli.Tests.Etcd;

namespace Paxtor.Cli.Tests.Crashes;

/// <summary>Crashes of owners whose sessions are on etcd, where no voter can revoke them.</summary>
public sealed class EtcdCrashTests
{
    [Fact]
    public async Task CrashedOwner_IsReplacedAtOnce_IfAnotherNodeListens()
    {
        using EtcdServer etcd = new();
        PaxtorOptions options = etcd.ClientOptions("next");
        options.Listen = "127.0.0.1:0";
        await using PaxtorNode next = await PaxtorNode.StartAsync(options);
        await using ChildProcess owner = ChildProcess.Start(
            Path.Combine(AppContext.BaseDirectory, "CrashWorker"),
            "owner@127.0.0.1",
            etcd.Url,
            $"{Owner.LongTimeToLive}"
        );
        owner.Input.WriteLine("own key");
        owner.Input.Flush();
        while (!(await owner.LineAsync()).StartsWith("WITNESSED", StringComparison.Ordinal)) { }

        owner.Signal(Signals.SIGKILL);
        await (await next.Locks.AcquireAsync("key").WaitAsync(Wait.Limit)).DisposeAsync();
    }
}
