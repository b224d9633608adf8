using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Security.Cryptography;
using System.Text;

namespace Paxtor.Pool.Programs;

/// <summary>
/// The program of a worker: the launcher, Paxtor, and what Paxtor needs beyond the runtime, as this process runs them.
/// A hash of the content identifies it, so a worker never runs another version than its master. It contains no code of
/// the application.
/// </summary>
internal sealed class WorkerFiles
{
    private const string Launcher = "Paxtor.Worker";

    /// <summary>The digits of <see cref="Hash"/> that stand for the assemblies, and those for the settings.</summary>
    private const int AssemblyDigits = 20;
    private const int ConfigDigits = 12;

    private static readonly Lazy<WorkerFiles> Current = new(Collect);

    private static readonly (string Name, string Uname)[] Platforms =
    [
        ("linux-x64", "Linux x86_64"),
        ("linux-arm64", "Linux aarch64"),
        ("osx-x64", "Darwin x86_64"),
        ("osx-arm64", "Darwin arm64"),
    ];

    private WorkerFiles(IReadOnlyList<(string Name, string Path)> files, byte[] runtimeConfig, string hash)
    {
        Files = files;
        RuntimeConfig = runtimeConfig;
        Hash = hash;
    }

    /// <summary>The name of the assembly to start.</summary>
    public static string Program => Launcher + ".dll";

    /// <summary>The name of the file that says which runtime the program needs, and has its switches.</summary>
    public static string RuntimeConfigName => Launcher + ".runtimeconfig.json";

    /// <summary>
    /// The platforms that get a build of their own, with their <c>uname -sm</c>. Precompiled code runs with both C
    /// libraries of Linux.
    /// </summary>
    public static IEnumerable<(string Name, string Uname)> OtherPlatforms =>
        Platforms.Where(static p => !RuntimeIds.Of(ApplicationFiles.PlatformOfThisProcess).Contains(p.Name));

    /// <summary>The assemblies: the name of each file on the worker, and its path here.</summary>
    public IReadOnlyList<(string Name, string Path)> Files { get; }

    public byte[] RuntimeConfig { get; }

    /// <summary>A hash of the content, in hexadecimal digits.</summary>
    public string Hash { get; }

    /// <summary>A pattern of the shell for the hashes of programs that differ only in their settings.</summary>
    public string HashesOfSameAssemblies => Hash[..AssemblyDigits] + new string('?', ConfigDigits);

    /// <summary>The program as this process would send it.</summary>
    /// <exception cref="PoolException">This process has no files to send.</exception>
    public static WorkerFiles OfThisProcess() => Current.Value;

    /// <summary>
    /// Returns the paths of all assemblies that this process can load by itself, including the runtime's.
    /// </summary>
    /// <exception cref="PoolException">The assemblies are not files.</exception>
    public static string[] TrustedOfThisProcess()
    {
        string trusted = AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES") as string ?? "";
        if (typeof(WorkerFiles).Assembly.Location.Length == 0 || trusted.Length == 0)
            throw new PoolException(
                "This program is published as a single file or compiled ahead of time, so it has no assemblies to send "
                    + "to workers. To start a pool from it, publish it as separate files."
            );
        return trusted.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Reads all files for a host.</summary>
    /// <param name="platform">One of <see cref="OtherPlatforms"/>, or empty for that of this process.</param>
    public IEnumerable<(string Name, byte[] Content)> Read(string platform)
    {
        foreach ((string name, string path) in Files)
        {
            string? own = platform.Length == 0 ? null : DependencyList.OfThisProcess.Find(name, platform);
            byte[] content = File.ReadAllBytes(own ?? path);
            PrecompiledCode.RemoveIfForeign(content, platform);
            yield return (name, content);
        }

        yield return (RuntimeConfigName, RuntimeConfig);
    }

    private static WorkerFiles Collect()
    {
        Dictionary<string, string> known = new(StringComparer.OrdinalIgnoreCase);
        foreach (string path in TrustedOfThisProcess())
            known.TryAdd(Path.GetFileNameWithoutExtension(path), path);
        SortedDictionary<string, string> found = new(StringComparer.Ordinal);
        Queue<string> open = new([Launcher, "Paxtor.Pool"]);
        while (open.TryDequeue(out string? name))
        {
            if (found.ContainsKey(name + ".dll"))
                continue;
            if (!known.TryGetValue(name, out string? path))
            {
                // A reference may also be missing here, if only code needs it that this program never runs.
                if (name is Launcher or "Paxtor.Pool")
                    throw new PoolException(
                        $"{name}.dll is missing from this program's directory. Reference the Paxtor.Pool "
                            + "package from the program itself."
                    );
                continue;
            }

            if (RuntimeFiles.OfThisProcess.HasAssembly(path))
                continue;
            found[name + ".dll"] = path;
            foreach (string reference in References(path))
                open.Enqueue(reference);
        }

        byte[] config = WorkerRuntimeConfig.OfThisProcess();
        (string, string)[] files = [.. found.Select(static f => (f.Key, f.Value))];
        return new WorkerFiles(files, config, HashOf(files, config));
    }

    private static string[] References(string path)
    {
        using FileStream file = File.OpenRead(path);
        using PEReader reader = new(file);
        if (!reader.HasMetadata)
            return [];
        MetadataReader metadata = reader.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(r => metadata.GetString(metadata.GetAssemblyReference(r).Name))];
    }

    private static string HashOf(IReadOnlyList<(string Name, string Path)> files, byte[] config)
    {
        using IncrementalHash hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach ((string name, string path) in files)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"\n{name} {new FileInfo(path).Length}\n"));
            hash.AppendData(File.ReadAllBytes(path));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..AssemblyDigits]
            + Convert.ToHexStringLower(SHA256.HashData(config))[..ConfigDigits];
    }
}
