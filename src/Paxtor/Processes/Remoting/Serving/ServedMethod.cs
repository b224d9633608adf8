using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>Serves a method of a declared contract to other nodes. It makes messages of frames.</summary>
[OnLoop]
internal abstract class ServedMethod(Remoting remoting, ContractMethod method)
{
    protected Remoting Remoting => remoting;

    public ContractMethod Method => method;

    /// <summary>The kind of frame that calls the method.</summary>
    public abstract ProcessFrameKind Kind { get; }

    /// <summary>Whether short arguments are read on the loop. See <see cref="LoopDecodableTypes"/>.</summary>
    protected bool IsPlain { get; } = LoopDecodableTypes.Are(method.PayloadTypes);

    /// <summary>Makes the message of a frame.</summary>
    /// <exception cref="WireFormatException">The arguments are malformed, or of another version.</exception>
    /// <exception cref="ContractException">The arguments are malformed, or of another version.</exception>
    public abstract IServedMessage Make(NodeLink link, in CallFrame frame);

    /// <summary>Reads arguments. Thread-safe, since the application's serializer runs off the loop.</summary>
    public TRequest Read<TRequest>(ReadOnlySpan<byte> bytes)
        where TRequest : struct, IProcessRequest<TRequest>
    {
        PayloadReader reader = new(bytes, remoting.Serializer);
        return TRequest.Read(ref reader);
    }
}

/// <summary>A message that arrived from another node.</summary>
internal interface IServedMessage
{
    ProcessMessage Message { get; }

    /// <summary>Called when no process has accepted the message. On the loop, unless it is a call.</summary>
    void Refuse(PostResult result, string whom);
}

/// <summary>Makes the error messages about requests of other nodes.</summary>
internal static class ServingErrors
{
    public static string Unreadable(ContractMethod method, Exception error) =>
        $"The arguments of {method} cannot be deserialized: {error.Message}"
        + $"{(error is ContractException ? "" : " Do both nodes have the same version of the contract?")}";
}

/// <summary>The types whose values can be read on the loop, because this runs no code of the application.</summary>
internal static class LoopDecodableTypes
{
    /// <summary>The most bytes of values that the loop reads. Longer values take too much time.</summary>
    public const int MostBytes = 256;

    /// <summary>Start arguments can contain values of any type, and so can the children of a supervisor.</summary>
    public static bool Is(Type type) =>
        PayloadTypes.IsNative(type)
        && type != typeof(ProcessSpec)
        && type != typeof(ChildSpec)
        && type != typeof(SupervisorSpec);

    public static bool Are(IEnumerable<Type> types) => types.All(Is);
}
