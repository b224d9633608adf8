using Paxtor.Coordination;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>Collects what a listing for an operator has skipped. Read it when the listing is complete.</summary>
internal sealed class SkippedRecords : IForeignRecords
{
    private readonly List<(StoreKey Key, string Reason)> records = [];

    public IReadOnlyList<(StoreKey Key, string Reason)> All => records;

    public void PassedOver(StoreKey key, string reason) => records.Add((key, reason));
}
