using System.Reflection;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using Paxtor.Pool.Programs;

namespace Paxtor.Pool.Code;

/// <summary>
/// Loads the assemblies of one master's application on a worker. The runtime, Paxtor and what Paxtor needs come from
/// the worker. They are never loaded a second time, so the application and the worker share their types.
/// </summary>
internal sealed class CodeContext : AssemblyLoadContext
{
    private readonly Dictionary<string, string> assemblies = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<(string Culture, string Name), string> satellites = [];
    private readonly Dictionary<string, string> natives = new(StringComparer.OrdinalIgnoreCase);

    /// <param name="name">A name for people.</param>
    /// <param name="files">The files, each with its path on this host.</param>
    public CodeContext(string name, IEnumerable<(CodeFile File, string Path)> files)
        : base(name)
    {
        // The runtime finds the symbols beside their assembly.
        foreach ((CodeFile file, string path) in files)
        {
            if (file.IsAssembly)
                assemblies[file.Name] = path;
            else if (file.Kind == CodeFileKind.Satellite)
                satellites[(file.Culture.ToLowerInvariant(), file.Name.ToLowerInvariant())] = path;
            else if (file.Kind == CodeFileKind.Native)
                natives[Path.GetFileName(file.Path)] = path;
        }
    }

    /// <summary>Whether the application has an assembly of this name.</summary>
    public bool Has(string name) => assemblies.ContainsKey(name);

    /// <summary>
    /// Makes the application the program of this process, for all its threads: code of .NET finds the application's
    /// assemblies by name, and <see cref="Assembly.GetEntryAssembly"/> returns the master's.
    /// </summary>
    /// <param name="entry">The simple name of the entry assembly. Empty if there is none.</param>
    public void BecomeProgram(string entry)
    {
        Default.Resolving += (_, name) => Has(name.Name ?? "") ? LoadFromAssemblyName(name) : null;
        if (Has(entry))
            Assembly.SetEntryAssembly(LoadFromAssemblyName(new AssemblyName(entry)));
    }

    protected override Assembly? Load(AssemblyName assemblyName)
    {
        string name = assemblyName.Name ?? "";
        string culture = assemblyName.CultureName ?? "";
        string? path =
            culture.Length > 0
                ? satellites.GetValueOrDefault((culture.ToLowerInvariant(), name.ToLowerInvariant()))
                : assemblies.GetValueOrDefault(name);
        // Null: the runtime asks the default context next. It has the runtime and the worker's own assemblies.
        return path is null ? null : LoadFile(path);
    }

    private Assembly LoadFile(string path)
    {
        using (FileStream file = File.OpenRead(path))
        {
            if (!PrecompiledCode.IsForeign(new PEHeaders(file), ApplicationFiles.PlatformOfThisProcess))
                return LoadFromAssemblyPath(path);
        }

        byte[] image = File.ReadAllBytes(path);
        PrecompiledCode.RemoveIfForeign(image, ApplicationFiles.PlatformOfThisProcess);
        return LoadFromStream(new MemoryStream(image));
    }

    protected override nint LoadUnmanagedDll(string unmanagedDllName) =>
        Variants(unmanagedDllName).FirstOrDefault(natives.ContainsKey) is { } name
            ? LoadUnmanagedDllFromPath(natives[name])
            : 0;

    // The names that the runtime itself would try.
    private static string[] Variants(string name)
    {
        (string prefix, string suffix) =
            OperatingSystem.IsWindows() ? ("", ".dll")
            : OperatingSystem.IsMacOS() ? ("lib", ".dylib")
            : ("lib", ".so");
        return [name, $"{prefix}{name}{suffix}", $"{name}{suffix}", $"{prefix}{name}"];
    }
}
