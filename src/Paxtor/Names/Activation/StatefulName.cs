using System.Collections.Immutable;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Names;

/// <summary>
/// A hosted name whose class has a <see cref="DurableState{T}"/> or reminders. On the loop, except for the members of
/// <see cref="IStateOwner"/>.
/// </summary>
internal sealed class StatefulName : HostedName, IStateOwner
{
    /// <summary>The time after a start in which callers reach the mailbox before a reminder, in milliseconds.</summary>
    private const long CallsFirstMs = 250;

    /// <summary>
    /// The same on a node that knows nothing of the name. The reminder may be failing on other nodes, and would end a
    /// busy process on one node after the other.
    /// </summary>
    private const long CallsFirstUnknownMs = 1_000;

    private readonly ProcessDeclaration declaration;
    private readonly ExternalState? external;

    /// <summary>Writes the record. Null until the name is claimed, and when the record cannot be read.</summary>
    private StateWriter? writer;
    private string? recordedStore;
    private ReminderTurns? turns;

    /// <summary>The reminder that is in the mailbox, in its handler, or being marked as handled.</summary>
    private volatile ReminderRecord? delivered;

    /// <summary>The last reminder whose handler was called.</summary>
    private volatile ReminderRecord? begun;

    /// <summary>The call of the handler that has thrown, and so ends the process.</summary>
    private volatile Failure? thrown;

    /// <summary>Whether the first message of the process is a reminder, and that is not handled yet.</summary>
    private bool startsWithReminder;
    private long? timedMs;

    /// <summary>The time before which it gets no reminder, in milliseconds since 1970.</summary>
    private long callsUntilMs;

    public StatefulName(NameHost host, StartNameRequest request, ProcessDeclaration declaration)
        : base(host, request)
    {
        this.declaration = declaration;
        if (declaration.Names.StateStore is { } store && declaration.Info.StateType is not null)
            external = new ExternalState(store, Key, declaration.Name, host.Runtime.Scheduler.Time);
    }

    /// <summary>The keys to read in the transaction that claims the name.</summary>
    public StoreKey[] Reads => [StateKeys.OfName(Key), StateKeys.StoreOf(declaration.Name)];

    /// <inheritdoc/>
    public override IStateOwner State => this;

    /// <summary>Why another node must start the process; null when this one can, or has not found out.</summary>
    public string? Problem { get; private set; }

    /// <inheritdoc/>
    public override int StateVersion => Math.Max(writer?.Record.Version ?? 0, external?.Record.Version ?? 0);

    /// <inheritdoc/>
    public override bool IsStateTooNew => StateVersion > Math.Max(0, ClassVersion);

    /// <inheritdoc/>
    /// <remarks>The next process would handle a reminder again that is not marked as handled yet.</remarks>
    protected override bool IsBusy => delivered is not null;

    /// <inheritdoc/>
    /// <remarks>The key that wakes the name stays at the due time during the pause before a retry.</remarks>
    protected override bool IsOverdue => writer?.Record.WakeAt <= NowMs;

    private ReminderTurns Turns => turns ??= new ReminderTurns();

    private bool RemindersGoFirst => turns?.RemindersGoFirst ?? Request.IsRestart;

    private long NowMs => Host.Loop.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Ends the process if it is idle and not tied to this node. Then the name moves to another one.</summary>
    public bool TryMoveTo(string node)
    {
        if (IsBusy || !TryExitIdle(ExitReason.ShutdownWith($"the actor is moving to {node}")))
            return false;
        MovesTo = node;
        MovesAtEnd = true;
        return true;
    }

    /// <inheritdoc/>
    public bool NeedsOpen => external is not null;

    /// <inheritdoc/>
    public ReadOnlyMemory<byte>? TakeValue() => external is null ? writer!.Record.Value : external.TakeValue();

    /// <inheritdoc/>
    public int Version => (external?.Record ?? writer!.Record).Version;

    /// <inheritdoc/>
    public int ClassVersion => declaration.Info.StateVersion;

    /// <inheritdoc/>
    public int MaxBytes => declaration.Names.MaxStateBytes;

    /// <inheritdoc/>
    public LimitReachedException TooLarge(string size) =>
        new(
            $"The state of {Key} is {size} bytes, but the limit for {declaration.Name} is {MaxBytes:N0}. The previous "
                + "state is unchanged. Store less in it, or raise NameOptions.MaxStateBytes."
        );

    /// <summary>Takes what was read in the transaction that has claimed the name.</summary>
    /// <returns>Why this node cannot start the process; null when it can.</returns>
    public string? Read(ICoordinationStore store, OperationResult[] read)
    {
        Compare claim = Compare.ModIs(NameKeys.Claim(Key, Request.Restart), Revision);
        try
        {
            writer = new StateWriter(store, StateKeys.OfName(Key), claim, Token, read[0].First, Key);
        }
        catch (ForeignValueException e)
        {
            return e.Message;
        }

        recordedStore = read[1].First is { } known ? Encoding.UTF8.GetString(known.Value.Span) : null;
        if (recordedStore is not null && external is null && declaration.Info.StateType is not null)
            return OtherStore("the coordination store");
        if (writer.Record.Version > declaration.Info.StateVersion)
            return TooOld(writer.Record.Version);
        turns = Host.Reminders.Resting.Take(Key);
        foreach (ReminderRecord reminder in writer.Record.Reminders)
        {
            if (reminder.Schedule.Problem is { } problem && Turns.Pause(reminder, long.MaxValue))
                NameLogMessages.ReminderUnusable(Host.Log, Key, reminder.Name, reminder.Schedule, problem);
        }

        long now = NowMs;
        startsWithReminder = RemindersGoFirst && NextReminder(now)?.AtMs <= now;
        if (startsWithReminder)
            PostFirst(Deliver(NextReminder(now)!.Value.Reminder, now));
        else if (RemindersGoFirst)
            TimeNextReminder();
        else
            callsUntilMs = long.MaxValue;
        return null;
    }

    /// <inheritdoc/>
    public override void SetStarted(StartNameReply reply)
    {
        base.SetStarted(reply);
        long now = NowMs;
        callsUntilMs =
            !RemindersGoFirst && writer!.Record.WakeAt <= now + CallsFirstMs
                ? now + (turns?.RemindersGoFirst is null ? CallsFirstUnknownMs : CallsFirstMs)
                : 0;
        TimeNextReminder();
    }

    /// <inheritdoc/>
    public async ValueTask OpenAsync(CancellationToken cancellationToken)
    {
        string store = await external!.GetStoreIdAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        recordedStore ??= await RecordStoreAsync(store, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        if (recordedStore != store)
            throw new ContractException(Problem = OtherStore(store));
        await external.OpenAsync(Token, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        if (writer!.Record.Value is { } small)
        {
            // It was saved before the class had a state store. No node saves it there any more.
            Check(await external.SaveAsync(small, writer.Record.Version, Lost).ConfigureAwait(OwnContext.IsCurrent));
            await ChangeAsync(static r => r with { Value = null, Version = 0 }).ConfigureAwait(OwnContext.IsCurrent);
        }

        if (external.Record.Version > declaration.Info.StateVersion)
            throw new ContractException(Problem = TooOld(external.Record.Version));
    }

    /// <inheritdoc/>
    public void SetSaving(bool isSaving) => IsSaving = isSaving || !IsHeld;

    /// <inheritdoc/>
    public async ValueTask SaveAsync(ReadOnlyMemory<byte>? value, Reminder? handled)
    {
        CheckSave(value);
        if (external is not null)
        {
            try
            {
                Check(
                    await external
                        .SaveAsync(value, declaration.Info.StateVersion, Lost)
                        .ConfigureAwait(OwnContext.IsCurrent)
                );
                external.TakeValue();
            }
            catch (OperationCanceledException)
            {
                throw new CallInterruptedException(Pid, IProcessTenure.LostReason);
            }

            // A reminder is marked as handled when the handler has returned.
            if (value is null)
                await ChangeAsync(Empty, isHalf: true).ConfigureAwait(OwnContext.IsCurrent);
            return;
        }

        await ChangeAsync(record => value is null ? Empty(record) : WithHandled(WithValue(record, value), handled))
            .ConfigureAwait(OwnContext.IsCurrent);
    }

    /// <inheritdoc/>
    public ValueTask SaveWithRemindersAsync(ReadOnlyMemory<byte> value, ReminderChange[] changes)
    {
        CheckSave(value);
        if (!typeof(IReminderHandler).IsAssignableFrom(declaration.Type))
            throw new InvalidOperationException(
                $"{declaration.Name} cannot receive reminders: implement IReminderHandler."
            );
        return external is not null
            ? SaveInStepsAsync(value, changes)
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
    private async ValueTask SaveInStepsAsync(ReadOnlyMemory<byte> value, ReminderChange[] changes)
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
            await ChangeAsync(r => ReminderEdits.Put(r, before), isHalf: true).ConfigureAwait(OwnContext.IsCurrent);
            throw;
        }

        await ChangeAsync(r => WithChanges(r, removals), isHalf: true).ConfigureAwait(OwnContext.IsCurrent);
    }

    private void CheckSave(ReadOnlyMemory<byte>? value)
    {
        if (SynchronizationContext.Current is TurnContext)
            throw new InvalidOperationException(
                "A streaming method cannot save: other messages are handled while it waits, and it would overwrite "
                    + "their saves. Call another method of the actor to save."
            );
        if (InterleavedCall.IsReadOnly)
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

    /// <inheritdoc/>
    public ValueTask RemindAsync(string name, Schedule schedule) =>
        ChangeAsync(record => WithChanges(record, [ReminderChange.Set(name, schedule)]));

    /// <inheritdoc/>
    public ValueTask ForgetAsync(string name) =>
        ChangeAsync(record => WithChanges(record, [ReminderChange.Forget(name)]));

    /// <inheritdoc/>
    public IReadOnlyList<ReminderInfo> GetReminders() => writer!.Record.ListReminders();

    /// <summary>Sets and removes reminders.</summary>
    /// <exception cref="LimitReachedException">There would be more of them than fit.</exception>
    private StateRecord WithChanges(StateRecord record, ReminderChange[] changes)
    {
        StateRecord next = ReminderEdits.Apply(record, changes, Host.Loop.Time.GetUtcNow());
        if (ReferenceEquals(next, record) || next.Reminders.IsEmpty || changes.All(static c => c.Schedule is null))
            return next;
        next = next with { Class = declaration.Name, Start = EncodeStart() };
        int stateBytesMax = external is null && declaration.Info.StateType is not null ? MaxBytes : 0;
        ReminderEdits.CheckRoom(record, next, Key, writer!.Store.Limits.MaxValueBytes, stateBytesMax);
        return next;
    }

    /// <summary>Gives the process its next reminder, if that is due. On the loop.</summary>
    public void RemindIfDue(long nowMs)
    {
        timedMs = null;
        if (NextReminder(nowMs) is not (var first, var at) || at > nowMs)
        {
            TimeNextReminder();
            return;
        }

        if (Host.TryMoveForReminder?.Invoke(this) == true)
            return;
        if (!TryPost(Deliver(first, nowMs)))
            delivered = null;
    }

    private ReminderMessage Deliver(ReminderRecord due, long nowMs)
    {
        delivered = due;
        Reminder reminder = new(due.Name, LatestDue(due, DateTimeOffset.FromUnixTimeMilliseconds(nowMs)));
        return new ReminderMessage(reminder, TryBegin, OnHandled, OnFailed);
    }

    /// <summary>Whether a reminder is not removed, replaced or handled. Thread-safe.</summary>
    private bool IsSet(ReminderRecord reminder) => writer!.Record.Reminders.Contains(reminder);

    private bool TryBegin()
    {
        if (delivered is not { } reminder || !IsSet(reminder))
            return false;
        begun = reminder;
        return true;
    }

    private void OnFailed(Reminder reminder, Exception error)
    {
        thrown = new Failure(reminder, error is OperationCanceledException);
        Host.Metrics.ReminderFailed();
        ReminderRecord failed = begun!;
        TimeSpan? next =
            declaration.Names.ReminderRetries is { } retries && IsSet(failed)
                ? retries.PauseAfter(failed.Failures)
                : TimeSpan.FromMilliseconds(turns!.PauseAfter(failed, NowMs));
        if (next is { } pause)
            NameLogMessages.ReminderFailed(Host.Log, error, Key, failed.Name, pause);
        else
            NameLogMessages.ReminderFailedLast(Host.Log, error, Key, failed.Name);
    }

    private void OnHandled(Reminder reminder) =>
        Host.Loop.Post(
            static s => LoopTasks.Run(s.Name.Host.Loop, s.Name.MarkHandledAsync(s.Reminder)),
            (Name: this, Reminder: reminder)
        );

    private async ValueTask MarkHandledAsync(Reminder reminder)
    {
        RetryBackoff backoff = new(Host.Loop.Random);
        LoopAutoResetEvent? timer = null;
        while (true)
        {
            SaveResult result = await writer!
                .SaveAsync(r => WithHandled(r, reminder), r => Turns.DefersMark(r, !writer.HasDeferred, NowMs))
                .ConfigureAwait(false);
            if (result.Outcome is SaveOutcome.Saved)
                break;
            if (result.Outcome is SaveOutcome.Lost or SaveOutcome.Unknown)
            {
                End(result);
                return;
            }

            if (timer is null)
                NameLogMessages.NotMarked(Host.Log, Key, reminder.Name, result.Problem);
            timer ??= new LoopAutoResetEvent(Host.Loop);
            await timer.WaitAsync(backoff.Next()).ConfigureAwait(false);
        }

        Turns.Succeed(reminder.Name);
        delivered = null;
        startsWithReminder = false;
        TimeNextReminder();
    }

    /// <summary>
    /// Ends the saves, because the process has ended. A reminder that it has handled is recorded before the name is
    /// free, or the next process would handle it again.
    /// </summary>
    /// <returns>Whether the record is empty, so that it can be removed together with the claim.</returns>
    public async ValueTask<bool> CloseAsync()
    {
        TimeNextReminder();
        if (writer is null || Session!.IsLost)
            return false;
        bool isCounted = await CountFailureAsync().ConfigureAwait(false);
        bool isLeftEmpty = await writer.CloseAsync().ConfigureAwait(false);
        if (!MovesAtEnd && writer.Record.WakeAt is { } due)
            Rest(due, NowMs, isCounted);
        return isLeftEmpty;
    }

    /// <summary>Stores the handler's failure, or gives up its due time, if the class has a retry policy.</summary>
    /// <returns>Whether that is stored.</returns>
    private async ValueTask<bool> CountFailureAsync()
    {
        if (
            thrown is not { } failure
            || declaration.Names.ReminderRetries is not { } retries
            || !IsSet(begun!)
            // With few retries, a deployment would otherwise give up the reminders that it interrupts.
            || (failure.IsCancellation && (MovesAtEnd || Host.IsLeaving))
        )
            return false;
        ReminderRecord failed = begun!;
        TimeSpan? pause = retries.PauseAfter(failed.Failures);
        SaveResult result = await writer!
            .SaveAsync(record =>
                !record.Reminders.Contains(failed) ? record
                : pause is { } span ? Replace(record, failed, failed.Failed(NowMs, span))
                : WithHandled(record, failure.Reminder)
            )
            .ConfigureAwait(false);
        if (result.Outcome != SaveOutcome.Saved)
        {
            NameLogMessages.FailureNotCounted(Host.Log, Key, failed.Name, result.Problem ?? "the actor is lost");
            return false;
        }

        if (pause is null)
        {
            Host.Metrics.ReminderAbandoned();
            NameLogMessages.ReminderAbandoned(Host.Log, Key, failed.Name, failure.Reminder.Due, failed.Failures + 1L);
        }

        return true;
    }

    /// <summary>Leaves what the next process on this node must know about the reminders.</summary>
    /// <param name="dueMs">The earliest due time.</param>
    /// <param name="nowMs">The present time.</param>
    /// <param name="isCounted">Whether the record has the failure of the last reminder.</param>
    private void Rest(long dueMs, long nowMs, bool isCounted)
    {
        if (dueMs > nowMs && turns is not { HasPaused: true })
            return;
        // It has thrown, or could not be marked as handled.
        if (
            !isCounted
            && begun is { } failed
            && writer!.Record.Reminders.FirstOrDefault(r => r.Name == failed.Name && r.DueMs <= nowMs) is { } due
            && (thrown is not null || due == failed)
        )
            Turns.Fail(failed, due, nowMs);
        (ReminderRecord Reminder, long AtMs)? next = Turns.Next(writer!.Record, nowMs);

        // A process that does not get as far as its reminder is left to the waker, which pauses between its starts.
        bool isStuck = begun is null && (Started is not null || startsWithReminder);
        if (
            isStuck
            && Request.IsRestart
            && next?.AtMs <= nowMs
            && Host.Runtime.Find(Pid)?.ExitReason is { Kind: ExitKind.Error } reason
        )
            NameLogMessages.ReminderNotStarted(Host.Log, Key, next.Value.Reminder.Name, reason);
        Turns.RemindersGoFirst = begun is null && next?.AtMs <= nowMs;
        RestingReminders.Wake? wake =
            isStuck || dueMs > nowMs || next is not (_, var at)
                ? null
                : new(Request, TimeSpan.FromMilliseconds(at - nowMs), writer.Store, StateKeys.Wake(dueMs, Key));
        Host.Reminders.Resting.Add(Host, Key, Turns, wake);
    }

    /// <summary>Returns the next reminder. There is none while one is handled, or when the name ends.</summary>
    private (ReminderRecord Reminder, long AtMs)? NextReminder(long nowMs) =>
        delivered is null && IsClaimed && !IsEnding && writer is { Record.Reminders.IsEmpty: false }
            ? Turns.Next(writer.Record, nowMs)
            : null;

    /// <summary>Sets the time of the next reminder.</summary>
    private void TimeNextReminder()
    {
        long? next = NextReminder(NowMs) is (_, var due) ? Math.Max(due, callsUntilMs) : null;
        if (next == timedMs)
            return;
        if (timedMs is { } before)
            Host.Reminders.Remove(this, before);
        timedMs = next;
        if (next is { } at)
            Host.Reminders.Add(this, at);
    }

    /// <summary>Returns the latest due time that has passed. Those before it were missed.</summary>
    private static DateTimeOffset LatestDue(ReminderRecord reminder, DateTimeOffset now)
    {
        DateTimeOffset due = DateTimeOffset.FromUnixTimeMilliseconds(reminder.DueMs);
        return reminder.Schedule.Latest(due, now);
    }

    /// <summary>Sets the next due time of a reminder that was handled.</summary>
    private StateRecord WithHandled(StateRecord record, Reminder? handled)
    {
        if (
            handled is null
            || record.Reminders.FirstOrDefault(r => r.Name == handled.Name) is not { } old
            || old.DueMs > handled.Due.ToUnixTimeMilliseconds()
            || old.Schedule.Problem is not null
            // It was set again since, perhaps to an earlier time.
            || (delivered is { } given && given.Name == old.Name && given != old)
        )
            return record;
        DateTimeOffset? next = old.Schedule.Next(handled.Due);
        return Replace(record, old, next is { } due ? new(old.Name, old.Schedule, due.ToUnixTimeMilliseconds()) : null);
    }

    /// <summary>Replaces a reminder.</summary>
    /// <param name="record">The record.</param>
    /// <param name="old">The reminder to remove; null for none.</param>
    /// <param name="next">The reminder to add; null for none.</param>
    private static StateRecord Replace(StateRecord record, ReminderRecord? old, ReminderRecord? next)
    {
        ImmutableArray<ReminderRecord> reminders = old is null ? record.Reminders : record.Reminders.Remove(old);
        if (next is not null)
            reminders = reminders.Add(next);
        return record with { Reminders = reminders, Start = reminders.IsEmpty ? default : record.Start };
    }

    /// <summary>Returns what <see cref="ReminderWaker"/> needs to start the process.</summary>
    private byte[] EncodeStart()
    {
        NameOptions options = new()
        {
            OnLost = Request.OnLost,
            StartTimeout = Request.StartTimeout,
            IdleTimeout = Request.IdleTimeout,
        };
        return NamedProcessSpecCodec.Encode(
            NamedProcessSpec.Sent(Key, Request.Class, Request.Arguments, Request.Restart, options),
            Host.Runtime.Serializer
        );
    }

    private async ValueTask<SaveResult> ChangeOnLoopAsync(Func<StateRecord, StateRecord> change)
    {
        SaveResult result = await writer!.SaveAsync(change).ConfigureAwait(false);
        TimeNextReminder();
        return result;
    }

    /// <summary>Saves a change of the record in the coordination store.</summary>
    /// <param name="change">Makes the next record from the present one, or returns that to save nothing.</param>
    /// <param name="isHalf">Whether another step is already stored, so that the process must end if this fails.</param>
    private async ValueTask ChangeAsync(Func<StateRecord, StateRecord> change, bool isHalf = false)
    {
        SaveResult result;
        SetSaving(true);
        try
        {
            result = await new LoopCall<(StatefulName Name, Func<StateRecord, StateRecord> Change), SaveResult>(
                Host.Loop,
                static s => s.Name.ChangeOnLoopAsync(s.Change),
                (this, change)
            )
                .RunAsync(Host.Runtime, Lost)
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (OperationCanceledException)
        {
            throw new CallInterruptedException(Pid, IProcessTenure.LostReason);
        }
        finally
        {
            SetSaving(false);
        }

        Check(result, isHalf);
    }

    /// <summary>
    /// Throws if a save has failed. The process ends if it has lost its name, or if something may be saved.
    /// </summary>
    private void Check(SaveResult result, bool isHalf = false)
    {
        if (result.Outcome != SaveOutcome.Saved)
            throw (isHalf ? null : result.NotSaved(Key.ToString())) ?? new CallInterruptedException(Pid, End(result));
    }

    /// <summary>Ends the process, because its record is not what it knows. Thread-safe.</summary>
    private ExitReason End(SaveResult result)
    {
        ExitReason reason =
            result.Outcome == SaveOutcome.Lost
                ? IProcessTenure.LostReason
                : ExitReason.Custom($"it could not determine whether its state was saved: {result.Problem}");
        NameLogMessages.SaveEnds(Host.Log, Key, Pid, reason);
        AskToExit(reason);
        return reason;
    }

    /// <summary>Records where the states of the class are. Returns the store that is recorded.</summary>
    private async ValueTask<string> RecordStoreAsync(string store, CancellationToken cancellationToken)
    {
        StoreKey key = StateKeys.StoreOf(declaration.Name);
        Transaction record = new(
            [Compare.ModIs(key, 0)],
            [Operation.Put(key, Encoding.UTF8.GetBytes(store))],
            [Operation.Get(key)]
        );
        TransactionResult? result = await new LoopCall<Transaction, TransactionResult?>(
            Host.Loop,
            r =>
                Store.StoreRetry.CommitAsync(
                    writer!.Store,
                    r,
                    this,
                    static n => n.IsHeld,
                    onDenied: static e => throw Store.StoreErrors.ToPublic(e)
                ),
            record
        )
            .RunAsync(Host.Runtime, cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        return result is { Succeeded: false } && result.Results[0].First is { } other
            ? Encoding.UTF8.GetString(other.Value.Span)
            : store;
    }

    private string OtherStore(string store) =>
        $"The states of {declaration.Name} are in the state store '{recordedStore}', but {Host.Runtime.Node} looks for them in '{store}': set the same NameOptions.StateStore on every node.";

    private string TooOld(int version) =>
        $"The state of {Key} has version {version}, but {declaration.Name} on {Host.Runtime.Node} has StateVersion "
        + $"{declaration.Info.StateVersion}: only nodes with the newer application version can start it.";

    private sealed record Failure(Reminder Reminder, bool IsCancellation);
}
