using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>Looks for the cluster before a node creates it, so that a command can refuse a mistyped name.</summary>
internal static class ClusterCheck
{
    private const int MaxNames = 5;

    /// <summary>Calls <see cref="EngineSettings.OnAbsent"/>, if it is set and the cluster does not exist.</summary>
    public static void Run(NpgsqlConnection connection, EngineSettings settings)
    {
        if (settings.OnAbsent is not { } onAbsent)
            return;
        List<string> names = ReadNames(connection, settings);
        if (!names.Contains(settings.Cluster))
            onAbsent(names);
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
        catch (PostgresException e) when (Failure.IsMissingSchema(e))
        {
            return [];
        }
    }
}

/// <summary>What the connections of a store have found out. A command decides by it whether to wait.</summary>
/// <param name="IsOpen">Whether the server has answered a poll. It may still hold back sessions.</param>
/// <param name="Failure">Why there is no connection; null if there is one, and during the first attempt.</param>
/// <param name="Overdue">The number of leases that look overdue by the server's clock.</param>
internal readonly record struct StoreCondition(bool IsOpen, Failure? Failure, int Overdue);
