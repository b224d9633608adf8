using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Grants, renews and revokes leases, as <see cref="ICoordinationStore"/> specifies.</summary>
[OnLoop]
internal sealed partial class LeaseClient(
    EventLoop loop,
    BatchSender batches,
    LeaseRenewer renewer,
    ObservedLeases leases,
    PrimaryConnector connector,
    ILogger log
)
{
    private const int DefaultLeaseSeconds = 20;

    private TimeSpan renewedFor = TimeSpan.MaxValue;
    private bool hadLease;
    private bool isStuck;

    /// <summary>The lease that this node last asked for.</summary>
    public LeaseId OwnLease { get; private set; }

    public async ValueTask<TimeSpan> GrantAsync(LeaseId lease, TimeSpan timeToLive)
    {
        Check(StoreRequestValidator.Validate(lease, timeToLive));
        OwnLease = lease;
        int seconds = (int)Math.Ceiling(timeToLive.TotalSeconds);
        // A restored database may have forgotten how long former owners can keep running. So a refused grant extends
        // the recovery pause to its TTL, if that is plausible: the default, or a former owner's. A new or debugged
        // node's long TTL would only prolong the outage.
        int longestCredible = hadLease ? ObservedLeases.LongestUsualSeconds : DefaultLeaseSeconds;
        GrantRequest request = new(loop, lease, seconds, mayExtendPause: seconds <= longestCredible);
        batches.Add(request);

        GrantOutcome outcome = await request.Task;
        if (outcome == GrantOutcome.Paused)
            throw new NoQuorumException(ServerHealth.PauseMessage(leases.PauseSeconds));
        hadLease = true;
        if (outcome == GrantOutcome.Exists)
            throw new LeaseExistsException(lease);
        connector.ForgetSilence();
        return TimeSpan.FromSeconds(seconds);
    }

    public async ValueTask<TimeSpan> RenewAsync(LeaseId lease)
    {
        Check(StoreRequestValidator.Validate(lease));
        // A node that can renew but not write would hold its locks forever.
        bool wasStuck = isStuck;
        isStuck = batches.WritesHaveFailedFor(renewedFor);
        if (isStuck && !wasStuck)
            LogStuck(log);
        if (isStuck)
            throw new NoQuorumException("This node cannot write to PostgreSQL.");

        int seconds = await renewer.RenewAsync(lease);
        if (seconds <= 0)
            throw new LeaseNotFoundException(lease);
        connector.ForgetSilence();
        renewedFor = TimeSpan.FromSeconds(seconds);
        return renewedFor;
    }

    public async ValueTask RevokeAsync(LeaseId lease)
    {
        Check(StoreRequestValidator.Validate(lease));
        bool isRevoked = await TryRevokeAsync(lease, expectedState: null);
        if (!isRevoked)
            throw new LeaseNotFoundException(lease);
    }

    /// <summary>Revokes a lease, with several requests if it has many keys, and returns whether it did.</summary>
    public async ValueTask<bool> TryRevokeAsync(LeaseId lease, byte[]? expectedState)
    {
        RevokeOutcome outcome = await SendRevokeAsync(lease, expectedState);
        if (outcome == RevokeOutcome.NotFound)
            return false;
        try
        {
            while (outcome == RevokeOutcome.KeysLeft)
                outcome = await SendRevokeAsync(lease, expectedState: null);
        }
        catch (NoQuorumException e)
        {
            throw new OutcomeUnknownException($"The lease has ended, but some of its keys are left. {e.Message}", e);
        }

        return true;
    }

    private ValueTask<RevokeOutcome> SendRevokeAsync(LeaseId lease, byte[]? expectedState)
    {
        RevokeRequest request = new(loop, lease, expectedState);
        batches.Add(request);
        return request.Task;
    }

    private void Check(string? refusal)
    {
        loop.AssertCurrent();
        if (refusal is not null)
            throw new InvalidStoreRequestException(refusal);
    }

    [LoggerMessage(
        EventId = 961,
        Level = LogLevel.Warning,
        Message = "All writes of this node have failed for a session TTL, so it can release nothing. It stops renewing "
            + "its session until one succeeds, so that other nodes can take over."
    )]
    private static partial void LogStuck(ILogger log);
}
