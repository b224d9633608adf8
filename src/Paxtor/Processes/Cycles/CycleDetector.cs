using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Checks the calls that <see cref="CallTimeoutSweeper"/> finds slow for cycles. Thread-safe.
/// </summary>
/// <remarks>
/// A cycle of pending calls is only a guess, because a method need not await its calls. So it is named in the log and
/// when a call times out, but changes no outcome. Only a cycle that <see cref="Awaiters"/> proves fails at once.
/// </remarks>
internal sealed class CycleDetector(ProcessRuntime runtime) : IThreadPoolWorkItem
{
    /// <summary>The most probes under way, so that an overload does not multiply the node's requests.</summary>
    private const int MaxProbes = 16;

    private readonly Lock gate = new();
    private readonly AwaitedCalls calls = new();

    /// <summary>The calls of processes come first, since only they can be part of a cycle.</summary>
    private readonly PriorityQueue<AwaitedCall, (bool IsOutside, long Order)> due = new();
    private readonly Dictionary<AwaitedCall, SlowCall> queued = [];
    private long order;
    private int probes;
    private long broken;

    /// <summary>The number of calls that have failed with a <see cref="CallCycleException"/>.</summary>
    public long Broken => Volatile.Read(ref broken);

    private CycleSearch Search => field ??= new(runtime, calls);

    /// <summary>Called after each sweep, with the calls that are due for a check.</summary>
    public void OnSwept(List<SlowCall>? slow)
    {
        calls.RemoveEnded();
        if (slow is null)
            return;
        // All are added first, since each probe needs the others.
        List<(AwaitedCall? Call, SlowCall Seen)> added = slow.ConvertAll(s => (Add(s), s));
        lock (gate)
        {
            foreach ((AwaitedCall? call, SlowCall seen) in added)
            {
                if (call is null)
                    continue;
                if (!queued.TryGetValue(call, out SlowCall earlier))
                    due.Enqueue(call, (call.Origin is null, order++));
                queued[call] = seen with { IsLate = seen.IsLate || earlier.IsLate };
            }

            for (int more = Math.Min(due.Count, MaxProbes - probes); more > 0; more--)
            {
                probes++;
                runtime.Scheduler.Queue(this);
            }
        }
    }

    /// <summary>Returns the cycle for which a call that times out has probably waited, or null.</summary>
    public CallCycleException? Explain(PendingReply reply, long word)
    {
        if (calls.Find(reply) is not { Cycle: { } cycle } call || call.Word != word)
            return null;
        LogGuess(call);
        return CallErrors.GuessedCycle(cycle);
    }

    public void Execute() => _ = ProbeDueAsync();

    /// <summary>Serves the probe of another node. On the loop.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public void Serve(ReplyAddress address, ReadOnlySpan<byte> message)
    {
        CycleProbe probe = CycleProbe.Read(message, out long number, out string name, out RequestId? id);
        ProcessCell? cell = number != 0 ? runtime.Find(number) : runtime.Find(name);
        ReplyAddress? call = id is { } known ? address with { Id = known } : null;
        cell ??= (address.Link.Incoming.Find(id ?? default) as IncomingStart)?.Cell;
        runtime.Scheduler.Queue(p => _ = GuardAsync(() => ServeAsync(address, cell, call, p)), probe);
    }

    private AwaitedCall? Add(SlowCall slow)
    {
        try
        {
            return calls.Add(slow);
        }
#pragma warning disable CA1031 // It is logged. The sweeper must go on, so that the call times out.
        catch (Exception e)
#pragma warning restore CA1031
        {
            ProcessLogMessages.ProbeFailed(runtime.Log, e);
            return null;
        }
    }

    private async Task ServeAsync(ReplyAddress address, ProcessCell? cell, ReplyAddress? call, CycleProbe probe)
    {
        IReadOnlyList<CycleStep> cycle = await Search
            .VisitAsync(cell, call is null ? null : m => m is IIncomingCall incoming && incoming.Address == call, probe)
            .ConfigureAwait(OwnContext.IsCurrent);
        // Its caller is about to fail the call, so it must not run when the actor is free again.
        if (cycle is not [] && probe is { Path: [], Guesses: false } && call is { } refused)
            cell!.Refuse(refused, Describe(cycle));
        ProtoWriter writer = new(256);
        CycleProbe.WritePath(writer, cycle);
        address.Payload(writer.Written);
    }

    private async Task ProbeDueAsync()
    {
        while (TakeDue() is var (call, seen))
            await GuardAsync(() => ProbeAsync(call, seen)).ConfigureAwait(OwnContext.IsCurrent);
    }

    private async Task ProbeAsync(AwaitedCall call, SlowCall seen)
    {
        CycleProbe probe = new(runtime.Node, call.Number, [], CycleProbe.MaxBudget, Insists: seen.Sweeps > 2);
        if (
            call.IsAwaited
            && await Search.FollowAsync(call, probe).ConfigureAwait(OwnContext.IsCurrent) is [_, ..] proven
            && call.IsAwaited
        )
            Break(call, proven);
        probe = probe with { Wait = 0, Guesses = true, Admits = call.Origin is { DelaysExit: true } };
        if (!(seen.IsLate || probe.Admits) || !call.IsPending)
            return;
        if (await Search.FollowAsync(call, probe).ConfigureAwait(OwnContext.IsCurrent) is not [_, ..] guessed)
            return;
        call.Cycle = Describe(guessed);
        // It may never time out.
        if (seen.Sweeps * CallTimeoutSweeper.Interval >= CallOptions.Default.Timeout / 2)
            LogGuess(call);
    }

    private void LogGuess(AwaitedCall call)
    {
        if (call is { IsLogged: false, Origin: not null })
            ProcessLogMessages.CycleGuessed(runtime.Log, call.Cycle!);
        call.IsLogged = true;
    }

    private (AwaitedCall Call, SlowCall Seen)? TakeDue()
    {
        lock (gate)
        {
            if (due.TryDequeue(out AwaitedCall? next, out _) && queued.Remove(next, out SlowCall seen))
                return (next, seen);
            probes--;
            return null;
        }
    }

    private static string Describe(IReadOnlyList<CycleStep> cycle) =>
        string.Join(" → ", cycle.Append(cycle[0]).Select(static s => s.Name));

    private void Break(AwaitedCall call, IReadOnlyList<CycleStep> cycle)
    {
        string path = Describe(cycle);
        if (!call.Reply.TryBreak(call.Word, CallErrors.Cycle(call.Target.Method, path)))
            return;
        Interlocked.Increment(ref broken);
        ProcessLogMessages.CycleBroken(runtime.Log, path);
    }

    private async Task GuardAsync(Func<Task> run)
    {
        try
        {
            await run().ConfigureAwait(OwnContext.IsCurrent);
        }
#pragma warning disable CA1031 // It is logged. A search changes nothing, so the call is left to its timeout.
        catch (Exception e)
#pragma warning restore CA1031
        {
            ProcessLogMessages.ProbeFailed(runtime.Log, e);
        }
    }
}
