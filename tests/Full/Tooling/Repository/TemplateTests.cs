using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using Paxtor.Tests.PostgreSql;

namespace Repository;

/// <summary>
/// The templates as a user has them: installed from their package, tested, and run by the command of their README.
/// </summary>
[Collection(nameof(PackedPackages))]
[Trait("Run", "Long")]
public sealed partial class TemplateTests(PackedPackages packages)
{
    [Theory]
    [InlineData("Shop.Web", false)]
    [InlineData("Shop.OnDatabase", true)]
    public async Task WebApplication_ThreeInstancesShareACart(string name, bool onPostgreSql)
    {
        using PostgreSqlServer? database = onPostgreSql ? new() : null;
        string folder = await GenerateAsync("paxtor-web", name, database);
        string script = await File.ReadAllTextAsync(Path.Combine(folder, "cluster.cs"));
        int port = int.Parse(FirstHttpPort().Match(script).Value, CultureInfo.InvariantCulture);
        await RunClusterAsync(folder, async _ =>
        {
            using HttpClient http = new();
            string cart = await AskAsync(http, HttpMethod.Post, $"http://localhost:{port}/carts/ada/apple");
            Assert.Contains("apple", cart, StringComparison.Ordinal);
            for (int i = 0; i < 3; i++)
                Assert.Equal(cart, await AskAsync(http, HttpMethod.Get, $"http://localhost:{port + i}/carts/ada"));
        });
    }

    [Theory]
    [InlineData("my-worker", false)]
    [InlineData("worker-on-database", true)]
    public async Task Worker_WhenItsInstanceIsKilled_AnotherTakesOver(string name, bool onPostgreSql)
    {
        using PostgreSqlServer? database = onPostgreSql ? new() : null;
        string folder = await GenerateAsync("paxtor-worker", name, database);
        await RunClusterAsync(folder, async cluster =>
        {
            string first = await WorkingAsync(cluster);
            await cluster.Input.WriteLineAsync(first);
            await cluster.Input.FlushAsync();
            while (await WorkingAsync(cluster) == first)
            {
                // Lines that it wrote before it was killed.
            }
        });
    }

    /// <summary>Makes a solution by a template, with free ports, and runs its tests.</summary>
    private async Task<string> GenerateAsync(string template, string name, PostgreSqlServer? database)
    {
        string folder = Path.Combine(packages.Folder, name);
        string hive = Path.Combine(packages.Folder, "hive-" + name);
        string package = $"packages/Paxtor.Templates.{packages.Version}.nupkg";
        string[] engine = database is null ? [] : ["--engine", "postgres"];
        User.SeesNoWarning(
            await packages.RunAsync(".", "dotnet", "new", "install", package, "--debug:custom-hive", hive)
                + await packages.RunAsync(
                    ".",
                    "dotnet",
                    ["new", template, "--debug:custom-hive", hive, "-o", name, .. engine]
                )
                + await packages.RunAsync(name, "dotnet", "build")
        );
        if (database is not null)
        {
            string settings = Path.Combine(folder, name, "appsettings.Development.json");
            string json = await File.ReadAllTextAsync(settings);
            await File.WriteAllTextAsync(settings, json.Replace("Host=localhost", $"Host=127.0.0.1:{database.Port}"));
        }

        await packages.RunAsync(name, "dotnet", "test", "--no-build");
        string script = Path.Combine(folder, "cluster.cs");
        string text = await File.ReadAllTextAsync(script);
        await File.WriteAllTextAsync(script, FirstPort().Replace(text, static _ => ThreePorts()));
        // Ctrl+C would also reach a compiler's server that starts with the cluster. So all is compiled before.
        User.SeesNoWarning(await packages.RunAsync(name, "dotnet", "build", "cluster.cs"));
        return folder;
    }

    /// <summary>The first of three free ports in a row.</summary>
    private static string ThreePorts()
    {
        int[] ports;
        do ports = OwnPorts.Take(3);
        while (ports[2] - ports[0] != 2);
        return ports[0].ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Runs three instances, and stops them as Ctrl+C does.</summary>
    private static async Task RunClusterAsync(string folder, Func<ChildProcess, Task> use)
    {
        // Like a terminal, it makes a process group, whose id is the one of the first process.
        // What a script runs in the background ignores Ctrl+C, as its children do: they would inherit that from the
        // tests.
        string[] command = ["--default-signal=INT", "setsid", "dotnet", "run", "cluster.cs"];
        await using ChildProcess cluster = ChildProcess.Start("env", command, start =>
        {
            start.WorkingDirectory = folder;
            start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        });
        try
        {
            await use(cluster);
            Signals.Send(-cluster.Id, Signals.SIGINT);
            (int code, string output, string errors) = await cluster.EndAsync();
            Assert.True(code == 0, output + errors);
            Assert.False(Signals.TrySend(-cluster.Id, 0), "Processes are left.");
        }
        finally
        {
            Signals.TrySend(-cluster.Id, Signals.SIGKILL);
        }
    }

    /// <summary>Waits for an instance that says that it works.</summary>
    /// <returns>Its number.</returns>
    private static async Task<string> WorkingAsync(ChildProcess cluster)
    {
        Match line;
        do line = Working().Match(await cluster.LineAsync());
        while (!line.Success);
        return line.Groups[1].Value;
    }

    /// <summary>Asks again while the instance starts, or waits for the others.</summary>
    private static Task<string> AskAsync(HttpClient http, HttpMethod method, string url) =>
        Wait.RetryAsync(
            async () =>
            {
                using HttpRequestMessage request = new(method, url);
                using HttpResponseMessage response = await http.SendAsync(request);
                return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
            },
            static e =>
                e
                    is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError }
                        or HttpRequestException
                        {
                            StatusCode: HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout
                        }
        );

    [GeneratedRegex(@"(?<=const int first\w*Port = )\d+")]
    private static partial Regex FirstPort();

    [GeneratedRegex(@"(?<=const int firstHttpPort = )\d+")]
    private static partial Regex FirstHttpPort();

    [GeneratedRegex(@"^n(\d) \| .*Working")]
    private static partial Regex Working();
}
