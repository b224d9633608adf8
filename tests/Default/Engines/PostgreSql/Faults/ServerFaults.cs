using Paxtor.Tests.PostgreSql;

namespace Paxtor.PostgreSql.Tests.Faults;

/// <summary>What operators and accidents do to a server.</summary>
internal static class ServerFaults
{
    /// <summary>Stops the postmaster and its children until the result is disposed.</summary>
    public static IDisposable Pause(this PostgreSqlServer server)
    {
        // The postmaster first, so that it starts no further child and reaps none, whose id could then be reused.
        int postmaster = server.ProcessId;
        Signals.Send(postmaster, Signals.SIGSTOP);
        int[] children = ChildrenOf(postmaster);
        foreach (int child in children)
            Signals.Send(child, Signals.SIGSTOP);
        return new Paused([.. children, postmaster]);
    }

    /// <summary>Shuts the server down in good order.</summary>
    public static void Stop(this PostgreSqlServer server) => server.Stop(Signals.SIGINT);

    /// <summary>Kills a process of the server, which then ends all others and recovers by itself.</summary>
    public static async Task CrashAsync(this PostgreSqlServer server)
    {
        object? writer = await server.ExecuteAsync("SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'");
        Signals.Send((int)writer!, Signals.SIGKILL);
        await Wait.UntilAsync(() => !ChildrenOf(server.ProcessId).Contains((int)writer));
        await Wait.RetryAsync(() => server.ExecuteAsync("SELECT 1"), static e => e is Npgsql.NpgsqlException);
    }

    /// <summary>Keeps asynchronous commits in memory, until <see cref="CrashAsync"/> loses them.</summary>
    public static async Task StopWalWriterAsync(this PostgreSqlServer server)
    {
        const string Writer = "FROM pg_stat_activity WHERE backend_type = 'walwriter'";
        int writer = (int)(await server.ExecuteAsync($"SELECT pid {Writer}"))!;
        await Wait.UntilAsync(async () =>
        {
            Signals.Send(writer, Signals.SIGSTOP);
            // While it works, it may hold a lock that commits need.
            bool isIdle = await server.ExecuteAsync($"SELECT wait_event_type {Writer}") is "Activity";
            if (!isIdle)
                Signals.Send(writer, Signals.SIGCONT);
            return isIdle;
        });
    }

    /// <summary>Cancels or terminates the backends of all other clients.</summary>
    public static Task SignalBackendsAsync(this PostgreSqlServer server, string how) =>
        server.ExecuteAsync(
            $"""
            SELECT count(pg_{how}_backend(pid)) FROM pg_stat_activity
            WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
            """
        );

    /// <summary>Starts a standby that streams from a server.</summary>
    /// <param name="server">The primary.</param>
    /// <param name="port">Where the standby reaches it.</param>
    public static PostgreSqlServer StartStandby(this PostgreSqlServer server, int? port = null) =>
        PostgreSqlServer.CopyOf(port ?? server.Port, "--write-recovery-conf");

    public static async Task PromoteAsync(this PostgreSqlServer standby) =>
        Assert.Equal(true, await standby.ExecuteAsync($"SELECT pg_promote(true, {Wait.Limit.TotalSeconds})"));

    /// <summary>Waits until a standby has all that its primary has committed.</summary>
    public static async Task CatchUpAsync(this PostgreSqlServer standby, PostgreSqlServer primary)
    {
        object? end = await primary.ExecuteAsync("SELECT pg_current_wal_flush_lsn()::text");
        await Wait.UntilAsync(async () =>
            await standby.ExecuteAsync($"SELECT pg_last_wal_replay_lsn() >= '{end}'") is true
        );
    }

    /// <summary>Changes a setting of the running server.</summary>
    public static async Task SetAsync(this PostgreSqlServer server, string name, string value)
    {
        await server.ExecuteAsync($"ALTER SYSTEM SET {name} = '{value}'");
        await server.ExecuteAsync("SELECT pg_reload_conf()");
        await Wait.UntilAsync(async () => value.Equals(await server.ExecuteAsync($"SHOW {name}")));
    }

    /// <summary>Makes commits wait for a synchronous standby that does not exist.</summary>
    public static async Task LoseStandbyAsync(this PostgreSqlServer server)
    {
        await server.SetAsync("synchronous_standby_names", "missing");
        // The server applies the setting some time after the reload.
        const string Cancel =
            "SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND query ~ '^CREATE'";
        for (bool waits = false; !waits; )
        {
            Task probe = server.ExecuteAsync($"CREATE TABLE {Nodes.EngineServer.NewName("probe")} ()");
            await Wait.UntilAsync(async () => probe.IsCompleted || (waits = await server.ExecuteAsync(Cancel) is true));
            await probe;
        }
    }

    /// <summary>Dumps a database, and returns the file.</summary>
    public static string Dump(this PostgreSqlServer server, string database = "postgres")
    {
        string file = Path.Combine(server.DataDirectory, "..", $"{database}.dump");
        server.RunClient("pg_dump", "--format=custom", "--no-sync", "--file", file, database);
        return file;
    }

    /// <summary>Restores a dump over what the database has, statement by statement.</summary>
    public static void Restore(this PostgreSqlServer server, string file, string database = "postgres") =>
        server.RunClient("pg_restore", "--clean", "--if-exists", "--exit-on-error", "--dbname", database, file);

    private static int[] ChildrenOf(int parent)
    {
        List<int> children = [];
        foreach (string folder in Directory.GetDirectories("/proc"))
        {
            try
            {
                if (
                    int.TryParse(Path.GetFileName(folder), out int id)
                    && File.ReadLines($"{folder}/status").Contains($"PPid:\t{parent}")
                )
                    children.Add(id);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has exited, or belongs to another user.
            }
        }

        return [.. children];
    }

    private sealed class Paused(int[] processes) : IDisposable
    {
        public void Dispose()
        {
            foreach (int process in processes)
                Signals.TrySend(process, Signals.SIGCONT);
        }
    }
}
