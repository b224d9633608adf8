using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Processes;

/// <summary>
/// The list of the nodes that have sessions, kept up to date by a <see cref="StoreMirror"/>. On the loop, except for
/// <see cref="Now"/> and <see cref="OwnerOf"/>.
/// </summary>
/// <remarks>
/// It may be out of date, and without a quorum it does not change. Code that must be certain asks the store, or the
/// node itself.
/// </remarks>
internal sealed class MemberList
{
    private readonly ICoordinationStore store;
    private readonly ForeignRecordLog foreign;
    private readonly StoreMirror mirror;
    private readonly Dictionary<StoreKey, (long Revision, Member? Member)> sessions = [];

    /// <summary>The members. Other threads read them under its lock, and only the loop changes them.</summary>
    private readonly Dictionary<string, Member> byName = new(StringComparer.Ordinal);
    private readonly List<Action> observers = [];

    /// <summary>The members whose sessions have ended, until they are told.</summary>
    private readonly List<Member> left = [];

    /// <summary>The members whose sessions are new, until <see cref="OnJoined"/> is called.</summary>
    private readonly List<Member> joined = [];

    /// <summary>The members by name. Null after a change, until they are read. Under the lock.</summary>
    private Member[]? sorted;
    private ClusterMember[]? now;

    public MemberList(ICoordinationStore store, ILogger log)
    {
        this.store = store;
        foreign = new ForeignRecordLog(store.Loop, log);
        mirror = new StoreMirror(store, SessionRecord.Prefix, foreign, Replace, OnEvents);
    }

    /// <summary>The members, by name. Any thread.</summary>
    public IReadOnlyList<ClusterMember> Now
    {
        get
        {
            lock (byName)
                return now ??= Array.ConvertAll(Sorted(), static m => m.Public);
        }
    }

    /// <summary>Whether the list was read: before, an unknown node may well be a member.</summary>
    public bool IsLoaded { get; private set; }

    /// <summary>Called on the loop with each member that has joined since the list was read.</summary>
    public Action<Member>? OnJoined { get; set; }

    /// <summary>Called on the loop with each member whose session has ended.</summary>
    public Action<Member>? OnLeft { get; set; }

    /// <summary>All members with all that is known of them, by name.</summary>
    public IReadOnlyCollection<Member> All
    {
        get
        {
            lock (byName)
                return Sorted();
        }
    }

    /// <summary>The members, and earlier incarnations of them whose sessions have not ended.</summary>
    public IEnumerable<Member> AllSessions => sessions.Values.Select(static s => s.Member).OfType<Member>();

    /// <summary>Finds a member by its name. Of two incarnations of a node, it returns the later one.</summary>
    public Member? Find(string name) => byName.GetValueOrDefault(name);

    /// <summary>Whether a member takes only names that no other node takes, for its maintenance.</summary>
    public bool KeepsOutNames(string name) => Find(name) is { KeepsOutNames: true };

    /// <summary>
    /// Finds the member that runs a process. Null when its session has ended, or is so new that it is not known yet.
    /// Thread-safe.
    /// </summary>
    public Member? OwnerOf(Pid pid)
    {
        Member[]? members = Volatile.Read(ref sorted);
        if (members is null)
        {
            lock (byName)
                members = Sorted();
        }

        int low = 0;
        for (int high = members.Length - 1; low <= high; )
        {
            int middle = (low + high) / 2;
            int order = string.CompareOrdinal(members[middle].Name, pid.Node);
            if (order == 0)
                return members[middle].Incarnation == pid.Incarnation ? members[middle] : null;
            if (order < 0)
                low = middle + 1;
            else
                high = middle - 1;
        }

        return null;
    }

    /// <summary>Registers an observer that is called, on the loop, whenever the list has changed.</summary>
    /// <returns>Dispose it, on the loop, to end the registration.</returns>
    public IDisposable Observe(Action observer)
    {
        store.Loop.AssertCurrent();
        observers.Add(observer);
        return new Registration(this, observer);
    }

    /// <summary>Begins to read and to watch. Needs no quorum.</summary>
    public void Start() => mirror.Start();

    public void Close() => mirror.Dispose();

    private void OnEvents(IReadOnlyList<WatchEvent> events)
    {
        bool changed = false;
        for (int i = 0; i < events.Count; i++)
        {
            KeyValue item = events[i].Item;
            // A page that was read may be newer than the first events.
            if (
                sessions.TryGetValue(item.Key, out (long Revision, Member?) known)
                && known.Revision >= item.ModRevision
            )
                continue;
            bool isDeleted = events[i].Kind == WatchEventKind.Delete;
            Member? member = isDeleted ? null : Read(item);
            lock (byName)
                changed |= isDeleted ? Remove(item.Key) : Put(item, member);
        }

        Notify(changed);
    }

    private void Replace(IReadOnlyDictionary<StoreKey, KeyValue> read, long revision)
    {
        bool isFirst = !IsLoaded;
        bool changed = isFirst;
        IsLoaded = true;
        (KeyValue Item, Member? Member)[] items = [.. read.Values.Select(i => (i, Read(i)))];
        lock (byName)
        {
            foreach (StoreKey key in sessions.Keys.ToArray())
                changed |= !read.ContainsKey(key) && Remove(key);
            foreach ((KeyValue item, Member? member) in items)
                changed |= Put(item, member);
        }

        if (isFirst)
            joined.Clear();
        Notify(changed);
    }

    /// <summary>Reads the key of a session. Returns null if Paxtor did not write it.</summary>
    private Member? Read(KeyValue item)
    {
        try
        {
            SessionRecord record = SessionRecord.Decode(item.Value.Span);
            return new Member(
                new ClusterMember(
                    record.Node,
                    record.Incarnation,
                    record.Endpoint.Length == 0 ? null : record.Endpoint
                ),
                record.Classes,
                item.CreateRevision
            )
            {
                Lease = item.Lease,
                KeepsOutNames = record.KeepsOutNames,
                IsLeaving = record.IsLeaving,
                Process = record.Process,
                Versions = record.Versions,
            };
        }
        catch (WireFormatException e)
        {
            foreign.PassedOver(item.Key, e.Message);
            return null;
        }
    }

    /// <summary>Records a session's key as it is now. Under the lock.</summary>
    /// <returns>Whether the members have changed.</returns>
    private bool Put(KeyValue item, Member? member)
    {
        Member? known = sessions.GetValueOrDefault(item.Key).Member;
        if (known is not null && member is not null && known.Public == member.Public)
            return Update(item, known, member);

        bool changed = known is not null && Remove(item.Key);
        sessions[item.Key] = (item.ModRevision, member);
        if (member is not null)
            joined.Add(member);
        if (member is null || Find(member.Name) is { } other && other.Revision > member.Revision)
            return changed;
        byName[member.Name] = member;
        Changed();
        return true;
    }

    /// <summary>Records that a node has written its session's key again. Under the lock.</summary>
    /// <returns>Whether the member has changed.</returns>
    private bool Update(KeyValue item, Member known, Member written)
    {
        // An advance of the session's fence writes the same value.
        bool isChanged =
            known.KeepsOutNames != written.KeepsOutNames
            || known.IsLeaving != written.IsLeaving
            || !known.Classes.SequenceEqual(written.Classes)
            || !known.Versions.SequenceEqual(written.Versions);
        // The session goes on, and with it the token that says when it ends.
        Member updated = isChanged
            ? known with
            {
                Classes = written.Classes,
                Versions = written.Versions,
                KeepsOutNames = written.KeepsOutNames,
                IsLeaving = written.IsLeaving,
            }
            : known;
        sessions[item.Key] = (item.ModRevision, updated);
        if (!isChanged || !ReferenceEquals(Find(known.Name), known))
            return false;
        byName[known.Name] = updated;
        Changed();
        return true;
    }

    /// <summary>Removes a session. Under the lock.</summary>
    /// <returns>Whether the members have changed.</returns>
    private bool Remove(StoreKey key)
    {
        if (!sessions.Remove(key, out (long, Member? Member) known) || known.Member is not { } gone)
            return false;
        left.Add(gone);
        if (!ReferenceEquals(Find(gone.Name), gone))
            return false;
        byName.Remove(gone.Name);
        Changed();
        // A node that has restarted can have two sessions for a while. Otherwise there is nothing to search for.
        if (
            sessions.Count > byName.Count
            && sessions
                .Values.Select(static s => s.Member)
                .Where(m => m?.Name == gone.Name)
                .MaxBy(static m => m!.Revision)
                is { } other
        )
            byName[gone.Name] = other;
        return true;
    }

    private void Changed()
    {
        sorted = null;
        now = null;
    }

    /// <summary>
    /// Sorts the members when they are read, not at each change. Under the lock. In a cluster of a thousand nodes each
    /// join changes a thousand lists.
    /// </summary>
    private Member[] Sorted()
    {
        if (sorted is not null)
            return sorted;
        Member[] members = [.. byName.Values];
        Array.Sort(members, static (a, b) => string.CompareOrdinal(a.Name, b.Name));
        Volatile.Write(ref sorted, members);
        return members;
    }

    private void Notify(bool changed)
    {
        foreach (Member member in joined)
            OnJoined?.Invoke(member);
        joined.Clear();
        foreach (Member member in left)
        {
            member.SetLeft();
            OnLeft?.Invoke(member);
        }

        left.Clear();
        if (!changed)
            return;
        foreach (Action observer in observers.ToArray())
            observer();
    }

    private sealed class Registration(MemberList list, Action observer) : IDisposable
    {
        public void Dispose() => list.observers.Remove(observer);
    }
}
