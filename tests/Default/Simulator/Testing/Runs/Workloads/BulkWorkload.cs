using Paxtor.Coordination;

namespace Paxtor.Testing.Tests.Runs.Workloads;

/// <summary>
/// A client that puts many keys under a lease and has them all end at once: by the end of the lease, its revocation or
/// one delete. Where keys take time (<see cref="RunPlan.TimePerKey"/>), such a step keeps each voter busy for long.
/// </summary>
internal sealed class BulkWorkload(RunState run)
{
    /// <summary>The node whose client does it.</summary>
    public const string NodeName = "c1@sim";

    /// <summary>How long one step keeps a voter busy at most.</summary>
    private static readonly TimeSpan StepMax = TimeSpan.FromSeconds(2);

    private static readonly StoreKey Prefix = StoreKey.FromText("bulk/");

    private readonly Dictionary<SimulatedLoop, int> running = [];
    private long leases;

    /// <summary>Clients that have not stopped yet and whose node lives.</summary>
    public int Running => running.Where(static r => r.Key.IsAlive).Sum(static r => r.Value);

    /// <summary>Begins the client; called on its node's loop.</summary>
    public void Begin(SimulatedNode node)
    {
        running[node.Loop!] = running.GetValueOrDefault(node.Loop!) + 1;
        run.Follow(RunClient(node, node.Loop!));
    }

    private async Task RunClient(SimulatedNode node, SimulatedLoop loop)
    {
        while (!run.Finishing)
        {
            await RunState.Pause(loop, TimeSpan.FromMilliseconds(loop.Random.Next(100, 4_000))).ConfigureAwait(false);
            try
            {
                await FillAndEnd(node, loop).ConfigureAwait(false);
            }
            catch (StoreException e) when (RunState.IsOutage(e) || e is LeaseNotFoundException)
            {
                // What it wrote ends with its lease.
                run.Counts.Add("bulks broken off");
            }
        }

        running[loop]--;
    }

    private async Task FillAndEnd(SimulatedNode node, SimulatedLoop loop)
    {
        ICoordinationStore store = node.Store!;
        var lease = new LeaseId(++leases);
        await store.GrantLeaseAsync(lease, TimeSpan.FromSeconds(loop.Random.Next(2, 6))).ConfigureAwait(false);
        int left = loop.Random.Next(1, (int)Math.Min(2_000, StepMax / run.Plan.TimePerKey));
        StoreKey mine = Prefix.Append($"{lease.Value}/");
        while (left > 0)
        {
            int first = left;
            left = Math.Max(0, left - store.Limits.MaxOperations);
            Operation[] puts =
            [
                .. Enumerable.Range(left, first - left).Select(i => Operation.Put(mine.Append($"{i}"), default, lease)),
            ];
            await store.CommitAsync(Transaction.Of(puts)).ConfigureAwait(false);
        }

        run.Counts.Add("bulks");
        switch (loop.Random.Next(3))
        {
            case 0:
                await store.RevokeLeaseAsync(lease).ConfigureAwait(false);
                break;
            case 1:
                await store.CommitAsync(Transaction.Of(Operation.Delete(KeyRange.Prefix(mine)))).ConfigureAwait(false);
                break;
            default:
                break; // its time runs out
        }
    }
}
