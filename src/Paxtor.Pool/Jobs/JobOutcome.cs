using Paxtor.Pool.Load;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>The end of a job, as its member reports it to the node that awaits the result.</summary>
internal sealed class JobOutcome : IBuiltInPayload<JobOutcome>
{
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

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(1, Number);
        writer.Write(2, (int)Kind);
        writer.Write(3, Pid);
        if (Result.Length > 0)
            writer.Write(4, Result);
        if (Fault is not null)
            writer.Write(5, Fault);
        if (Reason is not null)
            writer.Write(6, Reason.Fitted());
        writer.Write(7, Load);
        writer.Write(8, Ran);
        if (Remark is not null)
            writer.Write(20, Remark);
        if (MayRun)
            writer.Write(21, MayRun);
        if (Timeout != default)
            writer.Write(22, Timeout);
        if (Exception.Length > 0)
            writer.Write(40, Exception);
        if (IsInPieces)
            writer.Write(30, true);
        if (LackedCulture)
            writer.Write(41, true);
    }

    static JobOutcome IBuiltInPayload<JobOutcome>.Read(PayloadReader reader)
    {
        long number = 0;
        int kind = 0;
        Pid pid = default;
        ReadOnlyMemory<byte> result = default;
        FaultInfo? fault = null;
        ExitReason? reason = null;
        LoadReport? load = null;
        TimeSpan ran = default;
        string? remark = null;
        bool mayRun = false;
        TimeSpan timeout = default;
        ReadOnlyMemory<byte> exception = default;
        bool isInPieces = false;
        bool lackedCulture = false;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    number = reader.Read<long>();
                    break;
                case 2:
                    kind = reader.Read<int>();
                    break;
                case 3:
                    pid = reader.Read<Pid>();
                    break;
                case 4:
                    result = reader.Read<ReadOnlyMemory<byte>>();
                    break;
                case 5:
                    fault = reader.Read<FaultInfo?>();
                    break;
                case 6:
                    reason = reader.Read<ExitReason?>();
                    break;
                case 7:
                    load = reader.Read<LoadReport?>();
                    break;
                case 8:
                    ran = reader.Read<TimeSpan>();
                    break;
                case 20:
                    remark = reader.Read<string?>();
                    break;
                case 21:
                    mayRun = reader.Read<bool>();
                    break;
                case 22:
                    timeout = reader.Read<TimeSpan>();
                    break;
                case 40:
                    exception = reader.Read<ReadOnlyMemory<byte>>();
                    break;
                case 30:
                    isInPieces = reader.Read<bool>();
                    break;
                case 41:
                    lackedCulture = reader.Read<bool>();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new JobOutcome
        {
            Number = number,
            Kind = (JobOutcomeKind)kind,
            Pid = pid,
            Result = result,
            Fault = fault,
            Reason = reason,
            Load = load,
            Ran = ran,
            Remark = remark,
            MayRun = mayRun,
            Timeout = timeout,
            Exception = exception,
            IsInPieces = isInPieces,
            LackedCulture = lackedCulture,
        };
    }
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
