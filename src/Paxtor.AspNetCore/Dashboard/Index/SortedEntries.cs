using System.Runtime.InteropServices;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Entries sorted by their text, in blocks. So an entry is added, removed or found by its position in about a
/// microsecond, also among a million.
/// </summary>
internal sealed class SortedEntries
{
    private const int BlockSize = 512;

    /// <summary>In order. Each has from 1 to <see cref="BlockSize"/> entries.</summary>
    private readonly List<List<Entry>> blocks = [];

    public int Count { get; private set; }

    /// <summary>All entries, in order.</summary>
    public IEnumerable<Entry> All => blocks.SelectMany(static b => b);

    /// <summary>Finds an entry.</summary>
    public Entry? Find(ReadOnlySpan<byte> text, byte kind) =>
        Locate(text, kind, out int block, out int index) ? blocks[block][index] : null;

    /// <summary>Adds an entry, if it is not in the list.</summary>
    public void Add(Entry entry)
    {
        if (Locate(entry.Text, entry.Kind, out int at, out int index))
            return;
        Count++;
        if (blocks.Count == 0)
            blocks.Add(new(BlockSize));
        List<Entry> block = blocks[at];
        if (block.Count == BlockSize)
        {
            // Entries often come in order. Then full blocks remain full.
            int kept = at == blocks.Count - 1 && index == BlockSize ? BlockSize : BlockSize / 2;
            List<Entry> next = new(BlockSize);
            next.AddRange(block.Skip(kept));
            block.RemoveRange(kept, next.Count);
            blocks.Insert(at + 1, next);
            if (index >= kept)
            {
                index -= kept;
                block = next;
            }
        }

        block.Insert(index, entry);
    }

    /// <summary>Removes an entry, if it is in the list.</summary>
    public void Remove(Entry entry)
    {
        if (!Locate(entry.Text, entry.Kind, out int at, out int index))
            return;
        Count--;
        blocks[at].RemoveAt(index);
        if (blocks[at].Count == 0)
            blocks.RemoveAt(at);
    }

    /// <summary>Returns the entries from a position on, at most a number of them.</summary>
    public Entry[] Read(int offset, int count)
    {
        int first = 0;
        while (first < blocks.Count && offset >= blocks[first].Count)
            offset -= blocks[first++].Count;
        return [.. blocks.Skip(first).SelectMany(static b => b).Skip(offset).Take(count)];
    }

    /// <summary>Finds the place of a text: that of its entry, or that where it belongs.</summary>
    private bool Locate(ReadOnlySpan<byte> text, byte kind, out int block, out int index)
    {
        Probe probe = new(text, kind);
        // The last block that begins at or before the text.
        block = CollectionsMarshal.AsSpan(blocks).BinarySearch(probe);
        block = block >= 0 ? block : Math.Max(0, ~block - 1);
        int found = blocks.Count == 0 ? ~0 : CollectionsMarshal.AsSpan(blocks[block]).BinarySearch(probe);
        index = found >= 0 ? found : ~found;
        return found >= 0;
    }

    private readonly ref struct Probe(ReadOnlySpan<byte> text, byte kind) : IComparable<Entry>, IComparable<List<Entry>>
    {
        private readonly ReadOnlySpan<byte> text = text;

        public int CompareTo(Entry other) => Entry.Compare(text, kind, other);

        public int CompareTo(List<Entry>? other) => CompareTo(other![0]);
    }
}
