using Paxtor.Foundation.Loop;
using Paxtor.Processes;

namespace Paxtor.State;

/// <summary>
/// Saves the state and the reminders of one activation. Called where the actor runs; it writes on the loop.
/// </summary>
/// <param name="activation">The activation, which has its claim.</param>
/// <param name="declaration">Its class.</param>
/// <param name="writer">Its record in the coordination store, which always holds the reminders.</param>
/// <param name="migration">Null unless the class keeps its states in an <see cref="IStateStore"/>.</param>
internal sealed class ActivationState(
    ISavingActivation activation,
    ProcessDeclaration declaration,
    StateWriter writer,
    StateMigration? migration
) : IStateOwner
{
    /// <summary>If it is set, then after <see cref="OpenAsync"/> the state is only there.</summary>
    private readonly ExternalState? external = migration?.Target;

    public LockKey Key => activation.Key;

    public StateWriter Writer => writer;

    public ProcessDeclaration Declaration => declaration;

    /// <summary>The one reminder that is in the mailbox, in its handler, or being marked as handled.</summary>
    public ReminderRecord? Delivered
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether <see cref="OpenAsync"/> must be called before the state is read.</summary>
    public bool NeedsOpen => migration is not null;

    /// <summary>Reads the state from the <see cref="IStateStore"/>.</summary>
    public ValueTask OpenAsync(CancellationToken cancellationToken) => migration!.OpenAsync(this, cancellationToken);

    public ReadOnlyMemory<byte>? TakeValue() => external is null ? writer.Record.Value : external.TakeValue();

    public int Version => (external?.Record ?? writer.Record).Version;

    public int ClassVersion => declaration.Info.StateVersion;

    public int MaxBytes => declaration.Names.MaxStateBytes;

    public LimitReachedException TooLarge(string size) =>
        new(
            $"The state of {Key} is {size} bytes, but the limit for {declaration.Name} is {MaxBytes:N0}. The previous "
                + "state is unchanged. Store less in it, or raise NameOptions.MaxStateBytes."
        );

    /// <summary>Completes when a save with reminders has stored both, in a class with an external store.</summary>
    public Task Stepping { get; private set; } = Task.CompletedTask;

    // Beside the save of a fully interleaved actor, other methods may do what no claim fences.
    public void SetSaving(bool isSaving) =>
        activation.IsSaving = !declaration.Info.FullyInterleaved && (isSaving || !activation.IsHeld);

    public void WarnIfInterleaved()
    {
        if (declaration.Info.FullyInterleaved && !declaration.IsBuiltIn && CallOrigin.Current?.IsInterleaved == true)
            activation.Runtime.States.WarnOfInterleavedSave(declaration.Name);
    }

    public async ValueTask SaveAsync(ReadOnlyMemory<byte>? value, Reminder? handled)
    {
        CheckSave(value);
        if (external is not null)
        {
            try
            {
                Check(
                    await external.SaveAsync(value, ClassVersion, activation.Lost).ConfigureAwait(OwnContext.IsCurrent)
                );
                external.TakeValue();
            }
            catch (OperationCanceledException)
            {
                throw new CallInterruptedException(activation.Pid, IProcessTenure.LostReason);
            }

            // A reminder is marked as handled when the handler has returned.
            if (value is null)
                await ChangeAsync(Empty, isPartial: true).ConfigureAwait(OwnContext.IsCurrent);
            return;
        }

        await ChangeAsync(record => value is null ? Empty(record) : WithHandled(WithValue(record, value), handled))
            .ConfigureAwait(OwnContext.IsCurrent);
    }

    public ValueTask SaveWithRemindersAsync(ReadOnlyMemory<byte> value, ReminderChange[] changes)
    {
        CheckSave(value);
        if (!typeof(IReminderHandler).IsAssignableFrom(declaration.Type))
            throw new InvalidOperationException(
                $"{declaration.Name} cannot receive reminders: implement IReminderHandler."
            );
        return external is not null
            ? new(Stepping = SaveInStepsAsync(value, changes))
            : ChangeAsync(record =>
                WithChanges(
                    changes.Aggregate(WithValue(record, value), (r, c) => WithHandled(r, c.HandledReminder)),
                    changes
                )
            );
    }

    /// <summary>
    /// Sets reminders, saves to the state store, and then removes reminders. In this order a crash can leave a reminder
    /// that the state does not expect, but never a new state without its reminder.
    /// </summary>
    private async Task SaveInStepsAsync(ReadOnlyMemory<byte> value, ReminderChange[] changes)
    {
        (ReminderChange[] sets, ReminderChange[] removals) = ReminderEdits.Split(changes);
        Dictionary<string, ReminderRecord?> before = [];
        await ChangeAsync(record =>
            {
                before = ReminderEdits.Find(record, sets);
                return WithChanges(record, sets);
            })
            .ConfigureAwait(OwnContext.IsCurrent);
        try
        {
            SetSaving(true);
            await SaveAsync(value, null).ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (StateStoreException)
        {
            // This exception says that nothing has changed.
            await ChangeAsync(r => ReminderEdits.Put(r, before), isPartial: true).ConfigureAwait(OwnContext.IsCurrent);
            throw;
        }

        await ChangeAsync(r => WithChanges(r, removals), isPartial: true).ConfigureAwait(OwnContext.IsCurrent);
    }

    private void CheckSave(ReadOnlyMemory<byte>? value)
    {
        if (SynchronizationContext.Current is TurnContext)
            throw new InvalidOperationException(
                "A streaming method cannot save: other messages are handled while it waits, and it would overwrite "
                    + "their saves. Call another method of the actor to save."
            );
        if (CallOrigin.Current is { IsReadOnly: true })
            throw new InvalidOperationException(
                "An [AlwaysInterleave] method cannot save: it runs while other methods await, which would overwrite "
                    + "its save. Remove the attribute, or save in another method."
            );
        if (value is { Length: var size } && size > MaxBytes)
            throw TooLarge($"{size:N0}");
    }

    private StateRecord WithValue(StateRecord record, ReadOnlyMemory<byte>? value) =>
        record with
        {
            Class = declaration.Name,
            Version = declaration.Info.StateVersion,
            Value = value,
        };

    private StateRecord Empty(StateRecord record) =>
        record.IsEmpty ? record : new StateRecord { Class = declaration.Name };

    /// <summary>See <see cref="ProcessContext.RemindAsync"/>.</summary>
    public ValueTask RemindAsync(string name, Schedule schedule) =>
        ChangeAsync(record => WithChanges(record, [ReminderChange.Set(name, schedule)]));

    /// <summary>See <see cref="ProcessContext.ForgetAsync"/>.</summary>
    public ValueTask ForgetAsync(string name) =>
        ChangeAsync(record => WithChanges(record, [ReminderChange.Forget(name)]));

    public IReadOnlyList<ReminderInfo> GetReminders() => writer.Record.ListReminders();

    /// <summary>Sets and removes reminders.</summary>
    /// <exception cref="LimitReachedException">There would be more of them than fit.</exception>
    private StateRecord WithChanges(StateRecord record, ReminderChange[] changes)
    {
        StateRecord next = ReminderEdits.Apply(record, changes, writer.Store.Loop.Time.GetUtcNow());
        if (ReferenceEquals(next, record) || next.Reminders.IsEmpty || changes.All(static c => c.Schedule is null))
            return next;
        next = next with { Class = declaration.Name, Start = activation.EncodeStart() };
        int stateBytesMax = external is null && declaration.Info.StateType is not null ? MaxBytes : 0;
        ReminderEdits.CheckRoom(record, next, Key, writer.Store.Limits.MaxValueBytes, stateBytesMax);
        return next;
    }

    /// <summary>Sets the next due time of a reminder that was handled.</summary>
    public StateRecord WithHandled(StateRecord record, Reminder? handled)
    {
        if (
            handled is null
            || record.Reminders.FirstOrDefault(r => r.Name == handled.Name) is not { } old
            || old.DueMs > handled.Due.ToUnixTimeMilliseconds()
            || old.Schedule.Problem is not null
            // It was set again since, perhaps to an earlier time.
            || (Delivered is { } given && given.Name == old.Name && given != old)
        )
            return record;
        DateTimeOffset? next = old.Schedule.Next(handled.Due);
        return ReminderEdits.Replace(
            record,
            old,
            next is { } due ? new(old.Name, old.Schedule, due.ToUnixTimeMilliseconds()) : null
        );
    }

    /// <summary>Saves to the coordination store for an actor that has exited.</summary>
    [OnLoop]
    public ValueTask<SaveResult> SaveOnLoopAsync(ReadOnlyMemory<byte> value, ReminderChange change) =>
        ChangeOnLoopAsync(record => WithChanges(WithValue(record, value), [change]));

    [OnLoop]
    private async ValueTask<SaveResult> ChangeOnLoopAsync(Func<StateRecord, StateRecord> change)
    {
        SaveResult result = await writer.SaveAsync(change);
        activation.OnRecordChanged();
        return result;
    }

    /// <summary>Saves a change of the record in the coordination store.</summary>
    /// <param name="change">Makes the next record from the present one, or returns that to save nothing.</param>
    /// <param name="isPartial">Whether another step is stored already, so that a failure must stop the actor.</param>
    public async ValueTask ChangeAsync(Func<StateRecord, StateRecord> change, bool isPartial = false)
    {
        SaveResult result;
        SetSaving(true);
        try
        {
            result = await new LoopCall<(ActivationState State, Func<StateRecord, StateRecord> Change), SaveResult>(
                writer.Store.Loop,
                static s => s.State.ChangeOnLoopAsync(s.Change),
                (this, change)
            )
                .RunAsync(activation.Runtime, activation.Lost)
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (OperationCanceledException)
        {
            throw new CallInterruptedException(activation.Pid, IProcessTenure.LostReason);
        }
        finally
        {
            SetSaving(false);
        }

        Check(result, isPartial);
    }

    /// <summary>
    /// Throws if a save has failed. The actor exits if it has lost its claim, or if the outcome is unknown.
    /// </summary>
    public void Check(SaveResult result, bool isPartial = false)
    {
        if (result.Outcome != SaveOutcome.Saved)
            throw (isPartial ? null : result.NotSaved(Key.ToString()))
                ?? new CallInterruptedException(activation.Pid, activation.ExitAfter(result));
    }
}

/// <summary>What a save needs from the activation whose state it writes.</summary>
internal interface ISavingActivation : IProcessTenure
{
    ProcessRuntime Runtime { get; }

    Pid Pid { get; }

    /// <inheritdoc cref="Sessions.SessionResource.IsSaving"/>
    bool IsSaving { get; set; }

    /// <summary>Returns what another node needs to activate the actor for a reminder. On the loop.</summary>
    byte[] EncodeStart();

    /// <summary>Called on the loop after each attempt to change the record.</summary>
    void OnRecordChanged();

    /// <summary>Makes the actor exit, because the stored record may differ from the one that it knows.</summary>
    ExitReason ExitAfter(SaveResult result);
}
