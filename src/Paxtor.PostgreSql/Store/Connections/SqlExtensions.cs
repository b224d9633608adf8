using Npgsql;

namespace Paxtor.PostgreSql;

/// <summary>The engine's occasional statements. Their text has only numbers and names that are quoted.</summary>
internal static class SqlExtensions
{
    public static NpgsqlCommand Command(
        this NpgsqlConnection connection,
        int seconds,
        string sql,
        params object[] values
    )
    {
#pragma warning disable CA2100 // See the summary.
        NpgsqlCommand command = new(sql, connection) { CommandTimeout = seconds };
#pragma warning restore CA2100
        foreach (object value in values)
            command.Parameters.AddWithValue(value);
        return command;
    }

    /// <summary>Runs a statement, and returns its first value.</summary>
    public static object? Run(this NpgsqlConnection connection, int seconds, string sql, params object[] values)
    {
        using NpgsqlCommand command = connection.Command(seconds, sql, values);
        return command.ExecuteScalar();
    }
}
