namespace Repository;

/// <summary>
/// Uses Paxtor as a shallow submodule of a repository that has build settings of its own, in a path with a space.
/// </summary>
[Trait("Run", "Long")]
public sealed class SourceInstallTests(SourceInstallTests.Submodule repository)
    : IClassFixture<SourceInstallTests.Submodule>
{
    /// <summary>It compiles only with the generator.</summary>
    private const string Program = """
        Console.WriteLine(typeof(Paxtor.Generated.global_ICart).FullName);

        [Paxtor.ProcessContract]
        public interface ICart
        {
            ValueTask AddAsync(string item);
        }

        """;

    private const string Generated = "Paxtor.Generated.global_ICart";

    [Fact]
    public async Task TheTutorial_PacksWithoutAWarning_AndThePackagesInstall()
    {
        string pack = Page.Read("docs/start/tutorial.md").Blocks.First().Code.Split('\n')[0];
        User.SeesNoWarning(await repository.TypeAsync(pack));

        User.AddFeed(repository["packaged"], "../packages");
        Write("packaged/Shop", "Exe", "");
        string output = await User.TypesAsync(
            repository["packaged/Shop"],
            "dotnet add package Paxtor --prerelease; dotnet run -p:UseSharedCompilation=false"
        );
        User.SeesNoWarning(output);
        Assert.Matches(@"'0\.1\.0-alpha\.\d{14}\.g[0-9a-f]{8}'", output);
        Assert.Contains(Generated, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task AReference_ThroughALibrary_BringsWhatThePackagesBring()
    {
        Write("Library", "Library", Reference("../paxtor/src/Paxtor.Pool/Paxtor.Pool.csproj"));
        Write("Shop", "Exe", Reference("../Library/Library.csproj"));
        string output = await repository.TypeAsync("dotnet run --project Shop");
        Assert.Equal(Generated, output.Trim());
        Assert.Empty(Directory.GetFiles(repository["Shop/bin"], "Paxtor.Generators*", SearchOption.AllDirectories));

        // As an IDE asks.
        string analyzers = await repository.TypeAsync(
            "dotnet msbuild Shop -t:ResolveReferences -p:BuildingInsideVisualStudio=true -getItem:Analyzer"
        );
        Assert.Contains("/Paxtor.Generators.dll", analyzers, StringComparison.Ordinal);
        Assert.Contains("/Paxtor.Generators.CodeFixes.dll", analyzers, StringComparison.Ordinal);

        // The pool's check reads the program's project file, and not that of the library.
        const string publish = "dotnet msbuild Shop '-t:PrepareProjectReferences;GetCopyToPublishDirectoryItems'";
        Write("Shop", "Exe", Reference("../Library/Library.csproj"), "<PublishTrimmed>true</PublishTrimmed>");
        Assert.Contains("error PAXTORPOOL1", await repository.TypeAsync($"! {publish}"), StringComparison.Ordinal);
        Write("Shop", "Exe", Reference("../Library/Library.csproj"), "<PaxtorStartsPool>false</PaxtorStartsPool>");
        await repository.TypeAsync($"{publish} -p:PublishTrimmed=true");
    }

    [Fact]
    public async Task AGeneratorThatIsListedByHand_RunsOnce()
    {
        Write(
            "ByHand",
            "Exe",
            Reference("../paxtor/src/Paxtor/Paxtor.csproj")
                + """
                <ProjectReference Include="../paxtor/src/Paxtor.Generators/Paxtor.Generators.csproj"
                  OutputItemType="Analyzer" ReferenceOutputAssembly="false" />
                """
        );
        Assert.Equal(Generated, (await repository.TypeAsync("dotnet run --project ByHand")).Trim());
    }

    [Fact]
    public async Task TheFirstProgram_RunsAsOneFile_AndGetsTheGenerator()
    {
        string first = Page.Read("README.md").Blocks.First(static b => b.Language == "csharp").Code;
        User.Write(repository["app.cs"], $"#:property ArtifactsPath=out\n{first}\n{Program}");
        string output = await repository.TypeAsync("dotnet run app.cs");
        Assert.StartsWith("Only this program owns \"nightly-report\"", output, StringComparison.Ordinal);
        Assert.EndsWith(Generated, output.Trim(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task ThePoolProgram_RunsAsOneFile()
    {
        string last = Page.Read("README.md").Blocks.Last(static b => b.Language == "csharp").Code;
        User.Write(repository["pool.cs"], $"#:property ArtifactsPath=pool-out\n{last}");
        string output = await repository.TypeAsync("dotnet run pool.cs");
        Assert.Contains("Fibonacci(39) is 63245986, from ", output, StringComparison.Ordinal);
    }

    private static string Reference(string project) => $"""<ProjectReference Include="{project}" />""";

    private void Write(string directory, string outputType, string items, string properties = "")
    {
        User.Write(repository[$"{directory}/Program.cs"], outputType == "Exe" ? Program : "");
        User.Write(
            repository[$"{directory}/{Path.GetFileName(directory)}.csproj"],
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><OutputType>{outputType}</OutputType>{properties}</PropertyGroup>
              <ItemGroup>{items}</ItemGroup>
            </Project>
            """
        );
    }

    /// <summary>The user's repository. Its submodule has the files of this tree, committed or not.</summary>
    public sealed class Submodule : IAsyncLifetime
    {
        private readonly TempFolder folder = TempFolder.OnDisk();

        public string this[string path] => Path.Combine(folder["my shop"], path);

        public async ValueTask InitializeAsync()
        {
            User.Write(
                this["Directory.Build.props"],
                """
                <Project>
                  <PropertyGroup>
                    <TargetFramework>net11.0</TargetFramework>
                    <ImplicitUsings>enable</ImplicitUsings>
                    <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                    <Version>9.0.0</Version>
                  </PropertyGroup>
                </Project>
                """
            );
            User.Write(
                this["Directory.Packages.props"],
                """
                <Project>
                  <PropertyGroup><ManagePackageVersionsCentrally>true</ManagePackageVersionsCentrally></PropertyGroup>
                </Project>
                """
            );
            User.Write(this["global.json"], """{ "sdk": { "version": "11.0.100", "rollForward": "latestFeature" } }""");
            await User.TypesAsync(
                Tree.Root,
                $"""
                mkdir '{folder["origin"]}'
                tar -c --exclude=bin --exclude=obj .editorconfig .git[ai]* Directory.* *.txt *.sln? src templates |
                    tar -xC '{folder["origin"]}'
                cd '{folder["origin"]}'
                sed -i 's/<NextRelease>[^<]*/<NextRelease>0.1.0/' src/Version.targets
                git init -q; git add .; git commit -qm paxtor
                cd '{this["."]}'
                git init -q; git commit -qm shop --allow-empty; git tag v9.0.0
                git -c protocol.file.allow=always submodule -q add --depth 1 'file://{folder["origin"]}' paxtor
                """
            );
        }

        public ValueTask DisposeAsync()
        {
            folder.Dispose();
            return default;
        }

        /// <summary>Runs commands at the root of the repository.</summary>
        public Task<string> TypeAsync(string script) =>
            User.TypesAsync(this["."], $"export NUGET_PACKAGES='{User.PackageCache}'\n{script}");
    }
}
