using Paxtor;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;
using Paxtor.Sessions;
using Paxtor.Transport;

namespace Fuzz;

/// <summary>
/// Requests of a node whose credential has a role. What passes the voter's check is applied, and then the session, the
/// lock and the name of another node must stand as before.
/// </summary>
internal static class AccessParser
{
    private const string Stranger = "raw@sim";
    private const long Own = 9;
    private const long Other = 7;
    private static readonly StoreAccess Access = new(new StoreLimits());
    private static readonly StoreLimits Limits = new();
    private static readonly PeerAccess[] Roles =
    [
        new(AccessRole.Viewer),
        new(AccessRole.Member),
        new(AccessRole.Member, ["a/"]),
    ];
    private static readonly Pid Owner = new("a@h", 5, 9);
    private static readonly byte[] OwnSession = new SessionRecord(Stranger, 6).Encode();
    private static readonly KeyValuePair<StoreKey, byte[]>[] Kept =
    [
        new(SessionRecord.KeyOf(new LeaseId(Other)), new SessionRecord(Owner.Node, 5).Encode()),
        new(Entry(Other, 1), new LockQueueRecord(Owner, 1_000, 1_000).Encode(new ProtoWriter())),
        new(WellKnownKeys.TokenBase, [0, 0, 0, 0, 0, 0, 0, 5]),
        new(NameKeys.PermanentClaim("b"), new ClaimRecord(Owner, "echo", 1_000, 0).Encode()),
        new(NameKeys.Spec("b"), new SpecRecord("echo", [], OnLost.FailFast, 0).Encode()),
    ];

    public static Parser Make() => new("access", Run, [.. Seeds()]) { ExtraBytes = 1 << 20 };

    private static void Run(byte[] input)
    {
        if (input.Length == 0)
            return;
        PeerAccess role = Roles[input[0] % Roles.Length];
        StoreStateMachine machine = Machine();
        ulong before = machine.StateHash;
        Parser.Unless<WireFormatException>(() =>
        {
            ProtoReader reader = new(input.AsSpan(1));
            while (reader.Next(out int field) && field == BatchProto.CommandField)
            {
                ReadOnlySpan<byte> request = reader.Bytes();
                Access.Describe(request);
                if (
                    Access.Refuse(role, Stranger, request, machine) is null
                    && StoreCodec.Check(request, Limits, out StoreRequestKind kind, out _)
                    && kind != StoreRequestKind.KeepAlive
                )
                    machine.Apply(request, 1, null);
            }
        });
        if (role.Role == AccessRole.Viewer && machine.StateHash != before)
            throw new InvalidOperationException("A viewer has changed the store.");

        // A member without prefixes may change all names.
        foreach ((StoreKey key, byte[] value) in Kept.AsSpan(0, role.KeyPrefixes is null ? 3 : Kept.Length))
        {
            StoreRecord? found = null;
            machine.ForEach(KeyRange.Single(key), record => found = record);
            if (found is null || found.Version != 1 || !found.Value.SequenceEqual(value))
                throw new InvalidOperationException($"A {role} has changed {key}.");
        }
    }

    private static StoreStateMachine Machine()
    {
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        Apply(static w => StoreCodec.WriteGrantLease(w, new LeaseId(Other), TimeSpan.FromSeconds(5)));
        Apply(static w => StoreCodec.WriteGrantLease(w, new LeaseId(Own), TimeSpan.FromSeconds(5)));
        for (int i = 0; i < Kept.Length; i++)
            Apply(w =>
                StoreCodec.WriteTransaction(
                    w,
                    Transaction.Of(Operation.Put(Kept[i].Key, Kept[i].Value, new LeaseId(i is 0 or 1 or 3 ? Other : 0)))
                )
            );
        Apply(static w =>
            StoreCodec.WriteTransaction(
                w,
                Transaction.Of(Operation.Put(SessionRecord.KeyOf(new LeaseId(Own)), OwnSession, new LeaseId(Own)))
            )
        );
        return machine;

        void Apply(Action<ProtoWriter> request) => machine.Apply(Parser.Written(request), 1, null);
    }

    private static IEnumerable<byte[]> Seeds()
    {
        Operation[] operations =
        [
            Operation.Put(SessionRecord.KeyOf(new LeaseId(Own)), OwnSession, new LeaseId(Own)),
            Operation.Put(Entry(Own, 2), "x"u8.ToArray(), new LeaseId(Own)),
            Operation.Put(NameKeys.TemporaryClaim("a/b"), "x"u8.ToArray(), new LeaseId(Own)),
            Operation.Delete(Entry(Own, 2)),
            .. Kept.Select(static k => Operation.Delete(k.Key)),
            .. Kept.Select(static k => Operation.Put(k.Key, "x"u8.ToArray(), new LeaseId(Other))),
            Operation.Delete(KeyRange.Prefix(default)),
        ];
        List<Action<ProtoWriter>> requests =
        [
            .. operations.Select(static o =>
                (Action<ProtoWriter>)(w => StoreCodec.WriteTransaction(w, Transaction.Of(o)))
            ),
        ];
        requests.Add(static w => StoreCodec.WriteRevokeLease(w, new LeaseId(Other)));
        requests.Add(static w => StoreCodec.WriteRevokeLease(w, new LeaseId(Own)));
        requests.Add(static w => StoreCodec.WriteExpireLeases(w, 1, [new LeaseExpiry(Other, 1)]));
        for (byte role = 0; role < Roles.Length; role++)
        {
            foreach (Action<ProtoWriter> request in requests)
            {
                yield return
                [
                    role,
                    .. Parser.Written(w =>
                    {
                        int mark = w.BeginMessage(BatchProto.CommandField);
                        request(w);
                        w.EndMessage(mark);
                    }),
                ];
            }
        }
    }

    private static StoreKey Entry(long lease, long slot) =>
        LockQueueKeys.EntryIn(LockQueueKeys.QueueOf("b"), new LeaseId(lease), slot);
}
