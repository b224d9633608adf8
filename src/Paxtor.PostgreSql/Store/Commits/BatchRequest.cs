using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>A request that is sent in a <see cref="Batch"/>.</summary>
internal abstract class BatchRequest : Request
{
    public int FirstStep { get; protected set; }

    /// <summary>
    /// Whether no request follows its answer soon, as when that leaves the caller waiting for a lock.
    /// </summary>
    public bool ExpectsNoRequest { get; protected set; }

    /// <summary>See <see cref="Transaction.Ordered"/>. A batch of only such requests may defer its flush.</summary>
    public virtual LoopCompletion<bool>? Ordered => null;

    /// <summary>Adds its steps, and makes the last one jump to the next request.</summary>
    public void AddTo(Batch batch)
    {
        FirstStep = batch.Count;
        AddSteps(batch);
        batch.JumpHere(batch.Count - 1);
    }

    /// <summary>Completes it with the results of its steps.</summary>
    /// <returns>The revision after it, or 0.</returns>
    public abstract long Complete(Batch batch);

    /// <summary>Adds its steps, of which the last must be an <see cref="StepKind.End"/>.</summary>
    protected abstract void AddSteps(Batch batch);
}
