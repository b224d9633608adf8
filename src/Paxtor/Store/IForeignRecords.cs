using Paxtor.Coordination;

namespace Paxtor.Store;

/// <summary>Learns which records a listing has skipped because it cannot read them.</summary>
internal interface IForeignRecords
{
    /// <summary>Called on the loop.</summary>
    void PassedOver(StoreKey key, string reason);
}
