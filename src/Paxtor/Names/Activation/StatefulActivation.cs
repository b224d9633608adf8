using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Processes;
using Paxtor.State;

namespace Paxtor.Names;

/// <summary>An activation whose class has a <see cref="DurableState{T}"/> or reminders.</summary>
[OnLoop]
internal sealed class StatefulActivation(NameHost host, StartNameRequest request, ProcessDeclaration declaration)
    : Activation(host, request),
        ISavingActivation
{
    // Set by Read, before the actor runs. They stay null if the record cannot be decoded.
    private ActivationState? state;
    private ActivationReminders? reminders;
    private StateMigration? migration;

    /// <summary>The keys to read in the transaction of the claim.</summary>
    public StoreKey[] Reads => [StateKeys.OfName(Key), StateKeys.StoreOf(declaration.Name)];

    public ProcessRuntime Runtime => Host.Runtime;

    /// <inheritdoc cref="StateMigration.Problem"/>
    public string? Problem => migration?.Problem;

    public override ActivationState? State => state;

    public override int StateVersion =>
        state is null ? 0 : Math.Max(state.Writer.Record.Version, migration?.Target.Record.Version ?? 0);

    public override bool IsStateTooNew => StateVersion > Math.Max(0, declaration.Info.StateVersion);

    /// <summary>The next activation would handle a reminder again that is not marked as handled yet.</summary>
    protected override bool IsBusy => state?.Delivered is not null;

    protected override bool IsOverdue => reminders is { IsOverdue: true };

    /// <summary>Takes the results of <see cref="Reads"/>.</summary>
    /// <returns>Why this node cannot activate the actor; null when it can.</returns>
    public string? Read(ICoordinationStore store, OperationResult[] read)
    {
        Compare claim = Compare.ModIs(NameKeys.Claim(Key, Request.Restart), Revision);
        StateWriter writer;
        try
        {
            writer = new StateWriter(store, StateKeys.OfName(Key), claim, Token, read[0].First, Key);
        }
        catch (ForeignValueException e)
        {
            return e.Message;
        }

        string? recorded = read[1].First is { } known ? Encoding.UTF8.GetString(known.Value.Span) : null;
        bool hasState = declaration.Info.StateType is not null;
        if (hasState && declaration.Names.StateStore is { } external)
            migration = new(this, new ExternalState(external, Key, declaration.Name, Runtime.Scheduler.Time), recorded);
        state = new ActivationState(this, declaration, writer, migration);
        reminders = new ActivationReminders(this, state);
        if (hasState && recorded is not null && migration is null)
            return StateMigration.OtherStore(state, Runtime.Node, recorded, "the coordination store");
        if (writer.Record.Version > state.ClassVersion)
            return StateMigration.TooNew(state, Runtime.Node, writer.Record.Version);
        reminders.Load();
        return null;
    }

    public override void SetStarted(StartNameReply reply)
    {
        base.SetStarted(reply);
        reminders!.OnStarted();
    }

    /// <inheritdoc cref="ActivationReminders.CloseAsync"/>
    public async ValueTask<bool> CloseAsync()
    {
        migration?.Target.Close();
        byte[]? untaken = TakeHandover();
        if (reminders is null)
            return false;
        // This node stops before the topic has started. If the save fails, the subscribers get a gap.
        if (untaken is not null && !Session!.IsLost)
            await state!.SaveOnLoopAsync(untaken, TopicActor.WakeUp);
        return await reminders.CloseAsync();
    }

    public void OnRecordChanged() => reminders!.ScheduleNext();

    /// <summary>Called when the node begins to take work. The record may not be read yet.</summary>
    public void ResumeReminders() => reminders?.ScheduleNext();

    public byte[] EncodeStart() => NamedProcessSpecCodec.Encode(Request.ToName(), Runtime.Serializer);

    public ExitReason ExitAfter(SaveResult result)
    {
        ExitReason reason =
            result.Outcome == SaveOutcome.Lost
                ? IProcessTenure.LostReason
                : ExitReason.Custom($"it could not determine whether its state was saved: {result.Problem}");
        // Topics fail by the thousand, and report that together.
        if (!declaration.IsBuiltIn)
            NameLogMessages.SaveEnds(Host.Log, Key, Pid, reason);
        AskToExit(reason);
        return reason;
    }
}
