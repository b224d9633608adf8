using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Describes why an actor exited, with the same meaning as in OTP. Reasons have value equality and can be sent to other
/// nodes.
/// </summary>
public sealed record ExitReason
{
    private ExitReason(ExitKind kind, string? info = null, FaultInfo? fault = null)
    {
        Kind = kind;
        Info = info;
        Fault = fault;
    }

    /// <summary>The actor completed normally.</summary>
    public static ExitReason Normal { get; } = new(ExitKind.Normal);

    /// <summary>The actor was asked to stop.</summary>
    public static ExitReason Shutdown { get; } = new(ExitKind.Shutdown);

    /// <summary>The actor was killed.</summary>
    public static ExitReason Killed { get; } = new(ExitKind.Killed);

    /// <summary>The actor did not exist.</summary>
    public static ExitReason NoProcess { get; } = new(ExitKind.NoProcess);

    /// <summary>The actor's node has stopped or is unreachable. The actor may still be running.</summary>
    public static ExitReason NoConnection { get; } = new(ExitKind.NoConnection);

    /// <summary>The kind of the reason.</summary>
    public ExitKind Kind { get; }

    /// <summary>
    /// The text of a <see cref="ExitKind.Custom"/> or <see cref="ExitKind.Shutdown"/> reason, or null if there is none.
    /// </summary>
    public string? Info { get; }

    /// <summary>The exception of an <see cref="ExitKind.Error"/> reason; otherwise null.</summary>
    public FaultInfo? Fault { get; }

    /// <summary>
    /// Whether the kind is <see cref="ExitKind.Normal"/> or <see cref="ExitKind.Shutdown"/>. Supervisors do not count
    /// such an exit as a failure.
    /// </summary>
    public bool IsOrderly => Kind is ExitKind.Normal or ExitKind.Shutdown;

    /// <summary>Creates a <see cref="ExitKind.Shutdown"/> reason with a description.</summary>
    /// <param name="info">The description.</param>
    public static ExitReason ShutdownWith(string info)
    {
        ArgumentNullException.ThrowIfNull(info);
        return new(ExitKind.Shutdown, info);
    }

    /// <summary>Creates an application-defined reason.</summary>
    /// <param name="text">The description, which must not be empty.</param>
    public static ExitReason Custom(string text)
    {
        ArgumentException.ThrowIfNullOrEmpty(text);
        return new(ExitKind.Custom, text);
    }

    /// <summary>Creates an <see cref="ExitKind.Error"/> reason from an exception.</summary>
    /// <param name="exception">The exception.</param>
    public static ExitReason Error(Exception exception) => Error(FaultInfo.Of(exception));

    /// <summary>
    /// Creates an <see cref="ExitKind.Error"/> reason from a fault, which may come from another node.
    /// </summary>
    /// <param name="fault">The exception.</param>
    public static ExitReason Error(FaultInfo fault)
    {
        ArgumentNullException.ThrowIfNull(fault);
        return new(ExitKind.Error, null, fault);
    }

    /// <summary>Returns a reason that fits into a frame. An exit must be reported, however long its text is.</summary>
    internal ExitReason Fitted() =>
        Fault is not null ? Error(Fault.Fitted())
        : MessageLimits.BytesOf(Info) > MessageLimits.ReportBytes ? new(Kind, MessageLimits.Cut(Info))
        : this;

    /// <summary>Returns a one-line description for logs. Very long text is truncated.</summary>
    public override string ToString() =>
        Kind switch
        {
            ExitKind.Shutdown when Info is not null => $"shutdown: {MessageLimits.Cut(Info)}",
            ExitKind.Custom => MessageLimits.Cut(Info!),
            ExitKind.Error => $"error: {Fault!.Type}: {MessageLimits.Cut(Fault.Message)}",
            ExitKind.NoProcess => "no process",
            ExitKind.NoConnection => "no connection",
            _ => Kind == ExitKind.Normal ? "normal"
            : Kind == ExitKind.Shutdown ? "shutdown"
            : "killed",
        };
}
