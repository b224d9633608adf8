using System.Diagnostics.CodeAnalysis;
using Paxtor.Processes;
using Paxtor.Trimming;

namespace Paxtor;

/// <summary>An actor class and its start arguments. Can be sent to other nodes.</summary>
public sealed class ProcessSpec
{
    private ProcessSpec([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type, object?[] arguments)
    {
        Type = type;
        Arguments = arguments;
    }

    /// <summary>The actor class.</summary>
    [DynamicallyAccessedMembers(KeptTypes.Actor)]
    public Type Type { get; }

    /// <summary>
    /// The start arguments: the values of the constructor parameters that are marked with
    /// <see cref="StartArgumentAttribute"/>, in their order.
    /// </summary>
    public IReadOnlyList<object?> Arguments { get; }

    /// <summary>Describes an actor to start.</summary>
    /// <typeparam name="TProcess">
    /// The class. The node on which it starts must register it (<c>AddProcess</c>).
    /// </typeparam>
    /// <param name="arguments">
    /// The start arguments, in the order of the constructor parameters that are marked with
    /// <see cref="StartArgumentAttribute"/>. The last ones can be left out if they have default values.
    /// </param>
    /// <exception cref="ContractException">
    /// The number or the types of the arguments do not match the constructor.
    /// </exception>
    public static ProcessSpec For<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>(params object?[] arguments)
        where TProcess : class
    {
        ArgumentNullException.ThrowIfNull(arguments);
        return Of(typeof(TProcess), ProcessClassInfo.Of(typeof(TProcess)).Fit(arguments));
    }

    // The arguments were checked, and there is one for each parameter.
    internal static ProcessSpec Of([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type, object?[] arguments) =>
        new(type, arguments);
}
