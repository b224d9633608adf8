namespace Repository;

/// <summary>The testing guide's code, in the test projects of <c>dotnet new</c>.</summary>
[Collection(nameof(PackedPackages))]
[Trait("Run", "Long")]
public sealed class TestingGuideTests(PackedPackages packages)
{
    private const string Application = """
        using Paxtor;

        WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
        builder.AddPaxtor();
        builder.Services.AddSingleton(new SemaphoreSlim(0));
        builder.Services.AddClusterSingleton<Nightly>("nightly", Schedule.Cron("0 2 * * *"));
        builder.Build().Run();

        public sealed class Nightly(SemaphoreSlim runs) : BackgroundService
        {
            protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.FromResult(runs.Release());
        }
        """;

    [Theory]
    [InlineData("xunit", "", "[Fact]", "Assert.True")]
    [InlineData("nunit", "", "[Test]", "Assert.That")]
    [InlineData("mstest", "[TestClass]", "[TestMethod]", "Assert.IsTrue")]
    public async Task Examples_Pass(string template, string onClass, string onMethod, string assertion)
    {
        string folder = Path.Combine(packages.Folder, "guide-" + template);
        User.Write($"{folder}/Guide.cs", Tests(onClass, onMethod).Replace("Assert.True", assertion));
        User.Write($"{folder}/Program.cs", Application);
        string output = await User.TypesAsync(
            folder,
            $"""
            dotnet new web -o Shop --no-restore --no-update-check
            dotnet new {template} -o Shop.Tests --no-restore --no-update-check
            rm Shop.Tests/*Test1.cs
            mv Program.cs Shop
            mv Guide.cs Shop.Tests
            dotnet add Shop package Paxtor --version {packages.Version} --no-restore
            dotnet add Shop.Tests reference Shop
            dotnet add Shop.Tests package Paxtor.Testing --version {packages.Version} --no-restore
            dotnet add Shop.Tests package Microsoft.AspNetCore.Mvc.Testing --version 11.0.1 --no-restore
            dotnet test Shop.Tests --blame-hang-timeout 3m --blame-hang-dump-type none
            """
        );
        Assert.Matches(@"Failed: +0, Passed: +2,", output);
    }

    /// <summary>The second example gets a node, which is idle when the test first awaits.</summary>
    private static string Tests(string onClass, string onMethod)
    {
        CodeBlock[] blocks = [.. Page.Read("docs/guides/testing.md").Blocks];
        Assert.Equal(2, blocks.Length);
        string[] failover = blocks[0].Code.Split("using Xunit;");
        string[] skipping = blocks[1].Code.Split('\n', 2);
        return $$"""
            {{failover[0]}}
            namespace Shop.Tests;

            {{onClass}} public sealed class Guide
            {
                {{onMethod}} public async Task Failover()
                {
                    {{failover[1]}}
                }

                {{onMethod}} public async Task SkipTime()
                {
                    {{skipping[0]}}
                    await using WebApplicationFactory<Program> web = new WebApplicationFactory<Program>()
                        .WithWebHostBuilder(w => w.ConfigureServices(s => s.AddTestCluster(cluster)));
                    SemaphoreSlim runs = web.Services.GetRequiredService<SemaphoreSlim>();
                    Task.Run(() => cluster.AdvanceAsync(TimeSpan.Zero)).Wait();
                    {{skipping[1]}}
                    Assert.True(await runs.WaitAsync(TimeSpan.FromMinutes(1)));
                }
            }
            """;
    }
}
