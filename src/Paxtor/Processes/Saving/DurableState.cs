using Paxtor.State;

namespace Paxtor;

/// <summary>
/// The state of a named process that is there again when the process starts elsewhere. Inject it into the constructor
/// of the process class. Only the code of the process may use it, while it handles a message. A service that
/// <c>AddClusterSingleton</c> has added can have a state in the same way.
/// </summary>
/// <remarks>
/// <para>A save commits only while the process has its name. So when the next process of the name has started, no late
/// save of this one can change what it has read.</para>
/// <para>In a test, <c>new Cart(new DurableState&lt;CartState&gt;())</c> keeps the state in memory.</para>
/// <para>A method that throws keeps what it has already saved. If it does not catch the exception of a rejected save,
/// its caller gets a <c>CallFaultedException</c>.</para>
/// </remarks>
/// <typeparam name="T">
/// The type of the state. Use a record that cannot be changed in place: <see cref="Value"/> must be what was saved.
/// </typeparam>
public sealed class DurableState<T>
{
    private readonly IStateOwner? owner;
    private readonly StateSerializer? serializer;
    private volatile Saved? saved;
    private bool isSaving;

    /// <summary>The updates that wait for their turn. Null before the first. Under the lock of <c>gate</c>.</summary>
    private Queue<TaskCompletionSource>? updates;
    private readonly Lock gate = new();

    /// <summary>Those of the stored state. Guarded by <see cref="isSaving"/>.</summary>
    private StoredExtras? extras;

    /// <summary>The reminders of a state that is kept in memory. Null until one is set.</summary>
    private Dictionary<string, Schedule>? schedules;

    /// <summary>Makes a state that is kept in memory, for tests.</summary>
    public DurableState() { }

    /// <summary>Makes a state that is kept in memory and has a value, for tests.</summary>
    /// <param name="value">The value.</param>
    public DurableState(T value) => saved = new Saved(value);

    /// <exception cref="ContractException">The stored state cannot be read.</exception>
    internal DurableState(IStateOwner owner, StateSerializer serializer)
    {
        this.owner = owner;
        this.serializer = serializer;
        if (owner.TakeValue() is { } value)
            saved = new Saved(serializer.Read<T>(owner, value.Span, out extras));
    }

    /// <summary>
    /// The state as it was last saved. It is on the disks of a majority of the voters. The default value of the type
    /// (null for a record) when there is none.
    /// </summary>
    public T? Value => saved is { } now ? now.Value : default;

    /// <summary>Whether there is a state.</summary>
    public bool HasValue => saved is not null;

    /// <summary>
    /// Saves a new state. When the returned task has completed, the state is durable, and <see cref="Value"/> returns
    /// it. Await it before the handler returns. If it throws, nothing is saved, except when the process ends.
    /// </summary>
    /// <param name="next">The new state.</param>
    /// <exception cref="QuorumUnavailableException">There was no quorum for 2 s. Nothing is saved.</exception>
    /// <exception cref="StateStoreException">
    /// The <see cref="NameOptions.StateStore"/> has refused the save for 2 s, or could not be reached. Nothing is
    /// saved.
    /// </exception>
    /// <exception cref="LimitReachedException">
    /// The state is larger than <see cref="NameOptions.MaxStateBytes"/>, or the store is full. Nothing is saved.
    /// </exception>
    /// <exception cref="ContractException">
    /// The state would not be read back as it is. The message names the member. Nothing is saved.
    /// </exception>
    /// <exception cref="AccessDeniedException">
    /// The credential of the node does not allow it, or the leader is a voter with an older version. Nothing is saved.
    /// </exception>
    /// <exception cref="CallInterruptedException">
    /// The process has lost its name, or could not learn for 10 s whether the state is saved. It ends. Its next start
    /// reads what was saved.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// Another save of this state is not finished, or a method that streams has called. The save would undo others.
    /// </exception>
    public ValueTask SaveAsync(T next) => SaveAsync(next, null);

    /// <summary>
    /// Saves a new state, and marks a reminder as handled in the same transaction. So the effect of the reminder on the
    /// state happens exactly once. With a <see cref="NameOptions.StateStore"/>, the reminder may come again: save its
    /// due time with the state. See <see cref="SaveAsync(T)"/> for the exceptions.
    /// </summary>
    /// <param name="next">The new state.</param>
    /// <param name="reminder">The reminder that <see cref="IReminderHandler.OnReminderAsync"/> has got.</param>
    public ValueTask SaveAsync(T next, Reminder? reminder)
    {
        ArgumentNullException.ThrowIfNull(next);
        return ChangeAsync(new Saved(next), reminder);
    }

    /// <summary>
    /// Saves a new state, and sets or removes reminders in the same transaction: either all of it is stored, or none.
    /// See <see cref="SaveAsync(T)"/> for further exceptions.
    /// </summary>
    /// <remarks>
    /// With a <see cref="NameOptions.StateStore"/> there is no common transaction. Reminders are then set before the
    /// save and removed after it, so the new state never lacks its reminders. But after a crash, the old state may have
    /// the reminders that were set, and the new one those that were to be removed.
    /// </remarks>
    /// <param name="next">The new state.</param>
    /// <param name="changes">The changes, which are applied in order.</param>
    /// <exception cref="LimitReachedException">The reminders do not fit the record. Nothing is saved.</exception>
    /// <exception cref="InvalidOperationException">The class does not implement <c>IReminderHandler</c>.</exception>
    /// <exception cref="NotSupportedException">This is the state of a singleton.</exception>
    public ValueTask SaveWithRemindersAsync(T next, params ReminderChange[] changes)
    {
        ArgumentNullException.ThrowIfNull(next);
        return ChangeAsync(new Saved(next), null, Copy(changes));
    }

    /// <summary>
    /// Waits for earlier saves, computes the next state from the saved one, and saves it. So methods that interleave
    /// can change the state without losing each other's changes. <see cref="SaveAsync(T)"/> describes the exceptions.
    /// </summary>
    /// <param name="update">Makes the next state from the saved one. If it throws, nothing is saved.</param>
    /// <param name="changes">Changes of reminders, as for <see cref="SaveWithRemindersAsync"/>.</param>
    /// <returns>The state that it has saved.</returns>
    public async ValueTask<T> UpdateAsync(Func<T?, T> update, params ReminderChange[] changes)
    {
        ArgumentNullException.ThrowIfNull(update);
        T next = default!;
        await ChangeAsync(null, null, Copy(changes), Compute).ConfigureAwait(OwnContext.IsCurrent);
        return next;

        Saved Compute() =>
            new(
                next = update(Value)
                    ?? throw new ArgumentException(
                        "The update returned null. To remove the state, call DeleteAsync.",
                        nameof(update)
                    )
            );
    }

    /// <summary>
    /// Returns the schedules of the reminders by name. In a unit test, it shows what the saves have set.
    /// <c>ProcessContext.GetReminders</c> has the due times too.
    /// </summary>
    public IReadOnlyDictionary<string, Schedule> GetReminderSchedules()
    {
        Dictionary<string, Schedule> all = new(schedules ?? []);
        foreach (ReminderInfo reminder in owner?.GetReminders() ?? [])
            all[reminder.Name] = reminder.Schedule;
        return all;
    }

    /// <summary>
    /// Deletes the state and the reminders of the process. <see cref="SaveAsync(T)"/> describes the exceptions.
    /// </summary>
    public ValueTask DeleteAsync() => ChangeAsync(null, null);

    /// <summary>Another thread reads them, perhaps after the caller has reused its array.</summary>
    private static ReminderChange[]? Copy(ReminderChange[] changes)
    {
        ArgumentNullException.ThrowIfNull(changes);
        ReminderChange[] own = [.. changes];
        foreach (ReminderChange change in own)
            ArgumentNullException.ThrowIfNull(change, nameof(changes));
        return own is [] ? null : own;
    }

    private Task EnterAsync(bool isUpdate, bool hasValue)
    {
        lock (gate)
        {
            if (isUpdate)
                updates ??= new();
            if (!isSaving)
            {
                isSaving = true;
                return Task.CompletedTask;
            }

            // A deletion does not depend on the state, so it can wait among updates.
            if (hasValue || updates is null)
                throw new InvalidOperationException(
                    "Another save of this state is still in progress. This save does not include its result and would "
                        + "overwrite it. Await each save before starting the next, or use UpdateAsync."
                );
            TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
            updates.Enqueue(turn);
            return turn.Task;
        }
    }

    private async ValueTask ChangeAsync(
        Saved? next,
        Reminder? reminder,
        ReminderChange[]? changes = null,
        Func<Saved>? update = null
    )
    {
        await EnterAsync(update is not null, next is not null).ConfigureAwait(OwnContext.IsCurrent);
        try
        {
            next ??= update?.Invoke();
            owner?.SetSaving(true);
            StoredExtras? nextExtras = next is null ? null : extras;
            if (owner is null)
                RemindInMemory(next, reminder, changes ?? []);
            else if (changes is not null)
                await owner
                    .SaveWithRemindersAsync(serializer!.Write(owner, next!.Value, ref nextExtras), changes)
                    .ConfigureAwait(OwnContext.IsCurrent);
            else
                await owner
                    .SaveAsync(
                        next is null
                            ? (ReadOnlyMemory<byte>?)null
                            : serializer!.Write(owner, next.Value, ref nextExtras),
                        reminder
                    )
                    .ConfigureAwait(OwnContext.IsCurrent);
            extras = nextExtras;
            saved = next;
        }
        finally
        {
            owner?.SetSaving(false);
            TaskCompletionSource? turn = null;
            lock (gate)
                isSaving = updates?.TryDequeue(out turn) == true;
            turn?.SetResult();
        }
    }

    private void RemindInMemory(Saved? next, Reminder? reminder, ReminderChange[] changes)
    {
        if (next is null)
            schedules = null;
        foreach (Reminder? handled in changes.Select(static c => c.HandledReminder).Append(reminder))
        {
            if (handled is not null && schedules?.GetValueOrDefault(handled.Name) is { Parts: (null, null, _) })
                schedules.Remove(handled.Name);
        }

        foreach (ReminderChange change in changes)
        {
            if (change.Schedule is { } schedule)
                (schedules ??= [])[change.Name] = schedule;
            else if (change.HandledReminder is null)
                schedules?.Remove(change.Name);
        }
    }

    private sealed class Saved(T value)
    {
        public T Value => value;
    }
}
