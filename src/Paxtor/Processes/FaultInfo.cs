using System.Text;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>An exception in a form that can be sent to other nodes.</summary>
/// <param name="Type">The full name of the exception's type.</param>
/// <param name="Message">The message.</param>
/// <param name="StackTrace">The stack trace, or null if the exception was never thrown.</param>
/// <param name="Inner">The inner exception, or null.</param>
public sealed record FaultInfo(string Type, string Message, string? StackTrace = null, FaultInfo? Inner = null)
{
    private const int MaxDepth = 8;

    /// <summary>Returns whether the exception was of exactly this type, by comparing type names.</summary>
    /// <typeparam name="TException">The type.</typeparam>
    public bool Is<TException>()
        where TException : Exception => Type == typeof(TException).FullName;

    /// <summary>Creates a description of an exception.</summary>
    /// <remarks>
    /// It keeps 8 levels of inner exceptions, and truncates messages and stack traces to 32,768 characters. For a
    /// <see cref="CallFaultedException"/>, it describes the original fault.
    /// </remarks>
    /// <param name="exception">The exception.</param>
    public static FaultInfo Of(Exception exception)
    {
        ArgumentNullException.ThrowIfNull(exception);
        return Of(exception, withStacks: true);
    }

    // The members that the compiler makes for a record would recurse along Inner, which can have any depth.

    /// <inheritdoc/>
    public bool Equals(FaultInfo? other)
    {
        FaultInfo? own = this;
        for (; own is not null && other is not null; own = own.Inner, other = other.Inner)
        {
            if (own.Type != other.Type || own.Message != other.Message || own.StackTrace != other.StackTrace)
                return false;
        }

        return own is null && other is null;
    }

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Type, Message, StackTrace);

    private bool PrintMembers(StringBuilder builder)
    {
        int depth = 0;
        for (FaultInfo? fault = this; fault is not null; fault = fault.Inner)
        {
            builder.Append(depth++ == 0 ? "" : "FaultInfo { ").Append("Type = ").Append(fault.Type);
            builder.Append(", Message = ").Append(fault.Message);
            builder.Append(", StackTrace = ").Append(fault.StackTrace).Append(", Inner = ");
        }

        builder.Insert(builder.Length, " }", depth - 1);
        return true;
    }

    /// <summary>Returns a fault that fits into a frame: this one, or one with fewer levels and shorter texts.</summary>
    internal FaultInfo Fitted()
    {
        long bytes = 0;
        FaultInfo? fault = this;
        for (int depth = 0; fault is not null && depth <= FaultCodec.MaxDepth; depth++, fault = fault.Inner)
        {
            bytes += MessageLimits.BytesOf(fault.Type) + MessageLimits.BytesOf(fault.Message);
            bytes += MessageLimits.BytesOf(fault.StackTrace);
        }

        return fault is null && bytes <= MessageLimits.ReportBytes ? this : Cut(0);
    }

    private FaultInfo Cut(int depth) =>
        new(
            MessageLimits.Cut(Type),
            MessageLimits.Cut(Message),
            MessageLimits.Cut(StackTrace),
            depth < FaultCodec.MaxDepth ? Inner?.Cut(depth + 1) : null
        );

    /// <summary>
    /// Removes the stacks. Their text depends on what the JIT compiler has inlined so far, which would make simulated
    /// runs differ.
    /// </summary>
    internal FaultInfo WithoutStack() => this with { StackTrace = null, Inner = Inner?.WithoutStack() };

    internal static FaultInfo Of(Exception exception, bool withStacks, int depth = 0) =>
        exception is CallFaultedException passed
            ? passed.Fault.Fitted()
            : new(
                RemoteFaultException.TypeNameOf(exception),
                Text(exception, static e => e.Message) ?? "",
                withStacks ? Text(exception, static e => e.StackTrace) : null,
                exception.InnerException is { } inner && depth < MaxDepth ? Of(inner, withStacks, depth + 1) : null
            );

    // Code of the application runs here. A message may be longer than a frame can hold, and a property may throw. The
    // exception must be reported anyway.
    internal static string? Text(Exception exception, Func<Exception, string?> read)
    {
        try
        {
            return MessageLimits.Cut(read(exception));
        }
#pragma warning disable CA1031 // See above.
        catch (Exception e)
#pragma warning restore CA1031
        {
            return $"(reading it threw {e.GetType().FullName})";
        }
    }

    /// <summary>Reads the message of an exception of the application, whose getter may throw.</summary>
    internal static string MessageOf(Exception exception) => Text(exception, static e => e.Message) ?? "";
}
