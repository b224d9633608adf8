using System.Globalization;
using System.Runtime.InteropServices;

namespace Paxtor.PostgreSql;

/// <summary>Says which watches a batch may concern. A lost hint only delays them until the next poll.</summary>
/// <param name="Revision">The last revision of the batch.</param>
/// <param name="Topics">The topics of its keys.</param>
/// <param name="Keys">The hashes of the keys that single-key watches wait for; null for any key.</param>
internal sealed record ChangeHint(long Revision, Topics Topics, List<int>? Keys)
{
    /// <summary>A notification holds 8,000 bytes.</summary>
    private const int MaxKeys = 900;

    private const string AnyKey = "*";

    /// <summary>Returns the end of a notification. The server puts the revision and the topics first.</summary>
    public static string Format(List<int>? keys) =>
        keys is null or { Count: > MaxKeys }
            ? AnyKey
            : Convert.ToHexString(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(keys)));

    /// <summary>Reads a notification. One in another form concerns all watches.</summary>
    public static ChangeHint Parse(string payload)
    {
        if (
            payload.Split(' ') is not [var last, var kinds, var hashes]
            || !long.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            || !int.TryParse(kinds, NumberStyles.None, CultureInfo.InvariantCulture, out int topics)
        )
            return new ChangeHint(long.MaxValue, Topics.All, null);
        bool hasKeys = hashes.Length % (2 * sizeof(int)) == 0 && hashes.All(char.IsAsciiHexDigit);
        return new ChangeHint(
            revision,
            (Topics)topics,
            hasKeys ? [.. MemoryMarshal.Cast<byte, int>(Convert.FromHexString(hashes).AsSpan())] : null
        );
    }
}
