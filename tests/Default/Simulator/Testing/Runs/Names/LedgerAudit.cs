using System.Collections.Concurrent;
using System.Collections.Immutable;
using Paxtor.Coordination;
using Paxtor.Quorum.StateMachine;
using Paxtor.State;

namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// Compares what the ledgers of a run were told with the records that the voters have. The ledgers find it by its id, a
/// start argument.
/// </summary>
internal sealed class LedgerAudit : IDisposable
{
    private static readonly ConcurrentDictionary<string, LedgerAudit> All = new();
    private static readonly JsonPayloadSerializer Serializer = new();

    private readonly Simulation simulation;
    private readonly Dictionary<LockKey, Book> books = [];
    private readonly Dictionary<long, Entry> entries = [];
    private readonly Dictionary<(LockKey Key, Reminder Reminder), long> reminded = [];
    private ulong applied;

    public LedgerAudit(string id, Simulation simulation)
    {
        Id = id;
        this.simulation = simulation;
        Assert.True(All.TryAdd(id, this), $"Two runs at once have the id '{id}'.");
    }

    private enum Fate
    {
        Unknown,
        Saved,
        Refused,
    }

    public string Id { get; }

    public RunCounts Counts { get; } = new();

    /// <summary>Called when a process has read its state, and when a record has lost its state.</summary>
    public Action<LockKey>? OnWorstMoment { get; set; }

    /// <summary>The number of names that have a record.</summary>
    public int Records => books.Values.Count(static b => b.Last is { Exists: true });

    public static LedgerAudit Of(string id) => All[id];

    /// <summary>Looks at all records, after a voter has applied an entry.</summary>
    public void Look(ulong index, StoreStateMachine machine)
    {
        if (index <= applied)
            return;
        applied = index;
        foreach (Book book in books.Values)
            book.IsSeen = false;
        machine.ForEach(KeyRange.Prefix(StateKeys.Names), Look);
        foreach ((LockKey key, Book book) in books)
        {
            if (book.IsSeen || book.Last is not { Exists: true } last)
                continue;
            if (last.Ids is { } ids && book.Deleting < last.Token)
                Fail($"The record of {key} was removed with the state {Text(ids)}.");
            Counts.Add("records removed");
            book.Versions.Add(new Version(machine.Revision, last.Token, null) { Exists = false });
            OnWorstMoment?.Invoke(key);
        }
    }

    /// <summary>Looks at a state that was saved in a state store. There, a token stands for its revision.</summary>
    public void Look(LockKey key, StateRecord record)
    {
        Book book = BookOf(key);
        if (record.Token < book.Token)
            Fail($"The process with token {record.Token} has saved {key}, when one with {book.Token} had begun.");
        Version next = new(record.Token, record.Token, Ids(record)) { Exists = record.Value is not null };
        Follow(key, book.Last, next);
        book.Versions.Add(next);
        if (next.Ids is null)
            OnWorstMoment?.Invoke(key);
    }

    /// <summary>A process begins. Its state must be the last one that was saved before it had the name.</summary>
    public void Begin(NameTenure tenure, ImmutableArray<long>? ids)
    {
        Counts.Add("ledgers started");
        Book book = BookOf(tenure.Key);
        Version? last = book.Versions.FindLast(v => v.Revision < tenure.Token);
        if (!Same(last?.Ids, ids))
            Fail(
                $"{tenure.Key} begins with {Text(ids)}, but {Text(last?.Ids)} was saved last, before its token {tenure.Token}."
            );
        book.Token = Math.Max(book.Token, tenure.Token);
        CheckFence(tenure.Key, book);
        if (ids is not null)
            Counts.Add("ledgers started with a state");
        OnWorstMoment?.Invoke(tenure.Key);
    }

    public void Adding(NameTenure tenure, long id)
    {
        if (!entries.TryAdd(id, new Entry(tenure.Key, tenure.Token)))
            Fail($"{id} is added to {tenure.Key} for the second time.");
    }

    /// <summary>A ledger has got a reminder. Returns the number to add for this due time.</summary>
    public long Reminding(NameTenure tenure, Reminder reminder)
    {
        Counts.Add("reminders");
        Book book = BookOf(tenure.Key);
        if (tenure.Token < book.Token)
            Fail($"{tenure.Key} gets {reminder} with token {tenure.Token}, when one with {book.Token} has begun.");
        if (!reminded.TryGetValue((tenure.Key, reminder), out long id))
            reminded.Add((tenure.Key, reminder), id = -reminded.Count - 1);
        else if (entries[id].IsStored)
            Fail($"{tenure.Key} gets {reminder} again, though {id} was saved for it.");
        else
            Counts.Add("reminders repeated");
        entries[id] = new Entry(tenure.Key, tenure.Token) { Reminder = reminder };
        return id;
    }

    /// <summary>How many reminders have had their effect on a name.</summary>
    public int CountReminded(LockKey key) => reminded.Count(r => r.Key.Key == key && entries[r.Value].IsStored);

    public void Saved(NameTenure tenure, long id)
    {
        Counts.Add("saves acknowledged");
        Entry entry = entries[id];
        entry.Fate = Fate.Saved;
        if (!entry.IsStored)
            Fail($"{id} is acknowledged by {tenure.Key}, but no voter has it.");
    }

    public void Refused(NameTenure tenure, long id)
    {
        Counts.Add("saves refused");
        Entry entry = entries[id];
        entry.Fate = Fate.Refused;
        if (entry.IsStored)
            Fail($"{id} is refused by {tenure.Key}, but it is saved.");
    }

    public void Deleting(NameTenure tenure)
    {
        Book book = BookOf(tenure.Key);
        book.Deleting = Math.Max(book.Deleting, tenure.Token);
    }

    public void Deleted(NameTenure tenure)
    {
        Counts.Add("deletions acknowledged");
        if (BookOf(tenure.Key).Versions.FindLast(v => v.Token <= tenure.Token) is { Ids: { } ids })
            Fail($"The state of {tenure.Key} is deleted, but the voters have {Text(ids)}.");
    }

    public void Dispose() => All.TryRemove(Id, out _);

    private static string Text(ImmutableArray<long>? ids) =>
        ids is { } some ? $"[{string.Join(", ", some)}]" : "nothing";

    private static bool Same(ImmutableArray<long>? a, ImmutableArray<long>? b) =>
        a is { } x && b is { } y ? x.AsSpan().SequenceEqual(y.AsSpan()) : a is null && b is null;

    private Book BookOf(LockKey key)
    {
        if (!books.TryGetValue(key, out Book? book))
            books.Add(key, book = new Book());
        return book;
    }

    private void Look(StoreRecord stored)
    {
        LockKey key = LockKey.Read(stored.Key[StateKeys.Names.Length..])!.Value;
        Book book = BookOf(key);
        book.IsSeen = true;
        if (book.Last is { } last && last.Revision == stored.ModRevision)
            return;
        StateRecord record = StateRecord.Decode(stored.Value.ToArray());
        if (record.Number != stored.Version)
            Fail($"The record of {key} was put {stored.Version} times, but it has the save number {record.Number}.");
        if (book.Last is { } before && record.Token < before.Token)
            Fail($"The tokens in the record of {key} fall from {before.Token} to {record.Token}.");
        Version next = new(stored.ModRevision, record.Token, Ids(record)) { Reminders = record.Reminders };
        Follow(key, book.Last, next);
        book.Versions.Add(next);
        CheckFence(key, book);
        if (next is { Ids: null, Reminders.IsEmpty: true })
            OnWorstMoment?.Invoke(key);
    }

    /// <summary>
    /// A record has one number more than the one before, other reminders, or nothing after a deletion.
    /// </summary>
    private void Follow(LockKey key, Version? last, Version next)
    {
        ImmutableArray<long> before = last?.Ids ?? [];
        bool isDeletion = next.Ids is null && next.Reminders.IsEmpty;
        Entry? added = null;
        if (isDeletion)
        {
            Counts.Add("states deleted");
            if (BookOf(key).Deleting != next.Token)
                Fail($"{key} has lost its state {Text(before)}, and its process did not delete it.");
        }
        else if (!Same(next.Ids, last?.Ids))
        {
            added = Add(key, before, next);
        }

        foreach (ReminderRecord old in isDeletion ? [] : last?.Reminders ?? [])
        {
            ReminderRecord? now = next.Reminders.FirstOrDefault(r => r.Name == old.Name);
            if (now == old || (now is not null && now.Schedule != old.Schedule))
                continue;
            if (added?.Reminder is not { } reminder || reminder.Name != old.Name)
                Fail($"{key} has missed {old}: {now} follows, without an effect.");
        }
    }

    private Entry? Add(LockKey key, ImmutableArray<long> before, Version next)
    {
        if (next.Ids is not { Length: > 0 } ids || !Same(ids[..^1], before))
        {
            Fail($"{Text(next.Ids)} follows {Text(before)} in the record of {key}.");
            return null;
        }

        Entry added = entries[ids[^1]];
        if (added.Key != key || added.Token != next.Token)
            Fail(
                $"{ids[^1]} was added to {added.Key} with token {added.Token}, but {next.Token} has saved it in {key}."
            );
        if (added.IsStored)
            Fail($"{ids[^1]} counts twice in {key}.");
        if (added.Fate == Fate.Refused)
            Fail($"{ids[^1]} was refused, and is in {key} now.");
        added.IsStored = true;
        return added;
    }

    /// <summary>Once a process has the name, none before it saves.</summary>
    private void CheckFence(LockKey key, Book book)
    {
        if (book.Last is { Exists: true } last && last.Revision > book.Token && last.Token < book.Token)
            Fail(
                $"The process with token {last.Token} has saved {key} at revision {last.Revision}, when one with {book.Token} had the name."
            );
    }

    private void Fail(string what) => simulation.Fail(new SimulationException(what));

    private static ImmutableArray<long>? Ids(StateRecord record) =>
        record.Value is { } value ? Serializer.Deserialize<LedgerState>(value.Span)!.Ids : null;

    private sealed class Entry(LockKey key, long token)
    {
        public LockKey Key => key;

        public long Token => token;

        public Fate Fate { get; set; }

        /// <summary>The reminder for which it is added; null for none.</summary>
        public Reminder? Reminder { get; init; }

        /// <summary>Whether it was in a record.</summary>
        public bool IsStored { get; set; }
    }

    /// <summary>What is known of a name.</summary>
    private sealed class Book
    {
        /// <summary>All versions of its record.</summary>
        public List<Version> Versions { get; } = [];

        public Version? Last => Versions.Count > 0 ? Versions[^1] : null;

        /// <summary>The token of the last process that has begun.</summary>
        public long Token { get; set; }

        /// <summary>The token of the last process that has begun to delete its state.</summary>
        public long Deleting { get; set; }

        public bool IsSeen { get; set; }
    }

    private sealed record Version(long Revision, long Token, ImmutableArray<long>? Ids)
    {
        public ImmutableArray<ReminderRecord> Reminders { get; init; } = [];

        /// <summary>False when the record was removed.</summary>
        public bool Exists { get; init; } = true;
    }
}
