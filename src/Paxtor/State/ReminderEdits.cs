using System.Collections.Immutable;
using System.Text;

namespace Paxtor.State;

/// <summary>
/// Applies <see cref="ReminderChange"/>s to a record. Any number of them take one pass over its reminders, because
/// both can be thousands.
/// </summary>
internal static class ReminderEdits
{
    /// <summary>So many reminders need no room for the largest state, and each is marked as handled at once.</summary>
    public const int FewReminders = 16;

    /// <summary>What a reminder takes besides name and schedule: tags, lengths, two times and a count.</summary>
    private const int ReminderBytes = 32;

    /// <summary>What a record takes besides class, state, reminders and start.</summary>
    private const int RecordBytes = 64;

    /// <summary>Sets and removes reminders, in the order of the changes. Marks none as handled.</summary>
    /// <returns>The same record if nothing changes.</returns>
    /// <exception cref="ArgumentException">A schedule has no due time.</exception>
    public static StateRecord Apply(StateRecord record, ReminderChange[] changes, DateTimeOffset now)
    {
        Dictionary<string, ReminderRecord?> named = Find(record, changes);
        foreach (ReminderChange change in changes)
        {
            if (change.HandledReminder is null)
                named[change.Name] = change.Schedule is { } set ? Set(named[change.Name], change.Name, set, now) : null;
        }

        return Put(record, named);
    }

    /// <summary>Replaces one reminder; null removes it.</summary>
    public static StateRecord Replace(StateRecord record, ReminderRecord old, ReminderRecord? next)
    {
        ImmutableArray<ReminderRecord> reminders = record.Reminders.Remove(old);
        if (next is not null)
            reminders = reminders.Add(next);
        return record with { Reminders = reminders, Start = reminders.IsEmpty ? default : record.Start };
    }

    /// <summary>Divides changes by whether their reminder is set or removed in the end.</summary>
    public static (ReminderChange[] Sets, ReminderChange[] Removals) Split(ReminderChange[] changes)
    {
        ReminderChange[] edits = [.. changes.Where(static c => c.HandledReminder is null)];
        Dictionary<string, bool> isSet = [];
        foreach (ReminderChange change in edits)
            isSet[change.Name] = change.Schedule is not null;
        return ([.. edits.Where(c => isSet[c.Name])], [.. edits.Where(c => !isSet[c.Name] && c.Schedule is null)]);
    }

    /// <summary>Returns the reminders that changes name, as they are in a record; null for those it lacks.</summary>
    public static Dictionary<string, ReminderRecord?> Find(StateRecord record, ReminderChange[] changes)
    {
        Dictionary<string, ReminderRecord?> named = [];
        foreach (ReminderChange change in changes)
            named[change.Name] = null;
        foreach (ReminderRecord reminder in record.Reminders)
        {
            if (named.ContainsKey(reminder.Name))
                named[reminder.Name] = reminder;
        }

        return named;
    }

    /// <summary>Replaces reminders by name; null removes one.</summary>
    /// <returns>The same record if nothing changes.</returns>
    public static StateRecord Put(StateRecord record, Dictionary<string, ReminderRecord?> named)
    {
        Dictionary<string, ReminderRecord?> added = new(named);
        ImmutableArray<ReminderRecord>.Builder all = ImmutableArray.CreateBuilder<ReminderRecord>();
        foreach (ReminderRecord reminder in record.Reminders)
        {
            if (named.TryGetValue(reminder.Name, out ReminderRecord? next) && !ReferenceEquals(next, reminder))
                continue;
            all.Add(reminder);
            added.Remove(reminder.Name);
        }

        int kept = all.Count;
        all.AddRange(added.Values.OfType<ReminderRecord>());
        return kept == record.Reminders.Length && kept == all.Count
            ? record
            : record with
            {
                Reminders = all.ToImmutable(),
                Start = all.Count == 0 ? default : record.Start,
            };
    }

    /// <summary>
    /// Checks that a record has room for its reminders, for their failure counts and for the largest state. Otherwise
    /// reminders could fill it so that no save passes. A change that takes no more room always passes.
    /// </summary>
    /// <param name="before">The record before the change.</param>
    /// <param name="record">The record after it.</param>
    /// <param name="owner">Whose record it is.</param>
    /// <param name="recordBytesMax">The size limit of a value in the store.</param>
    /// <param name="stateBytesMax">The size limit of the state in this record; 0 if it has none.</param>
    /// <exception cref="LimitReachedException">It has no room.</exception>
    public static void CheckRoom(
        StateRecord before,
        StateRecord record,
        LockKey owner,
        int recordBytesMax,
        int stateBytesMax
    )
    {
        if (record.Reminders.Length <= FewReminders)
            return;
        long room =
            recordBytesMax
            - stateBytesMax
            - RecordBytes
            - record.Start.Length
            - Encoding.UTF8.GetByteCount(record.Class);
        long bytes = BytesOfReminders(record);
        if (bytes > room && bytes > BytesOfReminders(before))
            throw new LimitReachedException(
                $"{record.Reminders.Length:N0} reminders of {owner} would take {bytes:N0} bytes, but its record has "
                    + $"room for {Math.Max(room, 0):N0}, besides {stateBytesMax:N0} for the state (MaxStateBytes). "
                    + "Nothing was changed. Remove some with ForgetAsync, use shorter names, or spread them over "
                    + "several actors."
            );
    }

    private static long BytesOfReminders(StateRecord record) =>
        record.Reminders.Sum(static r =>
            (long)ReminderBytes + Encoding.UTF8.GetByteCount(r.Name) + r.Schedule.Encode().Length
        );

    private static ReminderRecord Set(ReminderRecord? old, string name, Schedule schedule, DateTimeOffset now)
    {
        Schedule fixedInTime = schedule.From(now);
        if (old?.Schedule == fixedInTime)
            return old.Schedule.ToString() == fixedInTime.ToString() ? old : old with { Schedule = fixedInTime };
        // The keys that wake names have no times before 1970.
        return (fixedInTime.Once ?? fixedInTime.Next(now)) is { } due
            ? new ReminderRecord(name, fixedInTime, Math.Max(0, due.ToUnixTimeMilliseconds()))
            : throw new ArgumentException($"{schedule} has no due time after {now:u}.", nameof(schedule));
    }
}
