using Npgsql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Nodes;

/// <summary>Gives each test its own part of a shared server.</summary>
internal static class EngineServer
{
    /// <summary>Matches the last statement of a node's listener.</summary>
    public const string Listener = "^(LISTEN|VACUUM)";

    private static int names;

    /// <summary>Returns a name for a cluster, schema, database or role that no other test has.</summary>
    public static string NewName(string stem) => $"{stem}{Interlocked.Increment(ref names)}";

    /// <summary>Creates a database, and returns its name.</summary>
    public static async Task<string> CreateDatabaseAsync(this PostgreSqlServer server, string options = "")
    {
        string database = NewName("db");
        await server.ExecuteAsync($"CREATE DATABASE {database} {options}");
        return database;
    }

    /// <summary>Waits until the only node of a database has all its connections. The listener is the last.</summary>
    public static Task UntilConnectedAsync(this PostgreSqlServer server, string database = "postgres")
    {
        string listener = $"SELECT 1 FROM pg_stat_activity WHERE datname = '{database}' AND query ~ '{Listener}'";
        return Wait.UntilAsync(async () => await server.ExecuteAsync(listener) is not null);
    }

    /// <summary>The connection string for a database.</summary>
    public static string At(int port, string database, string user = "postgres") =>
        $"Host=127.0.0.1;Port={port};Username={user};Database={database}";

    /// <summary>Runs a statement in a transaction that stays open until the connection is disposed.</summary>
    public static NpgsqlConnection Begin(this PostgreSqlServer server, string database, string statement)
    {
        NpgsqlConnection connection = new($"{At(server.Port, database)};Pooling=false");
        connection.Open();
        connection.Run(0, $"BEGIN ISOLATION LEVEL REPEATABLE READ; {statement}");
        return connection;
    }

    /// <summary>Runs a statement in a database as the administrator, and returns its first value.</summary>
    public static async Task<object?> ExecuteAsync(this PostgreSqlServer server, string database, string sql)
    {
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(At(server.Port, database) + ";Pooling=false");
        await using NpgsqlCommand command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}

/// <summary>The tests that share a server and leave it running.</summary>
[CollectionDefinition(nameof(EngineServer))]
public sealed class EngineServerTests : ICollectionFixture<PostgreSqlServer>;

[CollectionDefinition(nameof(PostgreSqlServer))]
public sealed class PostgreSqlServerTests : ICollectionFixture<PostgreSqlServer>;
