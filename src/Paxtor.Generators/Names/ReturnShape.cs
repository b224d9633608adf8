using Microsoft.CodeAnalysis;

namespace Paxtor.Generators;

/// <summary>How a method is called. Generated code makes names of these, such as <c>ICallRequest</c>.</summary>
internal enum MessageKind
{
    Call,
    Send,
    Stream,
}

/// <summary>What the return type of a contract's method means.</summary>
/// <param name="Kind">How the method is called.</param>
/// <param name="Result">The type of its result, or of the items of its stream. Null if there is none.</param>
/// <param name="IsTask">Whether it returns a <c>Task</c>, where the runtime has a <c>ValueTask</c>.</param>
internal sealed record ReturnShape(MessageKind Kind, ITypeSymbol? Result, bool IsTask)
{
    /// <summary>Returns null if the return type cannot be in a contract.</summary>
    public static ReturnShape? Of(IMethodSymbol method)
    {
        if (method.ReturnsByRef || method.ReturnsByRefReadonly || method.ReturnType is not INamedTypeSymbol type)
            return null;
        bool oneWay = KnownTypes.Attribute(method, KnownTypes.OneWayAttribute) is not null;
        MessageKind? kind = (type.ContainingNamespace?.ToDisplayString(), type.Name, type.Arity) switch
        {
            ("System.Threading.Tasks", "Task" or "ValueTask", 0 or 1) => oneWay ? MessageKind.Send : MessageKind.Call,
            ("System.Collections.Generic", "IAsyncEnumerable", 1) => MessageKind.Stream,
            _ => method.ReturnsVoid ? MessageKind.Send : null,
        };
        return kind is null
            ? null
            : new(kind.Value, type.Arity == 0 ? null : type.TypeArguments[0], type.Name == "Task");
    }
}
