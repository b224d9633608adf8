using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Names;
using Paxtor.Sessions;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>Reads some names as they are now.</summary>
internal static class NameReader
{
    /// <summary>The number of names that are read in one transaction, with two keys each.</summary>
    private const int PartKeys = 60;

    /// <summary>Reads names.</summary>
    /// <returns>A row for each name. One that no longer exists has no class.</returns>
    /// <exception cref="NoQuorumException">There is no quorum.</exception>
    [OnLoop]
    public static async ValueTask<List<NameRow>> ReadAsync(
        ICoordinationStore store,
        IReadOnlyCollection<(LockKey Key, NameRestart Restart)> names
    )
    {
        List<NameRow> rows = [];
        foreach ((LockKey Key, NameRestart Restart)[] part in names.Chunk(PartKeys))
        {
            Operation[] queries =
            [
                Operation.Get(WellKnownKeys.TokenBase),
                .. part.SelectMany(static n =>
                    new[] { Operation.Get(NameKeys.Claim(n.Key, n.Restart)), Operation.Get(NameKeys.Spec(n.Key)) }
                ),
            ];
            TransactionResult read = await store.CommitAsync(Transaction.Of(queries));
            long tokenBase = SessionFactory.TokenBaseOf(read.Results[0].First);
            for (int i = 0; i < part.Length; i++)
            {
                bool isPermanent = part[i].Restart == NameRestart.Permanent;
                KeyValue? claim = read.Results[(2 * i) + 1].First;
                KeyValue? spec = isPermanent ? read.Results[(2 * i) + 2].First : null;
                rows.Add(Row(part[i].Key, isPermanent, claim, spec, tokenBase));
            }
        }

        return rows;
    }

    private static NameRow Row(LockKey key, bool isPermanent, KeyValue? claim, KeyValue? spec, long tokenBase)
    {
        NameRow row = new(key.ToString(), "", null, null, null, 0, isPermanent, 0);
        try
        {
            if (spec is not null)
                row = row with { Class = SpecRecord.Decode(spec).Class };
            if (claim is null)
                return row;
            ClaimRecord owner = ClaimRecord.Decode(claim);
            return row with
            {
                Class = owner.Class,
                Pid = owner.Pid.ToString(),
                Node = owner.Pid.Node,
                Since = DateTimeOffset.FromUnixTimeMilliseconds(owner.SinceMs),
                Restarts = owner.Restarts,
                Token = tokenBase + claim.ModRevision,
            };
        }
        catch (ForeignValueException)
        {
            // Those who use the name log it.
            return row;
        }
    }
}
