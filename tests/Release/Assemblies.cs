using System.Runtime.InteropServices;
using Mono.Cecil;

namespace Release;

/// <summary>The assemblies that a program in the folder would load, each read once.</summary>
internal sealed class Assemblies(string folder) : IAssemblyResolver
{
    private static readonly string Runtime = RuntimeEnvironment.GetRuntimeDirectory();

    private readonly string[] folders = [folder, Runtime, Runtime.Replace("NETCore.App", "AspNetCore.App")];
    private readonly Dictionary<string, ModuleDefinition> loaded = [];

    public ModuleDefinition Load(string name)
    {
        if (loaded.TryGetValue(name, out ModuleDefinition? module))
            return module;
        string file = folders.Select(f => Path.Combine(f, $"{name}.dll")).FirstOrDefault(File.Exists)
            ?? throw new FileNotFoundException($"{name}.dll is in none of these: {string.Join(", ", folders)}");
        return loaded[name] = ModuleDefinition.ReadModule(file, new() { AssemblyResolver = this, InMemory = true });
    }

    public AssemblyDefinition Resolve(AssemblyNameReference name) => Load(name.Name).Assembly;

    public AssemblyDefinition Resolve(AssemblyNameReference name, ReaderParameters parameters) => Resolve(name);

    public void Dispose() => loaded.Clear();
}
