using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;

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

    /// <summary>The versions of those classes. Older nodes advertise none, and others only as many as fit.</summary>
    public IReadOnlyList<ClassVersion> Versions { get; init; } = [];

    /// <summary>The secrets or authorities by which the node accepts others, each as its short id.</summary>
    public IReadOnlyList<string> Accepted { get; init; } = [];

    /// <summary>The id of the authority of the node's certificate. Empty when the nodes use a secret.</summary>
    public string Issuer { get; init; } = "";

    /// <summary>Whether the node takes no names that another node can have: in maintenance, or starved.</summary>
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

    /// <summary>Returns the key of a session.</summary>
    public static StoreKey KeyOf(LeaseId lease) => Prefix.Append(lease.ToString());

    public byte[] Encode()
    {
        ProtoWriter writer = new(64);
        writer.String(1, Node);
        writer.Int64(2, Incarnation);
        writer.String(3, Endpoint);
        if (Classes.Count > 0)
        {
            byte[] packed = new byte[Classes.Count * sizeof(ulong)];
            for (int i = 0; i < Classes.Count; i++)
                BinaryPrimitives.WriteUInt64LittleEndian(packed.AsSpan(i * sizeof(ulong)), Classes[i]);
            writer.Bytes(4, packed);
        }

        writer.String(5, string.Join(' ', Accepted));
        writer.String(6, Issuer);
        writer.Bool(7, KeepsOutNames);
        writer.Bool(8, IsLeaving);
        writer.String(9, Process);
        foreach (ClassVersion version in Versions)
            version.Write(writer, 10);
        return writer.Written.ToArray();
    }

    /// <exception cref="WireFormatException">The bytes are no such record.</exception>
    public static SessionRecord Decode(ReadOnlySpan<byte> data)
    {
        string node = "",
            endpoint = "",
            accepted = "",
            issuer = "",
            process = "";
        long incarnation = 0;
        ulong[] classes = [];
        List<ClassVersion>? versions = null;
        int versionBytes = 0;
        bool keepsOutNames = false,
            isLeaving = false;
        ProtoReader reader = new(data);
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    node = reader.String();
                    break;
                case 2:
                    incarnation = reader.Int64();
                    break;
                case 3:
                    endpoint = reader.String();
                    break;
                case 4:
                    classes = ReadClasses(reader.Bytes());
                    break;
                case 5:
                    accepted = reader.String();
                    break;
                case 6:
                    issuer = reader.String();
                    break;
                case 7:
                    keepsOutNames = reader.Bool();
                    break;
                case 8:
                    isLeaving = reader.Bool();
                    break;
                case 9:
                    process = reader.String();
                    break;
                case 10:
                    ReadOnlySpan<byte> version = reader.Bytes();
                    // Those beyond the limit count as not advertised. An empty one takes memory too.
                    versionBytes += version.Length + 1;
                    if (versionBytes <= ClassVersion.MaxAdvertisedBytes)
                        (versions ??= []).Add(ClassVersion.Read(version));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (incarnation < 0 || !Pid.IsNodeName(node))
            throw new WireFormatException("a session has no valid node name or incarnation");
        return new SessionRecord(node, incarnation)
        {
            Endpoint = endpoint,
            Classes = classes,
            Versions = versions?.ToArray() ?? [],
            Accepted = accepted.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            Issuer = issuer,
            KeepsOutNames = keepsOutNames,
            IsLeaving = isLeaving,
            Process = process,
        };
    }

    /// <summary>Checks whether a record is that of a node. Allocates nothing.</summary>
    public static bool IsOf(ReadOnlySpan<byte> record, string node)
    {
        try
        {
            ProtoReader reader = new(record);
            bool isOf = false;
            while (reader.Next(out int field))
            {
                // The last one counts, as in Decode.
                if (field == 1)
                    isOf = System.Text.Ascii.Equals(reader.Bytes(), node);
                else
                    reader.Skip();
            }

            return isOf;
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
        ulong[] classes = new ulong[packed.Length / sizeof(ulong)];
        for (int i = 0; i < classes.Length; i++)
            classes[i] = BinaryPrimitives.ReadUInt64LittleEndian(packed[(i * sizeof(ulong))..]);
        return classes;
    }
}
