using System.Reflection;
using System.Reflection.PortableExecutable;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Security.Cryptography;

namespace Paxtor.Pool.Programs;

/// <summary>
/// The files of this program that a worker does not have: its assemblies with their satellites and symbols, and native
/// libraries.
/// The runtime and the worker's own program (Paxtor and what it needs) are not among them. Neither are data files,
/// which jobs read through the master.
/// </summary>
internal sealed class ApplicationFiles(CodeManifest manifest, IReadOnlyList<(CodeFile File, string Path)> files)
{
    private static readonly Lazy<ApplicationFiles> Current = new(Collect);

    public CodeManifest Manifest => manifest;

    /// <summary>The files that this host has, with their paths here.</summary>
    public IReadOnlyList<(CodeFile File, string Path)> Files => files;

    /// <exception cref="PoolException">This process has no files to send.</exception>
    public static ApplicationFiles OfThisProcess() => Current.Value;

    /// <exception cref="PoolException">There is no such file.</exception>
    public string PathOf(string hash) => Find(hash).Path;

    /// <exception cref="PoolException">There is no such file.</exception>
    public (CodeFile File, string Path) Find(string hash) =>
        files.LastOrDefault(f => f.File.Hash == hash) is { Path: not null } found
            ? found
            : throw new PoolException("The master's application has no file with this content hash.");

    /// <summary>
    /// The operating system and processor of this process, as a runtime identifier. Native files are chosen by it.
    /// </summary>
    public static string PlatformOfThisProcess { get; } =
        $"{(OperatingSystem.IsWindows() ? "win" : OperatingSystem.IsMacOS() ? "osx" : RuntimeInformation.RuntimeIdentifier.Contains("musl", StringComparison.Ordinal) ? "linux-musl" : "linux")}-"
        + RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant();

    private static ApplicationFiles Collect()
    {
        string[] trusted = WorkerFiles.TrustedOfThisProcess();
        string root = AppContext.BaseDirectory;
        HashSet<string> workers = new(
            WorkerFiles.OfThisProcess().Files.Select(static f => f.Name),
            StringComparer.OrdinalIgnoreCase
        );
        string[] assemblies =
        [
            .. trusted
                .Where(p => !RuntimeFiles.OfThisProcess.HasAssembly(p) && !workers.Contains(Path.GetFileName(p)))
                .Concat(AppDomain.CurrentDomain.GetAssemblies().Where(IsPlugin).Select(static a => a.Location))
                .Where(p => !workers.Contains(Path.GetFileName(p)))
                .DistinctBy(static p => Path.GetFileName(p), StringComparer.OrdinalIgnoreCase),
        ];
        List<(CodeFile File, string Path)> found = [];
        DependencyList listed = DependencyList.OfThisProcess;
        foreach (string path in assemblies)
        {
            string platform = listed.Builds.FirstOrDefault(b => b.Path == path)?.Platform
                ?? RuntimeIds.In(Path.GetRelativePath(root, path));
            Add(CodeFileKind.Assembly, Path.GetFileName(path), path, platform);
            string symbols = Path.ChangeExtension(path, ".pdb");
            if (File.Exists(symbols))
                Add(CodeFileKind.Symbols, Path.GetFileName(symbols), symbols, platform);
            foreach (string satellite in SatellitesOf(path))
                Add(
                    CodeFileKind.Satellite,
                    $"{Path.GetFileName(Path.GetDirectoryName(satellite))}/{Path.GetFileName(satellite)}",
                    satellite,
                    ""
                );
        }

        // A package may have an older version of an assembly that the runtime replaces.
        workers.UnionWith(trusted.Except(assemblies, StringComparer.Ordinal).Select(static p => Path.GetFileName(p)));
        foreach (
            AssemblyBuild build in listed.Builds.Where(b => !workers.Contains(b.Name) && !assemblies.Contains(b.Path))
        )
            Add(CodeFileKind.OtherBuild, $"builds/for-{build.Platform}/{build.Name}", build.Path, build.Platform);
        foreach ((string relative, string path) in NativeFiles(root))
            Add(CodeFileKind.Native, relative, path, PlatformOfNative(relative));
        found.Sort(static (a, b) => string.CompareOrdinal(a.File.Path, b.File.Path));
        CodeManifest manifest = new()
        {
            Runtime = Environment.Version,
            Platform = PlatformOfThisProcess,
            Entry = Assembly.GetEntryAssembly()?.GetName().Name ?? "",
            IsPortable = listed.IsPortable,
            NeedsProcessor = NeedsProcessor(Assembly.GetEntryAssembly()),
            Files = [.. found.Select(static f => f.File)],
        };
        return new ApplicationFiles(manifest, found);

        void Add(CodeFileKind kind, string relative, string path, string platform)
        {
            using FileStream stream = File.OpenRead(path);
            string hash = Convert.ToHexStringLower(SHA256.HashData(stream));
            found.Add((new CodeFile(kind, relative.Replace('\\', '/'), hash, stream.Length, platform), path));
        }
    }

    private static bool IsPlugin(Assembly assembly) =>
        !assembly.IsDynamic
        && assembly.Location.Length > 0
        && !RuntimeFiles.OfThisProcess.HasAssembly(assembly.Location)
        && AssemblyLoadContext.GetLoadContext(assembly) == AssemblyLoadContext.Default;

    private static IEnumerable<string> SatellitesOf(string assembly)
    {
        string directory = Path.GetDirectoryName(assembly)!;
        string name = Path.GetFileNameWithoutExtension(assembly) + ".resources.dll";
        return Directory.EnumerateDirectories(directory).Select(d => Path.Combine(d, name)).Where(File.Exists);
    }

    private static IEnumerable<(string Relative, string Path)> NativeFiles(string root)
    {
        string platforms = Path.Combine(root, "runtimes");
        IEnumerable<string> ofPlatforms = (Directory.Exists(platforms) ? Directory.EnumerateDirectories(platforms) : [])
            .Select(static p => Path.Combine(p, "native"))
            .Where(Directory.Exists)
            .SelectMany(static d => Directory.EnumerateFiles(d, "*", SearchOption.AllDirectories));
        return Directory
            .EnumerateFiles(root)
            .Where(static p => IsNative(p) && !RuntimeFiles.OfThisProcess.HasNative(p))
            .Concat(ofPlatforms)
            .Select(p => (Path.GetRelativePath(root, p), p));
    }

    private static bool IsNative(string path) =>
        Path.GetExtension(path).ToLowerInvariant() switch
        {
            ".so" or ".dylib" => true,
            ".dll" => !HasMetadata(path),
            _ => Path.GetFileName(path).Contains(".so.", StringComparison.Ordinal),
        };

    private static bool HasMetadata(string path)
    {
        using FileStream file = File.OpenRead(path);
        using PEReader reader = new(file);
        return reader.HasMetadata;
    }

    private static string PlatformOfNative(string relative)
    {
        if (RuntimeIds.In(relative) is { Length: > 0 } named)
            return named;
        // A project may copy its own library for each system into its directory.
        bool isForLinux = Path.GetExtension(relative).ToLowerInvariant() is not (".dll" or ".dylib");
        return isForLinux && !OperatingSystem.IsLinux() ? "linux" : PlatformOfThisProcess;
    }

    /// <summary>A runtime identifier in the build has this effect, and so has <c>PlatformTarget</c>.</summary>
    private static bool NeedsProcessor(Assembly? entry)
    {
        PortableExecutableKinds kinds = default;
        entry?.ManifestModule.GetPEKind(out kinds, out _);
        return kinds.HasFlag(PortableExecutableKinds.PE32Plus) || kinds.HasFlag(PortableExecutableKinds.Required32Bit);
    }
}
