namespace Paxtor.Testing.Tests.Runs.Queues;

/// <summary>
/// Callers on all nodes try a lock, with and without short time-outs, cancel, upgrade, and try again at once. A call
/// may be refused only for calls that overlap it and got the lock, or that were cancelled only after it began.
/// </summary>
internal sealed class TryRun(int seed) : QueueRun(seed)
{
    private readonly List<Call> calls = [];

    /// <summary>Orders the starts and ends of calls, several of which can have the same virtual time.</summary>
    private long step;
    private int round;

    protected override void Round(LockKey key)
    {
        calls.Clear();
        LockMode[] modes = Random.Next(3) switch
        {
            0 => [LockMode.Exclusive],
            1 => [LockMode.Semaphore(Random.Next(1, 4))],
            _ => [LockMode.Exclusive, LockMode.Shared, LockMode.Shared, LockMode.Upgradeable],
        };
        SimulatedNode[] nodes = [.. Enumerable.Range(0, Random.Next(2, 8)).Select(_ => AnyNode())];
        // In the last rounds, one node has many callers, whose tries share their answers.
        if (++round > 17)
            nodes = [.. nodes, .. Enumerable.Repeat(nodes[0], 10)];
        Finish([.. nodes.Select(n => n.Run(() => CallAsync(n, key, modes)))]);
        foreach (Call call in calls)
        {
            Counts.Add(call.Outcome.ToString());
            Call[] others = [.. calls.Where(c => c != call && c.Began < call.Ended && call.Began < c.Ended)];
            if (call.Outcome == Outcome.Refused && !IsExcluded(call, others))
                throw new SimulationException(
                    $"A try was refused although no owner excluded it: {call}. "
                        + $"Meanwhile: {string.Join<Call>("; ", others)}."
                );
        }
    }

    private static bool IsExcluded(Call call, Call[] others)
    {
        Call[] owners = [.. others.Where(static c => c.Outcome != Outcome.Refused)];
        if (call.IsUpgrade)
            return owners.Any(static c => c.Mode == LockMode.Shared);
        if (call.Mode == LockMode.Exclusive || call.Mode.Limit > 0)
            return owners.Length >= Math.Max(1, call.Mode.Limit);
        // A writer that waits for an owner keeps out later readers, also if it then times out.
        return owners.Any(c => c.Mode == LockMode.Exclusive || (c.Mode == call.Mode && c.Mode != LockMode.Shared))
            || (owners.Length > 0 && others.Any(static c => c.Mode == LockMode.Exclusive && c.Waits));
    }

    private async Task CallAsync(SimulatedNode node, LockKey key, LockMode[] modes)
    {
        for (int i = 0; i < 6; i++)
        {
            if (Random.Next(3) == 0)
                await node.Delay(UpTo(20));
            LockMode mode = modes[Random.Next(modes.Length)];
            LockKey[] keys = mode != LockMode.Upgradeable && Random.Next(4) == 0 ? [key, $"own {step}"] : [key];
            LockHandle? held = null;
            Call call = await AskAsync(node, new Call(node.Name, mode), async (timeout, cancel) =>
            {
                LockOptions options = LockOptions.ToTry(timeout) with { Mode = mode };
                held = (await node.Locks.LockAllAsync(keys, options, cancel)).Handle;
                return held is not null;
            });
            if (held is null)
                continue;
            Call? upgrade = mode == LockMode.Upgradeable ? await UpgradeAsync(node, held) : null;
            if (Random.Next(2) == 0)
                await node.Delay(UpTo(20));
            await held.DisposeAsync();
            call.Ended = ++step;
            if (upgrade is { Outcome: Outcome.Acquired })
                upgrade.Ended = step;
        }
    }

    private Task<Call> UpgradeAsync(SimulatedNode node, LockHandle held) =>
        AskAsync(node, new Call(node.Name, LockMode.Exclusive) { IsUpgrade = true }, async (timeout, cancel) =>
        {
            await held.UpgradeAsync(timeout, cancel);
            return true;
        });

    private async Task<Call> AskAsync(SimulatedNode node, Call call, Func<TimeSpan, CancellationToken, Task<bool>> ask)
    {
        TimeSpan timeout = Random.Next(2) == 0 ? TimeSpan.Zero : UpTo(Random.Next(2) == 0 ? 1 : 20);
        using CancellationTokenSource cancel = new(Random.Next(8) == 0 ? UpTo(10) : TimeSpan.FromHours(1), node.Clock);
        calls.Add(call);
        call.Waits = timeout != TimeSpan.Zero;
        call.Began = ++step;
        try
        {
            call.Outcome = await ask(timeout, cancel.Token) ? Outcome.Acquired : Outcome.Refused;
        }
        catch (TimeoutException e) when (e.InnerException is null)
        {
            call.Outcome = Outcome.Refused;
        }
        catch (OperationCanceledException)
        {
            call.Outcome = Outcome.Cancelled;
        }

        call.Ended = ++step;
        return call;
    }

    private enum Outcome
    {
        Acquired,
        Refused,
        Cancelled,
    }

    private sealed record Call(string Node, LockMode Mode)
    {
        public bool IsUpgrade { get; init; }

        public bool Waits { get; set; }

        public Outcome Outcome { get; set; }

        public long Began { get; set; }

        /// <summary>The step of its answer or, if it got the lock, of the completion of the release.</summary>
        public long Ended { get; set; }
    }
}
