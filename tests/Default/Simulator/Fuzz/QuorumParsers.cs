using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Wire;

namespace Fuzz;

/// <summary>What voters and their clients read of each other.</summary>
internal static class QuorumParsers
{
    private static readonly StoreKey Key = StoreKey.FromText("k");
    private static readonly StoreLimits Limits = new();

    private static readonly MembershipCommand Command = new()
    {
        SeenIndex = 9,
        Voters = ["v1@sim", "v2@sim"],
        Replaced = "v3@sim",
        Replacement = "v4@sim",
        IsForced = true,
        ReadmitAfter = TimeSpan.FromMinutes(5),
        ReplaceAfter = TimeSpan.Zero,
        Signer = 1,
        Signature = new byte[64],
    };

    private static readonly MembershipView View = new()
    {
        Index = 9,
        List = CodecSamples.Members,
        States = [new MemberState(true, TimeSpan.Zero, 9), new MemberState(false, TimeSpan.FromDays(1), 7), default],
        Willing = [new QuorumMember(1UL << 62, "v4@sim", "sim:4")],
        WaitsFor = "v4@sim",
        Spare = 1,
    };

    private static readonly LogNote Note = new()
    {
        Node = "v1@sim",
        Text = "ada released the lock",
        Lease = 4711,
        IsCrash = true,
    };

    public static Parser[] All { get; } =
    [
        new("frames", static input => Parser.Unless<WireFormatException>(() => Frame(input)), [.. CodecSamples.All]),
        new(
            "requests",
            Requests,
            Batch(Write, Lease, Read),
            Batch(Rich),
            Batch(static w => StoreCodec.WriteExpireLeases(w, 1, [new LeaseExpiry(7, 1)]))
        )
        {
            ExtraBytes = 1 << 20,
        },
        new(
            "responses",
            Responses,
            Answer(Write),
            Answer(Rich),
            Answer(Lease),
            Answer(static w => StoreCodec.WriteRevokeLease(w, new LeaseId(99)))
        ),
        new(
            "watch events",
            static input => Parser.Unless<WireFormatException>(() => StoreCodec.ReadWatchEvents(input, out _)),
            Parser.Written(static w => RecordCodec.WriteWatchEvents(w, Machine().Capture().Changes, 9))
        ),
        AccessParser.Make(),
        new(
            "members",
            static input => Parser.Unless<WireFormatException>(() => QuorumMembers.ReadConfiguration(input)),
            CodecSamples.Members.ToBytes()
        ),
        new(
            "command about members",
            static input => Parser.Unless<WireFormatException>(() => MembershipCommand.Read(input)),
            Command.ToBytes()
        ),
        new(
            "view of members",
            static input => Parser.Unless<WireFormatException>(() => MembershipView.Read(input)),
            Parser.Written(View.Write)
        ),
        new(
            "question for a report",
            static input => Parser.Unless<WireFormatException>(() => ReportQuestion.Read(input)),
            new ReportQuestion("v1@sim 4711", 12).ToBytes()
        ),
        new("report", static input => Parser.Unless<WireFormatException>(() => VoterReport.Read(input)), Report()),
        new(
            "question for a backup",
            static input => Parser.Unless<WireFormatException>(() => BackupQuestionProto.Read(input)),
            new BackupQuestionProto(4711, 12, 3).ToArray()
        ),
        new("backup page", static input => Parser.Unless<WireFormatException>(() => BackupPage.Read(input)), Page()),
        new("notes", static input => LogNote.TryRead(input), Note.ToTransaction().Then[0].Range.Start.Span.ToArray()),
        new("snapshots", Snapshots, Join(Machine().Capture().Encode())) { ExtraBytes = 1 << 20 },
    ];

    private static byte[] Page() =>
        Parser.Written(static writer =>
        {
            new BackupPageProto(BackupStatus.More, 12, 3).Write(writer);
            RecordCodec.WriteKeyValue(writer, BackupPageProto.KeysField, new StoreRecord("k"u8, "v"u8, 2, 3, 2, 0));
        });

    private static byte[] Report() =>
        Parser.Written(static writer =>
        {
            EventList events = new();
            events.Set(new HistoryEvent("term 2", DateTimeOffset.UnixEpoch, HistoryKind.Election, "v1@sim", "leads"));
            VoterReport.Write(writer, "v1@sim 4711", events, default);
            VoterReport.WriteSession(writer, 4711, TimeSpan.FromSeconds(9));
        });

    private static void Frame(ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            return;
        try
        {
            CodecSamples.Read(frame);
        }
        catch (InvalidStoreRequestException)
        {
            // The watch is ended as invalid.
        }
    }

    /// <summary>
    /// Commands that passed the leader's check must be applied by each voter, and their answers read by the client.
    /// </summary>
    private static void Requests(byte[] input)
    {
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        ProtoWriter response = new();
        Parser.Unless<WireFormatException>(() =>
        {
            ProtoReader reader = new(input);
            while (reader.Next(out int field) && field == BatchProto.CommandField)
            {
                ReadOnlySpan<byte> request = reader.Bytes();
                if (!StoreCodec.Check(request, Limits, out StoreRequestKind kind, out _))
                    continue;
                response.Clear();
                if (kind == StoreRequestKind.ReadTransaction)
                    machine.Read(request, response);
                else
                    machine.Apply(request, 1, response);
                if (StoreCodec.ReadError(response.Written) is not null)
                    continue;
                if (kind is StoreRequestKind.Transaction or StoreRequestKind.ReadTransaction)
                    StoreCodec.ReadTransactionResult(response.Written);
                else
                    StoreCodec.ReadLeaseResult(response.Written);
            }
        });
        ulong hash = machine.StateHash;
        if (machine.Build(machine.Capture().Encode()).State.Hash != hash)
            throw new InvalidOperationException("A snapshot holds another state than it was taken of.");
    }

    private static void Responses(byte[] input) =>
        Parser.Unless<WireFormatException>(() =>
        {
            if (StoreCodec.ReadError(input) is not null)
                return;
            if (input.Length % 2 == 0)
                StoreCodec.ReadTransactionResult(input);
            else
                StoreCodec.ReadLeaseResult(input);
        });

    private static void Snapshots(byte[] input)
    {
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        Parser.Unless<WireFormatException>(() =>
        {
            byte[] snapshot = SnapshotHash.Corrected(input);
            machine.Restore([snapshot.AsMemory(0, snapshot.Length / 3), snapshot.AsMemory(snapshot.Length / 3)]);
        });
    }

    private static void Write(ProtoWriter writer) =>
        StoreCodec.WriteTransaction(
            writer,
            new Transaction(
                [Compare.NoneIn(KeyRange.Single(Key))],
                [Operation.Put(Key, "v"u8.ToArray()), Operation.Get(KeyRange.Prefix(default))],
                [Operation.Delete(KeyRange.Single(Key))]
            )
        );

    private static void Rich(ProtoWriter writer) =>
        StoreCodec.WriteTransaction(
            writer,
            new Transaction(
                [
                    Compare.OfValue(KeyRange.Prefix(Key), CompareOperator.NotEqual, new byte[] { 1 }),
                    Compare.Of(KeyRange.From(Key), CompareTarget.Lease, CompareOperator.Less, 9),
                ],
                [
                    Operation.Put(Key, new byte[3], new LeaseId(7), returnPrevious: true),
                    Operation.Get(
                        KeyRange.From(Key),
                        SortTarget.CreateRevision,
                        descending: true,
                        limit: 2,
                        maxCreateRevision: 9
                    ),
                ],
                [Operation.Delete(KeyRange.Prefix(Key), returnPrevious: true)]
            )
        );

    private static void Read(ProtoWriter writer) =>
        StoreCodec.WriteTransaction(writer, Transaction.Of(Operation.Get(KeyRange.From(Key), countOnly: true)));

    private static void Lease(ProtoWriter writer) =>
        StoreCodec.WriteGrantLease(writer, new LeaseId(7), TimeSpan.FromSeconds(5));

    private static byte[] Batch(params Action<ProtoWriter>[] requests) =>
        Parser.Written(writer =>
        {
            foreach (Action<ProtoWriter> request in requests)
            {
                int mark = writer.BeginMessage(BatchProto.CommandField);
                request(writer);
                writer.EndMessage(mark);
            }
        });

    private static byte[] Answer(Action<ProtoWriter> request) =>
        Parser.Written(writer => Machine().Apply(Parser.Written(request), 1, writer));

    private static StoreStateMachine Machine()
    {
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        foreach (Action<ProtoWriter> request in (Action<ProtoWriter>[])[Lease, Write, Rich])
            machine.Apply(Parser.Written(request), 1, null);
        return machine;
    }

    private static byte[] Join(IEnumerable<ReadOnlyMemory<byte>> chunks) =>
        [.. chunks.SelectMany(static c => c.ToArray())];
}
