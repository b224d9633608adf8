using System.Globalization;
using System.Runtime.InteropServices;

namespace Paxtor.PostgreSql;

/// <summary>Says which watches a batch may concern. A lost hint only delays them until the next poll.</summary>
/// <param name="Revision">The last revision of the batch.</param>
/// <param name="Groups">The groups of its keys.</param>
/// <param name="Keys">The hashes of the keys that single-key watches wait for; null for any key.</param>
internal sealed record ChangeHint(long Revision, KeyGroups Groups, List<int>? Keys)
{
    /// <summary>A notification holds 8,000 bytes.</summary>
    private const int MaxKeys = 900;

    private const string AnyKey = "*";

    /// <summary>Returns the end of a notification. The server puts the revision and the groups first.</summary>
    public static string Format(List<int>? keys) =>
        keys is null || keys.Count > MaxKeys
            ? AnyKey
            : Convert.ToHexString(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(keys)));

    /// <summary>Reads a notification. One in another form concerns all watches.</summary>
    public static ChangeHint Parse(string payload)
    {
        string[] parts = payload.Split(' ');
        if (
            parts.Length != 3
            || !long.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out long revision)
            || !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out int groups)
        )
            return new ChangeHint(long.MaxValue, KeyGroups.All, null);
        string hashes = parts[2];
        bool hasKeys = hashes.Length % (2 * sizeof(int)) == 0 && hashes.All(char.IsAsciiHexDigit);
        return new ChangeHint(
            revision,
            (KeyGroups)groups,
            hasKeys ? [.. MemoryMarshal.Cast<byte, int>(Convert.FromHexString(hashes).AsSpan())] : null
        );
    }
}
