using Paxtor.State;

namespace Paxtor;

/// <summary>
/// The persistent state of a virtual actor or singleton, which survives deactivation, failover and cluster restarts.
/// </summary>
/// <remarks>
/// <para>Inject it into the constructor. An actor may use it only from its own code, while it handles a message, and
/// its class needs a name in <see cref="ProcessAttribute"/>. In a unit test, <c>new DurableState&lt;T&gt;()</c> keeps
/// the state in memory.</para>
/// <para>Saves are fenced: they commit only while the activation owns its key, so a late save cannot change what the
/// next activation has read. A stored state that cannot be read fails the activation.</para>
/// <para>An exception in a method does not roll back its earlier saves. Unless the method catches the exception of a
/// failed save, its caller gets a <see cref="CallFaultedException"/>.</para>
/// <para>A singleton's state belongs to its key. If another node has taken over, a save throws and the service
/// stops.</para>
/// <para>To erase a property's data, declare it as <c>[JsonIgnore] public string? Fax { get; }</c>, under its stored
/// name and also in <c>[StateFrom]</c> types. The next save drops the value without logging it. Inactive actors keep
/// theirs, so once all nodes are updated, call a method that saves on each key from <c>ListKeysAsync</c>; then delete
/// the declaration. Backups keep the data.</para>
/// </remarks>
/// <example>
/// <code>
/// [Process("cart.v1")]
/// public sealed class Cart(DurableState&lt;CartState&gt; state) : ICart
/// {
///     public async ValueTask&lt;int&gt; AddAsync(string item, CancellationToken cancellationToken)
///     {
///         CartState next = new((state.Value?.Items ?? []).Add(item));
///         await state.SaveAsync(next);
///         return next.Items.Count;
///     }
/// }
///
/// public sealed record CartState(ImmutableList&lt;string&gt; Items);
/// </code>
/// </example>
/// <typeparam name="T">
/// The type of the state. Use an immutable type, so that <see cref="Value"/> never shows unsaved changes.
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

    /// <summary>Creates an empty in-memory state, for unit tests.</summary>
    public DurableState() { }

    /// <summary>Creates an in-memory state with an initial value, for unit tests.</summary>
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
    /// The last saved state, or the type's default value if there is none. It changes only once a quorum of voters, or
    /// the database, has the new state on disk.
    /// </summary>
    public T? Value => saved is { } now ? now.Value : default;

    /// <summary>Whether a saved state exists.</summary>
    public bool HasValue => saved is not null;

    /// <summary>
    /// Saves a new state. When the task completes, the state is durable and <see cref="Value"/> returns it.
    /// </summary>
    /// <remarks>
    /// Await it before the actor's method returns. If it throws, nothing is saved, except when the actor exits with the
    /// outcome unknown. In a <see cref="ProcessAttribute.FullyInterleaved"/> class, use <see cref="UpdateAsync"/>.
    /// </remarks>
    /// <param name="next">The new state.</param>
    /// <exception cref="QuorumUnavailableException">
    /// There was no quorum for 2 s (by default). Nothing is saved.
    /// </exception>
    /// <exception cref="StateStoreException">
    /// The <see cref="NameOptions.StateStore"/> has rejected the save for 2 s (by default), or could not be reached.
    /// Nothing is saved.
    /// </exception>
    /// <exception cref="LimitReachedException">
    /// The state is larger than <see cref="NameOptions.MaxStateBytes"/>, or 64 KiB for a singleton, or the store is
    /// full. Nothing is saved.
    /// </exception>
    /// <exception cref="ContractException">
    /// The state would not deserialize to an equal value. The message names the member. Nothing is saved.
    /// </exception>
    /// <exception cref="AccessDeniedException">
    /// The node's credential does not allow the save. Nothing is saved.
    /// </exception>
    /// <exception cref="CallInterruptedException">
    /// The activation has lost its key, or the outcome is still unknown after 10 s (by default). The actor exits, and
    /// its next activation reads whichever state was stored.
    /// </exception>
    /// <exception cref="InvalidOperationException">
    /// Another save is in progress, or the caller is a stream method or an <see cref="AlwaysInterleaveAttribute"/>
    /// method.
    /// </exception>
    public ValueTask SaveAsync(T next) => SaveAsync(next, null);

    /// <summary>
    /// Saves a new state and marks a reminder as handled in the same transaction, which makes the reminder's effect on
    /// the state exactly-once.
    /// </summary>
    /// <remarks>
    /// With a <see cref="NameOptions.StateStore"/>, the reminder may be delivered again, so save its due time with the
    /// state. See <see cref="SaveAsync(T)"/> for the exceptions.
    /// </remarks>
    /// <param name="next">The new state.</param>
    /// <param name="reminder">The reminder that was passed to <see cref="IReminderHandler"/>.</param>
    public ValueTask SaveAsync(T next, Reminder? reminder)
    {
        ArgumentNullException.ThrowIfNull(next);
        return ChangeAsync(new Saved(next), reminder);
    }

    /// <summary>
    /// Saves a new state and sets or removes reminders in one transaction. See <see cref="SaveAsync(T)"/> for further
    /// exceptions.
    /// </summary>
    /// <remarks>
    /// With a <see cref="NameOptions.StateStore"/> there is no shared transaction. Reminders are then set before the
    /// save and removed after it, so the new state never lacks its reminders. But after a crash, the old state may have
    /// the reminders that were set, and the new one those that were to be removed, so check the state in the handler. A
    /// rejected save restores the reminders.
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
    /// Waits for earlier saves, then computes and saves the next state, so that interleaved methods do not overwrite
    /// each other's changes. See <see cref="SaveAsync(T)"/> for the exceptions.
    /// </summary>
    /// <param name="update">
    /// Computes the next state, which must not be null, from the saved one. If it throws, nothing is saved.
    /// </param>
    /// <param name="changes">Changes of reminders, as for <see cref="SaveWithRemindersAsync"/>.</param>
    /// <returns>The saved state.</returns>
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
    /// Returns the schedules of the reminders by name, for example to check them in a unit test. For their due times,
    /// use <see cref="ProcessContext.GetReminders"/>.
    /// </summary>
    public IReadOnlyDictionary<string, Schedule> GetReminderSchedules()
    {
        Dictionary<string, Schedule> all = new(schedules ?? []);
        foreach (ReminderInfo reminder in owner?.GetReminders() ?? [])
            all[reminder.Name] = reminder.Schedule;
        return all;
    }

    /// <summary>Deletes the state and all reminders. See <see cref="SaveAsync(T)"/> for the exceptions.</summary>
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
            bool isFirstDeletion = !hasValue && !isSaving;
            if (isUpdate || isFirstDeletion)
                updates ??= new();
            if (!isSaving)
            {
                isSaving = true;
                return Task.CompletedTask;
            }

            // A deletion does not depend on the state, so it can wait among updates and other deletions.
            if (hasValue || updates is null)
                throw new InvalidOperationException(
                    "Another save of this state is still in progress. This save does not include its result and would "
                        + "overwrite it. Await each save before starting the next. If the actor's methods interleave, "
                        + "use UpdateAsync(old => next), which waits for earlier saves."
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
        if (next is not null)
            owner?.WarnIfInterleaved();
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
