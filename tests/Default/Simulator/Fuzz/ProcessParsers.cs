using System.Text;
using Paxtor;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.JobQueues;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Tests.Processes.Remoting;

namespace Fuzz;

/// <summary>What nodes read of each other's processes, and of the store.</summary>
internal static class ProcessParsers
{
    private static readonly IPayloadSerializer Json = new JsonPayloadSerializer();
    private static readonly Pid Pid = new("a@h", 5, 9);

    public static Parser[] All { get; } =
    [
        new("frames", static input => Parser.Unless<WireFormatException>(() => Frame(input)), [.. FrameSamples.All()]),
        new(
            "payloads",
            static input => Guard(() => Payloads(input)),
            Parser.Written(static w => Payload(new PayloadWriter(w, Json)))
        ),
        new(
            "records",
            Records,
            new SessionRecord("a@h", 5)
            {
                Endpoint = "h:1",
                Classes = [1, 2],
                Versions = [new(1, 2, [3, 4])],
            }.Encode(),
            new ClaimRecord(Pid, "Shop.Cart", 1_000, 2).Encode(),
            new SpecRecord("Shop.Cart", [1, 2], OnLost.Fence, 1_000).Encode(),
            new LockQueueRecord(Pid, 1_000, 2_000).Encode(new ProtoWriter()),
            new CrashNotice(new LeaseId(5), TimeSpan.FromSeconds(3)).Encode()
        ),
        new(
            "queue records",
            QueueRecords,
            (SomeJob with { Stage = JobStage.Running, Lease = 5, Successor = SomeJob }).Encode(),
            (SomeJob with { Recurrence = Schedule.Cron("0 3 * * *") }).Encode(),
            QueueSignal.Inspect.With(SomeJob).Encode(),
            QueueCounts.Of(SomeJob).Encode()
        ),
        new("keys", Keys, [.. SomeKeys.Select(static k => k.Encoded.ToArray())]),
        new(
            "key texts",
            static input => Parser.Unless<FormatException>(() => LockKey.Parse(Encoding.UTF8.GetString(input))),
            [.. SomeKeys.Select(static k => Encoding.UTF8.GetBytes(k.ToString()))]
        ),
    ];

    private static StoredJob SomeJob =>
        new()
        {
            Id = "id",
            Stage = JobStage.Ready,
            Arguments = [1, 2],
            Key = "tenant",
            Recurrence = Schedule.Every(TimeSpan.FromHours(1)),
            Due = 1_900_000_000_000,
            IsAdmitted = true,
        };

    private static LockKey[] SomeKeys =>
        [
            "text",
            'c',
            5,
            1.5m,
            -2.5,
            true,
            Guid.Empty,
            DateTime.UnixEpoch,
            DateOnly.MinValue,
            TimeOnly.MaxValue,
            TimeSpan.MaxValue,
            new byte[] { 1, 2 },
            LockKey.Tuple("a", 1),
            new object[] { "a", new object[] { 2 } },
        ];

    private static void Frame(ReadOnlySpan<byte> frame)
    {
        if (frame is [var kind, ..] && Enum.IsDefined((ProcessFrameKind)kind))
            FrameSamples.Read(frame);
    }

    /// <summary>As where the loop of a node reads arguments and results.</summary>
    private static void Guard(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is WireFormatException or ContractException)
        {
            // As in Remoting and RemoteCall.
        }
    }

    private static void Payloads(byte[] input)
    {
        PayloadReader reader = new(input, Json);
        ProtoWriter once = new();
        PayloadWriter writer = new(once, Json);
        while (reader.Next(out int field))
        {
            switch (field % 24)
            {
                case 0:
                    writer.Write(field, reader.Read<string>());
                    break;
                case 1:
                    writer.Write(field, reader.Read<int>());
                    break;
                case 2:
                    writer.Write(field, reader.Read<long?>());
                    break;
                case 3:
                    writer.Write(field, reader.Read<byte>());
                    break;
                case 4:
                    writer.Write(field, reader.Read<double>());
                    break;
                case 5:
                    writer.Write(field, reader.Read<decimal>());
                    break;
                case 6:
                    writer.Write(field, reader.Read<Guid?>());
                    break;
                case 7:
                    writer.Write(field, reader.Read<Pid>());
                    break;
                case 8:
                    writer.Write(field, reader.Read<byte[]>());
                    break;
                case 9:
                    writer.Write(field, reader.Read<DateTime>());
                    break;
                case 10:
                    writer.Write(field, reader.Read<DateTimeOffset>());
                    break;
                case 11:
                    writer.Write(field, reader.Read<TimeSpan>());
                    break;
                case 12:
                    writer.Write(field, reader.Read<DateOnly>());
                    break;
                case 13:
                    writer.Write(field, reader.Read<TimeOnly?>());
                    break;
                case 14:
                    writer.Write(field, reader.Read<DayOfWeek>());
                    break;
                case 15:
                    writer.Write(field, reader.Read<ExitReason>());
                    break;
                case 16:
                    writer.Write(field, reader.Read<FaultInfo>());
                    break;
                case 17:
                    writer.Write(field, reader.Read<ProcessRef>());
                    break;
                case 18:
                    writer.Write(field, reader.Read<Order>());
                    break;
                case 19:
                    writer.Write(field, reader.Read<char>());
                    break;
                case 20:
                    writer.Write(field, reader.Read<ulong>());
                    break;
                case 21:
                    writer.Write(field, reader.Read<ReadOnlyMemory<byte>>());
                    break;
                case 22:
                    writer.Write(field, reader.Read<float>());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }
    }

    private static void Payload(PayloadWriter writer)
    {
        writer.Write(24, "text");
        writer.Write(1, -5);
        writer.Write<long?>(2, 5);
        writer.Write<byte>(3, 5);
        writer.Write(4, 1.5);
        writer.Write(5, 1.5m);
        writer.Write<Guid?>(6, Guid.Empty);
        writer.Write(7, Pid);
        writer.Write(8, new byte[] { 1 });
        writer.Write(9, DateTime.UnixEpoch);
        writer.Write(10, DateTimeOffset.UnixEpoch);
        writer.Write(11, TimeSpan.MaxValue);
        writer.Write(12, DateOnly.MaxValue);
        writer.Write<TimeOnly?>(13, TimeOnly.MaxValue);
        writer.Write(14, DayOfWeek.Friday);
        writer.Write(15, ExitReason.Error(FrameSamples.Fault));
        writer.Write(16, FrameSamples.Fault);
        writer.Write(17, ProcessRef.Named("cart", "a@h"));
        writer.Write(
            18,
            new Order(5, ["a"], Pid, ExitReason.Killed, new Dictionary<string, double> { ["x"] = 1.5 }, Pid)
        );
        writer.Write(19, 'c');
        writer.Write(20, ulong.MaxValue);
        writer.Write<ReadOnlyMemory<byte>>(21, new byte[] { 1 });
        writer.Write(22, 1.5f);
    }

    private static void Records(byte[] input)
    {
        KeyValue stored = new(StoreKey.FromText("k"), input, 1, 1, 1, default);
        Parser.Unless<WireFormatException>(() => SessionRecord.Decode(input));
        Parser.Unless<WireFormatException>(() => CrashNotice.Decode(input));
        Parser.Unless<ForeignValueException>(() => ClaimRecord.Decode(stored));
        Parser.Unless<ForeignValueException>(() => _ = SpecRecord.Decode(stored).StartTimeout);
        Parser.Unless<ForeignValueException>(() => LockQueueRecord.Decode(stored));
        Parser.Unless<WireFormatException>(() => StartNameReplyCodec.Read(input));
        Parser.Unless<WireFormatException>(() => ReservedProto.Read(input));
        Parser.Unless<WireFormatException>(() => NameCountCodec.Read(input));
        Parser.Unless<WireFormatException>(() => CommandResult.Read(input));
    }

    private static void QueueRecords(byte[] input)
    {
        Parser.Unless<WireFormatException>(() => QueuedJob.Of(StoredJob.Decode("id", input)));
        Parser.Unless<WireFormatException>(() => QueueSignal.Decode(input));
        Parser.Unless<WireFormatException>(() => QueueCounts.Decode(input));
        Parser.Unless<WireFormatException>(() => QueueHistory.Decode(input));
        Parser.Unless<WireFormatException>(() => AdmittedCountProto.Read(input));
        Parser.Unless<WireFormatException>(() => QueueProto.Read(input));
        QueueBackup.Complete([new KeyValue(new QueueKeys("q").Job("id"), input, 1, 1, 1, default)], revision: 1);
    }

    /// <summary>A key that is taken has a text, and that text is of the same key.</summary>
    private static void Keys(byte[] input)
    {
        if (LockKey.Read(input) is { } key && LockKey.Parse(key.ToString()) != key)
            throw new InvalidOperationException($"The text {key} is of another key than it was made of.");
    }

    internal sealed record Order(
        int Number,
        List<string> Items,
        Pid Buyer,
        ExitReason? Reason,
        Dictionary<string, double> Prices,
        ProcessRef? Shop
    );
}
