using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Client;

/// <summary>A question for a page of a backup.</summary>
internal sealed class BackupExchange(ulong reader, BackupPage? previous)
    : LeaderExchange(new BackupQuestionProto(reader, previous?.Revision ?? 0, previous?.Next ?? 0).ToArray())
{
    /// <summary>The answer of the leader.</summary>
    public BackupPage? Answer { get; private set; }

    public override void Read(ReadOnlySpan<byte> answer) => Answer = BackupPage.Read(answer);
}

/// <summary>Some keys of the store, as the leader has captured it; see <c>BackupPage</c> in quorum.proto.</summary>
/// <param name="Status">Whether more pages follow, or why this one has no keys.</param>
/// <param name="Revision">The revision of the capture.</param>
/// <param name="Next">The position of the next page in the capture.</param>
/// <param name="Keys">The keys of the page that have no lease, in order.</param>
internal sealed record BackupPage(BackupStatus Status, long Revision, int Next, KeyValue[] Keys)
{
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static BackupPage Read(ReadOnlySpan<byte> bytes)
    {
        BackupPageProto page = BackupPageProto.Read(bytes);
        if (page.Status is < BackupStatus.More or > BackupStatus.Gone)
            throw new WireFormatException("a page of a backup has an unknown status");
        return new BackupPage(page.Status, page.Revision, page.Next, page.Keys.Select(StoreCodec.ReadKeyValue));
    }
}
