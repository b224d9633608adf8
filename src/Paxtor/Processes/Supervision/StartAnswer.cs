using Paxtor.Processes;

namespace Paxtor;

/// <summary>The result of starting a supervisor's child.</summary>
public sealed record StartAnswer : IBuiltInPayload<StartAnswer>
{
    private StartAnswer(StartAnswerKind kind, Pid? pid = null, string? info = null, ExitReason? reason = null)
    {
        Kind = kind;
        Pid = pid;
        Info = info;
        Reason = reason;
    }

    /// <summary>The result for a child that exited normally while starting, like <c>ignore</c> in OTP.</summary>
    public static StartAnswer Ignored { get; } = new(StartAnswerKind.Ignored);

    /// <summary>The kind of the result.</summary>
    public StartAnswerKind Kind { get; }

    /// <summary>The child's pid, if it started or was already running; otherwise null.</summary>
    public Pid? Pid { get; }

    /// <summary>Details from the code that started the child, or about the error; null if there are none.</summary>
    public string? Info { get; }

    /// <summary>
    /// Why the child did not start, for <see cref="StartAnswerKind.Failed"/>. The most likely reason for
    /// <see cref="StartAnswerKind.Unreachable"/> and <see cref="StartAnswerKind.Unknown"/>. Otherwise null.
    /// </summary>
    public ExitReason? Reason { get; }

    /// <summary>Creates the result for a child that has started.</summary>
    /// <param name="pid">The pid of the child.</param>
    /// <param name="info">Details for the caller, or null.</param>
    public static StartAnswer Started(Pid pid, string? info = null) => new(StartAnswerKind.Started, Some(pid), info);

    /// <summary>Creates the result for a child that was already running.</summary>
    /// <param name="pid">The pid of the child.</param>
    public static StartAnswer AlreadyStarted(Pid pid) => new(StartAnswerKind.AlreadyStarted, Some(pid));

    /// <summary>Creates the result for a child that failed to start.</summary>
    /// <param name="reason">The exit reason.</param>
    /// <param name="info">Details for the caller, or null.</param>
    public static StartAnswer Failed(ExitReason reason, string? info = null)
    {
        ArgumentNullException.ThrowIfNull(reason);
        return new(StartAnswerKind.Failed, null, info, reason);
    }

    /// <summary>
    /// Makes the answer of an exception of a start. It keeps apart what did not happen and what may have happened.
    /// </summary>
    internal static StartAnswer Of(Exception error) =>
        error switch
        {
            ProcessStartException { Reason.Kind: ExitKind.Normal } => Ignored,
            ProcessStartException e => Failed(e.Reason, e.Message),
            NodeUnreachableException e => new(StartAnswerKind.Unreachable, null, e.Message, ExitReason.NoConnection),
            ProcessNotFoundException e => Failed(ExitReason.NoProcess, e.Message),
            CallFaultedException e => Failed(ExitReason.Error(e.Fault), e.Fault.Message),
            CallInterruptedException e => new(StartAnswerKind.Unknown, null, e.Message, e.Reason),
            TimeoutException e => new(StartAnswerKind.Unknown, null, e.Message, ExitReason.Error(e)),
            _ => Failed(ExitReason.Error(error), error.Message),
        };

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(StartAnswerProto.KindField, Kind);
        writer.Write(StartAnswerProto.PidField, Pid);
        writer.Write(StartAnswerProto.InfoField, Info);
        writer.Write(StartAnswerProto.ReasonField, Reason);
    }

    static StartAnswer IBuiltInPayload<StartAnswer>.Read(PayloadReader reader)
    {
        StartAnswerKind kind = reader.Find<StartAnswerKind>(StartAnswerProto.KindField);
        Pid? pid = reader.Find<Pid?>(StartAnswerProto.PidField);
        if ((kind is StartAnswerKind.Started or StartAnswerKind.AlreadyStarted) != pid is not null)
            throw new Foundation.Wire.WireFormatException(
                "the reply to a start has an unexpected pid, or is missing a required one"
            );
        string? info = reader.Find<string?>(StartAnswerProto.InfoField);
        return new(kind, pid, info, reader.Find<ExitReason?>(StartAnswerProto.ReasonField));
    }

    private static Pid Some(Pid pid) =>
        pid == default ? throw new ArgumentException("The default value is not a pid.", nameof(pid)) : pid;
}
