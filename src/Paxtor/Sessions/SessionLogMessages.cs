using Microsoft.Extensions.Logging;
using Paxtor.Coordination;

namespace Paxtor.Sessions;

internal static partial class SessionLogMessages
{
    [LoggerMessage(100, LogLevel.Information, "Session {Lease} established with a TTL of {TimeToLive}.")]
    public static partial void Established(ILogger log, LeaseId lease, TimeSpan timeToLive);

    [LoggerMessage(
        EventId = 101,
        Message = "Session {Lease} ended ({Loss}). Its lock owners and virtual actors are notified."
    )]
    public static partial void Lost(ILogger log, LogLevel level, LeaseId lease, SessionLoss loss);

    [LoggerMessage(
        102,
        LogLevel.Warning,
        "Session {Lease} could not be revoked. Other nodes can take over its locks and virtual actors once its lease "
            + "expires."
    )]
    public static partial void NotRevoked(ILogger log, LeaseId lease);

    [LoggerMessage(
        115,
        LogLevel.Warning,
        "{Resource} is still in use, so session {Lease} is not revoked, and a successor waits until this process exits "
            + "or the session expires. Only with OnLost.FailFast does that expiry terminate the process. Dispose the "
            + "handle, or let the job or handler return, before the node stops."
    )]
    public static partial void NotReleased(ILogger log, SessionResource resource, LeaseId lease);

    [LoggerMessage(
        106,
        LogLevel.Error,
        "The store denied this node a session, so it cannot acquire locks or run virtual actors: {Reason}"
    )]
    public static partial void Refused(ILogger log, string reason);

    [LoggerMessage(985, LogLevel.Error, "{Reason}")]
    public static partial void OtherProtocol(ILogger log, string reason);

    [LoggerMessage(105, LogLevel.Critical, "{Reason}")]
    public static partial void NoTokenBase(ILogger log, string reason);

    [LoggerMessage(
        EventId = 116,
        Level = LogLevel.Warning,
        Message = "This node may not write the token base of a new store, so fencing tokens may be lower than those of "
            + "an earlier store. If a resource rejects them, run 'paxtor tokens raise'. {Reason}"
    )]
    public static partial void NoFirstTokenBase(ILogger log, string reason);

    [LoggerMessage(103, LogLevel.Error, "A callback on the Lost token of the lock {Key} threw an exception.")]
    public static partial void CallbackFailed(ILogger log, Exception exception, LockKey key);

    [LoggerMessage(
        107,
        LogLevel.Warning,
        "The process of {Node} has exited. Its session {Lease} is revoked, so other nodes can take over its locks and "
            + "virtual actors now."
    )]
    public static partial void Crashed(ILogger log, string node, LeaseId lease);

    [LoggerMessage(
        108,
        LogLevel.Warning,
        "The process of {Node} has exited shortly after another one. Failover of its locks and virtual actors is "
            + "delayed by {Pause}, because something it owned may have crashed both."
    )]
    public static partial void CrashesFollow(ILogger log, string node, TimeSpan pause);

    [LoggerMessage(
        109,
        LogLevel.Warning,
        "The process of {Node} has exited. Failover of its locks and virtual actors waits until its session expires: "
            + "{Reason}"
    )]
    public static partial void CrashRefused(ILogger log, string node, string reason);

    [LoggerMessage(110, LogLevel.Error, "{Node} reported the end of session {Lease}, which belongs to another node.")]
    public static partial void NotItsLease(ILogger log, string node, LeaseId lease);

    [LoggerMessage(
        111,
        LogLevel.Debug,
        "If this process crashes, {Receivers} other nodes will revoke session {Lease} immediately."
    )]
    public static partial void Witnessed(ILogger log, LeaseId lease, int receivers);

    [LoggerMessage(112, LogLevel.Debug, "{Reason}")]
    public static partial void NoReceiver(ILogger log, string reason);

    [LoggerMessage(
        113,
        LogLevel.Information,
        "If this process crashes, its locks and virtual actors remain held for {TimeToLive}. No crash witness can "
            + "report the crash earlier: {Reason}. Set Paxtor:SessionWitness to false to suppress this message."
    )]
    public static partial void NoWitness(ILogger log, string reason, TimeSpan timeToLive);

    [LoggerMessage(
        118,
        LogLevel.Warning,
        "{Unit} has KillMode=mixed, so systemd kills the crash witness when this process crashes, and its locks and "
            + "virtual actors can remain held for {TimeToLive}. Remove KillMode from the unit, or set "
            + "Paxtor:SessionWitness to false to suppress this message."
    )]
    public static partial void WitnessWillBeKilled(ILogger log, string unit, TimeSpan timeToLive);

    [LoggerMessage(
        129,
        LogLevel.Warning,
        "{Resource} was lost, and its owner has not stopped. Closed the connections of this process to the database "
            + "({Count}), in case it is waiting for one. Paxtor:SessionGrace sets the time until then."
    )]
    public static partial void Interrupted(ILogger log, SessionResource resource, int count);

    [LoggerMessage(972, LogLevel.Warning, "The connections to the database cannot be listed yet: {Reason}")]
    public static partial void NotInterrupted(ILogger log, string reason);

    [LoggerMessage(119, LogLevel.Debug, "The KillMode of this process's systemd service is unknown: {Reason}")]
    public static partial void NoKillMode(ILogger log, string reason);

    [LoggerMessage(
        114,
        LogLevel.Warning,
        "Other nodes rely on this one to revoke their sessions after a crash, but the store does not allow it: {Reason}"
    )]
    public static partial void CannotRevoke(ILogger log, string reason);
}
