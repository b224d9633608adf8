using Paxtor.Coordination;
using Paxtor.Etcd;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Wire;

namespace Fuzz;

/// <summary>What etcd answers.</summary>
internal static class EtcdParsers
{
    private static readonly KeySpace Keys = new("p/"u8);
    private static readonly StoreKey Key = StoreKey.FromText("k");
    private static readonly Transaction One = Transaction.Of(Operation.Get(KeyRange.Prefix(Key)));
    private static readonly Transaction Many = new(
        [Compare.CreateIs(Key, 1)],
        [Operation.Get(Key), Operation.Put(Key, default), Operation.Delete(Key, returnPrevious: true)],
        [Operation.Get(Key)]
    );

    public static Parser[] All { get; } =
    [
        new(
            "range",
            static input => Guard(() => new TransactionReader(Keys).Read(One, input)),
            Parser.Written(static w => Range(w))
        ),
        new("txn", static input => Guard(() => new TransactionReader(Keys).Read(Many, input)), Parser.Written(Txn)),
        new(
            "watch",
            static input => Guard(() => new WatchCodec(Keys, new TransactionReader(Keys)).Read(input, static id => id)),
            Parser.Written(Watch)
        ),
        new(
            "lease",
            static input => Guard(() => LeaseCodec.Read(input)),
            Parser.Written(static w =>
            {
                Header(w);
                w.Int64(2, 7);
                w.Int64(3, 10);
            })
        ),
        new(
            "status",
            static input => Guard(() => ServerVersion.IsRecommended(MaintenanceCodec.ReadStatus(input).Version)),
            Parser.Written(static w =>
            {
                Header(w);
                w.String(2, "3.5.28");
                w.UInt64(4, 2);
                w.String(8, "memberID:2 alarm:NOSPACE ");
            })
        ),
        new(
            "alarms",
            static input => Guard(() => MaintenanceCodec.ReadAlarms(input)),
            Parser.Written(static w => Message(w, 2, static m =>
                {
                    m.UInt64(1, 2);
                    m.UInt64(2, 1);
                }))
        ),
        new(
            "token",
            static input => Guard(() => MaintenanceCodec.ReadToken(input)),
            Parser.Written(static w => w.String(2, "token"))
        ),
        new(
            "members",
            static input => Guard(() => MaintenanceCodec.ReadMembers(input)),
            Parser.Written(static w => Message(w, 2, static m =>
                {
                    m.UInt64(1, 2);
                    m.String(2, "m1");
                    m.String(4, "http://m1:2379");
                    m.Bool(5, true);
                }))
        ),
    ];

    private static void Guard(Action read)
    {
        try
        {
            read();
        }
        catch (Exception e) when (e is WireFormatException or InvalidDataException)
        {
            // As in EtcdStore and EtcdWatchMultiplexer.
        }
    }

    private static void Message(ProtoWriter writer, int field, Action<ProtoWriter> write)
    {
        int mark = writer.BeginMessage(field);
        write(writer);
        writer.EndMessage(mark);
    }

    private static void Header(ProtoWriter writer) => Message(writer, 1, static w =>
        {
            w.UInt64(1, 1);
            w.UInt64(2, 2);
            w.Int64(3, 9);
        });

    private static void Item(ProtoWriter writer)
    {
        writer.Bytes(1, "p/k"u8);
        writer.Int64(2, 3);
        writer.Int64(3, 4);
        writer.Int64(4, 1);
        writer.Bytes(5, "value"u8);
        writer.Int64(6, 7);
    }

    private static void Range(ProtoWriter writer)
    {
        Header(writer);
        Message(writer, 2, Item);
        writer.Int64(4, 1);
    }

    private static void Txn(ProtoWriter writer)
    {
        Header(writer);
        writer.Bool(2, true);
        Message(writer, 3, static w => Message(w, 1, Range));
        Message(writer, 3, static w => Message(w, 2, static p =>
            {
                Header(p);
                Message(p, 2, Item);
            }));
        Message(writer, 3, static w => Message(w, 3, static d =>
            {
                Header(d);
                d.Int64(2, 1);
                Message(d, 3, Item);
            }));
    }

    private static void Watch(ProtoWriter writer)
    {
        Header(writer);
        writer.Int64(2, 2);
        Message(writer, 11, static e => Message(e, 2, Item));
        Message(writer, 11, static e =>
        {
            e.Int64(1, 1);
            Message(e, 2, Item);
        });
    }
}
