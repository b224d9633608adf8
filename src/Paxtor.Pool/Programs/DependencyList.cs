using System.Text.Json;

namespace Paxtor.Pool.Programs;

/// <summary>What a program's <c>.deps.json</c> says about platforms.</summary>
/// <param name="IsPortable">Whether it was built without a runtime identifier, and so has the files for all.</param>
/// <param name="Builds">All builds of those assemblies that depend on the platform.</param>
internal sealed record DependencyList(bool IsPortable, IReadOnlyList<AssemblyBuild> Builds)
{
    private static readonly Lazy<DependencyList> Current = new(static () =>
        Read((AppContext.GetData("APP_CONTEXT_DEPS_FILES") as string ?? "").Split(';')[0], AppContext.BaseDirectory)
    );

    public static DependencyList OfThisProcess => Current.Value;

    /// <param name="path">The file, which .NET has accepted. A program need not have one.</param>
    /// <param name="root">The directory of the program.</param>
    public static DependencyList Read(string path, string root)
    {
        if (!File.Exists(path))
            return new(IsPortable: false, []);
        using FileStream file = File.OpenRead(path);
        using JsonDocument document = JsonDocument.Parse(
            file,
            new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true }
        );
        // ".NETCoreApp,Version=v10.0", and perhaps the same with "/win-x64". Only one lists files that run.
        JsonProperty[] targets = Members(document.RootElement, "targets");
        List<AssemblyBuild> builds = [];
        foreach (JsonProperty library in targets.SelectMany(static t => t.Value.EnumerateObject()))
        {
            foreach (JsonProperty asset in Members(library.Value, "runtime"))
                builds.Add(new(Path.Combine(root, Path.GetFileName(asset.Name)), RuntimeIds.In(asset.Name)));
            foreach (JsonProperty asset in Members(library.Value, "runtimeTargets").Where(IsAssembly))
                builds.Add(new(Path.GetFullPath(asset.Name, root), RuntimeIds.In(asset.Name)));
        }

        HashSet<string> varying = [.. builds.Where(static b => b.Platform.Length > 0).Select(static b => b.Name)];
        return new(
            !targets.Any(static t => t.Name.Contains('/', StringComparison.Ordinal)),
            [.. builds.Where(b => varying.Contains(b.Name) && File.Exists(b.Path))]
        );
    }

    /// <summary>Returns the path of the build that a platform would use. Null if there is no such choice.</summary>
    public string? Find(string fileName, string platform) =>
        RuntimeIds.Choose(Builds.Where(b => b.Name == fileName), static b => b.Platform, platform)?.Path;

    private static JsonProperty[] Members(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement found) ? [.. found.EnumerateObject()] : [];

    private static bool IsAssembly(JsonProperty asset) =>
        asset.Value.TryGetProperty("assetType", out JsonElement type) && type.ValueEquals("runtime");
}

/// <summary>The file of an assembly for one runtime identifier, which is empty for all others.</summary>
internal sealed record AssemblyBuild(string Path, string Platform)
{
    public string Name => System.IO.Path.GetFileName(Path);
}
