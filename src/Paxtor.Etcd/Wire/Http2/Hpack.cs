using System.Buffers;
using System.Text;

namespace Paxtor.Etcd.Wire;

/// <summary>Writes and reads the headers of HTTP/2 (RFC 7541). An instance reads those of one connection.</summary>
internal sealed class Hpack
{
    /// <summary>The default size of the dynamic table, which this client never raises.</summary>
    private const int MaxTableBytes = 4096;

    private const int EntryOverheadBytes = 32;

    /// <summary>
    /// The Huffman code is canonical, so the characters of each length define it. The index is the length in bits.
    /// Longer codes stand for bytes that gRPC does not allow in headers.
    /// </summary>
    private static readonly string[] Huffman =
    [
        .. Enumerable.Repeat("", 5),
        "012aceiost",
        " %-./3456789=A_bdfghlmnpru",
        ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz",
        "&*,;XZ",
        "",
        "!\"()?",
        "'+|",
        "#>",
        "\0$@[]~",
        "^}",
        "<`{",
        .. Enumerable.Repeat("", 3),
        "\\",
    ];

    private static readonly (string Name, string Value)[] StaticTable =
    [
        .. """
            :authority :method=GET :method=POST :path=/ :path=/index.html :scheme=http :scheme=https :status=200
            :status=204 :status=206 :status=304 :status=400 :status=404 :status=500 accept-charset
            accept-encoding=gzip,deflate accept-language accept-ranges accept access-control-allow-origin age allow
            authorization cache-control content-disposition content-encoding content-language content-length
            content-location content-range content-type cookie date etag expect expires from host if-match
            if-modified-since if-none-match if-range if-unmodified-since last-modified link location max-forwards
            proxy-authenticate proxy-authorization range referer refresh retry-after server set-cookie
            strict-transport-security transfer-encoding user-agent vary via www-authenticate
            """.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(static entry =>
            entry.Split('=')
        ).Select(static parts => (parts[0], parts.ElementAtOrDefault(1) ?? "")),
    ];

    /// <summary>The dynamic table, the newest entry first.</summary>
    private readonly List<(string Name, string Value)> table = [];

    private int tableBytes;
    private int capacity = MaxTableBytes;

    /// <summary>Writes a header without compression.</summary>
    public static void Write(ArrayBufferWriter<byte> block, string name, string value)
    {
        block.Write<byte>([0]);
        WriteText(block, name);
        WriteText(block, value);
    }

    /// <summary>Reads a complete block of headers. Of those with the same name, the last counts.</summary>
    /// <exception cref="InvalidDataException">The block is malformed.</exception>
    public Dictionary<string, string> Read(ReadOnlySpan<byte> block)
    {
        Dictionary<string, string> headers = new(StringComparer.Ordinal);
        while (!block.IsEmpty)
        {
            int kind = block[0];
            if (kind >= 0x80)
            {
                (string name, string value) = EntryAt(ReadNumber(ref block, 0x7F));
                headers[name] = value;
            }
            else if (kind is >= 0x20 and < 0x40)
            {
                capacity = ReadNumber(ref block, 0x1F);
                if (capacity > MaxTableBytes)
                    throw Malformed();
                Evict();
            }
            else
            {
                bool isIndexed = kind >= 0x40;
                int index = ReadNumber(ref block, isIndexed ? 0x3F : 0x0F);
                string name = index == 0 ? ReadText(ref block) : EntryAt(index).Name;
                string value = headers[name] = ReadText(ref block);
                if (isIndexed)
                    Add(name, value);
            }
        }

        return headers;
    }

    private static InvalidDataException Malformed() => new("its HTTP/2 headers are malformed");

    private static void WriteText(ArrayBufferWriter<byte> block, string text)
    {
        int length = Encoding.UTF8.GetByteCount(text);
        block.Write([(byte)Math.Min(length, 0x7F)]);
        if (length >= 0x7F)
        {
            for (length -= 0x7F; length >= 0x80; length >>= 7)
                block.Write([(byte)(length | 0x80)]);
            block.Write([(byte)length]);
        }

        Encoding.UTF8.GetBytes(text, block);
    }

    private static int ReadNumber(ref ReadOnlySpan<byte> block, int mask)
    {
        int number = ReadByte(ref block) & mask;
        if (number < mask)
            return number;
        for (int shift = 0; shift <= 21; shift += 7)
        {
            int next = ReadByte(ref block);
            number += (next & 0x7F) << shift;
            if (next < 0x80)
                return number;
        }

        throw Malformed();
    }

    private static byte ReadByte(ref ReadOnlySpan<byte> block)
    {
        byte first = block.IsEmpty ? throw Malformed() : block[0];
        block = block[1..];
        return first;
    }

    private static string ReadText(ref ReadOnlySpan<byte> block)
    {
        bool isCoded = block is [>= 0x80, ..];
        int length = ReadNumber(ref block, 0x7F);
        ReadOnlySpan<byte> bytes = length <= block.Length ? block[..length] : throw Malformed();
        block = block[length..];
        return isCoded ? Decode(bytes) : Encoding.Latin1.GetString(bytes);
    }

    private static string Decode(ReadOnlySpan<byte> bytes)
    {
        StringBuilder text = new();

        // The rank is the distance of the bits read so far from the first code of their length.
        int rank = 0;
        int length = 0;
        for (int bit = 0; bit < bytes.Length * 8; bit++)
        {
            if (++length == Huffman.Length)
                throw Malformed();
            rank = (rank << 1) | ((bytes[bit / 8] >> (7 - (bit % 8))) & 1);
            if (rank < Huffman[length].Length)
            {
                text.Append(Huffman[length][rank]);
                rank = length = 0;
            }
            else
            {
                rank -= Huffman[length].Length;
            }
        }

        return length < 8 ? text.ToString() : throw Malformed();
    }

    private (string Name, string Value) EntryAt(int index) =>
        index == 0 || index > StaticTable.Length + table.Count ? throw Malformed()
        : index <= StaticTable.Length ? StaticTable[index - 1]
        : table[index - StaticTable.Length - 1];

    private void Add(string name, string value)
    {
        table.Insert(0, (name, value));
        tableBytes += name.Length + value.Length + EntryOverheadBytes;
        Evict();
    }

    private void Evict()
    {
        while (tableBytes > capacity)
        {
            tableBytes -= table[^1].Name.Length + table[^1].Value.Length + EntryOverheadBytes;
            table.RemoveAt(table.Count - 1);
        }
    }
}
