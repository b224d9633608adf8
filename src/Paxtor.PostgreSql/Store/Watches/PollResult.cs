using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>The answer of <c>paxtor_poll</c>.</summary>
/// <param name="Changes">The changes up to <paramref name="Reached"/>, in order.</param>
/// <param name="Reached">The revision up to which no change is missing.</param>
/// <param name="Revision">The revision of the store.</param>
/// <param name="Compacted">The last revision whose changes are no longer kept.</param>
/// <param name="Leases">The leases, if they were asked for.</param>
internal sealed record PollResult(List<KeyValue> Changes, long Reached, long Revision, long Compacted, byte[]? Leases);
