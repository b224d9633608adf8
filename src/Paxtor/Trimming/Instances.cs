using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;

namespace Paxtor.Trimming;

/// <summary>
/// Makes objects of generic classes whose type arguments are known only at run time. Native AOT shares the code for
/// reference types, but needs that for each value type in advance, so generated code adds those. Thread-safe.
/// </summary>
internal static class Instances
{
    public const DynamicallyAccessedMemberTypes Constructors = DynamicallyAccessedMemberTypes.PublicConstructors;

    private static readonly ConcurrentDictionary<Type, ConcurrentQueue<(Type Type, Func<object> Make)>> Added = new();

    /// <summary>Compiles a closed generic class into the program.</summary>
    public static void Add<T>()
        where T : class, new() =>
        Added.GetOrAdd(typeof(T).GetGenericTypeDefinition(), static _ => []).Enqueue((typeof(T), static () => new T()));

    /// <param name="open">The class, such as <c>typeof(Reader&lt;&gt;)</c>.</param>
    /// <param name="types">Its type arguments.</param>
    /// <param name="arguments">Those of the constructor.</param>
    /// <exception cref="ContractException">The native program has no code for these types.</exception>
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Missing code is reported, with the remedy.")]
    [UnconditionalSuppressMessage("Trimming", "IL2055", Justification = "No such class reflects on its arguments.")]
    public static TBase Of<TBase>(
        [DynamicallyAccessedMembers(Constructors)] Type open,
        Type[] types,
        params object[] arguments
    )
    {
        foreach ((Type type, Func<object> make) in Added.TryGetValue(open, out var added) ? added : [])
        {
            if (type.GetGenericArguments().SequenceEqual(types))
                return (TBase)make();
        }

        try
        {
            return (TBase)Activator.CreateInstance(open.MakeGenericType(types), arguments)!;
        }
        catch (NotSupportedException e) when (!ProgramCode.IsUntrimmed)
        {
            throw new ContractException(
                $"Native AOT has compiled no {open.FullName} for {string.Join<Type>(" and ", types)}, because Paxtor's "
                    + "source generator has not seen this use. Reference the package Paxtor in the project that "
                    + "declares the actor or contract, and name a generic one there with its type arguments, as in "
                    + "AddProcess<Store<int>>().",
                e
            );
        }
    }
}
