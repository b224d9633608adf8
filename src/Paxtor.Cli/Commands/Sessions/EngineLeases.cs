using Paxtor.Cli.Printing;
using Paxtor.Coordination;
using Paxtor.Etcd;
using Paxtor.Node;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Commands;

/// <summary>What the store interface does not offer, for each engine: when leases expire, and its pause.</summary>
internal static class EngineLeases
{
    /// <summary>etcd reports whole seconds.</summary>
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1.5);

    /// <summary>Reads the time that leases have left. The voters of huge clusters omit some.</summary>
    public static async Task<IReadOnlyDictionary<long, TimeSpan>> ReadAsync(PaxtorNode node, params LeaseId[] leases) =>
        await node.OnStoreAsync(ValueTask.FromResult).ConfigureAwait(false) switch
        {
            EtcdStore etcd => await node.OnStoreAsync(_ => etcd.ReadTimeLeftAsync(leases)).ConfigureAwait(false),
            PostgreSqlStore postgres => await postgres.Operator.ReadTimeLeftAsync().ConfigureAwait(false),
            _ => (await node.Admin.GetReportAsync(CancellationToken.None).ConfigureAwait(false)).Sessions,
        };

    /// <summary>Watches a lease, and returns whether it is renewed; null if the store does not report it.</summary>
    public static async Task<bool?> IsRenewedAsync(
        PaxtorNode node,
        NodeSession session,
        TimeSpan? watch,
        CancellationToken stop
    )
    {
        LeaseId id = session.Lease;
        if (!(await ReadAsync(node, id).ConfigureAwait(false)).TryGetValue(id.Value, out TimeSpan first))
            return null;
        long begun = TimeProvider.System.GetTimestamp();
        // A node renews after a third of its TTL. A debugged one has a far longer lease, and renews it as usual.
        // With voters, how much longer depends on its role.
        bool isDebugged =
            session.Record is { Process: not "" } && node.LockService?.Store.Engine is EtcdStore or PostgreSqlStore;
        TimeSpan usual = isDebugged || first.TotalHours > 1 ? first - PauseSetting.LongestPause : first;
        watch ??= TimeSpan.FromSeconds(Math.Max((usual.TotalSeconds / 2) + 1, 6));
        Output.Warn($"watching for {Output.Ago(watch.Value)} whether the node renews its session; see --watch.");
        for (TimeSpan passed = TimeSpan.Zero; passed < watch; )
        {
            await Task.Delay(Precision / 3, TimeProvider.System, stop).ConfigureAwait(false);
            passed = TimeProvider.System.GetElapsedTime(begun);
            if (!(await ReadAsync(node, id).ConfigureAwait(false)).TryGetValue(id.Value, out TimeSpan left))
                return null;
            if (left > TimeSpan.Zero && left + passed > first + Precision)
                return true;
        }

        return false;
    }

    /// <summary>Ends the pause after a failover or restore, and returns whether there was one.</summary>
    public static async Task<bool> ResumeAsync(PaxtorNode node)
    {
        if (await node.OnStoreAsync(ValueTask.FromResult).ConfigureAwait(false) is PostgreSqlStore postgres)
            return await postgres.Operator.ResumeAsync().ConfigureAwait(false);
        return await ReadAwaitedRaiseAsync(node).ConfigureAwait(false) is { } above
            && (await node.Admin.RaiseTokensAsync(above).ConfigureAwait(false)).Raised;
    }

    /// <summary>Returns the number above which the tokens must be raised after a restore of etcd, or null.</summary>
    public static async Task<long?> ReadAwaitedRaiseAsync(PaxtorNode node)
    {
        // Only nodes on etcd write a floor.
        if (await node.OnStoreAsync(ValueTask.FromResult).ConfigureAwait(false) is not EtcdStore)
            return null;
        TokenKeys keys = TokenKeys.Of(
            await node.OnStoreAsync(static s => s.CommitAsync(TokenKeys.Read)).ConfigureAwait(false)
        );
        long above = Math.Min(keys.Floor + WellKnownKeys.TokenBaseStep, Sessions.TokenState.MaxAbove);
        return keys.Floor > keys.Base ? above : null;
    }
}
