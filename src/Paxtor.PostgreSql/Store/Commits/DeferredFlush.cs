using Paxtor.Coordination;

namespace Paxtor.PostgreSql;

/// <summary>
/// Makes a batch of releases durable that the server has answered before its flush, and only then completes them. It
/// goes with the node's next requests, so that acquiring and releasing a lock takes one flush.
/// </summary>
/// <remarks>
/// Until then the node must not count the revision as known. A crash may take it back, and a server that lacks a known
/// revision ends all sessions. The server may also give that revision to another batch, so the flush names the first
/// key too, which contains the node's lease.
/// </remarks>
/// <param name="answer">The batch.</param>
/// <param name="releases">Its requests that ran.</param>
/// <param name="complete">Completes them.</param>
internal sealed class DeferredFlush(Batch answer, BatchRequest[] releases, Action<Batch, BatchRequest[]> complete)
    : BatchRequest
{
    /// <summary>How long it waits for other requests. An actor that has held locks exits that much later.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromMilliseconds(10);

    public override bool Writes => true;

    public override long Complete(Batch batch)
    {
        complete(answer, releases);
        ExpectsNoRequest = true;
        return batch.Numbers[FirstStep];
    }

    /// <summary>Whatever the cause, the releases have run and may be lost. Their locks repeat them.</summary>
    public override void Fail(StoreException error)
    {
        foreach (BatchRequest release in releases)
            release.Fail(new OutcomeUnknownException(error.Message));
    }

    protected override void AddSteps(Batch batch)
    {
        batch.FlushedRevision = answer.DeferredRevision!.Value;
        batch.Add(StepKind.End, key: answer.Keys[0]);
    }
}
