using System.Buffers.Text;

namespace Paxtor.JobQueues;

/// <summary>A position in the index of a stage, after which a listing continues.</summary>
/// <param name="Stage">The stage.</param>
/// <param name="Entry">The key of an index entry without the index's prefix; empty for the beginning.</param>
internal sealed record JobCursor(JobStage Stage, byte[] Entry)
{
    private const int MinEntryBytes = 2 * sizeof(long);

    /// <summary>More than the cursor of a job with the longest id.</summary>
    private const int MaxChars = 1_000;

    /// <exception cref="ArgumentException">It is not the result of <see cref="ToText"/>.</exception>
    public static JobCursor Parse(string after)
    {
        if (Decode(after) is not [byte stage, .. byte[] entry] || entry.Length is > 0 and < MinEntryBytes)
            throw Invalid(nameof(after));
        return new JobCursor((JobStage)stage, entry);
    }

    /// <summary>Returns the bytes of a cursor that a user has sent.</summary>
    /// <exception cref="ArgumentException">It is empty, too long, or not Base64url.</exception>
    public static byte[] Decode(string after) =>
        after.Length <= MaxChars && Base64Url.IsValid(after, out int length) && length > 0
            ? Base64Url.DecodeFromChars(after)
            : throw Invalid(nameof(after));

    public static ArgumentException Invalid(string parameter) =>
        new("The cursor does not belong to this list of jobs. Start again at the first page.", parameter);

    public string ToText() => Base64Url.EncodeToString([(byte)Stage, .. Entry]);
}
