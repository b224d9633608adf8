namespace Paxtor.Processes;

/// <summary>Takes a <see cref="CycleProbe"/> along the slow calls of this node and others. Thread-safe.</summary>
/// <remarks>
/// It reports no cycle that did not exist: each call is checked before the probe follows it and after the probe has
/// returned, and the probe's reply cannot overtake the call's, since both use one connection. So all were pending at
/// one moment.
/// </remarks>
internal sealed class CycleSearch(ProcessRuntime runtime, AwaitedCalls calls)
{
    /// <returns>The cycle, from its first blocked actor on. Empty if none was found.</returns>
    public async Task<IReadOnlyList<CycleStep>> FollowAsync(AwaitedCall call, CycleProbe probe)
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
                    probe = probe with { TakesLeaving = call.Target.NotPid is { } refused && refused != pid };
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
        runtime.Remoting!.FindCycleAsync(pid, (writer, id) => probe.Write(writer, id, pid.Number, name, call)).AsTask();

    /// <param name="cell">The process that a call waits for.</param>
    /// <param name="isCall">Recognizes the call. Null if the caller waits for the next activation.</param>
    /// <param name="probe">The probe.</param>
    public async Task<IReadOnlyList<CycleStep>> VisitAsync(
        ProcessCell? cell,
        Predicate<ProcessMessage>? isCall,
        CycleProbe probe
    )
    {
        if (cell is null || BlockersOf(cell, isCall, probe) is not var (origins, isBlocked))
            return [];
        CycleStep[] loop = [.. probe.Path.SkipWhile(s => !(isBlocked && s.IsBlocked && s.Pid == cell.Pid))];
        if (loop is not [])
            return probe.Guesses ? loop : [];
        bool isFirst = probe is { Path: [], Guesses: false };
        if ((isFirst && !isBlocked) || probe.Path.Count == CycleProbe.MaxSteps)
            return [];
        CycleStep step = new(NameOf(cell), cell.Pid, cell.ClusterName?.Token ?? 0, isBlocked);
        IReadOnlyList<CycleStep> cycle = await SearchAsync(origins, probe with { Path = [.. probe.Path, step] })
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

    private async Task<IReadOnlyList<CycleStep>> SearchAsync(CallOrigin[] origins, CycleProbe probe)
    {
        if (probe.Node == runtime.Node && calls.Find(probe.Wait) is { } first && origins.Contains(first.Origin))
            return first.IsAwaited ? probe.Path : [];
        AwaitedCall[] next = [.. calls.Of(origins, limit: probe.Budget - 1).Where(Holds)];
        foreach (AwaitedCall call in next.Where(Holds))
        {
            IReadOnlyList<CycleStep> cycle = await FollowAsync(
                    call,
                    probe with
                    {
                        Budget = (probe.Budget - 1) / next.Length,
                    }
                )
                .ConfigureAwait(OwnContext.IsCurrent);
            if (cycle is not [] && Holds(call))
                return cycle;
        }

        return [];

        bool Holds(AwaitedCall call) => probe.Guesses ? call.IsPending : call.IsAwaited;
    }

    /// <summary>Finds the code that a call waits for: its own handler, or those that block it.</summary>
    private static (CallOrigin[] Origins, bool IsBlocked)? BlockersOf(
        ProcessCell cell,
        Predicate<ProcessMessage>? isCall,
        CycleProbe probe
    )
    {
        CallOrigin[] all = [cell.Origin, .. cell.Interleaver?.Blocking(probe.Guesses) ?? []];
        if (isCall is null)
            return cell.Phase == ProcessPhase.Running || (probe.TakesLeaving && cell.IsFinishing) ? null : (all, true);
        if (cell.Interleaver?.Find(isCall) is { } call && cell.Phase != ProcessPhase.Starting)
        {
            if (probe.Admits)
                cell.Interleaver.Admit(call);
            return call.HasBegun ? ([call.Origin], false) : null;
        }

        // A call from another node is recycled before its reply is sent, so it would seem to wait in the mailbox.
        if (cell.Interleaver?.Running is { RunsHandler: false })
            return null;
        // Processes that read each other's streams in the background.
        if (cell.IsIdle && probe.Path.Any(s => s.Pid == cell.Pid))
            return null;
        // Otherwise a stream runs between messages, or a handler blocks its thread.
        return cell.Current is { } current ? (all, !isCall(current))
            : probe.Guesses ? (all, !cell.IsIdle)
            : null;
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
}
