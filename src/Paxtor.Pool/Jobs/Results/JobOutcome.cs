using Paxtor.Pool.Globalization;
using Paxtor.Pool.Load;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>The end of a job, as its member reports it to the node that awaits the result.</summary>
internal sealed class JobOutcome() : IBuiltInPayload<JobOutcome>
{
    public JobOutcome(long number, JobOutcomeKind kind, Pid pid)
        : this() => (Number, Kind, Pid) = (number, kind, pid);

    /// <summary>The job's number on the node that asked for it.</summary>
    public long Number { get; init; }

    public JobOutcomeKind Kind { get; init; }

    public Pid Pid { get; init; }

    /// <summary>The value that the job returned.</summary>
    public ReadOnlyMemory<byte> Result { get; set; }

    /// <summary>Whether the result was sent before, in pieces.</summary>
    public bool IsInPieces { get; set; }

    /// <summary>The exception that the job threw.</summary>
    public FaultInfo? Fault { get; init; }

    /// <summary>The same exception with its own values, as <see cref="ExceptionCodec"/> writes it.</summary>
    public ReadOnlyMemory<byte> Exception { get; init; }

    /// <summary>The reason with which its exit was requested.</summary>
    public ExitReason? Reason { get; init; }

    /// <summary>The load of the job's member.</summary>
    public LoadReport? Load { get; set; }

    /// <summary>The time from the job's first instruction to its end.</summary>
    public TimeSpan Ran { get; init; }

    /// <summary>The time-out that the job exceeded.</summary>
    public TimeSpan Timeout { get; init; }

    /// <summary>What was done to end a job that exceeded its time-out, or that was given up. A sentence.</summary>
    public string? Remark { get; init; }

    /// <summary>Whether the job was given up, and may still run. Then another start must wait for its end.</summary>
    public bool MayRun { get; init; }

    /// <summary>See <see cref="Cultures.IsImitated"/>.</summary>
    public bool LackedCulture { get; init; }

    /// <summary>Whether the job freed its slots for a while, so that jobs behind it could begin.</summary>
    public bool FreedSlots { get; init; }

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(JobOutcomeProto.NumberField, Number);
        writer.Write(JobOutcomeProto.KindField, (int)Kind);
        writer.Write(JobOutcomeProto.PidField, Pid);
        if (Result.Length > 0)
            writer.Write(JobOutcomeProto.ResultField, Result);
        if (Fault is not null)
            writer.Write(JobOutcomeProto.FaultField, Fault);
        if (Reason is not null)
            writer.Write(JobOutcomeProto.ReasonField, Reason.Fitted());
        writer.Write(JobOutcomeProto.LoadField, Load);
        writer.Write(JobOutcomeProto.RanField, Ran);
        if (Remark is not null)
            writer.Write(JobOutcomeProto.RemarkField, Remark);
        if (MayRun)
            writer.Write(JobOutcomeProto.MayRunField, MayRun);
        if (Timeout != default)
            writer.Write(JobOutcomeProto.TimeoutField, Timeout);
        if (Exception.Length > 0)
            writer.Write(JobOutcomeProto.ExceptionField, Exception);
        if (IsInPieces)
            writer.Write(JobOutcomeProto.IsInPiecesField, true);
        if (LackedCulture)
            writer.Write(JobOutcomeProto.LackedCultureField, true);
        if (FreedSlots)
            writer.Write(JobOutcomeProto.FreedSlotsField, true);
    }

    static JobOutcome IBuiltInPayload<JobOutcome>.Read(PayloadReader reader) =>
        new()
        {
            Number = reader.Find<long>(JobOutcomeProto.NumberField),
            Kind = (JobOutcomeKind)reader.Find<int>(JobOutcomeProto.KindField),
            Pid = reader.Find<Pid>(JobOutcomeProto.PidField),
            Result = reader.Find<ReadOnlyMemory<byte>>(JobOutcomeProto.ResultField),
            Fault = reader.Find<FaultInfo?>(JobOutcomeProto.FaultField),
            Reason = reader.Find<ExitReason?>(JobOutcomeProto.ReasonField),
            Load = reader.Find<LoadReport?>(JobOutcomeProto.LoadField),
            Ran = reader.Find<TimeSpan>(JobOutcomeProto.RanField),
            Remark = reader.Find<string?>(JobOutcomeProto.RemarkField),
            MayRun = reader.Find<bool>(JobOutcomeProto.MayRunField),
            Timeout = reader.Find<TimeSpan>(JobOutcomeProto.TimeoutField),
            Exception = reader.Find<ReadOnlyMemory<byte>>(JobOutcomeProto.ExceptionField),
            IsInPieces = reader.Find<bool>(JobOutcomeProto.IsInPiecesField),
            LackedCulture = reader.Find<bool>(JobOutcomeProto.LackedCultureField),
            FreedSlots = reader.Find<bool>(JobOutcomeProto.FreedSlotsField),
        };
}

/// <summary>The way in which a job ended. The numbers are part of the wire format.</summary>
internal enum JobOutcomeKind
{
    /// <summary>It returned. There is a result, or none was requested.</summary>
    Returned = 0,

    /// <summary>It threw.</summary>
    Threw = 1,

    /// <summary>Its exit was requested.</summary>
    ExitRequested = 2,

    /// <summary>Its member does not have its code. The job did not run.</summary>
    NoCode = 3,

    /// <summary>It waited for its turn, while other members are idle. It did not run.</summary>
    GivenBack = 6,

    /// <summary>It exceeded its time-out.</summary>
    TimedOut = 20,
}
