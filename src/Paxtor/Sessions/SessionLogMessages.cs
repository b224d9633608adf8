using Microsoft.Extensions.Logging;
using Paxtor.Coordination;

namespace Paxtor.Sessions;

internal static partial class SessionLogMessages
{
    [LoggerMessage(100, LogLevel.Information, "Session {Lease} established with a time to live of {TimeToLive}.")]
    public static partial void Established(ILogger log, LeaseId lease, TimeSpan timeToLive);

    [LoggerMessage(
        EventId = 101,
        Message = "Session {Lease} ended ({Loss}). The owners of its locks and names are notified."
    )]
    public static partial void Lost(ILogger log, LogLevel level, LeaseId lease, SessionLoss loss);

    [LoggerMessage(
        102,
        LogLevel.Warning,
        "Session {Lease} could not be revoked. Other nodes get its locks and names when its lease has expired."
    )]
    public static partial void NotRevoked(ILogger log, LeaseId lease);

    [LoggerMessage(
        115,
        LogLevel.Warning,
        "{Resource} has OnLost.FailFast and is not released, so session {Lease} is not revoked. If this program still runs when the session expires, it is ended. Dispose its handle, or let its handler return, before the node is disposed."
    )]
    public static partial void NotReleased(ILogger log, SessionResource resource, LeaseId lease);

    [LoggerMessage(
        106,
        LogLevel.Error,
        "The store refuses this node a session, so it gets no locks and no names: {Reason}"
    )]
    public static partial void Refused(ILogger log, string reason);

    [LoggerMessage(105, LogLevel.Critical, "{Reason}")]
    public static partial void NoTokenBase(ILogger log, string reason);

    [LoggerMessage(103, LogLevel.Error, "A callback of the lost signal of the lock {Key} threw an exception.")]
    public static partial void CallbackFailed(ILogger log, Exception exception, LockKey key);

    [LoggerMessage(
        107,
        LogLevel.Warning,
        "The process of {Node} has ended. Its session {Lease} is revoked, so others get its locks and names now."
    )]
    public static partial void Crashed(ILogger log, string node, LeaseId lease);

    [LoggerMessage(
        108,
        LogLevel.Warning,
        "The process of {Node} has ended soon after another one. Its locks and names wait for {Pause}, because what it owned may have crashed both."
    )]
    public static partial void CrashesFollow(ILogger log, string node, TimeSpan pause);

    [LoggerMessage(
        109,
        LogLevel.Warning,
        "The process of {Node} has ended. Its locks and names wait until its session expires: {Reason}"
    )]
    public static partial void CrashRefused(ILogger log, string node, string reason);

    [LoggerMessage(110, LogLevel.Error, "{Node} reported the end of the session {Lease}, which is not its own.")]
    public static partial void NotItsLease(ILogger log, string node, LeaseId lease);

    [LoggerMessage(
        111,
        LogLevel.Debug,
        "If this process ends without notice, {Receivers} other nodes will revoke the session {Lease} at once."
    )]
    public static partial void Witnessed(ILogger log, LeaseId lease, int receivers);

    [LoggerMessage(112, LogLevel.Debug, "{Reason}")]
    public static partial void NoReceiver(ILogger log, string reason);

    [LoggerMessage(
        113,
        LogLevel.Information,
        "If this process ends without notice, its locks and names stay for {TimeToLive}. Nothing can report the end earlier: {Reason}. Set Paxtor:SessionWitness to false to hide this line."
    )]
    public static partial void NoWitness(ILogger log, string reason, TimeSpan timeToLive);

    [LoggerMessage(
        114,
        LogLevel.Warning,
        "Other nodes rely on this one to end their sessions after a crash, and the store does not let it: {Reason}"
    )]
    public static partial void CannotRevoke(ILogger log, string reason);
}
