using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Runtime.Loader;
using Paxtor.Trimming;

namespace Paxtor.Processes;

/// <summary>
/// Finds the exception type that another node names, and makes and fills an instance without running a constructor.
/// </summary>
internal static class ExceptionTypes
{
    private const string MayBeTrimmed = "Callers cope with types and fields that are missing.";

    /// <summary>
    /// Finds an assembly that is loaded, or to which the program refers. The name is only compared, so a peer cannot
    /// choose what else is loaded.
    /// </summary>
    /// <param name="name">The simple name of the assembly.</param>
    /// <param name="near">The assembly of the contract or job, or null. It comes before the entry assembly.</param>
    public static Assembly? FindAssembly(string name, Assembly? near)
    {
        string prefix = name + ",";
        return (near is null ? [] : ContextOf(near).Assemblies)
            .Concat(AssemblyLoadContext.Default.Assemblies)
            .FirstOrDefault(a => a.FullName?.StartsWith(prefix, StringComparison.Ordinal) == true)
            ?? LoadReference(near, name)
            ?? LoadReference(Assembly.GetEntryAssembly(), name);
    }

    /// <summary>Returns null unless the assembly defines an exception of that name that can have instances.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = MayBeTrimmed)]
    public static Type? Find(Assembly? assembly, string name) =>
        // The runtime would build arrays and generic types from such names, without a limit.
        assembly is not null
        && name.Length > 0
        && !name.AsSpan().ContainsAny("[]*&,\\")
        && Defines(assembly, name)
        && assembly.GetType(name) is { IsAbstract: false, IsGenericTypeDefinition: false } type
        && type.IsAssignableTo(typeof(Exception))
            ? type
            : null;

    /// <summary>Makes an exception whose fields are all unset.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = MayBeTrimmed)]
    public static Exception MakeBlank(Type type, string? stack)
    {
        Exception made = (Exception)RuntimeHelpers.GetUninitializedObject(type);
        // A finalizer that throws on an unset field would end the program.
#pragma warning disable CA1816 // It is not disposed.
        GC.SuppressFinalize(made);
#pragma warning restore CA1816
        return stack is null ? made : ExceptionDispatchInfo.SetRemoteStackTrace(made, stack);
    }

    /// <summary>Returns the fields that a type and its base classes add to those of <see cref="Exception"/>.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = MayBeTrimmed)]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = MayBeTrimmed)]
    [DynamicDependency(DynamicallyAccessedMemberTypes.NonPublicFields, typeof(ArgumentException))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.NonPublicFields, typeof(ArgumentOutOfRangeException))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.NonPublicFields, typeof(CallFaultedException))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.NonPublicFields, typeof(CallInterruptedException))]
    [DynamicDependency(DynamicallyAccessedMemberTypes.NonPublicFields, typeof(ProcessStartException))]
    public static FieldInfo[] FieldsOf(Type type)
    {
        List<FieldInfo> fields = [];
        for (Type at = type; at != typeof(Exception); at = at.BaseType!)
            fields.AddRange(
                at.GetFields(
                        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly
                    )
                    .OrderBy(static f => f.Name, StringComparer.Ordinal)
            );
        return [.. fields];
    }

    // Otherwise the type of a copy would depend on whether the code that catches it has run before.
    private static Assembly? LoadReference(Assembly? from, string name) =>
        ProgramCode.IsUntrimmed && from?.GetReferencedAssemblies().FirstOrDefault(r => r.Name == name) is { } reference
            ? ContextOf(from).LoadFromAssemblyName(reference)
            : null;

    private static AssemblyLoadContext ContextOf(Assembly assembly) =>
        AssemblyLoadContext.GetLoadContext(assembly) ?? AssemblyLoadContext.Default;

    // Assembly.GetType follows type forwarders and loads their targets. Through netstandard, that is most of .NET.
    private static unsafe bool Defines(Assembly assembly, string name)
    {
        if (!assembly.TryGetRawMetadata(out byte* blob, out int length))
            return true;
        string outer = name.Split('+', 2)[0];
        int dot = outer.LastIndexOf('.');
        (string space, string plain) = (outer[..Math.Max(0, dot)], outer[(dot + 1)..]);
        MetadataReader metadata = new(blob, length);
        return metadata
            .TypeDefinitions.Select(metadata.GetTypeDefinition)
            .Any(t =>
                metadata.StringComparer.Equals(t.Name, plain) && metadata.StringComparer.Equals(t.Namespace, space)
            );
    }
}
