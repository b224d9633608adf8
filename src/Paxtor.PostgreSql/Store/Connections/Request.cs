using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>A request that waits for a connection, or for its answer. On the loop.</summary>
internal abstract class Request
{
    /// <summary>The timestamp at which it fails.</summary>
    public long Deadline { get; set; }

    /// <summary>Whether its outcome is unknown if it is sent and not answered.</summary>
    public abstract bool Writes { get; }

    public abstract void Fail(StoreException error);
}

/// <summary>A request that is sent in a <see cref="Batch"/>.</summary>
internal abstract class BatchRequest : Request
{
    /// <summary>Its first step.</summary>
    public int First { get; set; }

    /// <summary>Whether its answer leaves the caller waiting for a lock, so that no request follows soon.</summary>
    public bool IsQueued { get; protected set; }

    /// <summary>Adds its steps. The last one is an end, which the caller makes jump to the next request.</summary>
    public abstract void AddTo(Batch batch);

    /// <summary>Completes it with the results of its steps.</summary>
    /// <returns>The revision after it, or 0.</returns>
    public abstract long Complete(Batch batch);
}

/// <summary>Grants or revokes a lease. Its result is the number of the step.</summary>
/// <param name="loop">The loop.</param>
/// <param name="lease">The lease.</param>
/// <param name="seconds">The TTL to grant; 0 to revoke.</param>
/// <param name="unless">Revoke only a lease whose renewal and TTL are still these bytes.</param>
internal sealed class LeaseRequest(EventLoop loop, LeaseId lease, int seconds, byte[]? unless = null) : BatchRequest
{
    /// <summary>The id of a lease that exists only within a transaction.</summary>
    private const long Probe = -1;

    private readonly LoopCompletion<long> done = new(loop);
    private int step;

    /// <summary>Whether a grant that a pause refuses must leave its length alone.</summary>
    public bool SparesPause { get; init; }

    public ValueTask<long> Task => done.Task;

    public override bool Writes => true;

    public override void AddTo(Batch batch)
    {
        if (seconds == 0)
            batch.Changes(null, isAwaited: true);
        int refused = 0;
        if (SparesPause)
        {
            // A refused grant raises the pause to its TTL, so one without a TTL goes first.
            batch.Add(StepKind.Grant, arg: Probe);
            int isPaused = batch.Add(StepKind.SameAs, arg: batch.Add(StepKind.Revoke, arg: Probe) + 1);
            refused = batch.Add(StepKind.End);
            batch.JumpHere(isPaused);
        }

        step = batch.Add(
            seconds > 0 ? StepKind.Grant : StepKind.Revoke,
            jump: seconds,
            arg: lease.Value,
            value: unless
        );
        if (SparesPause)
            batch.JumpHere(refused);
        batch.Add(StepKind.End);
    }

    public override long Complete(Batch batch)
    {
        done.TrySetResult(batch.Numbers[First] == 2 ? 2 : batch.Numbers[step]);
        return batch.Numbers[step + 1];
    }

    public override void Fail(StoreException error) => done.TrySetException(error);
}
