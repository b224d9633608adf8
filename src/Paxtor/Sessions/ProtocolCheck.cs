using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Store;
using Paxtor.Transport;

namespace Paxtor.Sessions;

/// <summary>
/// Keeps a node out of a cluster in which a session has a protocol that it does not accept. The handshake is not
/// enough, since nodes that share a store may never connect to each other.
/// </summary>
/// <remarks>
/// A node writes its session first and then reads the earlier ones, so of two nodes that start at once, the second
/// always sees the first. A refused node keeps running: the other session may be that of a stopped node, which expires
/// only while voters run or, with PostgreSQL, while some node watches it.
/// </remarks>
/// <param name="store">The store.</param>
/// <param name="node">The name of this node.</param>
/// <param name="wake">Ends a pause.</param>
/// <param name="log">The log.</param>
[OnLoop]
internal sealed class ProtocolCheck(ICoordinationStore store, string node, LoopAutoResetEvent wake, ILogger log)
{
    /// <summary>The sessions that the transaction of a new one reads. Most clusters need no further request.</summary>
    public const int FirstKeys = 100;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private volatile string? problem;

    /// <summary>Why this node is kept out, or null. Thread-safe.</summary>
    public string? Problem => problem;

    /// <summary>Returns the read for the transaction that writes a session.</summary>
    public static Operation ReadFirst(int limit) =>
        Operation.Get(KeyRange.Prefix(SessionRecord.Prefix), limit: limit) with
        {
            IgnoresCount = true,
        };

    /// <summary>Finds an earlier session whose protocol this node does not accept.</summary>
    /// <param name="first">The result of <see cref="ReadFirst"/>.</param>
    /// <param name="limit">The limit of that read.</param>
    /// <param name="revision">The revision at which this node's session was written.</param>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    public async ValueTask<KeyValue?> FindAsync(KeyValue[] first, int limit, long revision)
    {
        KeyValue? found = Array.Find(first, IsRefused);
        StoreKey end = KeyRange.Prefix(SessionRecord.Prefix).End;
        KeyRange? rest = first.Length < limit ? null : KeyRange.Between(first[^1].Key, end);
        for (int keys = StoreMirror.DefaultPageKeys; found is null && rest is { } range; )
        {
            StorePage page = await StorePage.ReadAsync(store, range, keys);
            (found, rest, keys) = (Array.Find(page.Items, IsRefused), page.Rest, page.Limit);
        }

        return found;

        // A key without a lease is no session, and would never end.
        bool IsRefused(KeyValue item) =>
            item.CreateRevision < revision
            && !item.Lease.IsNone
            && SessionRecord.TryDecode(item) is { } record
            && !NodeProtocol.Accepts(record.Protocol);
    }

    /// <summary>Reports a session that <see cref="FindAsync"/> has found, and waits until it has ended.</summary>
    /// <param name="other">The session.</param>
    /// <param name="patience">The time after which the session counts as that of a running node.</param>
    /// <param name="onAlive">Called once after that time, with the problem.</param>
    /// <param name="isWanted">Asked before each pause.</param>
    public async ValueTask WaitAsync(KeyValue other, TimeSpan patience, Action<string> onAlive, Func<bool> isWanted)
    {
        SessionRecord record = SessionRecord.TryDecode(other)!;
        string reason =
            $"This node cannot join the cluster: {NodeProtocol.Mismatch(record.Node, record.Protocol, node)}. "
            + $"{NodeProtocol.Remedy}. This node joins when the session {other.Lease} has ended.";
        problem = reason;
        SessionLogMessages.OtherProtocol(log, reason);
        long begun = store.Loop.Time.GetTimestamp();
        bool isAlive = false;
        Transaction read = Transaction.Of(Operation.Get(other.Key));
        while (await StoreRetry.CommitAsync(store, read, isWanted, static w => w(), wake) is { } result)
        {
            if (result.Results[0].First is null)
                break;
            if (!isAlive && store.Loop.Time.GetElapsedTime(begun) >= patience)
            {
                isAlive = true;
                onAlive(reason);
            }

            await wake.WaitAsync(PollInterval);
        }

        problem = null;
    }
}
