using Microsoft.Extensions.Logging.Abstractions;

namespace Paxtor.Etcd.Tests.Servers;

/// <summary>An event loop with etcd stores.</summary>
public sealed class StoreHost : LoopHost
{
    /// <summary>The default time-out of requests, for tests that let them time out.</summary>
    public static readonly TimeSpan Usual = new PaxtorOptions().RequestTimeout;

    /// <summary>Makes a store and waits until it has a quorum.</summary>
    internal async Task<EtcdStore> ConnectAsync(EtcdOptions options, TimeSpan? requestTimeout = null)
    {
        EtcdStore store = await MakeAsync(options, requestTimeout ?? TestOptions.RequestTimeout);
        await OnLoop(() => UntilQuorum(store, true));
        return store;
    }

    /// <summary>Makes a store.</summary>
    internal async Task<EtcdStore> MakeAsync(EtcdOptions options, TimeSpan requestTimeout)
    {
        EtcdSettings settings = EtcdSettings.Read(options, "test", requestTimeout);
        EtcdStore? made = null;
        await OnLoop(() =>
        {
            made = Own(new EtcdStore(Loop, settings, NullLogger.Instance));
            return Task.CompletedTask;
        });
        return made!;
    }
}
