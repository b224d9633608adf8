using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// The reason why a process ended, with the meaning that OTP gives it. Reasons are equal by value and can be sent to
/// other nodes.
/// </summary>
public sealed record ExitReason
{
    private ExitReason(ExitKind kind, string? info = null, FaultInfo? fault = null)
    {
        Kind = kind;
        Info = info;
        Fault = fault;
    }

    /// <summary>The process had finished.</summary>
    public static ExitReason Normal { get; } = new(ExitKind.Normal);

    /// <summary>The process was asked to stop.</summary>
    public static ExitReason Shutdown { get; } = new(ExitKind.Shutdown);

    /// <summary>The process was killed.</summary>
    public static ExitReason Killed { get; } = new(ExitKind.Killed);

    /// <summary>The process did not exist.</summary>
    public static ExitReason NoProcess { get; } = new(ExitKind.NoProcess);

    /// <summary>The node of the process has ended or cannot be reached.</summary>
    public static ExitReason NoConnection { get; } = new(ExitKind.NoConnection);

    /// <summary>The kind of the reason.</summary>
    public ExitKind Kind { get; }

    /// <summary>
    /// The text of <see cref="ExitKind.Custom"/>, or the text that was given with <see cref="ExitKind.Shutdown"/>.
    /// Otherwise null.
    /// </summary>
    public string? Info { get; }

    /// <summary>The exception of <see cref="ExitKind.Error"/>. Otherwise null.</summary>
    public FaultInfo? Fault { get; }

    /// <summary>
    /// Whether the kind is <see cref="ExitKind.Normal"/> or <see cref="ExitKind.Shutdown"/>. Supervisors do not count
    /// such an exit as a failure.
    /// </summary>
    public bool IsOrderly => Kind is ExitKind.Normal or ExitKind.Shutdown;

    /// <summary>Makes a reason of the kind <see cref="ExitKind.Shutdown"/> with a text.</summary>
    /// <param name="info">The text.</param>
    public static ExitReason ShutdownWith(string info)
    {
        ArgumentNullException.ThrowIfNull(info);
        return new(ExitKind.Shutdown, info);
    }

    /// <summary>Makes a reason of the application.</summary>
    /// <param name="text">The text.</param>
    public static ExitReason Custom(string text)
    {
        ArgumentException.ThrowIfNullOrEmpty(text);
        return new(ExitKind.Custom, text);
    }

    /// <summary>Makes the reason of a process that an exception ended.</summary>
    /// <param name="exception">The exception.</param>
    public static ExitReason Error(Exception exception) => Error(FaultInfo.Of(exception));

    /// <summary>Makes the reason of a process that an exception ended, perhaps on another node.</summary>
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

    /// <summary>Returns the reason as one line for logs. A very long text is cut.</summary>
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
