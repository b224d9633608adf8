using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.State;

/// <summary>
/// Writes and reads a <see cref="JobRecord"/> as protobuf. No order of an operator changes its length, because a full
/// store refuses a record that grows.
/// </summary>
internal static class JobRecordFormat
{
    public static byte[] Encode(this JobRecord job)
    {
        ProtoWriter writer = new(256 + (job.Runs.Length * 96));
        new JobProto(job.Stamp.Token, job.Stamp.Number)
        {
            PausedAt = StoredTime.Write(job.PausedAt),
            ResumedAt = StoredTime.Write(job.ResumedAt),
            RequestedAt = StoredTime.Write(job.RequestedAt),
            Request = (int?)job.Request ?? 0,
            Starts = job.Starts.Count,
            Build = job.Starts.Build,
            Stop = (int)job.Stop,
        }.Write(writer);
        WriteAttempt(writer, JobProto.ScheduledField, job.Scheduled);
        WriteAttempt(writer, JobProto.ExtraField, job.Extra);
        foreach (ScheduledJobRun run in job.Runs)
        {
            bool isCancelled = run.Outcome == ScheduledJobOutcome.Cancelled;
            new JobRunProto(StoredTime.Write(run.Due), StoredTime.Write(run.Started), run.Duration?.Ticks ?? -1)
            {
                Outcome = (int)(isCancelled ? ScheduledJobOutcome.Interrupted : run.Outcome),
                Cancelled = isCancelled,
                Trigger = (int)run.Trigger,
                Attempt = run.Attempt,
                Node = run.Node,
                Error = run.Error,
                RetriesExhausted = isCancelled ? null : run.RetriesExhausted, // so it needs no more room
            }.Write(writer, JobProto.RunsField);
        }

        return writer.Written.ToArray();
    }

    /// <summary>Drops the oldest runs until the record has at most a length, or has no runs.</summary>
    public static JobRecord Within(this JobRecord job, int bytes)
    {
        while (!job.Runs.IsEmpty && job.Encode().Length > bytes)
            job = job.WithShorterHistory();
        return job;
    }

    /// <summary>Reads a record; an empty one if the store has none.</summary>
    /// <exception cref="ForeignValueException">The value was not written by Paxtor.</exception>
    public static JobRecord Decode(KeyValue? stored)
    {
        try
        {
            return stored is null ? new JobRecord() : Decode(stored.Value.Span);
        }
        catch (WireFormatException e)
        {
            throw new ForeignValueException(stored!.Key.ToString(), e);
        }
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static JobRecord Decode(ReadOnlySpan<byte> bytes)
    {
        JobProto read = JobProto.Read(bytes);
        JobRecord job = new()
        {
            Stamp = (read.StampToken ?? 0, read.StampNumber ?? 0),
            PausedAt = StoredTime.ReadOrNull(read.PausedAt),
            ResumedAt = StoredTime.ReadOrNull(read.ResumedAt),
            RequestedAt = StoredTime.ReadOrNull(read.RequestedAt),
            Request = read.Request == 0 ? null : (ScheduledJobTrigger?)read.Request,
            Starts = (read.Starts ?? 0, read.Build ?? 0),
            Scheduled = ReadAttempt(read.Scheduled),
            Extra = ReadAttempt(read.Extra),
            Stop = (RunStop)read.Stop,
            Runs = read.Runs.Count == 0 ? [] : [.. read.Runs.Take(JobRecord.MaxRuns).Select(ReadRun)],
        };
        return job is { Request: not null, RequestedAt: null }
            ? throw new WireFormatException("a request has no time")
            : job;
    }

    private static void WriteAttempt(ProtoWriter writer, int field, ScheduledAttempt? attempt) =>
        new ScheduledAttemptProto(StoredTime.Write(attempt?.Due), (int?)attempt?.Trigger ?? 0)
        {
            Number = (ulong)(attempt?.Number ?? 0),
            Counted = (ulong)(attempt?.Counted ?? 0),
            RetryAt = StoredTime.Write(attempt?.RetryAt),
            Threw = attempt?.Threw ?? false,
        }.Write(writer, field);

    private static ScheduledAttempt? ReadAttempt(ReadOnlySpan<byte> bytes)
    {
        ScheduledAttemptProto read = ScheduledAttemptProto.Read(bytes);
        ScheduledAttempt attempt = new(StoredTime.Read(read.Due ?? 0), (ScheduledJobTrigger)(read.Trigger ?? 0))
        {
            Number = int.CreateSaturating(read.Number ?? 0),
            Counted = int.CreateSaturating(read.Counted ?? 1),
            RetryAt = StoredTime.ReadOrNull(read.RetryAt),
            Threw = read.Threw ?? false,
        };
        return attempt.Number == 0 ? null : attempt;
    }

    private static ScheduledJobRun ReadRun(ReadOnlySpan<byte> bytes)
    {
        JobRunProto read = JobRunProto.Read(bytes);
        return new ScheduledJobRun
        {
            Due = StoredTime.Read(read.Due),
            Started = StoredTime.Read(read.Started),
            Duration = read.DurationTicks is >= 0 and long ticks ? new TimeSpan(ticks) : null,
            Outcome = read.Cancelled
                ? ScheduledJobOutcome.Cancelled
                : (ScheduledJobOutcome?)read.Outcome ?? ScheduledJobOutcome.Running,
            Trigger = (ScheduledJobTrigger)(read.Trigger ?? 0),
            Attempt = read.Attempt == 0 ? 1 : read.Attempt,
            Node = read.Node,
            Error = read.Error.Length > 0 ? read.Error : null,
            RetriesExhausted = read.RetriesExhausted ?? false,
        };
    }
}
