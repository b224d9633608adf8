using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>A lease has not been renewed for at least this long, by the monotonic clocks of its observers.</summary>
internal readonly record struct LeaseAge(long Lease, long Renewal, long Milliseconds);

/// <summary>
/// Passes on how long leases have been seen unrenewed, so that they expire even if no process lives for a whole TTL.
/// </summary>
/// <remarks>
/// An age is a lower bound when it is written, and so whenever it is read. A reader continues counting from the answer,
/// so overlapping observations are never added up. The rows are in <c>paxtor_kv</c>, under the complement of the
/// cluster's id, where no routine looks.
/// </remarks>
internal static class SharedLeaseAges
{
    /// <summary>Stores the greater of this node's and the stored age of each lease, and returns it.</summary>
    public static List<LeaseAge> Exchange(NpgsqlConnection connection, EngineSettings settings, LeaseAge[] seen)
    {
        string schema = Statements.Quote(settings.Schema);
        using NpgsqlCommand command = connection.Command(
            settings.CommandSeconds,
            $"""
            WITH ended AS (
              DELETE FROM {schema}.paxtor_kv WHERE cluster = ~$1 AND length(key) = 8 AND modified <> ALL ($2)
                AND modified NOT IN (SELECT id FROM {schema}.paxtor_leases WHERE cluster = $1))
            INSERT INTO {schema}.paxtor_kv AS t
              SELECT ~$1, renewal, id, seen, 0, int8send(id), NULL, ''
              FROM unnest($2, $3, $4) u (id, renewal, seen) ORDER BY id
            ON CONFLICT (cluster, key) DO UPDATE SET created = excluded.created,
              version = greatest(excluded.version, CASE WHEN t.created = excluded.created THEN t.version END)
            RETURNING modified, created, version
            """,
            settings.ClusterId,
            Array.ConvertAll(seen, static s => s.Lease),
            Array.ConvertAll(seen, static s => s.Renewal),
            Array.ConvertAll(seen, static s => s.Milliseconds)
        );
        List<LeaseAge> ages = [];
        using NpgsqlDataReader rows = command.ExecuteReader();
        while (rows.Read())
            ages.Add(new LeaseAge(rows.GetInt64(0), rows.GetInt64(1), rows.GetInt64(2)));
        return ages;
    }
}
