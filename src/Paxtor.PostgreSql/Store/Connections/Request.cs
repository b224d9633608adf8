using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>A request that waits for a connection, or for its answer.</summary>
[OnLoop]
internal abstract class Request
{
    /// <summary>The timestamp at which it fails.</summary>
    public long Deadline { get; set; }

    /// <summary>Whether its outcome is unknown if it is sent and not answered.</summary>
    public abstract bool Writes { get; }

    public abstract void Fail(StoreException error);
}
