using System.Security.Cryptography;
using Paxtor.Cli.Connecting;
using Paxtor.Foundation.Unix;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Demo;

/// <summary>A PostgreSQL server that the demo starts, or a temporary schema in a given database.</summary>
internal sealed class DemoPostgres : DemoEngine
{
    private const string Debian = "/usr/lib/postgresql";

    private readonly string name = $"paxtor_demo_{RandomNumberGenerator.GetHexString(12, lowercase: true)}";
    private readonly PostgreSqlEngineOptions database;
    private readonly EngineSettings settings;
    private readonly string? programs;
    private readonly string data;
    private bool hasSchema;

    /// <exception cref="PaxtorConfigurationException">The given settings are wrong, or there is no server.</exception>
    public DemoPostgres(string folder, EventStream events, PostgreSqlEngineOptions? given)
        : base(folder, events)
    {
        programs = given is null ? Path.GetDirectoryName(FindInitDb()) : null;
        // Only a socket in this private directory leads to the server. Its path must be short, and root's server runs
        // as a user who cannot enter root's directories.
        data = Path.Combine(Environment.IsPrivilegedProcess || folder.Length > 60 ? "/tmp" : folder, name);
        database = given ?? new() { ConnectionString = $"Host={data};Port=5432;Username=paxtor;Database=postgres" };
        database.Schema = name;
        settings = EngineSettings.Read(database, name, DemoSettings.Limit);
    }

    public override string Headline => programs is null ? $"schema {name} at {settings.Server}" : "a PostgreSQL server";

    public override string[] WorkerArguments =>
        database.PasswordFile is { } file
            ? [CommandSettings.PostgresSchema.Flag!, name, "--postgres-password-file", file]
            : [CommandSettings.PostgresSchema.Flag!, name];

    public override string? ConnectionString => database.ConnectionString;

    public override void Configure(PaxtorOptions options) => options.UsePostgreSql(database);

    public override Task<string?> LeaderAsync(PaxtorNode observer, CancellationToken cancellationToken) =>
        Task.FromResult(Names.FirstOrDefault());

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (programs is null)
        {
            const string Remedy = "The demo needs CREATE on the database, for a temporary schema.";
            await new OperatorSql(settings).RunAsync($"CREATE SCHEMA {name}", Remedy).ConfigureAwait(false);
            hasSchema = true;
            return;
        }

        (string server, string[] arguments) = Member(0);
        string[] init = Words("initdb", "-U", "paxtor", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        await StartOne(server, init, mayEnd: true).WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        StartOne(server, arguments);
    }

    public override async Task StopAsync()
    {
        await base.StopAsync().ConfigureAwait(false);
        if (hasSchema)
            await new OperatorSql(settings).RunAsync($"DROP SCHEMA {name} CASCADE").ConfigureAwait(false);
        else if (Directory.Exists(data))
            Directory.Delete(data, recursive: true);
    }

    protected override (string Name, string[] Arguments) Member(int index) =>
        ("PostgreSQL", Words("postgres", "-h", "", "-k", data, "-p", "5432"));

    /// <summary>Finds an initdb that has its server beside it, which that of a client package has not.</summary>
    private static string FindInitDb() =>
        (Directory.Exists(Debian) ? Directory.GetDirectories(Debian, "??") : [])
            .OrderDescending(StringComparer.Ordinal)
            .Select(static version => $"{version}/bin/initdb")
            .Prepend(ProgramPath.Find("initdb"))
            .FirstOrDefault(static file => file is not null && File.Exists($"{Path.GetDirectoryName(file)}/postgres"))
        ?? throw new PaxtorConfigurationException(
            "demo --engine postgres found no 'initdb' and 'postgres' on the PATH. Install the server (on Debian: "
                + "apt-get install postgresql), or pass --connection-string, as you must on Windows."
        );

    private string[] Words(string program, params string[] arguments) =>
        ["demo-member", "--", Path.Combine(programs!, program), "-D", data, .. arguments];
}
