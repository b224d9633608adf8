using System.Diagnostics;

namespace Repository;

/// <summary>
/// Packs what the build has made, once for all tests that install packages. Commands that run in its folder install
/// them from there. Everything that the build has too comes from the packages of the build.
/// </summary>
[CollectionDefinition(nameof(PackedPackages))]
public sealed class PackedPackages : IAsyncLifetime, ICollectionFixture<PackedPackages>
{
    private readonly TempFolder folder = new();

    /// <summary>The packages are in <c>packages</c> below it.</summary>
    public string Folder => folder.Path;

    /// <summary>The version of the packages, which no other run has.</summary>
    public string Version { get; } = $"0.0.0-test.{Environment.ProcessId}";

    public async ValueTask InitializeAsync()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        string built = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget/packages");
        await File.WriteAllTextAsync(
            Path.Combine(Folder, "nuget.config"),
            $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="installed" /></config>
              <fallbackPackageFolders><clear /><add key="build" value="{built}" /></fallbackPackageFolders>
              <packageSources><add key="folder" value="packages" /></packageSources>
            </configuration>
            """
        );
        await RunAsync(
            Tree.Root,
            "dotnet",
            "pack",
            "Packages.slnf",
            "--no-build",
            "-c",
            configuration,
            "-o",
            Path.Combine(Folder, "packages"),
            "-p:MinVerSkip=false",
            $"-p:MinVerVersionOverride={Version}"
        );
    }

    public ValueTask DisposeAsync()
    {
        folder.Dispose();
        return default;
    }

    /// <summary>Runs a program, which must succeed, in the folder or in one below it.</summary>
    /// <returns>What it wrote.</returns>
    public async Task<string> RunAsync(string directory, string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            WorkingDirectory = Path.Combine(Folder, directory),
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Remove("NUGET_PACKAGES");
        // A build node that stays would keep the output open.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["DOTNET_NOLOGO"] = "1";
        using Process process = Process.Start(start)!;
        process.StandardInput.Close();
        Task<string> errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(
            process.ExitCode == 0,
            $"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}:\n{output}{await errors}"
        );
        return output;
    }
}
