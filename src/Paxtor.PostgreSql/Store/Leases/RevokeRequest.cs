using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>The result of a <see cref="StepKind.Revoke"/>. The numbers are those of <c>commit.sql</c>.</summary>
internal enum RevokeOutcome
{
    /// <summary>The lease does not exist, or is not in the expected state.</summary>
    NotFound = 0,
    Revoked = 1,

    /// <summary>The lease is revoked, but has more keys than one request deletes.</summary>
    KeysLeft = 2,
}

/// <summary>Revokes a lease. Given its <see cref="ObservedLease.EncodeState"/>, only if that is unchanged.</summary>
internal sealed class RevokeRequest(EventLoop loop, LeaseId lease, byte[]? expectedState) : BatchRequest
{
    private readonly LoopCompletion<RevokeOutcome> done = new(loop);

    public ValueTask<RevokeOutcome> Task => done.Task;

    public override bool Writes => true;

    public override long Complete(Batch batch)
    {
        done.TrySetResult((RevokeOutcome)batch.Numbers[FirstStep]);
        return batch.Numbers[FirstStep + 1];
    }

    public override void Fail(StoreException error) => done.TrySetException(error);

    protected override void AddSteps(Batch batch)
    {
        batch.RecordUnknownChange();
        batch.Add(StepKind.Revoke, arg: lease.Value, value: expectedState);
        batch.Add(StepKind.End);
    }
}
