using System.Text;
using Paxtor.Coordination;
using Paxtor.Fixtures;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.State;

namespace Paxtor.Formats.Tests;

/// <summary>Shows all fields of a record of the store, as the present code reads them.</summary>
internal static class RecordText
{
    /// <summary>Field 12 with the value 1, and the tag of field 13.</summary>
    private static ReadOnlySpan<byte> LabelStart => [0x60, 0x01, 0x6A];

    /// <returns>The fields, and the bytes that the present code would write for them.</returns>
    public static (string Text, byte[] Written) Read(KeyValue stored)
    {
        StoreKey key = stored.Key;
        byte[] value = stored.Value.ToArray();
        if (key == WellKnownKeys.TokenBase)
            return ($"token base {Convert.ToHexString(value)}", value);
        if (key == StateKeys.StoreOf("ledger.v1"))
            return ($"store of ledger.v1: {Encoding.UTF8.GetString(value)}", value);
        if (IsOfQueue(key.Span))
            return Queue(key, value);
        if (key == SessionRecord.KeyOf(stored.Lease))
            return Session(SessionRecord.Decode(value));
        if (LockQueueKeys.LockOf(key) is { } locked)
            return Lock(locked, LockQueueRecord.Decode(stored), value);
        if (StateKeys.ReadName(key, StateKeys.Names) is { } name)
            return State($"state {name}", stored);
        if (StateKeys.ReadName(key, StateKeys.Singletons) is { } singleton)
            return State($"singleton {singleton}", stored);
        if (StateKeys.ReadName(key, JobKeys.Records) is { } job)
            return Job(job, JobRecordFormat.Decode(stored));
        if (StateKeys.ReadName(key, JobKeys.Signals) is { } signalled)
            return ($"signal {signalled}", []);
        if (StateKeys.ReadWake(key) is { } woken)
            return ($"wake {woken} at={StateKeys.TimeOfWake(key)} start={Start(value)}", value);
        return NameKeys.Read(key) switch
        {
            (NameKeyKind.Spec, var of) => Spec(of, SpecRecord.Decode(stored)),
            (NameKeyKind.PermanentClaim, var of) => Claim($"permanent claim {of}", ClaimRecord.Decode(stored)),
            (NameKeyKind.TemporaryClaim, var of) => Claim($"temporary claim {of}", ClaimRecord.Decode(stored)),
            _ => throw new InvalidDataException($"The present code does not know the key {key}."),
        };
    }

    /// <summary>Returns whether a key belongs to a job queue.</summary>
    public static bool IsOfQueue(ReadOnlySpan<byte> key) => QueueKeys.ReadName(key) is not null;

    /// <summary>The indexes and counts are not decoded, since <see cref="QueueAssert"/> uses them.</summary>
    private static (string, byte[]) Queue(StoreKey key, byte[] value)
    {
        switch (Encoding.UTF8.GetString(key.Span).Split('/', 6))
        {
            case ["paxtor", "state", "w", var queue, "job", var id]:
                StoredJob job = StoredJob.Decode(id, value);
                byte[] encoded = StoredJobProto.Read(value).IsContextCertain ? job.Encode() : Unflagged(job.Encode());
                return ($"queued job {queue} {id} {QueuedJob(job)}", encoded);
            case ["paxtor", "state", "w", var queue, "declared", var id]:
                DeclarationProto read = DeclarationProto.Read(value);
                byte[] written = new DeclarationProto(read.Application, read.Version).ToArray();
                return ($"declaration {queue} {id} by {read.Application} version={read.Version:x}", written);
            case ["paxtor", "wake", "q", var queue, "history"]:
                return ($"history {queue} {Convert.ToHexString(value)}", QueueHistory.Decode(value).Encode());
            default:
                return ($"queue {Escape(key.Span.ToArray())} {Convert.ToHexString(value)}", value);
        }
    }

    /// <summary>Removes the flag for nodes of protocol 2, which a rewrite adds to the jobs of 8f85121c.</summary>
    private static byte[] Unflagged(ReadOnlySpan<byte> job)
    {
        StoredJobProto read = StoredJobProto.Read(job);
        byte[] successor = read.Successor.IsEmpty ? [] : Unflagged(read.Successor);
        return (read with { IsContextCertain = false, Successor = successor }).ToArray();
    }

    private static string QueuedJob(StoredJob j) =>
        $"{j.Stage} {Readable(j.Arguments)} key={j.Key} [{j.Recurrence}] ownId={j.HasOwnId} trace={j.TraceParent}"
        + $"\n  enqueued={j.Enqueued} due={j.Due} next={j.NextDue} at={j.At} order={j.Order} place={j.Place}"
        + $"\n  admitted={j.IsAdmitted} attempts={j.Attempts} lost={j.WasLost} error={j.Error}"
        + $" worker={j.Node}/{j.Lease:x}/{j.Worker} stop={j.Stop} size={j.Size}"
        + (j.IsDeclared ? " declared" : "")
        + (j.WasPostponed ? " postponed" : "")
        + (j.Context is [_, ..] context ? $"\n  context={Convert.ToHexString(context)}" : "")
        + (j.LastRun is { } run ? $"\n  last run {run.Result} ended={run.Ended} took={run.Milliseconds}" : "")
        + (j.Successor is null ? "" : $"\n  successor {QueuedJob(j.Successor)}");

    private static (string, byte[]) Session(SessionRecord r) =>
        (
            $"session {r.Node}#{r.Incarnation} {r.Endpoint} classes={string.Join(',', r.Classes)}"
                + $" accepted={string.Join(',', r.Accepted)} issuer={r.Issuer}"
                + $" keepsOut={r.KeepsOutNames} leaves={r.IsLeaving}"
                + (r.TakesNoWork ? " takes no work" : "")
                + string.Concat(
                    r.Versions.Select(static v =>
                        $"\n  class {v.Id} v{v.StateVersion} methods={string.Join(',', v.Methods.ToArray())}"
                    )
                ),
            // Protocols 1 and 2 wrote no number.
            (r.Protocol > 2 ? r : r with { Protocol = 0 }).Encode()
        );

    private static (string, byte[]) Lock(LockKey key, LockQueueRecord r, byte[] stored) =>
        (
            $"lock {key} {r.Pid} {r.AskedAtMs}..{r.AcquiredAtMs}"
                + (r.Mode == LockMode.Exclusive ? "" : $" {r.Mode} upgrade={(int)r.Upgrade}")
                + (r.Call is null ? "" : $" callers={string.Join(',', r.CallerPids ?? [])} call={r.Call}")
                + (r.IsStandby ? " singleton" : ""),
            [.. r.Encode(new ProtoWriter(128)), .. r.IsStandby ? SingletonLabel(stored) : []]
        );

    /// <summary>Field 13, the last of a singleton's request. Releases only quote it, and need none.</summary>
    private static byte[] SingletonLabel(byte[] stored) =>
        stored.AsSpan().LastIndexOf(LabelStart) is > 0 and var at ? stored[(at + 2)..] : [];

    private static (string, byte[]) Spec(LockKey key, SpecRecord r) =>
        (
            $"spec {key} {r.Class} {Convert.ToHexString(r.Arguments)} {r.OnLost ?? OnLost.FailFast} "
                + $"timeout={r.StartTimeoutMs}",
            r.Encode()
        );

    private static (string, byte[]) Claim(string title, ClaimRecord r) =>
        ($"{title} {r.Pid} {r.Class} since={r.SinceMs} restarts={r.Restarts}", r.Encode());

    private static (string, byte[]) State(string title, KeyValue stored)
    {
        StateRecord r = StateRecord.Decode(stored);
        StringBuilder text = new($"{title} {r.Class} v{r.Version} token={r.Token} saves={r.Number} ");
        text.Append(r.Value is { } value ? Readable(value.Span) : "none");
        foreach (ReminderRecord reminder in r.Reminders)
        {
            text.Append($"\n  reminder {reminder.Name} [{reminder.Schedule}] due={reminder.DueMs}");
            if (reminder.Failures > 0)
                text.Append($" failures={reminder.Failures} retry={reminder.RetryMs}");
        }

        if (!r.Start.IsEmpty)
            text.Append($"\n  start={Start(r.Start.ToArray())}");
        if (r.ReadRun(stored.Key) is { } run)
        {
            Assert.Equal(r.Run.ToArray(), run.Encode());
            text.Append($"\n  run [{run.Schedule}] due={run.Due:O} begun={run.Begun:O} ended={run.Ended:O}");
        }

        return (text.ToString(), r.Encode());
    }

    /// <summary>The fields of the history are in <c>jobs.txt</c>.</summary>
    private static (string, byte[]) Job(LockKey key, JobRecord r) =>
        (
            $"job {key} stamp={r.Stamp} paused={r.PausedAt:O}..{r.ResumedAt:O} request={r.Request}/{r.RequestedAt:O}"
                + $" starts={r.Starts} runs={r.Runs.Length}"
                + Attempt("scheduled", r.Scheduled)
                + Attempt("extra", r.Extra),
            r.Encode()
        );

    private static string Attempt(string title, State.ScheduledAttempt? a) =>
        a is null
            ? ""
            : $"\n  {title} {a.Trigger} #{a.Number} counted={a.Counted} due={a.Due:O} retry={a.RetryAt:O}"
                + $" threw={a.Threw}";

    private static string Escape(byte[] key) =>
        string.Concat(key.Select(static b => b is > 32 and < 127 ? $"{(char)b}" : $"%{b:X2}"));

    private static string Readable(ReadOnlySpan<byte> value) =>
        Ascii.IsValid(value) ? Encoding.ASCII.GetString(value) : Convert.ToHexString(value);

    private static string Start(byte[] bytes)
    {
        NamedProcessSpec spec = NamedProcessSpecCodec.Read(bytes);
        // Arguments that were read are bytes already, and need no serializer.
        Assert.Equal(bytes, NamedProcessSpecCodec.Encode(spec, null!));
        return $"{spec.Key} {spec.Class} restart={spec.Restart} {spec.Options.OnLost} {spec.Options.StartTimeout}"
            + (spec.IdleTimeout is { } idle ? $" idle={idle}" : "");
    }
}
