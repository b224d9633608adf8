using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Looks for the cluster before a node creates it, so that a command can refuse a mistyped name.</summary>
internal static class ClusterCheck
{
    private const int MaxNames = 5;

    /// <summary>Calls <see cref="EngineSettings.OnAbsent"/>, if it is set and the cluster does not exist.</summary>
    public static void Run(NpgsqlConnection connection, EngineSettings settings)
    {
        if (settings.OnAbsent is null)
            return;
        List<string> names = ReadNames(connection, settings);
        if (!names.Contains(settings.Cluster))
            settings.OnAbsent(names);
    }

    public static List<string> ReadNames(NpgsqlConnection connection, EngineSettings settings)
    {
        using NpgsqlCommand command = connection.Command(
            settings.CommandSeconds,
            $"SELECT name FROM {Statements.Quote(settings.Schema)}.paxtor_head "
                + $"ORDER BY cluster = $1 DESC, name LIMIT {MaxNames}",
            settings.ClusterId
        );
        try
        {
            List<string> names = [];
            using NpgsqlDataReader rows = command.ExecuteReader();
            while (rows.Read())
                names.Add(rows.GetString(0));
            return names;
        }
        catch (PostgresException e) when (CallFailure.IsMissingSchema(e))
        {
            return [];
        }
    }
}
