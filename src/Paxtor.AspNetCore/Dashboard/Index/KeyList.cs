using System.Runtime.InteropServices;
using System.Text;
using Paxtor.Coordination;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>A session that owns entries of a list.</summary>
internal sealed record OwnerSession(string Node, long Incarnation)
{
    /// <summary>The number of entries that it owns, alone or with others.</summary>
    public int Entries { get; set; }
}

/// <summary>An owner of an entry, or one of several.</summary>
/// <param name="Session">Its session.</param>
/// <param name="Number">The number in its pid.</param>
internal readonly record struct EntryOwner(OwnerSession Session, long Number);

/// <summary>
/// All locks or all names, sorted by the text of their keys. It follows the changes of the store, and keeps the results
/// of the latest searches up to date.
/// </summary>
/// <remarks>
/// A page that was read may be newer than the next changes. Then a key can be wrong for a moment, until its latest
/// change has come, too.
/// </remarks>
internal abstract class KeyList
{
    /// <summary>The number of searches whose results are kept.</summary>
    private const int MaxViews = 4;

    private readonly Dictionary<long, OwnerSession> sessions = [];
    private readonly HashSet<StoreKey> unreadable = [];
    private readonly SortedEntries all = new();
    private readonly SortedEntries waiting = new();

    /// <summary>The results of searches, the latest last.</summary>
    private readonly List<(ListFilter Filter, SortedEntries Entries)> views = [];
    private readonly List<EntryOwner> owners = [];
    private readonly HashSet<OwnerSession> counted = new(ReferenceEqualityComparer.Instance);

    /// <summary>Another number after each change.</summary>
    public long Version { get; private set; }

    /// <summary>Another number after each change of an entry that waits, or did before.</summary>
    public long WaitingVersion { get; private set; }

    public int Count => all.Count;

    /// <summary>The entries for which a request waits, or that wait for a process.</summary>
    public SortedEntries Waiting => waiting;

    /// <summary>The sessions that own entries, or did.</summary>
    public IEnumerable<OwnerSession> Sessions => sessions.Values;

    /// <summary>The number of keys in the store that cannot be read.</summary>
    public int Unreadable => unreadable.Count;

    /// <summary>Takes over a key of the store as it is, or was at some moment.</summary>
    public void Put(KeyValue item)
    {
        if (!TryPut(item))
            unreadable.Add(item.Key);
        else if (unreadable.Count > 0)
            unreadable.Remove(item.Key);
    }

    /// <summary>Removes a key of the store.</summary>
    public void Delete(StoreKey key)
    {
        if (unreadable.Count > 0)
            unreadable.Remove(key);
        Remove(key);
    }

    /// <summary>Returns the entries that match, in order.</summary>
    public SortedEntries Find(ListFilter filter)
    {
        if (filter is { Search: null, Node: null })
            return filter.OnlyWaiting ? waiting : all;
        int known = views.FindIndex(v => v.Filter == filter);
        (ListFilter, SortedEntries Entries) view = known >= 0 ? views[known] : (filter, Search(filter));
        if (known >= 0 || views.Count == MaxViews)
            views.RemoveAt(Math.Max(known, 0));
        views.Add(view);
        return view.Entries;
    }

    /// <summary>Returns the text of a key in UTF-8. Null when the bytes are not those of a key.</summary>
    protected static byte[]? TextOf(ReadOnlySpan<byte> encoded) =>
        LockKey.Read(encoded) is { } key ? Encoding.UTF8.GetBytes(key.ToString()) : null;

    /// <summary>
    /// Adds or changes the entry for a key of the store. False if the key or its value cannot be read.
    /// </summary>
    protected abstract bool TryPut(KeyValue item);

    /// <summary>Removes or changes the entry for a deleted key of the store.</summary>
    protected abstract void Remove(StoreKey key);

    /// <summary>Reads the owners of an entry.</summary>
    /// <returns>Whether it waits; see <see cref="Waiting"/>.</returns>
    protected abstract bool ReadOwners(Entry entry, List<EntryOwner> owners);

    protected Entry? Find(ReadOnlySpan<byte> text, byte kind) => all.Find(text, kind);

    protected OwnerSession SessionOf(long lease) => sessions[lease];

    /// <summary>Records which node has a session.</summary>
    protected void Know(long lease, Pid pid)
    {
        ref OwnerSession? session = ref CollectionsMarshal.GetValueRefOrAddDefault(sessions, lease, out _);
        session ??= new OwnerSession(pid.Node, pid.Incarnation);
    }

    /// <summary>Called before an entry of the list changes.</summary>
    protected void BeginChange(Entry entry)
    {
        if (Update(entry, -1))
            WaitingVersion++;
    }

    /// <summary>Called after an entry has changed.</summary>
    /// <param name="entry">The entry.</param>
    /// <param name="isGone">Whether it no longer belongs into the list.</param>
    protected void EndChange(Entry entry, bool isGone)
    {
        Version++;
        bool waits = !isGone && Update(entry, 1);
        if (waits)
            WaitingVersion++;
        Set(all, entry, !isGone);
        Set(waiting, entry, waits);
        foreach ((ListFilter filter, SortedEntries entries) in views)
            Set(entries, entry, !isGone && filter.Matches(entry, waits, owners));
    }

    private static void Set(SortedEntries entries, Entry entry, bool isIn)
    {
        if (isIn)
            entries.Add(entry);
        else if (entries.Count > 0)
            entries.Remove(entry);
    }

    /// <summary>Counts an entry for its owners, or no longer.</summary>
    private bool Update(Entry entry, int change)
    {
        owners.Clear();
        bool waits = ReadOwners(entry, owners);
        if (owners.Count == 1)
        {
            owners[0].Session.Entries += change;
            return waits;
        }

        counted.Clear();
        foreach (EntryOwner owner in owners)
        {
            if (counted.Add(owner.Session))
                owner.Session.Entries += change;
        }

        return waits;
    }

    private SortedEntries Search(ListFilter filter)
    {
        SortedEntries found = new();
        foreach (Entry entry in (filter.OnlyWaiting ? waiting : all).All)
        {
            owners.Clear();
            bool waits = ReadOwners(entry, owners);
            if (filter.Matches(entry, waits, owners))
                found.Add(entry);
        }

        return found;
    }
}
