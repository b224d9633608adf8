using Npgsql;

namespace Paxtor.Bench.QueuePeers;

internal static class Tables
{
    public static async Task<long> CountRowsAsync(string connectionString, string table)
    {
        await using NpgsqlConnection connection = new(connectionString);
        await connection.OpenAsync();
        await using NpgsqlCommand count = new($"SELECT count(*) FROM {table}", connection);
        return (long)(await count.ExecuteScalarAsync())!;
    }
}
