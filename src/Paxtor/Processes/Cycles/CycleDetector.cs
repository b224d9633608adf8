using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// Fails calls that would deadlock. It looks only at calls that <see cref="CallTimeoutSweeper"/> finds slow, so others
/// cost nothing. Thread-safe.
/// </summary>
/// <remarks>
/// A probe starts at a call that waits for its turn, and follows the calls that the blocking handlers await. It reports
/// no cycle that did not exist: each call is checked before the probe follows it and after the probe has returned, and
/// the probe's reply cannot overtake the call's, since both use one connection. So all were pending at one moment.
/// </remarks>
internal sealed class CycleDetector(ProcessRuntime runtime) : IThreadPoolWorkItem
{
    /// <summary>The most probes under way, so that an overload does not multiply the node's requests.</summary>
    private const int MaxProbes = 16;

    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(1);

    private readonly Lock gate = new();
    private readonly AwaitedCalls calls = new();
    private readonly Queue<(long Number, bool Insists)> due = new();
    private readonly HashSet<long> queued = [];
    private int probes;
    private long broken;

    /// <summary>The number of calls that have failed with a <see cref="CallCycleException"/>.</summary>
    public long Broken => Volatile.Read(ref broken);

    /// <summary>Called after each sweep, with the calls that are due for a check.</summary>
    public void OnSwept(List<SlowCall>? slow)
    {
        calls.RemoveEnded();
        if (slow is null)
            return;
        // All are added first, since each probe needs the others.
        List<(AwaitedCall? Call, bool Insists)> added = slow.ConvertAll(s => (Add(s), s.Sweeps > 2));
        lock (gate)
        {
            foreach ((AwaitedCall? call, bool insists) in added)
            {
                if (call is not null && queued.Add(call.Number))
                    due.Enqueue((call.Number, insists));
            }

            for (int more = Math.Min(due.Count, MaxProbes - probes); more > 0; more--)
            {
                probes++;
                runtime.Scheduler.Queue(this);
            }
        }
    }

    public void Execute() => _ = ProbeDueAsync();

    /// <summary>Serves the probe of another node. On the loop.</summary>
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public void Serve(ReplyAddress address, ReadOnlySpan<byte> message)
    {
        CycleProbe probe = CycleProbe.Read(message, out long number, out string name, out RequestId? id);
        ProcessCell? cell = number != 0 ? runtime.Find(number) : runtime.Find(name);
        ReplyAddress? call = id is { } known ? address with { Id = known } : null;
        runtime.Scheduler.Queue(new Served(this, () => ServeAsync(address, cell, call, probe)));
    }

    private AwaitedCall? Add(SlowCall slow)
    {
        try
        {
            return calls.Add(slow.Reply, slow.Word);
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
        IReadOnlyList<CycleStep> cycle = await VisitAsync(
                cell,
                call is null ? null : m => m is IIncomingCall incoming && incoming.Address == call,
                probe
            )
            .ConfigureAwait(OwnContext.IsCurrent);
        // Its caller is about to fail the call, so it must not run when the actor is free again.
        if (cycle is not [] && probe.Path is [] && call is { } refused)
            cell!.Refuse(refused, Describe(cycle));
        ProtoWriter writer = new(256);
        CycleProbe.WritePath(writer, cycle);
        address.Payload(writer.Written);
    }

    private async Task ProbeDueAsync()
    {
        while (TakeDue() is var (number, insists))
            await GuardAsync(() => ProbeAsync(number, insists)).ConfigureAwait(OwnContext.IsCurrent);
    }

    private async Task ProbeAsync(long number, bool insists)
    {
        if (calls.Find(number) is not { IsAwaited: true } call)
            return;
        CycleProbe probe = new(runtime.Node, number, [], CycleProbe.MaxBudget, insists);
        IReadOnlyList<CycleStep> cycle = await FollowAsync(call, probe).ConfigureAwait(OwnContext.IsCurrent);
        if (cycle is not [] && call.IsAwaited)
            Break(call, cycle);
    }

    private (long Number, bool Insists)? TakeDue()
    {
        lock (gate)
        {
            if (due.TryDequeue(out (long Number, bool Insists) next) && queued.Remove(next.Number))
                return next;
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

    /// <returns>The cycle, from the actor of the probe's first call on. Empty if none was found.</returns>
    private async Task<IReadOnlyList<CycleStep>> FollowAsync(AwaitedCall call, CycleProbe probe)
    {
        try
        {
            switch (call.Target)
            {
                case { Cell: { } cell }:
                    return await VisitAsync(cell, m => m == call.Reply, probe).ConfigureAwait(OwnContext.IsCurrent);
                case { Remote: { } remote, Id: var id }:
                    return await AskAsync(remote.PidOrNode, remote.Name, id, probe)
                        .ConfigureAwait(OwnContext.IsCurrent);
                default:
                    if (
                        await runtime
                            .ClusterNames!.HolderAsync(call.Target.Key!.Value)
                            .ConfigureAwait(OwnContext.IsCurrent)
                        is not { } pid
                    )
                        return [];
                    return await (
                        runtime.IsOfThisNode(pid)
                            ? VisitAsync(runtime.Find(pid), null, probe)
                            : AskAsync(pid, null, null, probe)
                    ).ConfigureAwait(OwnContext.IsCurrent);
            }
        }
        catch (Exception e)
            when (e is PaxtorException or TimeoutException or ObjectDisposedException or OperationCanceledException)
        {
            ProcessLogMessages.ProbeFailed(runtime.Log, e);
            return [];
        }
    }

    private Task<IReadOnlyList<CycleStep>> AskAsync(Pid pid, string? name, RequestId? call, CycleProbe probe) =>
        runtime
            .Remoting!.FindCycleAsync(
                pid,
                (writer, id) => probe.Write(writer, id, pid.Number, name, call),
                ProbeTimeout
            )
            .AsTask();

    /// <param name="cell">The process that a call waits for.</param>
    /// <param name="isCall">Recognizes the call. Null if the caller waits for the next activation.</param>
    /// <param name="probe">The probe.</param>
    private async Task<IReadOnlyList<CycleStep>> VisitAsync(
        ProcessCell? cell,
        Predicate<ProcessMessage>? isCall,
        CycleProbe probe
    )
    {
        if (
            cell is null
            || probe.Path.Count == CycleProbe.MaxSteps
            || HandlerFor(cell, isCall) is not var (handler, isBlocked)
        )
            return [];
        bool isFirst = probe.Path is [];
        if (isFirst ? !isBlocked : isBlocked && probe.Path.Any(s => s.IsBlocked && s.Pid == cell.Pid))
            return [];
        CycleStep step = new(NameOf(cell), cell.Pid, cell.ClusterName?.Public.Token ?? 0, isBlocked);
        IReadOnlyList<CycleStep> cycle = await SearchAsync(handler, probe with { Path = [.. probe.Path, step] })
            .ConfigureAwait(OwnContext.IsCurrent);
        // Each blocked call of a cycle has a probe, and one failure is enough. Into the oldest activation goes the call
        // back, not the call that began the chain.
        return
            !isFirst
            || probe.Insists
            || cycle
                .Where(static s => s.IsBlocked)
                .OrderBy(static s => s.Token)
                .ThenBy(static s => s.Pid.ToString(), StringComparer.Ordinal)
                .FirstOrDefault()
                ?.Pid == step.Pid
            ? cycle
            : [];
    }

    private async Task<IReadOnlyList<CycleStep>> SearchAsync(object handler, CycleProbe probe)
    {
        object[] handlers = [handler, .. (handler as ProcessCell)?.Interleaver?.Outliving() ?? []];
        if (probe.Node == runtime.Node && calls.Find(probe.Wait) is { } first && handlers.Contains(first.Handler))
            return first.IsAwaited ? probe.Path : [];
        AwaitedCall[] next = [.. handlers.SelectMany(h => calls.Of(h, limit: probe.Budget - 1))];
        foreach (AwaitedCall call in next.Where(static c => c.IsAwaited))
        {
            IReadOnlyList<CycleStep> cycle = await FollowAsync(
                    call,
                    probe with
                    {
                        Budget = (probe.Budget - 1) / next.Length,
                    }
                )
                .ConfigureAwait(OwnContext.IsCurrent);
            if (cycle is not [] && call.IsAwaited)
                return cycle;
        }

        return [];
    }

    /// <summary>Finds the handler that a call waits for: its own, or the one that blocks it.</summary>
    private static (object Handler, bool IsBlocked)? HandlerFor(ProcessCell cell, Predicate<ProcessMessage>? isCall)
    {
        if (isCall is null)
            return cell.Phase == ProcessPhase.Running ? null : (cell, true);
        if (cell.Interleaver?.Find(isCall) is { } call && cell.Phase != ProcessPhase.Starting)
            return call.HasBegun ? (call, false) : null;
        return cell.Current is { } current ? (cell, !isCall(current)) : null;
    }

    private static string NameOf(ProcessCell cell)
    {
        string own = $"{cell.Pid}";
        if (cell.ClusterName is { } held)
        {
            LockKey key = NamedProcessSpec.OwnKey(cell.Kind.Name, held.Key);
            own = KeyText.LeadingText(key.Encoded) is { Length: > 0 } text && key == text ? text : $"{key}";
        }

        string name = $"{cell.Kind.Name} {own}";
        return name.Length <= CycleProbe.MaxNameChars ? name : name[..CycleProbe.MaxNameChars] + "…";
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

    private sealed class Served(CycleDetector detector, Func<Task> run) : IThreadPoolWorkItem
    {
        public void Execute() => _ = detector.GuardAsync(run);
    }
}
