using System.CommandLine;
using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Cli.Commands;
using Paxtor.Etcd;
using Paxtor.Foundation.Text;
using Paxtor.Node;
using Paxtor.Pool.Api;
using Paxtor.Pool.Hosts;
using Paxtor.PostgreSql;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>A credential that is pasted into the wrong place appears in no error or log.</summary>
public sealed partial class SecretsInErrorsTests : IDisposable
{
    private const string Mark = "hunter2";

    /// <summary>No valid host or program, so nothing is contacted or started.</summary>
    private const string Mixed = $"pxs1_{Mark}{Mark};https://me:{Mark}@127.0.0.1:0/v3;Password={Mark}";

    private static readonly string[] Forms =
    [
        $"pxs1_{Mark}-_{Mark}",
        $"pxr1_{new string('A', 1500)}{Mark}",
        $"https://me:{Mark}@127.0.0.1:0/v3",
        $"https://me@shop:1/{Mark}@#{Mark}@127.0.0.1:0",
        $"https://me:{Mark} {Mark},{Mark}@127.0.0.1:0",
        $"Host=127.0.0.1;Password=a@{Mark} {Mark}'s;Port=0",
        $"Host=127.0.0.1;Password=a'.{Mark}",
        $"Host=127.0.0.1; PWD = '{Mark};{Mark}'",
        $"-----BEGIN EC PRIVATE KEY-----\n{Mark}\n{Mark}/+==\n-----END EC PRIVATE KEY-----\n",
    ];

    private readonly TempFolder folder = new();
    private readonly TestAuthority authority = new();

    /// <summary>The settings of every class that names a configuration section.</summary>
    private static IEnumerable<string> Settings =>
        from file in Directory.GetFiles(AppContext.BaseDirectory, "Paxtor*.dll")
        let name = Path.GetFileNameWithoutExtension(file)
        // These need ASP.NET Core.
        where name is not ("Paxtor.AspNetCore" or "Paxtor.Cli")
        from type in Assembly.Load(name).GetExportedTypes()
        let section = (string?)type.GetField("SectionName")?.GetValue(null)
        where section is not null
        from key in KeysOf(type, section)
        select key;

    private static IEnumerable<(string[] Path, Option Option)> Flags => FlagsOf(CommandTree.Create(), []);

    public void Dispose()
    {
        folder.Dispose();
        authority.Dispose();
    }

    [Fact]
    [Trait("Run", "Full")]
    public void EverySetting_HidesEveryForm()
    {
        string certificate = authority.Issue("n@localhost");
        Assert.Contains("Paxtor:Etcd:Limits:MaxOperations", Settings);
        Assert.Contains("Paxtor:PostgreSql:PasswordFile", Settings);
        Assert.All(Settings, key =>
        {
            bool isFile = key.EndsWith("File", StringComparison.Ordinal);
            foreach (string secret in isFile ? [.. Forms, Mark, $"/Xy/{Mark}+="] : Forms)
            {
                string error = ErrorOf(key, secret, certificate);
                Hides(error);
                Assert.True(!isFile || error.Contains($"{key} cannot be used", StringComparison.Ordinal), error);
                Hides(ErrorOf("ConnectionStrings:paxtor", $"Quorum=single;{key[7..]}=\"{secret}\"", certificate));
            }
        });
    }

    [Fact]
    public void EveryPoolOption_HidesEveryForm() =>
        Assert.All(typeof(PoolOptions).GetProperties().Where(static p => p.PropertyType == typeof(string)), property =>
        {
            foreach (string secret in Forms)
            {
                PoolOptions options = new() { HostsFile = folder["none"] };
                property.SetValue(options, secret);
                Hides($"{Record.Exception(() => PoolOptionsValidator.Check(options))}");
                Hides($"{Record.Exception(() => HostsFile.Read(options.HostsFile))}");
            }
        });

    [Fact]
    public async Task Node_ThatAcceptsASecretAsItsCluster_DoesNotLogIt()
    {
        TestLog log = new();
        PaxtorOptions options = new()
        {
            Quorum = { "single" },
            Cluster = Forms[0],
            DataDirectory = folder[Forms[0]],
        };
        await using PaxtorNode node = await PaxtorNode.StartAsync(options.Patient(), log);
        Assert.True(log.Has("pxs1_***"));
        Hides($"{log} {string.Join(' ', log.Entries.SelectMany(static e => e.Values))}");
    }

    [Theory]
    [InlineData("Use 'https://host:port' or 'http://[::1]:2379', not 'n1@a:4700'.")]
    [InlineData("Start https://a:2379, https://b:2379 for n1@a:4700,n2@b:4700.")]
    [InlineData("It starts with 'pxs1_', unlike 'Host=db;Password=…' and \"user:ada@example.com\".")]
    public void OrdinaryText_IsKept(string text) => Assert.Equal(text, Secrets.Redact(text));

    [Theory]
    [InlineData("'Host=db;Password=a b'; set 'Host'.", "'Host=db;Password=***'; set 'Host'.")]
    [InlineData("'https://me:a@b@db/v3' is wrong.", "'https://me:***@db/v3' is wrong.")]
    [InlineData("'https://token@db:2379' is wrong.", "'https://***@db:2379' is wrong.")]
    public void RestOfTheMessage_IsKept(string text, string shown) =>
        Assert.Equal((shown, shown), (Secrets.Redact(text), Secrets.Redact(shown)));

    [Theory]
    [InlineData("paxtor.secret")]
    [InlineData("./secret")]
    [InlineData("/no/mount/secret")]
    public void MissingFile_IsNamed(string path) =>
        Assert.Contains($"'{path}'", ErrorOf("Paxtor:SecretFile", path, ""), StringComparison.Ordinal);

    [Theory]
    [InlineData($"postgres://me:1 {Mark}@127.0.0.1:0/db")]
    [InlineData($"Host=127.0.0.1;Password=a' {Mark}")]
    public async Task WholeValue_IsNeitherInheritedNorRepeated(string value)
    {
        Assert.True(Foundation.Unix.SecretVariables.Contains("PAXTOR_POSTGRES_CONNECTION_STRING", value));
        Hides(await RunAsync(["status", "--conection-string", value]));
        Hides(ErrorOf("Paxtor:Quorum", value, ""));
    }

    [Fact]
    public void KeyThatLooksLikeAPassword_KeepsTheRestOfItsLogLine()
    {
        Dictionary<string, object?> values = new() { ["Key"] = "reset-password=42", ["Why"] = "a\nb" };
        Assert.Equal(@"reset-password=*** lost: a\u000ab", $"{LogLine.Of("reset-password=42 lost: a\nb", values)}");
    }

    [Fact]
    public async Task Parser_HidesAndEscapesTheWordsThatItRefuses()
    {
        string printed = await RunAsync(["status", "--etcd-password", Mark, "a\npaxtor: \e[2J", .. Forms]);
        Assert.Contains("'a\n  paxtor: \\u001b[2J'", printed, StringComparison.Ordinal);
        Hides(printed + await RunAsync(["restore", "--above", Mixed]));
    }

    [Fact]
    [Trait("Run", "Long")]
    public Task EveryOptionAndVariable_HidesASecret() =>
        Assert.AllAsync(Flags.DistinctBy(static f => (f.Option.Name, f.Option.Description)), async flag =>
        {
            string[] rest = flag.Path switch
            {
                ["node"] => ["--until-input-closes"],
                ["dashboard"] when flag.Option.Name != "--port" =>
                [
                    "--until-input-closes",
                    $"--port={OwnPorts.Take()}",
                ],
                ["lock"] => ["--nonblock", "k", "--", "true"],
                ["pool", "map"] => ["true", ":::", "1"],
                _ => [],
            };
            string description = flag.Option.Description ?? "";
            (string, string) engine = (
                "PAXTOR_ENGINE",
                description.Contains("PAXTOR_ETCD", StringComparison.Ordinal) ? "etcd"
                : description.Contains("PAXTOR_POSTGRES", StringComparison.Ordinal) ? "postgres"
                : "quorum"
            );
            Hides(await RunAsync([.. flag.Path, flag.Option.Name, Mixed, .. rest], engine));
            foreach (Match variable in Variable().Matches(description))
                Hides(await RunAsync([.. flag.Path, .. rest], engine, (variable.Value, Mixed)));
        });

    private static void Hides(string text) => Assert.False(text.Contains(Mark, StringComparison.Ordinal), text);

    private static IEnumerable<string> KeysOf(Type type, string section) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .SelectMany(p =>
                p.PropertyType is { IsClass: true, IsAbstract: false, Namespace: ['P', 'a', 'x', ..] }
                    ? KeysOf(p.PropertyType, $"{section}:{p.Name}")
                    : [$"{section}:{p.Name}"]
            );

    /// <summary>The options that take a value. The demo is left out, since it runs for a minute.</summary>
    private static IEnumerable<(string[], Option)> FlagsOf(Command command, string[] path) =>
        command
            .Options.Where(static o => o.Arity.MinimumNumberOfValues > 0)
            .Select(option => (path, option))
            .Concat(
                command
                    .Subcommands.Where(static c => !c.Hidden && c.Name != "demo")
                    .SelectMany(c => FlagsOf(c, [.. path, c.Name]))
            );

    /// <summary>Validates one setting among others that are valid, and that make the node read it.</summary>
    private string ErrorOf(string key, string value, string certificate)
    {
        string section = key.Split(':')[1];
        string[] others = section switch
        {
            "Etcd" =>
            [
                "Etcd:Endpoints=https://127.0.0.1:0",
                "Etcd:UserName=me",
                $"Etcd:PasswordFile={certificate}",
                $"Etcd:CertificateFile={certificate}",
            ],
            "PostgreSql" => ["PostgreSql:ConnectionString=Host=127.0.0.1"],
            not "SecretFile" and [.., 'F', 'i', 'l', 'e'] =>
            [
                "Quorum=single",
                "Durability=Memory",
                $"CertificateFile={certificate}",
                $"AuthorityFile={authority.AuthorityFile}",
            ],
            _ => ["Quorum=single", "Durability=Memory"],
        };
        using ConfigurationManager configuration = new();
        foreach (string[] pair in others.Select(static s => s.Split('=', 2)))
            configuration[$"Paxtor:{pair[0]}"] = pair[1];
        configuration[key] = value;
        using ServiceProvider services = new ServiceCollection()
            .AddPaxtor(configuration.GetSection("Paxtor"))
            .Configure<PaxtorOptions>(options =>
            {
                if (section == "Etcd")
                    options.UseEtcd(configuration.GetSection(EtcdOptions.SectionName));
                else if (section == "PostgreSql")
                    options.UsePostgreSql(configuration.GetSection(PostgreSqlEngineOptions.SectionName));
            })
            .BuildServiceProvider();
        Exception? hosted = Record.Exception(() => services.GetRequiredService<IOptions<PaxtorOptions>>().Value);
        // Only without a host does the error have inner exceptions.
        OptionsFactory<PaxtorOptions> unvalidated = new(services.GetServices<IConfigureOptions<PaxtorOptions>>(), []);
        return $"{hosted} {Record.Exception(() => NodeSettings.Read(unvalidated.Create("")).Security.Dispose())}";
    }

    private async Task<string> RunAsync(string[] arguments, params (string Name, string Value)[] variables)
    {
        int port = OwnPorts.Take();
        await using ChildProcess child = ChildProcess.Start("Paxtor.Cli", arguments, start =>
        {
            start.WorkingDirectory = Directory.CreateDirectory(folder[$"{port}"]).FullName;
            start.Environment["HOME"] = start.Environment["XDG_RUNTIME_DIR"] = start.WorkingDirectory;
            start.Environment["PAXTOR_REQUEST_TIMEOUT"] = "1";
            start.Environment["PAXTOR_DATA"] = "data";
            start.Environment["PAXTOR_ETCD_ENDPOINTS"] = $"https://127.0.0.1:{port}";
            start.Environment["PAXTOR_POSTGRES_CONNECTION_STRING"] = $"Host=127.0.0.1;Port={port}";
            if (variables is [(_, "quorum"), ..])
                start.Environment["PAXTOR_QUORUM"] = arguments[0] == "node" ? "single" : $"n@127.0.0.1:{port}";
            foreach ((string name, string value) in variables)
                start.Environment[name] = value;
        });
        return (await child.EndAsync()).Errors;
    }

    [GeneratedRegex("PAXTOR_[A-Z_]+")]
    private static partial Regex Variable();
}
