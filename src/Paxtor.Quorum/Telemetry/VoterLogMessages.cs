using Microsoft.Extensions.Logging;

namespace Paxtor.Quorum.Telemetry;

/// <summary>The log messages of a voter.</summary>
internal static partial class VoterLogMessages
{
    [LoggerMessage(1, LogLevel.Information, "An election started in term {Term}.")]
    public static partial void ElectionBegun(ILogger logger, ulong term);

    [LoggerMessage(2, LogLevel.Information, "The leader of term {Term} is {Leader}.")]
    public static partial void LeaderChanged(ILogger logger, ulong term, string leader);

    [LoggerMessage(3, LogLevel.Warning, "No quorum: {Detail}")]
    public static partial void QuorumLost(ILogger logger, string detail);

    [LoggerMessage(4, LogLevel.Information, "Quorum restored. {Leader} is the leader in term {Term}.")]
    public static partial void QuorumBack(ILogger logger, string leader, ulong term);

    [LoggerMessage(EventId = 5, Message = "Snapshot of entry {Index} taken, {Bytes} bytes.")]
    public static partial void SnapshotTaken(ILogger logger, LogLevel level, ulong index, long bytes);

    [LoggerMessage(6, LogLevel.Information, "Snapshot of entry {Index} sent to {Peer}, {Bytes} bytes.")]
    public static partial void SnapshotSent(ILogger logger, ulong index, string peer, long bytes);

    [LoggerMessage(7, LogLevel.Information, "Snapshot of entry {Index} from {Peer} installed, {Bytes} bytes.")]
    public static partial void SnapshotInstalled(ILogger logger, ulong index, string peer, long bytes);

    [LoggerMessage(8, LogLevel.Warning, "A snapshot could not be sent to {Peer}: {Reason}")]
    public static partial void SnapshotFailed(ILogger logger, string peer, string reason);

    [LoggerMessage(
        9,
        LogLevel.Warning,
        "A write to the log took {Milliseconds} ms. A disk this slow delays every lock operation."
    )]
    public static partial void SlowPersist(ILogger logger, long milliseconds);

    [LoggerMessage(10, LogLevel.Warning, "{Count} requests rejected in the last {Seconds} s: {Reason}")]
    public static partial void Refused(ILogger logger, long count, int seconds, string reason);

    [LoggerMessage(11, LogLevel.Error, "{Problem}")]
    public static partial void Problem(ILogger logger, string problem);

    [LoggerMessage(12, LogLevel.Information, "Cluster {ClusterId} is bootstrapped. Its voters are {Voters}.")]
    public static partial void Formed(ILogger logger, string clusterId, string voters);

    [LoggerMessage(23, LogLevel.Information, "This node has joined the cluster {ClusterId}. Its voters are {Voters}.")]
    public static partial void Joined(ILogger logger, string clusterId, string voters);

    [LoggerMessage(
        24,
        LogLevel.Warning,
        "This node was removed from the voters, and continues as a client. After a restart, it is eligible to become a "
            + "voter again; its old files are renamed then. Set Paxtor:Found to false on this node: with empty data "
            + "directories, former voters could bootstrap a second cluster."
    )]
    public static partial void Removed(ILogger logger);

    [LoggerMessage(13, LogLevel.Information, "Waiting for all voters to bootstrap the cluster. Missing: {Missing}.")]
    public static partial void WaitingForVoters(ILogger logger, string missing);

    [LoggerMessage(
        25,
        LogLevel.Warning,
        "This node does not bootstrap a cluster, because its data directory records one that has already run. Start "
            + "the voters of that cluster. If their data is lost, restore a backup ('paxtor restore'). To bootstrap a "
            + "new cluster instead, start all nodes listed in Paxtor:Quorum with new data directories."
    )]
    public static partial void WaitingForCluster(ILogger logger);

    [LoggerMessage(14, LogLevel.Critical, "This voter has failed and stopped.")]
    public static partial void Fatal(ILogger logger, Exception error);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "This voter was paused for {Milliseconds} ms. If it is the leader, it extends every lease by that time."
    )]
    public static partial void StoodStill(ILogger logger, long milliseconds);

    [LoggerMessage(16, LogLevel.Information, "{Note}")]
    public static partial void Recovery(ILogger logger, string note);

    [LoggerMessage(35, LogLevel.Information, "Serving a backup of revision {Revision}.")]
    public static partial void BackupBegun(ILogger logger, long revision);

    [LoggerMessage(36, LogLevel.Warning, "The backup of revision {Revision} is abandoned: {Reason}.")]
    public static partial void BackupAbandoned(ILogger logger, long revision, string reason);

    [LoggerMessage(17, LogLevel.Information, "This voter is shutting down, and transfers leadership to {Target}.")]
    public static partial void Leaving(ILogger logger, string target);

    [LoggerMessage(18, LogLevel.Information, "{Peer} is leaving: {Reason}")]
    public static partial void PeerLeaves(ILogger logger, string peer, string reason);

    [LoggerMessage(
        19,
        LogLevel.Warning,
        "This voter's disk is slower than those of its followers. Transferring leadership to {Successor}."
    )]
    public static partial void DiskBehind(ILogger logger, string successor);

    [LoggerMessage(26, LogLevel.Warning, "{Problem}")]
    public static partial void DiskSlow(ILogger logger, string problem);

    [LoggerMessage(27, LogLevel.Warning, "{File} is gone from {Directory}. This stopping voter's writes may be lost.")]
    public static partial void FileLost(ILogger logger, string file, string directory);

    [LoggerMessage(20, LogLevel.Warning, "{Problem}")]
    public static partial void DiskShort(ILogger logger, string problem);

    [LoggerMessage(21, LogLevel.Information, "The disk has enough free space again.")]
    public static partial void DiskHasRoom(ILogger logger);

    [LoggerMessage(22, LogLevel.Warning, "A snapshot could not be written. Retrying in {Seconds} s. {Reason}")]
    public static partial void SnapshotRefused(ILogger logger, long seconds, string reason);
}
