using System.Runtime.ExceptionServices;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Represents an exception from another node that cannot be restored locally, with the original's message, stack trace
/// and inner exceptions. It appears only as an <see cref="Exception.InnerException"/>.
/// </summary>
/// <remarks>
/// <para>It is used if the original's type is generic or not found, its message needs a missing property, or it exceeds
/// 1 MiB.</para>
/// <para>Beyond 256 KiB, 16 levels or 100 exceptions, further inner exceptions are omitted.</para>
/// </remarks>
#pragma warning disable CA1032 // Only Paxtor creates it.
public sealed class RemoteFaultException : Exception
#pragma warning restore CA1032
{
    internal RemoteFaultException(string typeName, string message, string? stack, Exception? inner)
        : base(message, inner)
    {
        TypeName = typeName;
        if (stack is not null)
            ExceptionDispatchInfo.SetRemoteStackTrace(this, stack);
    }

    /// <summary>The full name of the original exception's type.</summary>
    public string TypeName { get; }

    /// <summary>Restores the original exception. See <see cref="ExceptionChain.Open"/>.</summary>
    internal Func<Exception?>? Restore { get; set; }

    /// <summary>Returns the text of the original exception, under the name of its type.</summary>
    public override string ToString() => TypeName + base.ToString()[GetType().ToString().Length..];

    /// <summary>Converts a fault, whose depth must be limited, with its inner faults.</summary>
    internal static RemoteFaultException Of(FaultInfo fault) =>
        new(fault.Type, fault.Message, fault.StackTrace, fault.Inner is { } inner ? Of(inner) : null);

    /// <summary>Returns the name of an exception's type, or of the type for which it stands in.</summary>
    internal static string TypeNameOf(Exception exception) =>
        (exception as RemoteFaultException)?.TypeName ?? exception.GetType().FullName ?? exception.GetType().Name;
}
