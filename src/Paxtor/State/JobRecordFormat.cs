using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.State;

/// <summary>
/// Writes and reads a <see cref="JobRecord"/> as protobuf. All but the history has a fixed length, because a full store
/// refuses a record that grows.
/// </summary>
internal static class JobRecordFormat
{
    public static byte[] Encode(this JobRecord job)
    {
        ProtoWriter writer = new(256 + (job.Runs.Length * 96));
        writer.Fixed64Always(1, (ulong)job.Stamp.Token);
        writer.Fixed64Always(2, (ulong)job.Stamp.Number);
        WriteTime(writer, 3, job.PausedAt);
        WriteTime(writer, 4, job.ResumedAt);
        WriteTime(writer, 5, job.RequestedAt);
        writer.UInt64Always(6, (ulong?)job.Request ?? 0);
        writer.Fixed64Always(7, (ulong)job.Starts.Count);
        writer.Fixed64Always(8, (ulong)job.Starts.Build);
        WriteAttempt(writer, 9, job.Scheduled);
        WriteAttempt(writer, 10, job.Extra);
        foreach (ScheduledJobRun run in job.Runs)
        {
            int mark = writer.BeginMessage(11);
            writer.Int64(1, run.Due.ToUnixTimeMilliseconds());
            writer.Int64(2, run.Started.ToUnixTimeMilliseconds());
            writer.Fixed64Always(3, (ulong)(run.Duration?.Ticks ?? -1));
            writer.UInt64Always(4, (ulong)run.Outcome);
            writer.UInt64Always(5, (ulong)run.Trigger);
            writer.Int64(6, run.Attempt);
            writer.String(7, run.Node);
            writer.String(8, run.Error ?? "");
            writer.UInt64Always(9, run.RetriesExhausted ? 1UL : 0UL);
            writer.EndMessage(mark);
        }

        return writer.Written.ToArray();
    }

    /// <summary>Drops the oldest runs until the record has at most a length, or has no runs.</summary>
    public static JobRecord Within(this JobRecord job, int bytes)
    {
        while (!job.Runs.IsEmpty && job.Encode().Length > bytes)
            job = job with { Runs = job.Runs[..^1] };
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
        JobRecord job = new();
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            job = field switch
            {
                1 => job with { Stamp = ((long)reader.Fixed64(), job.Stamp.Number) },
                2 => job with { Stamp = (job.Stamp.Token, (long)reader.Fixed64()) },
                3 => job with { PausedAt = ReadTime(ref reader) },
                4 => job with { ResumedAt = ReadTime(ref reader) },
                5 => job with { RequestedAt = ReadTime(ref reader) },
                6 => job with { Request = reader.Int32() is not 0 and var by ? (ScheduledJobTrigger)by : null },
                7 => job with { Starts = ((long)reader.Fixed64(), job.Starts.Build) },
                8 => job with { Starts = (job.Starts.Count, (long)reader.Fixed64()) },
                9 => job with { Scheduled = ReadAttempt(reader.Bytes()) },
                10 => job with { Extra = ReadAttempt(reader.Bytes()) },
                11 when job.Runs.Length < JobRecord.MaxRuns => job with
                {
                    Runs = job.Runs.Add(ReadRun(reader.Bytes())),
                },
                _ => Skip(ref reader, job),
            };
        }

        return job is { Request: not null, RequestedAt: null }
            ? throw new WireFormatException("a request has no time")
            : job;
    }

    private static void WriteAttempt(ProtoWriter writer, int field, JobAttempt? attempt)
    {
        int mark = writer.BeginMessage(field);
        writer.Fixed64Always(1, (ulong)(attempt?.Due.ToUnixTimeMilliseconds() ?? 0));
        writer.UInt64Always(2, (ulong?)attempt?.Trigger ?? 0);
        writer.Fixed64Always(3, (ulong)(attempt?.Number ?? 0));
        writer.Fixed64Always(4, (ulong)(attempt?.Counted ?? 0));
        WriteTime(writer, 5, attempt?.RetryAt);
        writer.UInt64Always(6, attempt?.Threw == true ? 1UL : 0UL);
        writer.EndMessage(mark);
    }

    private static JobAttempt? ReadAttempt(ReadOnlySpan<byte> bytes)
    {
        JobAttempt attempt = new(default, default) { Number = 0 };
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            attempt = field switch
            {
                1 => attempt with { Due = Time((long)reader.Fixed64()) },
                2 => attempt with { Trigger = (ScheduledJobTrigger)reader.Int32() },
                3 => attempt with { Number = int.CreateSaturating(reader.Fixed64()) },
                4 => attempt with { Counted = int.CreateSaturating(reader.Fixed64()) },
                5 => attempt with { RetryAt = ReadTime(ref reader) },
                6 => attempt with { Threw = reader.Bool() },
                _ => Skip(ref reader, attempt),
            };
        }

        return attempt.Number == 0 ? null : attempt;
    }

    private static ScheduledJobRun ReadRun(ReadOnlySpan<byte> bytes)
    {
        ScheduledJobRun run = new()
        {
            Due = DateTimeOffset.UnixEpoch,
            Started = DateTimeOffset.UnixEpoch,
            Outcome = ScheduledJobOutcome.Running,
            Node = "",
        };
        ProtoReader reader = new(bytes);
        while (reader.Next(out int field))
        {
            run = field switch
            {
                1 => run with { Due = Time(reader.Int64()) },
                2 => run with { Started = Time(reader.Int64()) },
                3 => run with { Duration = (long)reader.Fixed64() is >= 0 and var ticks ? new TimeSpan(ticks) : null },
                4 => run with { Outcome = (ScheduledJobOutcome)reader.Int32() },
                5 => run with { Trigger = (ScheduledJobTrigger)reader.Int32() },
                6 => run with { Attempt = reader.Int32() },
                7 => run with { Node = reader.String() },
                8 => run with { Error = reader.String() },
                9 => run with { RetriesExhausted = reader.Bool() },
                _ => Skip(ref reader, run),
            };
        }

        return run;
    }

    private static T Skip<T>(ref ProtoReader reader, T unchanged)
    {
        reader.Skip();
        return unchanged;
    }

    private static void WriteTime(ProtoWriter writer, int field, DateTimeOffset? time) =>
        writer.Fixed64Always(field, (ulong)(time?.ToUnixTimeMilliseconds() ?? 0));

    private static DateTimeOffset? ReadTime(ref ProtoReader reader) =>
        (long)reader.Fixed64() is not 0 and var milliseconds ? Time(milliseconds) : null;

    private static DateTimeOffset Time(long milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds(StoredTime.Check(milliseconds));
}
