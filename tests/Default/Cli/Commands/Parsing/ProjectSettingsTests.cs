using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Paxtor.Cli.Tests.Map;
using Paxtor.Cli.Tests.Processes;
using Paxtor.Transport;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>In a project's folder, commands find the application's cluster.</summary>
public sealed class ProjectSettingsTests : IDisposable
{
    /// <summary>Starts and stops a pool, with the test's folder as the home directory for its socket.</summary>
    private const string StartPool =
        "XDG_RUNTIME_DIR= PAXTOR_POOLS= paxtor pool start --host localhost --until-input-closes </dev/null";

    private readonly TempFolder folder = new();

    public ProjectSettingsTests() => Write("Shop.csproj", "<Project><UserSecretsId>shop-1</UserSecretsId></Project>");

    [Fact]
    [Trait("Run", "Full")]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task DevelopmentNode_IsFound_InEachRun()
    {
        for (int run = 0; run < 2; run++)
        {
            using IHost host = await StartAsync("Development");
            await using (await host.Services.GetRequiredService<ILocks>().AcquireAsync("invoice"))
                await ExpectAsync(0, "paxtor locks && paxtor lock other -- true", "invoice", ".paxtor/data");
            await host.StopAsync();
        }

        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(folder[".paxtor/data/endpoint"])
        );
        await ExpectAsync(78, "paxtor locks", "application is not running");
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("Development")]
    [InlineData("Production")]
    public async Task SingleNode_WithItsOwnPortAndSecret_IsFound(string environment)
    {
        Write(
            $"appsettings.{environment}.json",
            $$"""
            { "Paxtor": { "Quorum": "single", "Listen": "*:{{OwnPorts.Take()}}", "Cluster": "shop",
              "DataDirectory": "{{folder["d"]}}", "Secret": "{{ClusterSecret.New().Reveal()}}" } }
            """
        );
        using IHost host = await StartAsync(environment);
        await ExpectAsync(0, $"DOTNET_ENVIRONMENT={environment} paxtor locks", "No locks");
        await host.StopAsync();
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(EngineKind.Quorum, "Paxtor:Quorum", "")]
    [InlineData(EngineKind.Etcd, "Paxtor:Etcd:Endpoints:0", "")]
    [InlineData(EngineKind.Etcd, "ConnectionStrings:paxtor", "Etcd:Endpoints=")]
    [InlineData(EngineKind.Postgres, "ConnectionStrings:paxtor", "")]
    public async Task Settings_AreLayered_AndOptionsOverrideThem(EngineKind kind, string key, string prefix)
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(kind);
        Write("appsettings.json", $$"""{ "{{key}}": "wrong", /* its own */ "Paxtor:Name": "n1@127.0.0.1", }""");
        Write(".microsoft/usersecrets/shop-1/secrets.json", $$"""{ "{{key}}": "{{prefix}}{{engine.Address}}" }""");
        await ExpectAsync(0, "paxtor lock invoice -- ${P% *} locks", "invoice", "appsettings.json", "secrets.json");
        Write("appsettings.json", "broken");
        await ExpectAsync(0, $"paxtor locks '{string.Join("' '", engine.Arguments)}'", "No locks");
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task SecretFile_ThatABlankVariableHides_IsNotTakenForTheSecret()
    {
        await using AnyEngine engine = await AnyEngine.StartAsync(EngineKind.Quorum);
        Write("appsettings.json", $$"""{ "Paxtor:Quorum": "{{engine.Address}}", "Paxtor:SecretFile": "shop.key" }""");
        await ExpectAsync(0, "PAXTOR_SECRET_FILE=' ' paxtor locks", "No locks");
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("{}", "paxtor locks", "PAXTOR_QUORUM")]
    [InlineData("""{ "Paxtor:Quorum": "single" }""", "paxtor node", "--quorum")]
    [InlineData("{\n\"Secret\": topsecret }", "paxtor locks", "appsettings.json: Line 2 is not valid JSON. Correct")]
    [InlineData("""{ "Paxtor:Quorum": "n@127.0.0.1:1" }""", "PAXTOR_ENGINE=etdc paxtor locks", "is 'etdc'")]
    [InlineData("{}", "truncate -s 1G appsettings.json; paxtor locks", "longer than 4 MiB")]
    [InlineData("""{ "ConnectionStrings:paxtor": "Host=localhost" }""", "paxtor backup b", "pg_dump")]
    [InlineData("""{ "ConnectionStrings:a": "x" }""", "paxtor locks --engine postgres", "--connection-string")]
    [InlineData(
        """{ "ConnectionStrings": { "a": "Host=a", "b": "Host=b" } }""",
        "paxtor locks --engine postgres",
        "several"
    )]
    public Task Error_NamesTheNextStep(string settings, string line, string message)
    {
        Write("appsettings.json", settings);
        return ExpectAsync(78, line, message);
    }

    [Theory]
    [Trait("Run", "Full")]
    [InlineData(".paxtor/data/meta", "")]
    [InlineData("appsettings.json", """{ "Paxtor:Quorum": "single" }""")]
    [InlineData("appsettings.json", "broken")]
    public async Task PoolStart_NeedsNoCluster_AndLooksForNone(string file, string text)
    {
        Write(file, text);
        await ExpectAsync(0, StartPool);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task FolderOfThePools_IsNotTakenForAnApplicationsData()
    {
        File.Delete(folder["Shop.csproj"]);
        Write("appsettings.Development.json", "broken");
        await ExpectAsync(0, $"{StartPool} && test -d .paxtor/pools");

        await ExpectAsync(0, StartPool);
        await ExpectAsync(78, "paxtor locks", "PAXTOR_QUORUM");
    }

    public void Dispose() => folder.Dispose();

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(folder[file])!);
        File.WriteAllText(folder[file], text, Encoding.UTF8);
    }

    private async Task<IHost> StartAsync(string environment)
    {
        HostApplicationBuilder builder = new(
            new HostApplicationBuilderSettings { ContentRootPath = folder.Path, EnvironmentName = environment }
        );
        builder.Logging.ClearProviders();
        IHost host = builder.AddPaxtor(static o => o.Patient()).Build();
        await host.StartAsync();
        return host;
    }

    private async Task ExpectAsync(int expected, string line, params string[] texts)
    {
        (int code, string output, string errors) = await Shell.RunAsync(
            folder.Path,
            $"paxtor() {{ ${{P% *}} \"$@\"; }}; {line}"
        );
        Assert.True(code == expected, $"{line} exits with {code}: {errors}");
        Assert.All(texts, text => Assert.Contains(text, output + errors, StringComparison.Ordinal));
        Assert.DoesNotContain("UsePaxtor", errors, StringComparison.Ordinal);
    }
}
