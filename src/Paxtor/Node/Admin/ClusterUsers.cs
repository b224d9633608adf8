using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;

namespace Paxtor.Node;

/// <summary>Finds the nodes that use a cluster.</summary>
internal static class ClusterUsers
{
    /// <summary>
    /// Returns the nodes that must stop before a move to another engine. Voters must run for it, so they count only if
    /// they host actors, use a lock or are set to take no work, none of which <c>paxtor node</c> does.
    /// </summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<IReadOnlyList<string>> ReadAsync(PaxtorNode node, CancellationToken cancellationToken)
    {
        NodeSession[] sessions = await ReadSessionsAsync(node, cancellationToken).ConfigureAwait(false);
        IReadOnlyList<PaxtorVoterStatus> voters = node.Engine is null
            ? await node.GetVotersAsync(cancellationToken).ConfigureAwait(false)
            : [];
        return sessions
            .Where(s =>
                s.Locks > 0
                || s.Record!.Classes.Count > 0
                || s.Record.TakesNoWork
                || voters.All(v => v.Name != s.Record.Node)
            )
            .Select(static s => s.Record?.Node ?? $"the owner of the lease {s.Lease}")
            .Distinct()
            .ToArray();
    }

    /// <summary>Returns the sessions of the other nodes, in the order of their names and starts.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<NodeSession[]> ReadSessionsAsync(PaxtorNode node, CancellationToken cancellationToken)
    {
        (List<KeyValue> keys, _) = await ScanAsync(WellKnownKeys.Sessions).ConfigureAwait(false);
        (List<KeyValue> entries, _) = await ScanAsync(WellKnownKeys.Locks).ConfigureAwait(false);
        Dictionary<LeaseId, int> locks = entries.CountBy(static e => e.Lease).ToDictionary();
        return keys.Where(static key => !key.Lease.IsNone)
            .Select(key => new NodeSession(key.Lease, Decode(key), locks.GetValueOrDefault(key.Lease)))
            .UnionBy(locks.Select(static l => new NodeSession(l.Key, null, l.Value)), static s => s.Lease)
            .Where(s => !s.Lease.IsNone && s.Record?.Node != node.Name)
            .OrderBy(static s => s.Record?.Node, StringComparer.Ordinal)
            .ThenBy(static s => s.Record?.Incarnation)
            .ToArray();

        Task<(List<KeyValue>, long)> ScanAsync(StoreKey prefix) =>
            node.OnStoreAsync(store => store.ScanAsync(KeyRange.Prefix(prefix))).WaitAsync(cancellationToken);
    }

    /// <summary>Returns the slow method of each virtual actor that its node reports, by the actor's pid.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public static async Task<ILookup<Pid, SlowMethod>> ReadSlowMethodsAsync(
        PaxtorNode node,
        CancellationToken cancellationToken
    )
    {
        (List<KeyValue> keys, _) = await node.OnStoreAsync(static store =>
                store.ScanAsync(KeyRange.Prefix(WellKnownKeys.Sessions))
            )
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        return keys.Select(SessionRecord.TryDecode)
            .OfType<SessionRecord>()
            .SelectMany(static session =>
                session.SlowMethods.Select(method =>
                    (Pid: Pid.OfChecked(session.Node, session.Incarnation, method.Process), Method: method)
                )
            )
            .ToLookup(static slow => slow.Pid, static slow => slow.Method);
    }

    private static SessionRecord Decode(KeyValue session)
    {
        try
        {
            return SessionRecord.Decode(session.Value.Span);
        }
        catch (WireFormatException e)
        {
            throw new ForeignValueException(session.Key.ToString(), e);
        }
    }
}

/// <summary>A session, and its number of entries in lock queues. They outlive its record after a token raise.</summary>
internal sealed record NodeSession(LeaseId Lease, SessionRecord? Record, int Locks)
{
    public string[] Names => Record is null ? [$"{Lease}"] : [Record.Node.Split('@')[0], Record.Node, $"{Lease}"];

    public override string ToString() => $"the session {Lease} of {Record?.Node ?? "an unknown node"}";
}
