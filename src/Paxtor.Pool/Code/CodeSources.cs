using System.Reflection;
using System.Runtime.Loader;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Code;

/// <summary>Chooses where a member gets the code of jobs.</summary>
internal static class CodeSources
{
    /// <param name="node">The member.</param>
    /// <param name="ownsProcess">Whether the process is a worker, and has no program of its own.</param>
    public static CodeSource For(PoolNode node, bool ownsProcess = false)
    {
        LocalCode localCode = new(node.Name);
        return node.Role.RunsAnyJob() ? new ShippedCode(node, CodeCache.Of(node), localCode, ownsProcess) : localCode;
    }
}

/// <summary>
/// Finds code in the member's own program only. So an attached node that takes no code from the master runs only what
/// it could run anyway.
/// </summary>
/// <param name="node">The member's name, for messages.</param>
internal sealed class LocalCode(string node) : CodeSource
{
    /// <summary>Finds an assembly, or returns null.</summary>
    public Assembly? TryFind(string name, Guid version) => Search(name, version, out _);

    public override Assembly Find(string name, Guid version) =>
        Search(name, version, out Assembly? other)
        ?? throw new JobCodeException(
            other is null
                ? $"{node} has no assembly {name}, and does not accept code from the master. Add the assembly to its program, or start the node with AddPaxtorPoolMember(acceptCode: true)."
                : $"{node} has a different build of {name} (module {other.ManifestModule.ModuleVersionId:N} instead of "
                    + $"{version:N}), and does not accept code from the master. Run the same build on both, or start "
                    + "the node with AddPaxtorPoolMember(acceptCode: true)."
        );

    private static Assembly? Search(string name, Guid version, out Assembly? other)
    {
        other = null;
        // Only the program itself. Assemblies that came from a master are in contexts of their own.
        foreach (Assembly assembly in AssemblyLoadContext.Default.Assemblies)
        {
            if (!string.Equals(assembly.GetName().Name, name, StringComparison.Ordinal))
                continue;
            if (version == default || assembly.ManifestModule.ModuleVersionId == version)
                return assembly;
            other = assembly;
        }

        if (other is null && OfProgram(name) is { } loaded)
        {
            if (version == default || loaded.ManifestModule.ModuleVersionId == version)
                return loaded;
            other = loaded;
        }

        return null;
    }

    private static Assembly? OfProgram(string name)
    {
        try
        {
            return AssemblyLoadContext.Default.LoadFromAssemblyName(new AssemblyName(name));
        }
        catch (Exception e) when (e is FileNotFoundException or FileLoadException or BadImageFormatException)
        {
            return null;
        }
    }
}

/// <summary>Finds the assemblies of jobs on a member.</summary>
internal abstract class CodeSource
{
    /// <summary>Prepares the code that jobs need. Later calls return at once.</summary>
    /// <exception cref="JobCodeException">The code is not available.</exception>
    public virtual ValueTask PrepareAsync(CancellationToken cancellationToken) => default;

    /// <summary>Whether <see cref="PrepareAsync"/> has nothing to do.</summary>
    public virtual bool IsReady => true;

    /// <summary>Finds an assembly.</summary>
    /// <param name="name">Its simple name.</param>
    /// <param name="version">The version id of its module. The default value accepts every version.</param>
    /// <exception cref="JobCodeException">The assembly is missing, or it is another version.</exception>
    public abstract Assembly Find(string name, Guid version);

    /// <summary>Returns the cause and the remedy if only the master has the library. Otherwise null.</summary>
    public virtual string? Explain(DllNotFoundException error) => null;

    /// <summary>The application's entry assembly. Null if there is none.</summary>
    public virtual Assembly? Entry => Assembly.GetEntryAssembly();
}
