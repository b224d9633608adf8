using System.Text;
using Paxtor.Coordination;
using Paxtor.Processes;
using Paxtor.Store;

namespace Paxtor.State;

/// <summary>
/// Opens an actor's state in an <see cref="IStateStore"/>, and moves it there if the coordination store still has it.
/// </summary>
/// <param name="activation">The activation.</param>
/// <param name="target">Its state in the state store.</param>
/// <param name="known">The store that the first activation of the class has recorded. It never changes.</param>
internal sealed class StateMigration(ISavingActivation activation, ExternalState target, string? known)
{
    private string? recorded = known;

    public ExternalState Target => target;

    /// <summary>Why another node must activate the actor; null when this one can, or has not found out.</summary>
    public string? Problem { get; private set; }

    public static string OtherStore(ActivationState state, string node, string recorded, string store) =>
        $"The states of {state.Declaration.Name} are in the state store '{recorded}', but {node} looks for them in "
        + $"'{store}': set the same NameOptions.StateStore on every node.";

    public static string TooNew(ActivationState state, string node, int version) =>
        $"The state of {state.Key} has version {version}, but {state.Declaration.Name} on {node} has StateVersion "
        + $"{state.ClassVersion}: only nodes with the newer application version can start it.";

    public async ValueTask OpenAsync(ActivationState state, CancellationToken cancellationToken)
    {
        string store = await target.GetStoreIdAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        recorded ??= await RecordStoreAsync(state, store, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        if (recorded != store)
            throw new ContractException(Problem = OtherStore(state, activation.Runtime.Node, recorded, store));
        await target.OpenAsync(activation.Token, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        if (state.Writer.Record is { Value: { } value, Version: var version })
        {
            // It was saved before the class had a state store. No node saves it there any more.
            state.Check(await target.SaveAsync(value, version, activation.Lost).ConfigureAwait(OwnContext.IsCurrent));
            await state
                .ChangeAsync(static r => r with { Value = null, Version = 0 })
                .ConfigureAwait(OwnContext.IsCurrent);
        }

        if (target.Record.Version > state.ClassVersion)
            throw new ContractException(Problem = TooNew(state, activation.Runtime.Node, target.Record.Version));
    }

    /// <summary>Records where the states of the class are. Returns the store that is recorded.</summary>
    private async ValueTask<string> RecordStoreAsync(
        ActivationState state,
        string store,
        CancellationToken cancellationToken
    )
    {
        StoreKey key = StateKeys.StoreOf(state.Declaration.Name);
        Transaction record = new(
            [Compare.ModIs(key, 0)],
            [Operation.Put(key, Encoding.UTF8.GetBytes(store))],
            [Operation.Get(key)]
        );
        TransactionResult? result = await new LoopCall<Transaction, TransactionResult?>(
            state.Writer.Store.Loop,
            r =>
                StoreRetry.CommitAsync(
                    state.Writer.Store,
                    r,
                    activation,
                    static n => n.IsHeld,
                    onDenied: static e => throw StoreErrors.ToPublic(e)
                ),
            record
        )
            .RunAsync(activation.Runtime, cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        return result is { Succeeded: false } && result.Results[0].First is { } other
            ? Encoding.UTF8.GetString(other.Value.Span)
            : store;
    }
}
