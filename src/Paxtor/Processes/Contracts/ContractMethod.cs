using System.ComponentModel;
using System.Reflection;

namespace Paxtor.Processes;

/// <summary>Describes a method of a contract. For generated code only.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class ContractMethod
{
    /// <summary>Kept, because spans and some one-way messages carry it.</summary>
    private string? text;

    private protected ContractMethod(string contract, string name, MethodKind kind, bool takesToken)
    {
        Contract = contract;
        Name = name;
        TakesToken = takesToken;
        Kind = kind;
        Id = MethodId.Of(contract, name, kind);
    }

    /// <summary>The contract's wire name.</summary>
    public string Contract { get; }

    /// <summary>The method's wire name.</summary>
    public string Name { get; }

    /// <summary>Whether the handler takes a cancellation token.</summary>
    public bool TakesToken { get; }

    /// <summary>
    /// The method's wire id, derived from the contract name, method name and method kind. Changing a call to a one-way
    /// message therefore changes the id.
    /// </summary>
    public ulong Id { get; }

    /// <summary>
    /// The types of the arguments and the result. A node checks them when it registers an actor class with this
    /// contract, or else when it creates the first proxy.
    /// </summary>
    public abstract IEnumerable<Type> PayloadTypes { get; }

    /// <summary>The options that its <see cref="CallTimeoutAttribute"/> gives. Null for none.</summary>
    internal CallOptions? Options { get; set; }

    /// <summary>Whether it has a <see cref="ReentrantAttribute"/>.</summary>
    internal bool IsReentrant { get; set; }

    /// <summary>Whether it has an <see cref="AlwaysInterleaveAttribute"/>.</summary>
    internal bool Interleaves { get; set; }

    /// <summary>The method of the interface, once <see cref="CallAttributes.InfoOf"/> has found it.</summary>
    internal MethodInfo? Info { get; set; }

    internal MethodKind Kind { get; }

    /// <summary>Makes the code that serves this method to other nodes.</summary>
    internal abstract ServedMethod Serve(Remoting remoting);

    /// <summary>Returns <c>contract.name</c>.</summary>
    public override string ToString() => text ??= $"{Contract}.{Name}";
}

/// <summary>
/// Computes the number of a method between nodes: FNV-1a with 64 bits over the UTF-8 bytes of <c>contract/method</c>.
/// The separator is <c>!</c> for a one-way message and <c>*</c> for a stream. A node refuses a declaration in which two
/// methods have one number.
/// </summary>
internal static class MethodId
{
    public static ulong Of(string contract, string name, MethodKind kind)
    {
        char between = kind switch
        {
            MethodKind.Send => '!',
            MethodKind.Stream => '*',
            _ => '/',
        };
        return Fnv1a.Hash(contract + between + name);
    }
}
