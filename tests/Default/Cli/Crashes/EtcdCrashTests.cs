using Paxtor.Cli.Tests.Processes;

namespace Paxtor.Cli.Tests.Crashes;

/// <summary>Crashes of owners whose sessions are on etcd or PostgreSQL, where no voter can revoke them.</summary>
public sealed class EtcdCrashTests
{
    [Theory]
    [InlineData(EngineKind.Etcd)]
    [InlineData(EngineKind.Postgres, Traits = ["Run", "Long"])]
    public async Task CrashedOwner_IsReplacedAtOnce_IfAnotherNodeListens(EngineKind kind)
    {
        await using AnyEngine store = await AnyEngine.StartAsync(kind);
        PaxtorOptions options = store.ClientOptions("next");
        options.Listen = "127.0.0.1:0";
        await using PaxtorNode next = await PaxtorNode.StartAsync(options);
        await using ChildProcess owner = ChildProcess.Start(
            Path.Combine(AppContext.BaseDirectory, "TestWorker"),
            "crash",
            "owner@127.0.0.1",
            store.Address,
            $"{Owner.LongTimeToLive}"
        );
        owner.Input.WriteLine("own key");
        owner.Input.Flush();
        while (!(await owner.LineAsync()).StartsWith("WITNESSED", StringComparison.Ordinal)) { }

        owner.Signal(Signals.SIGKILL);
        await (await next.Locks.AcquireAsync("key").WaitAsync(Wait.Limit)).DisposeAsync();
    }
}
