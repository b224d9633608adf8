using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Store;

namespace Paxtor.Locks;

/// <summary>The value of an entry in the queue of a lock. Protobuf, so that fields can be added.</summary>
/// <param name="Pid">The owner, or the waiter.</param>
/// <param name="AskedAtMs">
/// The time of the request: milliseconds since 1970 by its node's clock. Only informational.
/// </param>
/// <param name="AcquiredAtMs">
/// The time at which it got the lock, by the same clock. 0 when that is not recorded
/// (<see cref="LockAcquisition.RecordedWait"/>).
/// </param>
internal readonly record struct LockQueueRecord(Pid Pid, long AskedAtMs, long AcquiredAtMs = 0)
{
    /// <summary>The mode in which the entry holds the lock, or will.</summary>
    public LockMode Mode { get; init; }

    /// <summary>How far the owner of an upgradeable lock is with making it exclusive.</summary>
    public UpgradeStage Upgrade { get; init; }

    /// <summary>See <see cref="LockQueueEntry.CallerPids"/>.</summary>
    public Pid[]? CallerPids { get; init; }

    /// <summary>See <see cref="LockQueueEntry.Call"/>.</summary>
    public string? Call { get; init; }

    /// <summary>See <see cref="LockOptions.IsStandby"/>. Only informational.</summary>
    public bool IsStandby { get; init; }

    /// <summary>Encodes it in a writer, whose earlier content is lost.</summary>
    public byte[] Encode(ProtoWriter scratch)
    {
        scratch.Clear();
        new LockQueueRecordProto(Pid.Node, Pid.Incarnation, Pid.Number, AskedAtMs, AcquiredAtMs).Write(scratch);
        if (Mode != default)
            new LockQueueRecordProto(mode: (long)Mode.Kind, limit: Mode.Limit, upgrade: (long)Upgrade).Write(scratch);
        foreach (Pid pid in CallerPids ?? [])
            scratch.String(LockQueueRecordProto.CallerPidsField, pid.ToString());
        new LockQueueRecordProto(call: Call, isStandby: IsStandby).Write(scratch);
        return scratch.Written.ToArray();
    }

    /// <summary>
    /// Reads the record of an entry. One that cannot be read is logged, and counts as exclusive. So it keeps out all
    /// others, as it does for owners that read no values.
    /// </summary>
    public static LockQueueRecord Read(KeyValue entry, ForeignRecordLog foreign)
    {
        try
        {
            return Decode(entry);
        }
        catch (ForeignValueException e)
        {
            foreign.PassedOver(entry.Key, e.InnerException!.Message);
            return default;
        }
    }

    /// <exception cref="ForeignValueException">The value was not written by Paxtor.</exception>
    public static LockQueueRecord Decode(KeyValue entry)
    {
        try
        {
            LockQueueRecordProto read = LockQueueRecordProto.Read(entry.Value.Span);
            // These are only for people. What cannot be read does not make the entry invalid.
            List<Pid>? callerPids = null;
            foreach (ReadOnlySpan<byte> text in read.CallerPids)
            {
                if (Pid.TryParse(ProtoReader.Text(text), out Pid caller))
                    (callerPids ??= []).Add(caller);
            }

            Pid pid = new(read.Node, read.Incarnation, read.Number);
            return new LockQueueRecord(pid, StoredTime.Check(read.AskedAt), StoredTime.Check(read.AcquiredAt))
            {
                Mode = LockMode.Read(read.Mode, read.Limit),
                Upgrade = read.Upgrade is >= 0 and <= (long)UpgradeStage.Exclusive
                    ? (UpgradeStage)read.Upgrade
                    : throw new WireFormatException($"{read.Upgrade} is not a valid upgrade stage"),
                IsStandby = read.IsStandby,
                CallerPids = callerPids?.ToArray(),
                Call = read.Call == "" || read.Call.Any(char.IsControl) ? null : read.Call,
            };
        }
        catch (Exception e) when (e is WireFormatException or ArgumentException)
        {
            throw new ForeignValueException(entry.Key.ToString(), e);
        }
    }
}

/// <summary>The stages in which an upgradeable lock becomes exclusive. The numbers stand in the store.</summary>
internal enum UpgradeStage
{
    /// <summary>Shared owners are let in.</summary>
    None = 0,

    /// <summary>
    /// The owner waits for the shared owners that asked before this stage began. Those that ask later wait for it.
    /// </summary>
    Waiting = 1,

    /// <summary>The lock is exclusive.</summary>
    Exclusive = 2,
}
