using System.Text.RegularExpressions;

namespace Repository;

/// <summary>Paxtor's package, added to the projects of <c>dotnet new</c>.</summary>
[Collection(nameof(PackedPackages))]
public sealed class StockTemplateTests(PackedPackages packages)
{
    private const string Classes = """
        using Paxtor;

        [ProcessContract("tally")]
        public interface ITally { ValueTask<int> AddAsync(); }

        [Process("tally")]
        public sealed class Tally(DurableState<int> state) : ITally
        {
            public async ValueTask<int> AddAsync()
            {
                await state.SaveAsync(state.Value + 1);
                return state.Value;
            }
        }

        public sealed class Job(INames names, IHostApplicationLifetime host) : BackgroundService
        {
            protected override async Task ExecuteAsync(CancellationToken stoppingToken)
            {
                Console.WriteLine("job begins");
                Console.WriteLine($"job counts {await names.Get<ITally>("a").AddAsync()}");
                host.ApplicationStarted.Register(host.StopApplication);
            }
        }
        """;

    [Fact]
    public async Task OpenApiDocument_IsWrittenAtBuildTime_AndNoJobRuns()
    {
        string folder = await CreateAsync(
            "webapi",
            "Documented",
            "",
            "Microsoft.Extensions.ApiDescription.Server/11.0.1"
        );
        string output = await packages.RunAsync(folder, "dotnet", "build", "-v:n");
        Assert.Contains("seeded 1", output, StringComparison.Ordinal);
        Assert.DoesNotContain("job begins", output, StringComparison.Ordinal);
        Assert.Matches("weatherforecast", await File.ReadAllTextAsync($"{folder}/obj/Documented.json"));
        Assert.False(Directory.Exists($"{folder}/.paxtor"));
    }

    [Theory]
    [Trait("Run", "Long")]
    [InlineData("webapi")]
    [InlineData("mvc")]
    [InlineData("blazor")]
    [InlineData("worker")]
    [InlineData("grpc")]
    public async Task WithSerilog_RunsWithScopeValidation_AndWithAutofac(string template)
    {
        const string Setup = """
            Serilog.SerilogServiceCollectionExtensions.AddSerilog(builder.Services, c =>
                Serilog.ConsoleLoggerConfigurationExtensions.Console(c.WriteTo));
            if (builder.Configuration["run"] == "2")
                ((IHostApplicationBuilder)builder).ConfigureContainer(
                    new Autofac.Extensions.DependencyInjection.AutofacServiceProviderFactory());
            """;
        string[] added = ["Serilog.AspNetCore/11.0.1", "Autofac.Extensions.DependencyInjection/12.0.0"];
        string folder = await CreateAsync(template, "Stock" + template, Setup, added);
        User.SeesNoWarning(await packages.RunAsync(folder, "dotnet", "build"));
        for (int run = 1; run <= 2; run++)
        {
            string[] settings = [$"--run={run}", "--urls=http://127.0.0.1:0"];
            string output = await packages.RunAsync(folder, "dotnet", ["run", "--no-build", "--", .. settings]);
            Assert.Contains($"job counts {2 * run}", output, StringComparison.Ordinal);
            Assert.DoesNotMatch(" (ERR|FTL)]", output);
        }
    }

    private async Task<string> CreateAsync(string template, string name, string setup, params string[] added)
    {
        await packages.RunAsync(".", "dotnet", "new", template, "-o", name, "--no-restore", "--no-update-check");
        string folder = Path.Combine(packages.Folder, name);
        IEnumerable<string> references = added
            .Append($"Paxtor/{packages.Version}")
            .Select(static p => $"<PackageReference Include='{p.Replace("/", "' Version='")}' />");
        Edit($"{name}.csproj", "</Project>", $"<ItemGroup>{string.Concat(references)}</ItemGroup>$0");
        // The templates' own versions change with the SDK.
        Edit($"{name}.csproj", "(?<=Grpc.AspNetCore. Version=.)[0-9.]+", "2.85.0");
        Edit($"{name}.csproj", "(?<=AspNetCore.OpenApi. Version=.)[0-9.]+", "11.0.1");
        Edit(
            "Program.cs",
            @"var (\w+) = builder.Build\(\);",
            $"""
            {setup}
            builder.AddPaxtor().Services.AddProcess<Tally>().AddClusterSingleton<Job>("job");
            $0
            ITally tally = $1.Services.GetRequiredService<Paxtor.INames>().Get<ITally>("a");
            Console.WriteLine("seeded " + await tally.AddAsync());
            """
        );
        User.Write($"{folder}/Added.cs", Classes);
        return folder;

        void Edit(string file, string pattern, string replacement) =>
            User.Write($"{folder}/{file}", Regex.Replace(File.ReadAllText($"{folder}/{file}"), pattern, replacement));
    }
}
