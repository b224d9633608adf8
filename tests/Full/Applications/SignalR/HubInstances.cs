using System.Collections.Concurrent;
using Paxtor.Tests.PostgreSql;
using Paxtor.Transport;

namespace Paxtor.SignalR.Tests;

/// <summary>Three processes of HubApp with a shared secret, and the server of their engine.</summary>
internal sealed class HubInstances : IAsyncDisposable
{
    public static readonly int[] All = [0, 1, 2];

    /// <summary>Lets the timeouts for other instances outlast the stalls of a busy machine.</summary>
    public static readonly string[] Patient =
    [
        $"--Paxtor:RequestTimeout={TestOptions.RequestTimeout}",
        $"--Paxtor:Processes:CallTimeout={TestOptions.RequestTimeout}",
        $"--Paxtor:SessionTimeToLive={TestOptions.SessionTimeToLive}",
        $"--Paxtor:StopTimeout={Wait.Limit}",
        "--shutdownTimeoutSeconds=3600",
    ];

    private readonly TempFolder folder = new();
    private readonly HttpClient http = new();
    private readonly int[] webPorts = OwnPorts.Take(3);
    private readonly int[] voterPorts = OwnPorts.Take(3);
    private readonly ChildProcess?[] processes = new ChildProcess?[3];
    private readonly ConcurrentQueue<string> log = [];
    private readonly List<Task> readers = [];
    private readonly EtcdCluster? etcd;
    private readonly string[] shared;
    private readonly bool hasVoters;

    private HubInstances(string engine, string[] settings)
    {
        hasVoters = engine == "embedded";
        Database = engine == "postgres" ? new PostgreSqlServer() : null;
        etcd = engine == "etcd" ? new EtcdCluster(1) : null;
        string store =
            Database is not null ? $"--ConnectionStrings:paxtor={Database.ConnectionString}"
            : etcd is not null ? $"--Paxtor:Etcd:Endpoints={etcd.Members[0].ClientUrl}"
            : $"--Paxtor:Quorum={string.Join(',', All.Select(i => $"web{i}@127.0.0.1:{voterPorts[i]}"))}";
        // With a secret, a node beside its database would choose an address other than loopback.
        string security = Database is null ? $"--Paxtor:Secret={ClusterSecret.New().Reveal()}" : "--secret=none";
        shared = [$"--engine={engine}", store, security, .. settings];
    }

    public PostgreSqlServer? Database { get; }

    /// <summary>What all processes have logged.</summary>
    public string Log => string.Join('\n', log);

    public ChildProcess this[int instance] => processes[instance]!;

    public static async Task<HubInstances> StartAsync(string engine, params string[] settings)
    {
        HubInstances instances = new(engine, settings);
        try
        {
            await Task.WhenAll(All.Select(instances.StartAsync));
            await Task.WhenAll(All.Select(i => instances.UntilHealthAsync(i, "Healthy")));
            return instances;
        }
        catch
        {
            await instances.DisposeAsync();
            throw;
        }
    }

    public string UrlOf(int instance) => $"http://127.0.0.1:{webPorts[instance]}";

    /// <summary>Starts an instance, and waits only until its web server answers.</summary>
    public async Task StartAsync(int instance)
    {
        string[] own = [$"--urls={UrlOf(instance)}", $"--Paxtor:Name=web{instance}@127.0.0.1"];
        if (hasVoters)
            own = [.. own, $"--Paxtor:DataDirectory={folder[$"web{instance}"]}"];
        processes[instance] = Start($"web{instance}", own);
        await Wait.RetryAsync(() => HealthAsync(instance), static e => e is HttpRequestException);
    }

    public async Task<int> StopAsync(int instance, int signal)
    {
        await using ChildProcess process = this[instance];
        processes[instance] = null;
        process.Signal(signal);
        return await process.ExitAsync();
    }

    /// <summary>Runs the tool, which sends one line from this sender.</summary>
    public async Task AnnounceAsync(string sender)
    {
        await using ChildProcess tool = Start("tool", [$"--announce={sender}"]);
        Assert.Equal(0, await tool.ExitAsync());
    }

    /// <summary>Returns the status of the readiness check, a colon and its description.</summary>
    public async Task<string> HealthAsync(int instance)
    {
        using HttpResponseMessage response = await http.GetAsync($"{UrlOf(instance)}/ready");
        return await response.Content.ReadAsStringAsync();
    }

    public Task<string> UntilHealthAsync(int instance, string start) =>
        Wait.ForAsync(() => HealthAsync(instance), health => health.StartsWith(start, StringComparison.Ordinal));

    public int CountInLog(string part) => log.Count(line => line.Contains(part, StringComparison.Ordinal));

    public async ValueTask DisposeAsync()
    {
        foreach (ChildProcess process in processes.OfType<ChildProcess>())
            await process.KillAsync();
        await Task.WhenAll(readers);
        foreach (ChildProcess process in processes.OfType<ChildProcess>())
            await process.DisposeAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(Log);
        Database?.Dispose();
        etcd?.Dispose();
        http.Dispose();
        folder.Dispose();
    }

    private ChildProcess Start(string name, string[] own)
    {
        string program = Path.Combine(Tree.OutputOf("tests/Workers/HubApp"), "HubApp");
        ChildProcess process = ChildProcess.Start(program, [.. shared, .. own], info =>
        {
            info.WorkingDirectory = folder.Path;
            // They live for seconds, so optimizing their code again does not pay.
            info.Environment["DOTNET_TC_CallCounting"] = "0";
        });
        readers.Add(ReadAsync(name, process.Output));
        return process;
    }

    private async Task ReadAsync(string name, StreamReader output)
    {
        while (await output.ReadLineAsync() is { } line)
            log.Enqueue($"{name}: {line}");
    }
}
