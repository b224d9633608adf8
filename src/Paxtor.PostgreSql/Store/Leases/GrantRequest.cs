using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>The result of a <see cref="StepKind.Grant"/>. The numbers are those of <c>commit.sql</c>.</summary>
internal enum GrantOutcome
{
    Exists = 0,
    Granted = 1,

    /// <summary>Refused during a recovery pause: see <see cref="ObservedLeases.PauseSeconds"/>.</summary>
    Paused = 2,
}

/// <summary>Grants a lease. During a recovery pause it is refused, and may extend the pause to its TTL.</summary>
internal sealed class GrantRequest(EventLoop loop, LeaseId lease, int seconds, bool mayExtendPause) : BatchRequest
{
    /// <summary>The id of a lease that exists only within a transaction.</summary>
    private const long ProbeLease = -1;

    private readonly LoopCompletion<GrantOutcome> done = new(loop);
    private int grantStep;

    public ValueTask<GrantOutcome> Task => done.Task;

    public override bool Writes => true;

    public override long Complete(Batch batch)
    {
        // The first step is the probe if there is one, and otherwise the grant itself.
        bool isPaused = (GrantOutcome)batch.Numbers[FirstStep] == GrantOutcome.Paused;
        done.TrySetResult(isPaused ? GrantOutcome.Paused : (GrantOutcome)batch.Numbers[grantStep]);
        return batch.Numbers[grantStep + 1];
    }

    public override void Fail(StoreException error) => done.TrySetException(error);

    protected override void AddSteps(Batch batch)
    {
        if (mayExtendPause)
            AddGrant(batch);
        else
            AddGrantUnlessPaused(batch);
        batch.Add(StepKind.End);
    }

    private void AddGrant(Batch batch) => grantStep = batch.Add(StepKind.Grant, jump: seconds, arg: lease.Value);

    /// <remarks>
    /// No step tests for a pause, and every refused grant extends it. So a probe without a TTL is granted and revoked
    /// first. If there was nothing to revoke, the probe was refused, and the real grant is skipped.
    /// </remarks>
    private void AddGrantUnlessPaused(Batch batch)
    {
        batch.Add(StepKind.Grant, arg: ProbeLease);
        int revokeProbe = batch.Add(StepKind.Revoke, arg: ProbeLease);
        // SQL numbers the steps from 1.
        int jumpIfProbeWasGranted = batch.Add(StepKind.SameAs, arg: revokeProbe + 1);
        int skipGrant = batch.Add(StepKind.End);
        batch.JumpHere(jumpIfProbeWasGranted);
        AddGrant(batch);
        batch.JumpHere(skipGrant);
    }
}
