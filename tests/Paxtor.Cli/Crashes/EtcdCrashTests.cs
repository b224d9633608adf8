using Paxtor.Cli.Tests.Etcd;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Etcd;

namespace Paxtor.Cli.Tests.Crashes;

/// <summary>Crashes of owners whose sessions are on etcd, where no voter can revoke them.</summary>
public sealed class EtcdCrashTests
{
    [Fact]
    public async Task CrashedOwner_IsReplacedAtOnce_IfAnotherNodeListens()
    {
        await using EtcdServer etcd = new();
        PaxtorOptions options = new PaxtorOptions { Name = "next@127.0.0.1", Listen = "127.0.0.1:0" }.UseEtcd(etcd.Url);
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
