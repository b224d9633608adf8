namespace Paxtor.Bench.Peers;

/// <summary>Finds servers of other systems on this machine.</summary>
internal static class PeerPrograms
{
    public const string NoRedis = "Redis is not installed: apt-get install redis-server";
    public const string NoPostgres = "PostgreSQL is not installed: apt-get install postgresql";
    public const string NoErlang = "Erlang is not installed: apt-get install erlang-base";
    public const string NoEtcd = "etcd is not installed: apt-get install etcd-server";
    public const string NoParallel = "GNU parallel is not installed: apt-get install parallel";
    private const string DebianPostgres = "/usr/lib/postgresql";

    public static string? Etcd => Find("etcd");

    public static string? Redis => Find("redis-server");

    public static string? Erlang => Find("erl");

    public static string? ErlangCompiler => Find("erlc");

    public static string? Parallel => Find("parallel");

    /// <summary>
    /// The folder with the programs of PostgreSQL. Debian has one for each version, which is not in PATH.
    /// </summary>
    public static string? PostgresFolder =>
        Directory.Exists(DebianPostgres)
            ? Directory
                .GetDirectories(DebianPostgres)
                .Select(static f => Path.Combine(f, "bin"))
                .Where(static f => File.Exists(Path.Combine(f, "initdb")))
                .Max(StringComparer.Ordinal)
            : Path.GetDirectoryName(Find("initdb"));

    /// <summary>Returns a program. If it is missing, says so, since its rows would just be absent.</summary>
    public static string? OrSay(string? program, string lack)
    {
        if (program is null)
            Console.Error.WriteLine($"Not measured: {lack}");
        return program;
    }

    private static string? Find(string name) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator)
            .Append("/usr/sbin")
            .Select(f => Path.Combine(f, name))
            .FirstOrDefault(File.Exists);
}
