using Microsoft.Extensions.Logging;

namespace Paxtor.Quorum.Voter;

/// <summary>The log messages of a voter.</summary>
internal static partial class VoterLogMessages
{
    [LoggerMessage(1, LogLevel.Information, "An election has begun in term {Term}.")]
    public static partial void ElectionBegun(ILogger logger, ulong term);

    [LoggerMessage(2, LogLevel.Information, "The leader of term {Term} is {Leader}.")]
    public static partial void LeaderChanged(ILogger logger, ulong term, string leader);

    [LoggerMessage(3, LogLevel.Warning, "No quorum: {Detail}")]
    public static partial void QuorumLost(ILogger logger, string detail);

    [LoggerMessage(4, LogLevel.Information, "There is a quorum again. {Leader} leads in term {Term}.")]
    public static partial void QuorumBack(ILogger logger, string leader, ulong term);

    [LoggerMessage(5, LogLevel.Information, "Snapshot of entry {Index} taken, {Bytes} bytes.")]
    public static partial void SnapshotTaken(ILogger logger, ulong index, long bytes);

    [LoggerMessage(6, LogLevel.Information, "Snapshot of entry {Index} sent to {Peer}, {Bytes} bytes.")]
    public static partial void SnapshotSent(ILogger logger, ulong index, string peer, long bytes);

    [LoggerMessage(7, LogLevel.Information, "Snapshot of entry {Index} from {Peer} installed, {Bytes} bytes.")]
    public static partial void SnapshotInstalled(ILogger logger, ulong index, string peer, long bytes);

    [LoggerMessage(8, LogLevel.Warning, "A snapshot could not be sent to {Peer}: {Reason}")]
    public static partial void SnapshotFailed(ILogger logger, string peer, string reason);

    [LoggerMessage(
        9,
        LogLevel.Warning,
        "A write to the log took {Milliseconds} ms. Such a slow disk delays every lock."
    )]
    public static partial void SlowPersist(ILogger logger, long milliseconds);

    [LoggerMessage(10, LogLevel.Warning, "{Count} requests refused in the last {Seconds} s: {Reason}")]
    public static partial void Refused(ILogger logger, long count, int seconds, string reason);

    [LoggerMessage(11, LogLevel.Error, "{Problem}")]
    public static partial void Problem(ILogger logger, string problem);

    [LoggerMessage(12, LogLevel.Information, "The cluster {ClusterId} is formed: {Voters}.")]
    public static partial void Formed(ILogger logger, string clusterId, string voters);

    [LoggerMessage(23, LogLevel.Information, "This node has joined the cluster {ClusterId}. Its voters are {Voters}.")]
    public static partial void Joined(ILogger logger, string clusterId, string voters);

    [LoggerMessage(
        24,
        LogLevel.Warning,
        "The cluster has removed this node from its voters. The node goes on as a client. When it is started again, it can become a voter again; its old files are renamed then. Set Paxtor:Found to false here: with empty data directories, former voters could found a second cluster."
    )]
    public static partial void Removed(ILogger logger);

    [LoggerMessage(13, LogLevel.Information, "Waiting for all voters to form the cluster. Missing: {Missing}.")]
    public static partial void WaitingForVoters(ILogger logger, string missing);

    [LoggerMessage(
        25,
        LogLevel.Warning,
        "This node founds no cluster, because its data directory knows one that has worked. Start the voters of that cluster. If their data is lost, restore a backup ('paxtor restore'). To found a new cluster instead, start all nodes that Paxtor:Quorum names with new data directories."
    )]
    public static partial void WaitingForCluster(ILogger logger);

    [LoggerMessage(14, LogLevel.Critical, "This voter has failed, and does nothing more.")]
    public static partial void Fatal(ILogger logger, Exception error);

    [LoggerMessage(
        15,
        LogLevel.Warning,
        "This voter stood still for {Milliseconds} ms. If it leads, it extends every lease by that time."
    )]
    public static partial void StoodStill(ILogger logger, long milliseconds);

    [LoggerMessage(16, LogLevel.Information, "{Note}")]
    public static partial void Recovery(ILogger logger, string note);

    [LoggerMessage(17, LogLevel.Information, "This voter leaves, and transfers leadership to {Target}.")]
    public static partial void Leaving(ILogger logger, string target);

    [LoggerMessage(18, LogLevel.Information, "{Peer} leaves: {Reason}")]
    public static partial void PeerLeaves(ILogger logger, string peer, string reason);

    [LoggerMessage(
        19,
        LogLevel.Warning,
        "The disk has not finished a write for {Milliseconds} ms. Leadership is transferred to {Successor}."
    )]
    public static partial void DiskStalls(ILogger logger, long milliseconds, string successor);

    [LoggerMessage(20, LogLevel.Warning, "{Problem}")]
    public static partial void DiskShort(ILogger logger, string problem);

    [LoggerMessage(21, LogLevel.Information, "The disk has enough free space again.")]
    public static partial void DiskHasRoom(ILogger logger);

    [LoggerMessage(
        22,
        LogLevel.Warning,
        "A snapshot could not be written. The next attempt follows in {Seconds} s. {Reason}"
    )]
    public static partial void SnapshotRefused(ILogger logger, long seconds, string reason);
}
