using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Testing.Linearizability;
using Paxtor.Testing.Resources;
using Paxtor.Testing.Tests.Runs.Checks;
using Paxtor.Testing.Tracing;

namespace Paxtor.Testing.Tests.Runs.Workloads;

/// <summary>
/// Clients that ask for locks in every way there is, and while they own one do read-modify-write on the resource that
/// it guards, now and then so slowly that they are too late.
/// </summary>
internal sealed class LockWorkload(RunState run)
{
    private static readonly LockMode[] Modes =
    [
        LockMode.Exclusive,
        LockMode.Exclusive,
        LockMode.Shared,
        LockMode.Shared,
        LockMode.Upgradeable,
        LockMode.Semaphore(2),
        LockMode.Semaphore(2),
        LockMode.Semaphore(3),
    ];

    private readonly Dictionary<SimulatedLoop, int> running = [];
    private readonly NoQuorumTimeout noQuorumCheck = new(run);
    private readonly Dictionary<string, List<Tenure>> histories = new(StringComparer.Ordinal);

    /// <summary>Workers that have not stopped yet and whose node lives.</summary>
    public int Running => running.Where(static r => r.Key.IsAlive).Sum(static r => r.Value);

    /// <summary>Begins a worker on a node; called on its loop.</summary>
    public void Begin(SimulatedNode node)
    {
        SimulatedLoop loop = node.Loop!;
        noQuorumCheck.Observe(node);
        // Every second incarnation reads queues in tiny pages.
        if (node.Starts % 2 == 0)
            node.LockService!.Views.PageKeys = 2;
        running[loop] = running.GetValueOrDefault(loop) + 1;
        run.Follow(RunWorker(node, loop));
    }

    /// <summary>
    /// Checks that no resource lost an update, and that the histories of the locks are those of a lock.
    /// </summary>
    public void Check()
    {
        foreach ((string key, FencedRegister register) in run.Registers)
        {
            run.Counts.Add("fenced writes", register.Writes);
            run.Counts.Add("fenced refusals", register.Refused);
            if (register.Value != register.Writes)
                throw new SimulationException(
                    $"The resource of {key} lost updates: it took {register.Writes} writes and holds {register.Value}."
                );
        }

        foreach ((string key, List<Tenure> tenures) in histories)
        {
            RecordedOperation<LockInput, bool>[] history =
            [
                .. tenures.Select(static t => t.Acquired),
                .. tenures.Select(static t => t.Upgraded).OfType<RecordedOperation<LockInput, bool>>(),
                .. tenures.Select(static t => t.Released),
            ];
            LinearizabilityVerdict verdict = LinearizabilityChecker.Check(new LockModel(), history, stepsMax: 200_000);
            run.Counts.Add($"lock histories {verdict}");
            if (verdict == LinearizabilityVerdict.NotLinearizable)
                throw new SimulationException(
                    $"The history of {key} is not that of a lock:\n{string.Join('\n', history.OrderBy(static o => o.Invoked))}"
                );
        }
    }

    /// <summary>Asks once for a lock, or several, without faults around, and gives it back.</summary>
    public void BeginLast(SimulatedNode node, params LockKey[] keys)
    {
        SimulatedLoop loop = node.Loop!;
        running[loop] = running.GetValueOrDefault(loop) + 1;
        loop.RunNow(() => run.Follow(Once()));

        async Task Once()
        {
            await Ask(node, loop, null, keys, new LockOptions(), TimeSpan.MaxValue).ConfigureAwait(false);
            running[loop]--;
        }
    }

    /// <summary>Set once no entry is left in any queue.</summary>
    public bool QueuesAreEmpty { get; private set; }

    /// <summary>Reads all queues until none has an entry left; on any node.</summary>
    public void BeginLeftOvers(SimulatedNode node)
    {
        node.Loop!.RunNow(() => run.Follow(Look()));

        async Task Look()
        {
            while (!QueuesAreEmpty)
            {
                try
                {
                    int places = 0;
                    for (int i = 0; i < run.Plan.LockKeys; i++)
                        places += (
                            await node.LockService!.GetQueueAsync(RunState.LockKeyOf(i)).ConfigureAwait(false)
                        ).Count;
                    QueuesAreEmpty = places == 0;
                }
                catch (StoreException e) when (e is NoQuorumException or PermissionDeniedException)
                {
                    run.Counts.Add("late refusals");
                }

                await RunState.Pause(node.Loop!, TimeSpan.FromMilliseconds(200)).ConfigureAwait(false);
            }
        }
    }

    private LockOptions Draw(Random random) =>
        new()
        {
            Mode = run.Plan.MixesLocks ? Modes[random.Next(Modes.Length)] : LockMode.Exclusive,
            Block = random.Next(4) != 0,
            NoQuorum = (NoQuorum)random.Next(3),
            Timeout = random.Next(4) == 0 ? TimeSpan.FromMilliseconds(random.Next(5_000)) : null,
        };

    private async Task RunWorker(SimulatedNode node, SimulatedLoop loop)
    {
        Random random = loop.Random;
        LockService locks = node.LockService!;
        LockOwnerState? owner = random.Next(2) == 0 ? new LockOwnerState(locks.NextPid()) : null;
        LockKey key = default;
        while (!run.Finishing)
        {
            await RunState
                .Pause(loop, TimeSpan.FromMilliseconds(random.Next(10) == 0 ? random.Next(2_000) : random.Next(1, 100)))
                .ConfigureAwait(false);
            // Asking again for what was just given back is where late copies hit.
            if (key == default || random.Next(2) == 0)
                key = RunState.LockKeyOf(random.Next(run.Plan.LockKeys));
            TimeSpan cancelAfter =
                random.Next(6) == 0 ? TimeSpan.FromMilliseconds(random.Next(3_000)) : TimeSpan.MaxValue;
            try
            {
                LockOptions options = Draw(random);
                await Ask(node, loop, owner, DrawKeys(random, key, options), options, cancelAfter)
                    .ConfigureAwait(false);
            }
            catch (ObjectDisposedException)
            {
                // The node leaves in good order.
                run.Counts.Add("locks: node left");
                break;
            }

            if (owner is not null && random.Next(10) == 0)
            {
                await locks.CloseOwnerAsync(owner).ConfigureAwait(false);
                owner = new LockOwnerState(locks.NextPid());
            }
        }

        if (owner is not null)
            await locks.CloseOwnerAsync(owner).ConfigureAwait(false);
        running[loop]--;
    }

    /// <summary>Chooses the locks of a request: mostly one, otherwise several in any order.</summary>
    private LockKey[] DrawKeys(Random random, LockKey key, LockOptions options)
    {
        if (!run.Plan.MixesLocks || options.Mode == LockMode.Upgradeable || random.Next(6) != 0)
            return [key];
        LockKey[] keys = [.. Enumerable.Range(0, run.Plan.LockKeys).Select(RunState.LockKeyOf)];
        random.Shuffle(keys);
        return keys[..Math.Min(keys.Length, 1 + random.Next(4))];
    }

    private static LoopLockRequest Request(
        LockService locks,
        LockOwnerState? owner,
        LockKey[] keys,
        LockOptions options
    )
    {
        if (keys.Length == 1)
            return locks.Request(owner, keys[0], options);
        LockKey[] several = LockKeySet.Of(keys);
        LoopLockRequest request = new(locks, owner, owner?.Pid ?? locks.NextPid(), LockKeySet.NameOf(several), options)
        {
            Several = several,
        };
        request.Run();
        return request;
    }

    private async Task Ask(
        SimulatedNode node,
        SimulatedLoop loop,
        LockOwnerState? owner,
        LockKey[] keys,
        LockOptions options,
        TimeSpan cancelAfter
    )
    {
        long asked = run.NextMoment();
        TimeSpan askedAt = run.Simulation.Now;
        int pauses = loop.Pauses;
        LoopLockRequest request = Request(node.LockService!, owner, keys, options);
        if (cancelAfter != TimeSpan.MaxValue)
            loop.CreateTimer(static r => ((LoopLockRequest)r!).Cancel(), request).Arm(cancelAfter);
        LockResult result;
        try
        {
            result = await request.Task.ConfigureAwait(false);
        }
        catch (Exception e)
            when (e
                    is TimeoutException
                        or OperationCanceledException
                        or QuorumUnavailableException
                        or AccessDeniedException
            )
        {
            run.Counts.Add($"locks: {e.GetType().Name}");
            if (e is QuorumUnavailableException)
                noQuorumCheck.Check(node, askedAt, pauses);
            return;
        }
        catch (LockLostException) when (run.Plan.HasOperator)
        {
            run.Counts.Add("locks: waiters removed");
            return;
        }

        run.Counts.Add($"locks: {result.Status}");
        if (result.Status == LockStatus.NoQuorum)
            noQuorumCheck.Check(node, askedAt, pauses);
        if (!result.IsAcquired)
            return;
        var hold = (LockHold)result.Handle;
        run.Note(node, TraceKind.Return, hold.Token, (run.Simulation.Now - askedAt).Ticks, $"owns {hold.Key}");
        await Own(node, loop, owner, keys, hold, asked).ConfigureAwait(false);
    }

    private async Task Own(
        SimulatedNode node,
        SimulatedLoop loop,
        LockOwnerState? owner,
        LockKey[] keys,
        LockHold hold,
        long asked
    )
    {
        Random random = loop.Random;
        string[] names = Array.ConvertAll(keys, static k => k.ToString());
        Tenure? tenure = null;
        foreach (string name in names)
        {
            if (!run.Ledger.Granted(name, node, hold))
                continue;
            tenure ??= new Tenure(asked, run.NextMoment(), hold.Token, hold.Mode);
            HistoryOf(name).Add(tenure);
        }

        if (hold.Mode == LockMode.Upgradeable && hold.IsHeld && random.Next(3) != 0)
            await Upgrade(loop, names[0], hold, tenure).ConfigureAwait(false);
        if (hold.Mode == LockMode.Exclusive)
            await Update(loop, names, hold).ConfigureAwait(false);
        else
            await RunState.Pause(loop, TimeSpan.FromMilliseconds(random.Next(1, 100))).ConfigureAwait(false);

        if (owner is not null && random.Next(3) == 0 && hold.IsHeld && !run.Finishing)
            await Ask(node, loop, owner, keys, new LockOptions { Mode = hold.Mode }, TimeSpan.MaxValue)
                .ConfigureAwait(false);
        if (random.Next(15) == 0 && !run.Finishing)
            await RunState
                .Pause(loop, TimeSpan.FromMilliseconds(random.Next(random.Next(4) == 0 ? 15_000 : 3_000)))
                .ConfigureAwait(false);
        run.Counts.Add(hold.IsHeld ? "locks: released" : "locks: lost");
        if (hold.IsHeld && run.Plan.ClocksKeepBound && tenure is not null)
            tenure.SurelyHeldUntil = run.NextMoment();
        foreach (string name in names)
        {
            run.Ledger.CheckOwners(name, hold);
            run.Ledger.Ended(name, hold);
        }

        await hold.ReleaseAsync().ConfigureAwait(false);
    }

    /// <summary>Reads numbers from the resources, and writes them back plus one.</summary>
    private async ValueTask Update(SimulatedLoop loop, string[] names, LockHold hold)
    {
        Random random = loop.Random;
        for (int i = random.Next(3); i >= 0; i--)
        {
            string name = names[i % names.Length];
            run.Ledger.CheckOwners(name, hold);
            if (!run.Registers[name].TryRead(hold.Token, out long value))
                break;
            await RunState.Pause(loop, TimeSpan.FromMilliseconds(random.Next(1, 60))).ConfigureAwait(false);
            run.Ledger.CheckOwners(name, hold);
            await Write(loop, run.Registers[name], hold.Token, value + 1).ConfigureAwait(false);
        }
    }

    /// <summary>Tries to make a lock exclusive.</summary>
    private async ValueTask Upgrade(SimulatedLoop loop, string name, LockHold hold, Tenure? tenure)
    {
        long asked = run.NextMoment();
        Task upgrade = hold.UpgradeAsync(
            loop.Random.Next(3) == 0 ? TimeSpan.FromMilliseconds(loop.Random.Next(1_000)) : null
        );
        // An await would go on outside the simulation.
        while (!upgrade.IsCompleted)
            await RunState.Pause(loop, TimeSpan.FromMilliseconds(10)).ConfigureAwait(false);
        run.Counts.Add($"upgrades: {upgrade.Exception?.InnerException?.GetType().Name ?? "done"}");
        if (
            upgrade.Exception?.InnerException
            is { } error
                and not (TimeoutException or LockLostException or AccessDeniedException)
        )
            throw error;
        if (!upgrade.IsCompletedSuccessfully)
            return;
        run.Ledger.Upgraded(name, hold);
        if (tenure is null)
            return;
        long got = run.NextMoment();
        tenure.Upgraded = new(0, asked, got, new LockInput(LockAction.Upgrade, hold.Token), true);
        if (hold.IsHeld && run.Plan.ClocksKeepBound)
            tenure.SurelyHeldUntil = got;
    }

    /// <summary>
    /// Writes to the resource over a way that may be slow: the write may come when another owns the lock.
    /// </summary>
    private ValueTask<bool> Write(SimulatedLoop loop, FencedRegister register, long token, long value)
    {
        Random random = loop.Random;
        var written = new LoopCompletion<bool>(loop);
        TimeSpan way = TimeSpan.FromMilliseconds(
            random.Next(40) == 0 && !run.Finishing ? random.Next(20_000) : random.Next(1, 20)
        );
        run.Simulation.After(way, () =>
        {
            bool done = register.TryWrite(token, value);
            run.Simulation.Trace.Add(
                run.Simulation.NowTicks,
                TraceKind.Resource,
                loop.Index,
                token,
                value,
                done ? "written" : "refused"
            );
            loop.Post(static w => w.Completion.TrySetResult(w.Done), (Completion: written, Done: done));
        });
        return written.Task;
    }

    private List<Tenure> HistoryOf(string key)
    {
        if (!histories.TryGetValue(key, out List<Tenure>? history))
            histories.Add(key, history = []);
        return history;
    }

    /// <summary>One ownership, from the call that led to it.</summary>
    private sealed class Tenure(long asked, long got, long token, LockMode mode)
    {
        /// <summary>From when on it may have been given back or lost.</summary>
        public long SurelyHeldUntil { get; set; } = got;

        public RecordedOperation<LockInput, bool> Acquired { get; } =
            new(0, asked, got, new LockInput(LockAction.Acquire, token, mode), true);

        public RecordedOperation<LockInput, bool>? Upgraded { get; set; }

        public RecordedOperation<LockInput, bool> Released =>
            new(0, SurelyHeldUntil, long.MaxValue, new LockInput(LockAction.Release, token), true);
    }
}
