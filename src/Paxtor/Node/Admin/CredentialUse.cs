using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// How far the nodes of a cluster are with a new secret or authority. Only nodes with a session count: not those that
/// are down, and no viewers.
/// </summary>
/// <param name="Id">The short id of the secret or authority.</param>
/// <param name="Line">Its place in the file of this node, from 1. 0 if this node does not accept it.</param>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="NotAcceptedBy">The nodes that do not accept it.</param>
/// <param name="CertificatesOf">The nodes whose certificate this authority issued. Empty with a secret.</param>
internal sealed record CredentialUse(
    string Id,
    int Line,
    int Nodes,
    IReadOnlyList<string> NotAcceptedBy,
    IReadOnlyList<string> CertificatesOf
)
{
    /// <summary>Reads it for each credential that this node or another accepts.</summary>
    /// <param name="store">The store.</param>
    /// <param name="self">The name of this node, which does not count.</param>
    /// <param name="security">The credentials of this node.</param>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    [OnLoop]
    public static async ValueTask<IReadOnlyList<CredentialUse>> ReadAsync(
        ICoordinationStore store,
        string self,
        TransportSecurity security
    )
    {
        (List<KeyValue> items, _) = await store.ScanAsync(KeyRange.Prefix(SessionRecord.Prefix));
        SessionRecord[] sessions = [.. items.Select(Decode).OfType<SessionRecord>().Where(s => s.Node != self)];
        return Of([.. security.Accepted], sessions);
    }

    /// <summary>Compares what this node accepts with what the others accept.</summary>
    public static IReadOnlyList<CredentialUse> Of(List<string> own, IReadOnlyList<SessionRecord> sessions) =>
        [
            .. own.Union(sessions.SelectMany(static s => s.Accepted))
                .Select(id => new CredentialUse(
                    id,
                    own.IndexOf(id) + 1,
                    sessions.DistinctBy(static s => s.Node).Count(),
                    NodesOf(sessions, s => !s.Accepted.Contains(id)),
                    NodesOf(sessions, s => s.Issuer == id)
                )),
        ];

    private static string[] NodesOf(IEnumerable<SessionRecord> sessions, Func<SessionRecord, bool> condition) =>
        [.. sessions.Where(condition).Select(static s => s.Node).Distinct().Order(StringComparer.Ordinal)];

    private static SessionRecord? Decode(KeyValue item)
    {
        try
        {
            return SessionRecord.Decode(item.Value.Span);
        }
        catch (WireFormatException)
        {
            // MemberList logs it.
            return null;
        }
    }
}
