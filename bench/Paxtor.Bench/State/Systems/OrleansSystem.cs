using System.Globalization;
using Paxtor.Bench.Nodes;
using Paxtor.Bench.Peers;

namespace Paxtor.Bench.State;

/// <summary>
/// Orleans with membership, states and reminders in PostgreSQL. Its settings are the defaults. The program is
/// <c>bench/Orleans</c>.
/// </summary>
internal sealed class OrleansSystem : StateSystem
{
    private static readonly string[] Scripts = ["Main", "Clustering", "Persistence", "Reminders"];
    private readonly string program;
    private readonly PostgresServer database;

    /// <summary>With prepared statements, Orleans needs less time.</summary>
    private string Connection => $"{database.ConnectionString(100)};Max Auto Prepare=20";

    private OrleansSystem(string program, PostgresServer database)
    {
        this.program = program;
        this.database = database;
    }

    /// <exception cref="PeerMissingException">A part is missing. The message says where to get it.</exception>
    public static async Task<OrleansSystem> StartAsync(BenchOptions options)
    {
        // From bench/Paxtor.Bench/bin/Release/net11.0.
        string program = Path.GetFullPath(
            Path.Combine(AppContext.BaseDirectory, "../../../../Orleans/bin/Release/net11.0/OrleansPeer")
        );
        if (!File.Exists(program))
            throw new PeerMissingException($"{program} is missing. Build it: dotnet build -c Release bench/Orleans");
        string[] scripts = [.. Scripts.Select(s => FindScript(options.OrleansSql, $"PostgreSQL-{s}.sql"))];
        PostgresServer database = await PostgresServer.StartAsync(
            PeerPrograms.PostgresFolder ?? throw new PeerMissingException(PeerPrograms.NoPostgres)
        );
        OrleansSystem system = new(program, database);
        try
        {
            foreach (string script in scripts)
                await database.RunScriptAsync(script);
            for (int i = 0; i < HostCount; i++)
                system.Hosts[i] = system.StartHost(i);
            foreach (ChildProcess host in system.Hosts)
                await host.ReadAsync();
            system.Client = ChildProcess.Start(program, "client", system.Connection);
            await system.Client.ReadAsync();
            return system;
        }
        catch
        {
            await system.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a further client, which runs a <see cref="Cloud.CloudClient"/>.</summary>
    public ChildProcess StartCloudClient() => ChildProcess.Start(program, "cloud-client", Connection);

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await database.DisposeAsync();
    }

    protected override ChildProcess StartHost(int index)
    {
        string[] ports = [.. FreePorts.Find(2).Select(static p => p.ToString(CultureInfo.InvariantCulture))];
        return ChildProcess.Start(program, ["silo", Connection, .. ports]);
    }

    private static string FindScript(string? folder, string name) =>
        (
            Directory.Exists(folder)
                ? Directory.EnumerateFiles(folder, name, SearchOption.AllDirectories).FirstOrDefault()
                : null
        )
        ?? throw new PeerMissingException(
            $"Orleans needs its script {name}. Name a folder that has it with --orleans-sql. "
                + "The scripts are in src/AdoNet of https://github.com/dotnet/orleans, at the tag of the version."
        );
}
