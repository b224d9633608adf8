using System.Runtime.CompilerServices;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Node;

/// <summary>
/// The states and reminders that the cluster stores. Reads them, and changes those that no process has. Thread-safe.
/// </summary>
internal sealed class StoredStates(PaxtorNode node)
{
    private const int PageKeys = 500;

    /// <summary>The number of records whose processes are read in one transaction.</summary>
    private const int PartRecords = 50;

    /// <summary>
    /// How often a change finds a process before it gives up, within about a second. A process that cannot read its
    /// state fails at each start, and has the name for that moment only. Its state is the one to be changed.
    /// </summary>
    private const int MaxClaimed = 6;

    /// <summary>Lists all records that are not empty, in the order of the store's keys, with their processes.</summary>
    /// <param name="skipped">Learns which records cannot be read. Null to log them.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public IAsyncEnumerable<StateInfo> ListAsync(
        IForeignRecords? skipped = null,
        CancellationToken cancellationToken = default
    ) => ListAsync(StateKeys.Names, skipped ?? node.NameService.ForeignRecords, withOwners: true, cancellationToken);

    /// <summary>Lists the records of cluster singletons in the same way.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public IAsyncEnumerable<StateInfo> ListSingletonsAsync(
        IForeignRecords skipped,
        CancellationToken cancellationToken
    ) => ListAsync(StateKeys.Singletons, skipped, withOwners: true, cancellationToken);

    /// <summary>Lists all records in the same way, without their processes.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public IAsyncEnumerable<StateInfo> ExportAsync(IForeignRecords skipped, CancellationToken cancellationToken) =>
        ListAsync(StateKeys.Names, skipped, withOwners: false, cancellationToken);

    private async IAsyncEnumerable<StateInfo> ListAsync(
        StoreKey from,
        IForeignRecords skipped,
        bool withOwners,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        int limit = PageKeys;
        KeyRange? rest = KeyRange.Between(from, KeyRange.Prefix(StateKeys.Singletons).End);
        while (rest is { } range)
        {
            cancellationToken.ThrowIfCancellationRequested();
            (List<StateInfo> states, rest, limit) = await node.OnStoreAsync(store =>
                    ReadPageAsync(store, range, limit, skipped, withOwners)
                )
                .ConfigureAwait(false);
            foreach (StateInfo state in states)
                yield return state;
        }
    }

    /// <summary>Reads one record. Null when there is none, or it is empty.</summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="ForeignValueException">Paxtor did not write the record.</exception>
    public async Task<StateRecord?> FindAsync(StateAddress address)
    {
        TransactionResult read = await node.OnStoreAsync(store =>
                store.CommitAsync(Transaction.Of(Operation.Get(address.Record)))
            )
            .ConfigureAwait(false);
        return read.Results[0].First is { } found && StateRecord.Decode(found) is { IsEmpty: false } record
            ? record
            : null;
    }

    /// <summary>
    /// Reads which classes have their states in an <see cref="IStateStore"/>, each with the name of that store.
    /// </summary>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    public Task<Dictionary<string, string>> GetStoresAsync() =>
        node.OnStoreAsync(static async store =>
        {
            TransactionResult read = await store.CommitAsync(
                Transaction.Of(Operation.Get(KeyRange.Prefix(StateKeys.Stores)))
            );
            return read.Results[0]
                .Items.ToDictionary(
                    static i => Encoding.UTF8.GetString(i.Key.Span[StateKeys.Stores.Length..]),
                    static i => Encoding.UTF8.GetString(i.Value.Span)
                );
        });

    /// <summary>
    /// Changes a record, in one transaction with the conditions that no process has it and that it is still the one
    /// that was read. So no process can start with the old record, and none can overwrite the new one.
    /// </summary>
    /// <param name="address">Whose record it is.</param>
    /// <param name="change">
    /// Makes the next record from the present one; both are null for none. It is called again when the record has
    /// changed meanwhile. If it returns the same object, nothing is written.
    /// </param>
    /// <returns>
    /// The process that has the record, so that nothing was changed. Null when the change is durable.
    /// </returns>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. The call can be repeated without harm.
    /// </exception>
    /// <exception cref="LimitReachedException">The record is too large, or the store is full.</exception>
    /// <exception cref="ForeignValueException">Paxtor did not write the present record.</exception>
    /// <exception cref="AccessDeniedException">The node's credential does not allow it.</exception>
    public Task<Pid?> ChangeAsync(StateAddress address, Func<StateRecord?, StateRecord?> change) =>
        WriteAsync(address, (_, found) =>
        {
            StateRecord? record = found is null ? null : StateRecord.Decode(found);
            StateRecord? next = change(record);
            return new(
                ReferenceEquals(next, record)
                    ? []
                    : StateWriter.Replace(address.Record, address.IsSingleton ? default : address.Key, record, next)
            );
        });

    /// <summary>Deletes a record as <see cref="ChangeAsync"/> would, even if it cannot be read.</summary>
    /// <inheritdoc cref="ChangeAsync" path="/returns"/>
    public Task<Pid?> DeleteAsync(StateAddress address) => WriteAsync(address, async (store, found) =>
        {
            if (found is null)
                return [];
            if (address.IsSingleton)
                return
                [
                    Operation.Delete(found.Key),
                    Operation.Delete(JobKeys.Record(address.Key)),
                    Operation.Delete(JobKeys.Signal(address.Key)),
                ];
            StoreKey? wake = await FindWakeAsync(store, address.Key, found);
            return wake is { } key
                ? [Operation.Delete(found.Key), Operation.Delete(key)]
                : [Operation.Delete(found.Key)];
        });

    /// <summary>Returns the key that wakes a name for the reminders in its record; null for none.</summary>
    [OnLoop]
    private static async ValueTask<StoreKey?> FindWakeAsync(ICoordinationStore store, LockKey name, KeyValue record)
    {
        try
        {
            return StateRecord.Decode(record.Value).WakeAt is { } due ? StateKeys.Wake(due, name) : null;
        }
        catch (WireFormatException)
        {
            // These keys are sorted by a time that the record no longer tells.
            (List<KeyValue> wakes, _) = await store.ScanAsync(StateKeys.WakeTimes, i =>
                StateKeys.ReadWake(i.Key) == name
            );
            return wakes.FirstOrDefault()?.Key;
        }
    }

    private Task<Pid?> WriteAsync(
        StateAddress address,
        [OnLoop] Func<ICoordinationStore, KeyValue?, ValueTask<Operation[]>> plan
    ) =>
        node.OnStoreAsync(async store =>
        {
            try
            {
                return await WriteAsync(store, address, plan);
            }
            catch (InvalidStoreRequestException e) when (e is not PermissionDeniedException)
            {
                throw new LimitReachedException($"The state of {address.Key} is unchanged: {e.Message}");
            }
        });

    [OnLoop]
    private static async ValueTask<Pid?> WriteAsync(
        ICoordinationStore store,
        StateAddress address,
        [OnLoop] Func<ICoordinationStore, KeyValue?, ValueTask<Operation[]>> plan
    )
    {
        StoreKey key = address.Record;
        RetryBackoff backoff = new(store.Loop.Random);
        LoopAutoResetEvent timer = new(store.Loop);
        int claimed = 0;
        NoQuorumException? rejection = null;
        while (true)
        {
            TransactionResult read = await store.CommitAsync(
                Transaction.Of([Operation.Get(key), .. address.ReadOwner])
            );
            if (address.OwnerIn(read.Results.Skip(1)) is { } owner)
            {
                if (++claimed == MaxClaimed)
                    return owner;
                await timer.WaitAsync(backoff.Next());
                continue;
            }

            KeyValue? found = read.Results[0].First;
            Operation[] changes = await plan(store, found);
            if (changes.Length == 0)
                return null;
            if (rejection is not null)
                throw rejection;
            Transaction write = new([.. address.IsFree, Compare.ModIs(key, found?.ModRevision ?? 0)], changes, []);
            try
            {
                if ((await store.CommitAsync(write)).Succeeded)
                    return null;
            }
            catch (OutcomeUnknownException e)
            {
                // The next round reads whether it has committed.
                rejection = StoreObstacle.RejectionIn(store, e);
            }
        }
    }

    [OnLoop]
    private static async ValueTask<(List<StateInfo> States, KeyRange? Next, int Limit)> ReadPageAsync(
        ICoordinationStore store,
        KeyRange range,
        int limit,
        IForeignRecords foreign,
        bool withOwners
    )
    {
        StorePage page = await StorePage.ReadAsync(store, range, limit);
        List<StateInfo> states = [];
        foreach (KeyValue item in page.Items)
        {
            try
            {
                if (StateAddress.Read(item.Key) is not { } address)
                    foreign.PassedOver(item.Key, "it is not the key of a state");
                else if (StateRecord.Decode(item) is { IsEmpty: false } record)
                    states.Add(new StateInfo(address, record, null));
            }
            catch (ForeignValueException e)
            {
                foreign.PassedOver(item.Key, e.InnerException!.Message);
            }
        }

        // One transaction reads the processes of many states.
        for (int from = 0; withOwners && from < states.Count; from += PartRecords)
        {
            int end = Math.Min(from + PartRecords, states.Count);
            TransactionResult owners = await store.CommitAsync(
                Transaction.Of([.. states[from..end].SelectMany(static s => s.Address.ReadOwner)])
            );
            int at = 0;
            for (int i = from; i < end; i++)
            {
                int count = states[i].Address.ReadOwner.Count();
                OperationResult[] read = owners.Results[at..(at + count)];
                at += count;
                try
                {
                    states[i] = states[i] with { Owner = states[i].Address.OwnerIn(read) };
                }
                catch (ForeignValueException e)
                {
                    KeyValue claim = read.Select(static r => r.First).OfType<KeyValue>().First();
                    foreign.PassedOver(claim.Key, e.InnerException!.Message);
                }
            }
        }

        return (states, page.Rest, page.Limit);
    }
}

/// <summary>A record of the cluster.</summary>
/// <param name="Address">Whose record it is.</param>
/// <param name="Record">The record.</param>
/// <param name="Owner">The process that has it; null when none runs.</param>
internal sealed record StateInfo(StateAddress Address, StateRecord Record, Pid? Owner)
{
    /// <summary>The last run of a singleton with a schedule; null for others.</summary>
    /// <exception cref="ForeignValueException">Thrown by the constructor: it cannot be read.</exception>
    public RunRecord? Run { get; } = Record.ReadRun(Address.Record);
}
