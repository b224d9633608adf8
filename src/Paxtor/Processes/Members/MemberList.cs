using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Processes;

/// <summary>The list of the nodes that have sessions, kept up to date by a <see cref="StoreMirror"/>.</summary>
/// <remarks>
/// It may be out of date, and without a quorum it does not change. Code that must be certain asks the store, or the
/// node itself. Every node follows it from its start, because its first use may come when there is no quorum.
/// </remarks>
[OnLoop]
internal sealed class MemberList
{
    private readonly ICoordinationStore store;
    private readonly ForeignRecordLog foreign;
    private readonly StoreMirror mirror;
    private readonly Dictionary<StoreKey, (long Revision, Member? Member)> sessions = [];

    /// <summary>The members. Only the loop changes them, under this dictionary's lock, for the snapshots.</summary>
    private readonly ConcurrentDictionary<string, Member> byName = new(concurrencyLevel: 1, 7, StringComparer.Ordinal);
    private readonly List<Action> observers = [];

    /// <summary>The members whose sessions have ended, until they are told.</summary>
    private readonly List<Member> left = [];

    /// <summary>The members whose sessions are new, until <see cref="OnJoined"/> is called.</summary>
    private readonly List<Member> joined = [];

    /// <summary>The members by name. Null after a change, until they are read. Under the lock.</summary>
    private Member[]? sorted;
    private ClusterMember[]? now;

    /// <summary>Null after a change of a member with classes, until they are read.</summary>
    private Member[]? hosts;
    private volatile bool isLoaded;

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

    /// <summary>Whether the list was read: before, an unknown node may well be a member. Thread-safe.</summary>
    public bool IsLoaded => isLoaded;

    /// <summary>Called on the loop with each member that has joined since the list was read.</summary>
    public Action<Member>? OnJoined { get; set; }

    /// <summary>Called on the loop with each member whose session has ended.</summary>
    public Action<Member>? OnLeft { get; set; }

    /// <summary>All members with all that is known of them, by name. Any thread, like <see cref="Now"/>.</summary>
    public IReadOnlyCollection<Member> All
    {
        get
        {
            lock (byName)
                return Sorted();
        }
    }

    /// <summary>The members that take names, by name. The instance stays while only other nodes come and go.</summary>
    public IReadOnlyCollection<Member> Hosts => hosts ??= ByName(byName.Values.Where(static m => m.Classes.Count > 0));

    /// <summary>The members, and earlier incarnations of them whose sessions have not ended.</summary>
    public IEnumerable<Member> AllSessions => sessions.Values.Select(static s => s.Member).OfType<Member>();

    /// <summary>Finds a member by its name. Of two incarnations of a node, it returns the later one.</summary>
    public Member? Find(string name) => byName.TryGetValue(name, out Member? member) ? member : null;

    /// <summary>Whether a member takes only names that no other node takes, for its maintenance.</summary>
    public bool KeepsOutNames(string name) => Find(name) is { KeepsOutNames: true };

    /// <summary>
    /// Finds the member that runs a process. Null when its session has ended, or is so new that it is not known yet.
    /// Thread-safe.
    /// </summary>
    public Member? OwnerOf(Pid pid) =>
        Find(pid.Node) is { } member && member.Incarnation == pid.Incarnation ? member : null;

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
        bool isFirst = !isLoaded;
        bool changed = isFirst;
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
        isLoaded = true;
        Notify(changed);
    }

    /// <summary>Reads the key of a session. Returns null if Paxtor did not write it.</summary>
    public Member? Read(KeyValue item)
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
                Backplane = record.Backplane,
                Protocol = record.Protocol,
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
        Set(member);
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
        Set(updated);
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
        byName.TryRemove(gone.Name, out _);
        Changed(isOfHost: gone.Classes.Count > 0);
        // A node that has restarted can have two sessions for a while. Otherwise there is nothing to search for.
        if (
            sessions.Count > byName.Count
            && sessions
                .Values.Select(static s => s.Member)
                .Where(m => m?.Name == gone.Name)
                .MaxBy(static m => m!.Revision)
                is { } other
        )
            Set(other);
        return true;
    }

    private void Set(Member member)
    {
        Changed(isOfHost: member.Classes.Count > 0 || Find(member.Name) is { Classes.Count: > 0 });
        byName[member.Name] = member;
    }

    private void Changed(bool isOfHost)
    {
        sorted = null;
        now = null;
        if (isOfHost)
            hosts = null;
    }

    /// <summary>
    /// Sorts the members when they are read, not at each change. Under the lock. In a cluster of a thousand nodes each
    /// join changes a thousand lists.
    /// </summary>
    private Member[] Sorted() => sorted ??= ByName(byName.Values);

    private static Member[] ByName(IEnumerable<Member> members)
    {
        Member[] ordered = [.. members];
        Array.Sort(ordered, static (a, b) => string.CompareOrdinal(a.Name, b.Name));
        return ordered;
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
