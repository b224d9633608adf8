namespace Repository;

/// <summary>Installs the packages of this build, and uses them as a new user does.</summary>
[Collection(nameof(PackedPackages))]
public sealed class InstallTests(PackedPackages packages)
{
    [Fact]
    public async Task Packages_InstallFromAFolder_AndRunTheFirstProgram()
    {
        // Paxtor.Pool brings Paxtor with it, and Paxtor's source generator.
        Write(
            "shop/shop.csproj",
            $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <UseSharedCompilation>false</UseSharedCompilation>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Paxtor.Pool" Version="{packages.Version}" />
              </ItemGroup>
            </Project>
            """
        );
        Write(
            "shop/Program.cs",
            $$"""
            {{Tree.Read("samples/QuickStart/Program.cs")}}
            PoolOptions workers = new() { Hosts = [new PoolHost("localhost")], MasterTakesJobs = false };
            await using WorkerPool pool = await WorkerPool.StartAsync(workers);
            bool isWorker = await pool.RunAsync(() => Work.ProcessId()) != Work.ProcessId();
            Console.WriteLine($"A worker ran the job: {isWorker}");

            public static class Work
            {
                public static int ProcessId() => Environment.ProcessId;
            }
            """
        );
        Write(
            "shop/Cart.cs",
            """
            namespace Shop;

            [Paxtor.ProcessContract]
            public interface ICart
            {
                ValueTask AddAsync(string item);
            }

            internal static class Generated
            {
                public static Type Cart => typeof(Paxtor.Generated.Shop_ICart);
            }
            """
        );
        // The worker keeps its cache and its output there.
        using TempFolder home = new();
        string[] run = ["run", "-e", $"HOME={home.Path}", "-e", $"XDG_CACHE_HOME={home["cache"]}"];
        string output = await packages.RunAsync("shop", "dotnet", run);
        User.SeesNoWarning(output);
        Assert.Contains("Only this program owns \"nightly-report\"", output, StringComparison.Ordinal);
        Assert.Contains("A worker ran the job: True", output, StringComparison.Ordinal);
        // The copy for linux-x64 is compiled ahead of time.
        Assert.Equal(
            ["Paxtor.Worker.dll", "runtimes/linux-x64/lib/net11.0/Paxtor.Worker.dll"],
            Directory
                .GetFiles(Path.Combine(packages.Folder, "shop/bin"), "Paxtor.Worker.dll", SearchOption.AllDirectories)
                .Select(f => Path.GetRelativePath(Path.Combine(packages.Folder, "shop/bin/Debug/net11.0"), f))
                .Order(StringComparer.Ordinal)
        );

        // A program that would have no assemblies to send to workers is refused when it is published, with the remedy.
        foreach (
            (string setting, string remedy) in new[]
            {
                ("PublishSingleFile", "IncludeAllContentForSelfExtract"),
                ("PublishTrimmed", "Remove it"),
                ("PublishAot", "PublishReadyToRun"),
            }
        )
        {
            string refusal = await packages.RunAsync(
                "shop",
                "sh",
                "-c",
                $"! dotnet msbuild '-t:ResolveReferences;CheckPaxtorPoolPublish' -p:{setting}=true"
            );
            Assert.Contains("error PAXTORPOOL1", refusal, StringComparison.Ordinal);
            Assert.Contains(setting, refusal, StringComparison.Ordinal);
            Assert.Contains(remedy, refusal, StringComparison.Ordinal);
        }

        await packages.RunAsync(
            ".",
            "dotnet",
            ["tool", "install", "Paxtor.Cli", "--version", packages.Version, "--tool-path", "tools"]
        );
        Assert.Contains(
            "nightly",
            await packages.RunAsync(".", Path.Combine(packages.Folder, "tools/paxtor"), "lock", "--help"),
            StringComparison.Ordinal
        );
        // It starts again with ASP.NET Core, and ends with its standard input.
        Assert.Contains(
            "http://127.0.0.1:",
            await packages.RunAsync(
                ".",
                Path.Combine(packages.Folder, "tools/paxtor"),
                "dashboard",
                "--quorum",
                "n1@127.0.0.1:4700",
                "--until-input-closes"
            ),
            StringComparison.Ordinal
        );
        // The pool writes this file for each worker. As a part of the program it is there twice when the program is
        // published for one platform, which fails with NETSDK1152.
        Assert.Empty(
            Directory.GetFiles(packages.Folder, "Paxtor.Worker.runtimeconfig.json", SearchOption.AllDirectories)
        );
    }

    /// <summary>NuGet takes NUGET_PACKAGES as it is written, often without a final slash.</summary>
    [Fact]
    public async Task Packing_FindsThePrecompiler_InAPackageFolderWithoutAFinalSlash() =>
        Assert.StartsWith(
            "/cache/microsoft.netcore.app.crossgen2",
            await packages.RunAsync(
                Tree.Root,
                "dotnet",
                "msbuild",
                "src/Paxtor",
                "-t:FindPrecompiler",
                "-getProperty:Crossgen",
                "-p:NuGetPackageRoot=/cache"
            ),
            StringComparison.Ordinal
        );

    /// <summary>Packing the command asks each library what to publish, before or after it is packed.</summary>
    [Fact]
    public async Task Packing_GivesThePrecompilerAllReferences_AlsoAfterTheCommand()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        string references = await packages.RunAsync(
            Tree.Root,
            "dotnet",
            "msbuild",
            "src/Paxtor",
            "-t:GetCopyToPublishDirectoryItems;PrecompileLibrary",
            $"-p:Configuration={configuration};_IsPacking=true;Version={packages.Version}",
            "-getItem:PrecompileReference"
        );
        Assert.Contains("/Paxtor.Foundation.dll", references, StringComparison.Ordinal);
    }

    [Fact]
    public void Packing_WarnsOfNothing() => User.SeesNoWarning(packages.Output);

    /// <summary>This project refers to Paxtor only through other projects, and does not list the generator.</summary>
    [Fact]
    public void AProjectReference_BringsTheGenerator() =>
        Assert.NotNull(typeof(IGreeter).Assembly.GetType("Paxtor.Generated.Repository_IGreeter"));

    private void Write(string file, string text) => User.Write(Path.Combine(packages.Folder, file), text);
}

[Paxtor.ProcessContract]
public interface IGreeter
{
    ValueTask GreetAsync();
}
