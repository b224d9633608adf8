using System.Runtime.CompilerServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>The names of a node that may not have started yet. Calls also wait for the start. Thread-safe.</summary>
internal sealed class NodeNames : INames
{
    private readonly ProcessDeclarations declarations;
    private readonly IProcesses processes;
    private volatile NameService? started;

    public NodeNames(ProcessDeclarations declarations, IProcesses processes)
    {
        this.declarations = declarations;
        this.processes = processes;
        Temporary = new TemporaryRegistry(this);
        Permanent = new PermanentRegistry(this);
    }

    /// <summary>Starts the node, for calls before <see cref="Begin"/>.</summary>
    public Func<CancellationToken, Task>? Start { get; init; }

    /// <summary>Null in the simulator, whose nodes have no host.</summary>
    public WebRequests? Requests { get; set; }

    public TemporaryRegistry Temporary { get; }

    public PermanentRegistry Permanent { get; }

    /// <summary>Serves the calls, because the node has started.</summary>
    public void Begin(NameService service) => started = service;

    public TContract Get<TContract>(LockKey key, CallOptions? options = null)
        where TContract : class => processes.Get<TContract>(Name<TContract>(key), options);

    public IPaxtorTopic<T> GetTopic<T>(LockKey key)
    {
        key.ThrowIfDefault();
        return declarations.Topics.TryGetValue(typeof(T), out DeclaredTopic? topic)
            ? new Topic<T>(this, processes, topic.Name, key)
            : throw new ContractException(
                $"This node declares no topic of {typeof(T)}: call services.AddPaxtorTopic<{typeof(T).Name}>(\"…\")."
            );
    }

    public ProcessRef Name<TContract>(LockKey key)
        where TContract : class => ProcessRef.Via(Temporary, SpecOf<TContract>(key));

    public ProcessRef Name(LockKey key, ProcessSpec spec, NameOptions? options = null) =>
        options?.Restart == NameRestart.Permanent
            ? Permanent.Via(key, spec, options)
            : Temporary.Via(key, spec, options);

    public ProcessRef Name(LockKey key, ProcessSpec spec, NameRestart restart, NameOptions? options = null) =>
        Name(key, spec, (options ?? NameOptions.Default) with { Restart = restart });

    public Task<Pid?> LookupAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => LookupAsync(Name<TContract>(key), cancellationToken);

    public Task<bool> IsAliveAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => IsAliveAsync(Name<TContract>(key), cancellationToken);

    public Task<bool> RemoveAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => RemoveAsync(SpecOf<TContract>(key).Key, cancellationToken);

    public Task<IReadOnlyList<ReminderInfo>> GetRemindersAsync<TContract>(
        LockKey key,
        CancellationToken cancellationToken = default
    )
        where TContract : class => GetRemindersAsync(SpecOf<TContract>(key).Key, cancellationToken);

    public Task<Pid?> LookupAsync(LockKey key, CancellationToken cancellationToken = default) =>
        LookupAsync(key, null, cancellationToken);

    public async Task<Pid?> LookupAsync(ProcessRef process, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(process);
        if (process.Key is NamedProcessSpec spec)
            return await LookupAsync(spec.Key, spec.Restart, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        return
            await service
                .Runtime.Processes.WhereIsAsync(process, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent)
                is { } pid
            && await LivesAsync(service, pid, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            ? pid
            : null;
    }

    public Task<bool> IsAliveAsync(LockKey key, CancellationToken cancellationToken = default) =>
        IsAliveAsync(key, null, cancellationToken);

    public async Task<bool> IsAliveAsync(ProcessRef process, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(process);
        return process.Key is NamedProcessSpec spec
            ? await IsAliveAsync(spec.Key, spec.Restart, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            : await LookupAsync(process, cancellationToken).ConfigureAwait(OwnContext.IsCurrent) is not null;
    }

    /// <summary>Finds the process of a name of one kind, or of either kind for null.</summary>
    public Task<Pid?> LookupAsync(LockKey key, NameRestart? restart, CancellationToken cancellationToken) =>
        FindLivingAsync(
            () => HolderAsync(key, restart, cancellationToken),
            // The claim is removed when the process ends. But the claims of a failed node stay until its session ends.
            async pid =>
                started!.Runtime.Remoting is { } remoting && remoting.IsConnected(pid)
                || await LivesAsync(started, pid, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
        );

    public async Task<bool> IsAliveAsync(LockKey key, NameRestart? restart, CancellationToken cancellationToken) =>
        await FindLivingAsync(
                () => HolderAsync(key, restart, cancellationToken),
                async pid => await LivesAsync(started!, pid, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
            )
            .ConfigureAwait(OwnContext.IsCurrent)
            is not null;

    /// <summary>
    /// Returns the holder of a name if it lives. One that does not may have just handed the name over.
    /// </summary>
    internal static async Task<Pid?> FindLivingAsync(Func<Task<Pid?>> readHolder, Func<Pid, Task<bool>> lives)
    {
        Pid? dead = null;
        while (await readHolder().ConfigureAwait(OwnContext.IsCurrent) is { } holder && holder != dead)
        {
            if (await lives(holder).ConfigureAwait(OwnContext.IsCurrent))
                return holder;
            dead = holder;
        }

        return null;
    }

    /// <summary>Finds the process for which a name is claimed, even if its node has failed.</summary>
    public async Task<Pid?> HolderAsync(LockKey key, NameRestart? restart, CancellationToken cancellationToken)
    {
        key.ThrowIfDefault();
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        return await OnStoreAsync(
                service,
                async () =>
                    await service.Claims.LookUpAsync(key) is { } found && (restart is null || restart == found.Restart)
                        ? found.Claim.Pid
                        : (Pid?)null,
                cancellationToken
            )
            .ConfigureAwait(OwnContext.IsCurrent);
    }

    public async Task<bool> RemoveAsync(LockKey key, CancellationToken cancellationToken = default)
    {
        key.ThrowIfDefault();
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        bool removed = await OnStoreAsync(service, () => service.Claims.RemoveAsync(key), cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
        await OnStoreAsync(
                service,
                async () =>
                {
                    // The node of the process notices the removal and ends the process.
                    RetryBackoff backoff = new(service.Loop.Random);
                    LoopAutoResetEvent timer = new(service.Loop);
                    while (
                        !cancellationToken.IsCancellationRequested && await service.Claims.IsHeldAfterRemovalAsync(key)
                    )
                        await timer.WaitAsync(backoff.Next());
                    return true;
                },
                cancellationToken
            )
            .ConfigureAwait(OwnContext.IsCurrent);
        return removed;
    }

    public async IAsyncEnumerable<NameInfo> ListAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        for (StoreKey? from = NameKeys.All; from is { } first; )
        {
            NameListing.Page page = await OnStoreAsync(
                    service,
                    () => NameListing.ReadAsync(service.Store, first, service.ForeignRecords),
                    cancellationToken
                )
                .ConfigureAwait(OwnContext.IsCurrent);
            foreach (NameInfo name in page.Names)
                yield return name;
            from = page.Next;
        }
    }

    public async Task<StoredKeyPage> ListKeysAsync<TContract>(
        int pageSize = 100,
        string? continuationToken = null,
        CancellationToken cancellationToken = default
    )
        where TContract : class
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(pageSize, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(pageSize, StoredKeyListing.MaxPageSize);
        (string name, NameOptions options) = declarations.FindByContract(typeof(TContract));
        KeyListPosition? after = continuationToken is null or ""
            ? null
            : KeyListPosition.Parse(continuationToken, name);
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        return await new StoredKeyListing(service, name, options.StateStore, pageSize)
            .ReadAsync(after, cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent);
    }

    public async Task<IReadOnlyList<ReminderInfo>> GetRemindersAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    )
    {
        key.ThrowIfDefault();
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        StoreKey record = StateKeys.OfName(key);
        if (record.Length > service.Store.Limits.MaxKeyBytes)
            return [];
        TransactionResult read = await OnStoreAsync(
                service,
                () => service.Store.CommitAsync(Transaction.Of(Operation.Get(record))),
                cancellationToken
            )
            .ConfigureAwait(OwnContext.IsCurrent);
        return read.Results[0].First is { } found ? StateRecord.Decode(found).ListReminders() : [];
    }

    /// <summary>Finds the process of a name, and starts it if none runs.</summary>
    public async ValueTask<Pid> StartAsync(NamedProcessSpec spec, CancellationToken cancellationToken)
    {
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        return await service.StartAsync(spec, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
    }

    /// <summary>
    /// Delivers a message to the process of a name. If it was certainly not handled, repeats that with the process that
    /// has the name then.
    /// </summary>
    public async ValueTask<TResult> DeliverAsync<TState, TResult>(
        NamedProcessSpec spec,
        Func<Pid, TState, ValueTask<TResult>> deliver,
        TState state,
        CancellationToken cancellationToken
    )
    {
        NameService service = await StartedAsync(cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        Pid dead = default;
        NodeUnreachableException? unreachable = null;
        while (true)
        {
            Pid pid =
                dead == default && service.Cache.Find(spec) is { } last
                    ? last
                    : await service
                        .FindAsync(
                            new NameLookup(spec) { NotPid = dead, Unreachable = unreachable },
                            declarations.CallOptions.Timeout,
                            cancellationToken
                        )
                        .ConfigureAwait(OwnContext.IsCurrent);
            try
            {
                return await deliver(pid, state).ConfigureAwait(OwnContext.IsCurrent);
            }
            catch (PaxtorException e) when (e is ProcessNotFoundException or NodeUnreachableException)
            {
                (dead, unreachable) = (pid, e as NodeUnreachableException);
            }

            service.Cache.Drop(spec, dead);
        }
    }

    public ValueTask<NameService> StartedAsync(CancellationToken cancellationToken) =>
        started is { } service
            ? new ValueTask<NameService>(service)
            : new ValueTask<NameService>(StartAsync(cancellationToken));

    private NamedProcessSpec SpecOf<TContract>(LockKey key)
    {
        key.ThrowIfDefault();
        (string name, NameOptions options) = declarations.FindByContract(typeof(TContract));
        return NamedProcessSpec.OfClass(name, key, options);
    }

    private async Task<NameService> StartAsync(CancellationToken cancellationToken)
    {
        await Start!(cancellationToken).ConfigureAwait(false);
        return started!;
    }

    /// <summary>Checks whether a process runs, on a node that responds.</summary>
    private static async ValueTask<bool> LivesAsync(NameService service, Pid pid, CancellationToken cancellationToken)
    {
        try
        {
            return await service
                .Runtime.Processes.IsAliveAsync(pid, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (Exception e) when (e is NodeUnreachableException or TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Runs requests to the store on the loop, and throws their errors as applications see them.</summary>
    internal static async ValueTask<T> OnStoreAsync<T>(
        NameService service,
        [OnLoop] Func<ValueTask<T>> ask,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return await new LoopCall<Func<ValueTask<T>>, T>(service.Loop, static a => a(), ask)
                .RunAsync(service.Runtime, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (StoreException e) when (StoreErrors.HasPublic(e))
        {
            throw StoreErrors.ToPublic(e, "There is no quorum to query virtual actors.");
        }
        catch (InvalidStoreRequestException e)
        {
            throw new LimitReachedException(e.Message);
        }
    }
}
