using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Transport;

namespace Paxtor.Sessions;

/// <summary>
/// The value of a session's key: the node of the session, and how other nodes reach it. Protobuf, so that fields can be
/// added.
/// </summary>
/// <param name="Node">The node's name.</param>
/// <param name="Incarnation">The node's incarnation.</param>
internal sealed record SessionRecord(string Node, long Incarnation)
{
    /// <summary>The prefix of the keys of all sessions.</summary>
    public static StoreKey Prefix => WellKnownKeys.Sessions;

    /// <summary>
    /// The address at which other nodes reach the node, <c>host:port</c>. Empty when it does not listen.
    /// </summary>
    public string Endpoint { get; init; } = "";

    /// <summary>
    /// The process classes whose names the node takes, each as its <see cref="Processes.ClassId"/>.
    /// </summary>
    public IReadOnlyList<ulong> Classes { get; init; } = [];

    /// <summary>The versions of those classes. A node advertises only as many as fit.</summary>
    public IReadOnlyList<ClassVersion> Versions { get; init; } = [];

    /// <summary>The secrets or authorities by which the node accepts others, each as its short id.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>The id of the authority of the node's certificate. Empty when the nodes use a secret.</summary>
    public string Issuer { get; init; } = "";

    /// <summary>
    /// Whether the node takes no names that another node can have: it is in maintenance, starved, starting or stopping.
    /// </summary>
    public bool KeepsOutNames { get; init; }

    /// <summary>
    /// Whether the node is about to end its session in order. Never set with the embedded quorum, whose voters see who
    /// ends a session.
    /// </summary>
    public bool IsLeaving { get; init; }

    /// <summary>
    /// Identifies the OS process of a node that survives pauses, for other nodes of its machine. Otherwise empty.
    /// </summary>
    public string Process { get; init; } = "";

    /// <summary>Whether <see cref="PaxtorOptions.TakesWork"/> is false. Only operators need it.</summary>
    public bool TakesNoWork { get; init; }

    /// <summary>The name of the node's SignalR backplane. Empty when it has none.</summary>
    public string Backplane { get; init; } = "";

    /// <summary>The node's <see cref="NodeProtocol"/>.</summary>
    public int Protocol { get; init; } = NodeProtocol.Current;

    /// <summary>See <see cref="PaxtorOptions.Application"/>.</summary>
    public string Application { get; init; } = "";

    /// <summary>The methods of the node's actors that have run for long, the oldest first.</summary>
    public IReadOnlyList<SlowMethod> SlowMethods { get; init; } = [];

    /// <summary>Returns the key of a session.</summary>
    public static StoreKey KeyOf(LeaseId lease) => Prefix.Append(lease.ToString());

    public byte[] Encode()
    {
        byte[] classes = new byte[Classes.Count * sizeof(ulong)];
        for (int i = 0; i < Classes.Count; i++)
            BinaryPrimitives.WriteUInt64LittleEndian(classes.AsSpan(i * sizeof(ulong)), Classes[i]);
        ProtoWriter writer = new(64);
        new SessionProto(Node, Incarnation, Endpoint, classes, string.Join(' ', Accepted), Issuer)
        {
            KeepsOutNames = KeepsOutNames,
            IsLeaving = IsLeaving,
            Process = Process,
            TakesNoWork = TakesNoWork,
            Backplane = Backplane,
            Protocol = Protocol,
            Application = Application,
        }.Write(writer);
        foreach (ClassVersion version in Versions)
            version.Write(writer, SessionProto.VersionsField);
        foreach (SlowMethod method in SlowMethods)
            method.Write(writer, SessionProto.SlowMethodsField);
        return writer.Written.ToArray();
    }

    /// <exception cref="WireFormatException">The bytes are no such record.</exception>
    public static SessionRecord Decode(ReadOnlySpan<byte> data)
    {
        SessionProto read = SessionProto.Read(data);
        if (read.Incarnation < 0 || !Pid.IsNodeName(read.Node))
            throw new WireFormatException("a session has no valid node name or incarnation");
        // Versions beyond the limit count as not advertised. An empty one takes memory too.
        (int bytes, int fitting) = (0, 0);
        foreach (ReadOnlySpan<byte> version in read.Versions)
            fitting += (bytes += version.Length + 1) <= ClassVersion.MaxAdvertisedBytes ? 1 : 0;
        return new SessionRecord(read.Node, read.Incarnation)
        {
            Endpoint = read.Endpoint,
            Classes = ReadClasses(read.Classes),
            Versions = read.Versions.Take(fitting).Select(ClassVersion.Read),
            Accepted = read.Accepted.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            Issuer = read.Issuer,
            KeepsOutNames = read.KeepsOutNames,
            IsLeaving = read.IsLeaving,
            Process = read.Process,
            TakesNoWork = read.TakesNoWork,
            Backplane = read.Backplane,
            Protocol = read.Protocol != 0 ? read.Protocol : 2, // Protocol 2 wrote no number.
            Application = read.Application,
            SlowMethods = read.SlowMethods.Take(SlowMethod.MaxInSession).Select(SlowMethod.Read),
        };
    }

    /// <summary>Returns null if another program wrote the key, which the member list reports.</summary>
    public static SessionRecord? TryDecode(KeyValue item)
    {
        try
        {
            return Decode(item.Value.Span);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    /// <summary>Checks whether a record is that of a node. Allocates nothing.</summary>
    public static bool IsOf(ReadOnlySpan<byte> record, string node)
    {
        try
        {
            return System.Text.Ascii.Equals(SessionOwnerProto.Read(record).Node, node);
        }
        catch (WireFormatException)
        {
            return false;
        }
    }

    private static ulong[] ReadClasses(ReadOnlySpan<byte> packed)
    {
        if (packed.Length % sizeof(ulong) != 0)
            throw new WireFormatException("a list of numbers ends in the middle of one");
        ulong[] classes = packed.IsEmpty ? [] : new ulong[packed.Length / sizeof(ulong)];
        for (int i = 0; i < classes.Length; i++)
            classes[i] = BinaryPrimitives.ReadUInt64LittleEndian(packed[(i * sizeof(ulong))..]);
        return classes;
    }
}
