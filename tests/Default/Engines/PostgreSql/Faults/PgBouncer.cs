using Npgsql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>
/// A real PgBouncer in transaction mode. It takes its few server connections in turn, so consecutive statements of a
/// client run in different sessions.
/// </summary>
internal sealed class PgBouncer(int serverPort) : IAsyncDisposable
{
    private readonly TempFolder folder = new();
    private ChildProcess? process;

    public int Port { get; } = OwnPorts.Take();

    public string ConnectionString => PostgreSqlServer.ConnectionStringOf(Port);

    /// <summary>Returns when it answers.</summary>
    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(
            folder["pgbouncer.ini"],
            $"""
            [databases]
            * = host=127.0.0.1 port={serverPort} user=postgres
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {Port}
            unix_socket_dir =
            auth_type = any
            pool_mode = transaction
            default_pool_size = 3
            server_round_robin = 1
            server_login_retry = 1
            log_connections = 0
            log_disconnections = 0
            {(Environment.IsPrivilegedProcess ? "user = nobody" : "")}
            """
        );
        process = ChildProcess.Start(Installed.Require("pgbouncer"), folder["pgbouncer.ini"]);
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(ConnectionString + ";Pooling=false");
        Task answer = Wait.RetryAsync(
            async () => await (await source.OpenConnectionAsync()).DisposeAsync(),
            static e => e is NpgsqlException
        );
        await await Task.WhenAny(answer, process.MustRunAsync());
    }

    public async Task KillAsync()
    {
        if (process is { } killed)
            await killed.DisposeAsync();
        process = null;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        folder.Dispose();
    }
}
