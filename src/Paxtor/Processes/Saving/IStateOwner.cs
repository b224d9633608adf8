namespace Paxtor.State;

/// <summary>The owner of a durable state: a named process, or a cluster singleton while it runs. Thread-safe.</summary>
internal interface IStateOwner
{
    /// <summary>The key of the name or singleton.</summary>
    LockKey Key { get; }

    /// <summary>
    /// Returns the state when the owner started, as the serializer has written it; null for none. Call it once: the
    /// owner may not keep the bytes.
    /// </summary>
    ReadOnlyMemory<byte>? TakeValue();

    /// <summary>The <see cref="ProcessAttribute.StateVersion"/> of that state.</summary>
    int Version { get; }

    /// <summary>The <see cref="ProcessAttribute.StateVersion"/> of the class.</summary>
    int ClassVersion { get; }

    /// <summary>The size limit of the state, as the serializer writes it.</summary>
    int MaxBytes { get; }

    /// <summary>Makes the exception for a state above <see cref="MaxBytes"/>.</summary>
    /// <param name="size">What is known of its size in bytes, such as "at least 70,000".</param>
    LimitReachedException TooLarge(string size);

    /// <summary>Says that the owner begins a save, with its serialization, or has ended it.</summary>
    void SetSaving(bool isSaving) { }

    /// <summary>Called before a save that throws, instead of waiting, if another is in progress.</summary>
    void WarnIfInterleaved() { }

    /// <summary>Saves the state. Completes when it is durable.</summary>
    /// <param name="value">The state as the serializer writes it; null to delete it, and the reminders with it.</param>
    /// <param name="handled">The reminder that this save completes; null for none.</param>
    ValueTask SaveAsync(ReadOnlyMemory<byte>? value, Reminder? handled);

    /// <summary>See <see cref="DurableState{T}.SaveWithRemindersAsync"/>.</summary>
    /// <param name="value">The state as the serializer writes it.</param>
    /// <param name="changes">At least one change.</param>
    ValueTask SaveWithRemindersAsync(ReadOnlyMemory<byte> value, ReminderChange[] changes) =>
        throw new NotSupportedException(
            $"{Key} is not a virtual actor, so it cannot have reminders. Use SaveAsync, and pass a schedule to "
                + "AddClusterSingleton."
        );

    /// <summary>See <see cref="ProcessContext.GetReminders"/>.</summary>
    IReadOnlyList<ReminderInfo> GetReminders() => [];
}
