using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.JobQueues;

/// <summary>Reads the entries of an index whose keys begin with a number, forwards or backwards.</summary>
/// <remarks>
/// For a read in descending order, each engine sorts the whole range. So this class reads only forwards. To go
/// backwards, it sets each full page aside, splits the rest of the range at a number, and reads the upper part first.
/// No entry is read twice, and the number of reads before the last entry is logarithmic in the numbers' range.
/// </remarks>
[OnLoop]
internal sealed class IndexReader
{
    private const int PageSize = 500;
    private const long MaxReach = 1L << 56;

    private readonly QueueStore queue;
    private readonly StoreKey prefix;
    private readonly bool isBackwards;

    /// <summary>What is yet to be returned, the next on top.</summary>
    private readonly Stack<Part> parts = [];

    /// <summary>How far above a page a range is split at most. It grows, since the last number is unknown.</summary>
    private long reach = 1 << 12;

    /// <param name="queue">The queue.</param>
    /// <param name="prefix">The prefix of the index.</param>
    /// <param name="isBackwards">Whether to return the last entry first.</param>
    /// <param name="after">The key of an entry without the prefix, to continue after it; empty to begin.</param>
    public IndexReader(QueueStore queue, StoreKey prefix, bool isBackwards, ReadOnlySpan<byte> after)
    {
        this.queue = queue;
        this.prefix = prefix;
        this.isBackwards = isBackwards;
        KeyRange all = KeyRange.Prefix(prefix);
        if (after.IsEmpty)
        {
            parts.Push(new Unread(all, long.MaxValue));
        }
        else if (isBackwards)
        {
            StoreKey end = prefix.Append(after);
            parts.Push(new Unread(KeyRange.Between(prefix, end), NumberOf(end)));
            reach = MaxReach;
        }
        else
        {
            parts.Push(new Unread(KeyRange.Between(prefix.Append(after).Append([0]), all.End), long.MaxValue));
        }
    }

    /// <summary>Returns the next entries, or none at the end.</summary>
    public async ValueTask<KeyValue[]> ReadAsync()
    {
        while (parts.TryPop(out Part? part))
        {
            if (part is Unread unread)
                await ExpandAsync(unread);
            else if (part is Page { Entries.Length: > 0 } page)
                return page.Entries;
        }

        return [];
    }

    /// <summary>Replaces a range with its first page and the rest.</summary>
    private async ValueTask ExpandAsync(Unread unread)
    {
        TransactionResult read = await queue.ReadAsync(QueueStore.First(unread.Range, PageSize));
        KeyValue[] entries = read.Results[0].Items;
        Unread? rest =
            entries.Length < PageSize
                ? null
                : unread with
                {
                    Range = KeyRange.Between(entries[^1].Key.Append([0]), unread.Range.End),
                };
        if (isBackwards)
        {
            parts.Push(new Page([.. Enumerable.Reverse(entries)]));
            if (rest is not null)
                PushSplit(rest, NumberOf(entries[^1].Key));
            return;
        }

        if (rest is not null)
            parts.Push(rest);
        parts.Push(new Page(entries));
    }

    private void PushSplit(Unread rest, long lowest)
    {
        if (lowest < 0 || lowest >= rest.Highest)
        {
            parts.Push(rest);
            return;
        }

        long split = lowest + 1 + Math.Min(reach, (rest.Highest - lowest) / 2);
        reach = Math.Min(16 * reach, MaxReach);
        StoreKey middle = prefix.Append(QueueKeys.Number(split));
        parts.Push(new Unread(KeyRange.Between(rest.Range.Start, middle), split - 1));
        parts.Push(rest with { Range = KeyRange.Between(middle, rest.Range.End) });
    }

    private long NumberOf(StoreKey entry) => BinaryPrimitives.ReadInt64BigEndian(entry.Span[prefix.Length..]);

    private abstract record Part;

    private sealed record Page(KeyValue[] Entries) : Part;

    /// <param name="Range">The keys.</param>
    /// <param name="Highest">No key of the range has a higher number.</param>
    private sealed record Unread(KeyRange Range, long Highest) : Part;
}
