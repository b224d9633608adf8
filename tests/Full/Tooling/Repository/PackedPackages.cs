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

    /// <summary>What packing wrote.</summary>
    public string Output { get; private set; } = "";

    public async ValueTask InitializeAsync()
    {
        string configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        User.AddFeed(Folder, "packages");
        Output = await RunAsync(
            Tree.Root,
            "dotnet",
            "pack",
            "Packages.slnf",
            "--no-build",
            "-c",
            configuration,
            "-o",
            Path.Combine(Folder, "packages"),
            $"-p:Version={Version}"
        );
    }

    public ValueTask DisposeAsync()
    {
        folder.Dispose();
        return default;
    }

    /// <summary>Runs a program, which must succeed, in the folder or in one below it.</summary>
    /// <returns>What it wrote.</returns>
    public Task<string> RunAsync(string directory, string program, params string[] arguments) =>
        User.RunAsync(Path.Combine(Folder, directory), program, arguments);
}
