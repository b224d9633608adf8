using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Paxtor.Trimming;

/// <summary>
/// The types of states, messages and keys whose members generated code protects from trimming. Reflection shows other
/// types with members missing, and no error. Thread-safe.
/// </summary>
internal static class KeptTypes
{
    public const DynamicallyAccessedMemberTypes Data =
        PublicFields
        | NonPublicFields
        | PublicProperties
        | NonPublicProperties
        | PublicConstructors
        | NonPublicConstructors
        | Interfaces;

    /// <summary>What is needed of an actor's class.</summary>
    public const DynamicallyAccessedMemberTypes Actor = PublicConstructors | Interfaces;

    private static readonly ConcurrentDictionary<Type, bool> Kept = new();

    public static void Add([DynamicallyAccessedMembers(Data)] Type type) => Kept[Definition(type)] = true;

    /// <summary>Whether reflection shows all data of a type.</summary>
    public static bool Has(Type type) => ProgramCode.IsUntrimmed || IsAdded(type);

    /// <summary>Returns a type for reflection. If missing members matter, ask <see cref="Has"/>.</summary>
    [return: DynamicallyAccessedMembers(Data)]
    [UnconditionalSuppressMessage("Trimming", "IL2068", Justification = "Generated code passes the types to Add.")]
    public static Type Members(Type type) => type;

    /// <summary>Runs the module initializer of a type's assembly. A native program runs all at its start.</summary>
    public static void Load(Type type) => RuntimeHelpers.RunModuleConstructor(type.Module.ModuleHandle);

    private static bool IsAdded(Type type)
    {
        Load(type);
        return Kept.ContainsKey(Definition(type));
    }

    public static Type Definition(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;
}
