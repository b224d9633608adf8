using System.Globalization;

namespace Paxtor.Quorum.Storage;

/// <summary>
/// The messages about a voter that is refused, or refuses its data directory. Each says what happened, and a remedy
/// that loses no acknowledged change.
/// </summary>
/// <remarks>
/// No remedy may lead to an empty data directory on a voter that works: a majority of empty directories is an outage.
/// </remarks>
internal static class VoterRefusals
{
    /// <summary>The remedy for a damaged data directory.</summary>
    // Never restore the directory from a copy: a voter that forgets an acknowledged entry can help to elect a leader
    // without that entry.
    public const string Damaged =
        "Nothing was changed. The other voters continue while they are a majority: leave their data directories as they are. Do not put back an "
        + "older copy of this directory. Move it away, start the voter with an empty one, and run 'paxtor quorum replace' with the voter's name. "
        + "If a majority of the voters is lost, run 'paxtor quorum recover' on one that is left, or restore a backup ('paxtor restore').";

    /// <summary>The message about a voter whose directory is new, in a cluster that is formed.</summary>
    /// <param name="loser">The voter with the new directory.</param>
    /// <param name="other">A voter that is formed.</param>
    public static string LostDisk(string loser, string other) =>
        $"{loser} has lost its disk: its data directory is new, and {other} belongs to a cluster in which {loser} has voted. It may have "
        + "acknowledged the lost data, so it does not vote. The other voters continue while they are a majority: leave their data directories "
        + $"as they are. To let it vote again, leave {loser} running and run 'paxtor quorum replace {loser}'.";

    /// <summary>The message about a voter whose directory is new, in a cluster that may not be formed yet.</summary>
    /// <param name="loser">The voter with the new directory.</param>
    /// <param name="other">A voter that has promised to belong to the cluster, and has no log.</param>
    public static string LostDiskWhileForming(string loser, string other) =>
        $"{loser} has lost its disk: its data directory is new, and {other} has begun to form a cluster with it. If the cluster has worked "
        + "before, start its other voters: one of them may have the data. If none has, restore a backup ('paxtor restore'). If this is the "
        + "first start of the cluster, stop all its voters, delete their data directories, and start them again.";

    /// <summary>
    /// The message about a voter that was away while all voters that it knows were replaced. It does not believe a
    /// stranger: anybody with the cluster's secret could send the voters away.
    /// </summary>
    public static string RemovedByUnknown(string name, string stranger) =>
        $"{stranger} says that {name} is no longer a voter. But {name} has never heard of {stranger}: all voters may have been replaced while "
        + $"{name} was away. If 'paxtor quorum' on another node does not show {name}, stop it, move its data directory away, and start it again.";

    /// <summary>The message about a voter with an older copy of its data directory.</summary>
    public static string OldCopy(string name) =>
        $"{name} has an old copy of its data directory, without what it acknowledged later. Stop it, move the directory away, start it with an "
        + $"empty one, and run 'paxtor quorum replace {name}'. Leave the data directories of the other voters as they are.";

    /// <summary>The message about two voters that form a cluster with different lists of voters.</summary>
    /// <param name="here">The list of this node.</param>
    /// <param name="peer">The other voter.</param>
    /// <param name="there">The list of the other voter.</param>
    public static string OtherVoters(string here, string peer, string there) =>
        $"The voters configured differ: here {here}, at {peer} {there}. Set Paxtor:Quorum to the same voters on all nodes.";

    /// <summary>The message about two voters with the data of different clusters.</summary>
    public static string OtherCluster(string peer, UInt128 theirs, string self, UInt128 own) =>
        $"{peer} belongs to cluster {Hex(theirs)}, and {self} to {Hex(own)}. One of them has the data directory of another cluster. Give it its "
        + "own directory again. If that is lost, start it with an empty one, and run 'paxtor quorum replace' with its name. Leave the data "
        + "directories of the other voters as they are.";

    /// <summary>The message about a node of another cluster that was never a voter of this one.</summary>
    // Both sides show it, so it must not say which one gives way.
    public static string TwoClusters(string peer, UInt128 theirs, string self, UInt128 own) =>
        $"{peer} belongs to cluster {Hex(theirs)}, and {self} to {Hex(own)}. Two clusters would grant the same locks. Choose the cluster whose "
        + "data you keep. Stop the nodes of every other one, move their data directories away, name all voters in their Paxtor:Quorum, and "
        + "start them again. If the node that you keep has 'single' there, correct that too. Then let them vote with 'paxtor quorum set', or with 'paxtor quorum replace' if they have voted in it before.";

    /// <summary>The message about the only voter of a cluster that has found another cluster.</summary>
    public static string SoleVoterStops(string peer, UInt128 theirs, string self, UInt128 own) =>
        $"{self} is the only voter of its cluster, as after a run with Paxtor:Quorum 'single', and grants nothing. "
        + TwoClusters(peer, theirs, self, own)
        + $" If {peer} is gone for good, or is meant to be in another cluster, restart {self} without it in Paxtor:Quorum.";

    /// <summary>The message about a voter that has founded a cluster alone, and whose settings name others.</summary>
    public static string SoleVoterWaits(string self, string unheard) =>
        $"{self} has founded its cluster alone, with Paxtor:Quorum 'single', and has not heard from {unheard}, which the setting names now. "
        + "Those nodes may have founded clusters too, so it grants nothing until they answer. Start them with empty data directories, and "
        + "run 'paxtor quorum set' with all voters. To go on alone, set Paxtor:Quorum to 'single' again.";

    /// <summary>
    /// The message about a node that must not share a cluster with others as long as it can found one.
    /// </summary>
    public static string FoundsAlone(string name) =>
        $"{name} runs with Paxtor:Quorum 'single'. If it lost its disk, it would found a second cluster beside other voters, and both would "
        + $"grant the same locks. Name all voters in Paxtor:Quorum on {name}, or set Paxtor:Found to false there, and restart it with its data "
        + "directory. Only then can other nodes vote safely.";

    /// <summary>The message about a damaged file with the key of a voter.</summary>
    public static string DamagedKey(string directory) =>
        $"The file member.key in {directory} is damaged. It has only the key by which the other voters know this one. The data is in other "
        + "files. Put back a copy of this file. If there is none, move the file away, and start the voter: it makes a new key. The other voters "
        + "then refuse it, and say what to do. A voter that is alone just continues.";

    /// <summary>The message about a node that says that it is a voter, and does not have the voter's key.</summary>
    /// <param name="name">The name that the node uses.</param>
    /// <param name="place">The address from which it is connected.</param>
    /// <param name="self">This node.</param>
    public static string OtherKey(string name, string place, string self) =>
        $"{name}, connected from {place}, does not have the key that {self} knows of this voter, so it does not vote. If the file member.key "
        + "in its data directory was lost or replaced, put it back. If that is not possible, stop the voter, move its data directory away, start "
        + $"it with an empty one, and run 'paxtor quorum replace {name}'. If {name} does not run there, another node uses its name and the "
        + "cluster's secret: stop that node, and give the cluster a new secret.";

    /// <summary>The message about an invitation into another cluster than that of the voters in the settings.</summary>
    /// <param name="name">The node that invites.</param>
    /// <param name="place">The address from which it is connected.</param>
    /// <param name="clusterId">Its cluster.</param>
    /// <param name="self">This node.</param>
    public static string InvitedByOther(string name, string place, UInt128 clusterId, string self) =>
        $"{name}, connected from {place}, invites {self} into cluster {Hex(clusterId)}, but the voters that Paxtor:Quorum names belong to "
        + $"another one. So {self} does not join. If it is the right cluster, name its present voters in Paxtor:Quorum on {self}.";

    /// <summary>The message about a data directory of another node.</summary>
    public static string OtherNode(string directory, StoredIdentity stored, StoredIdentity configured) =>
        $"The data directory {directory} belongs to node '{stored.NodeName}', and this is node "
        + $"'{configured.NodeName}'. If the node was renamed, set Paxtor:Name to its former name again. If not, set "
        + "Paxtor:DataDirectory to this node's own data directory.";

    /// <summary>The message about a data directory in which other voters are forming a cluster.</summary>
    public static string OtherQuorum(string directory, string stored, string configured) =>
        $"In the data directory {directory}, the voters {stored} are forming a cluster, and the setting Paxtor:Quorum names {configured}. "
        + "Name the same voters on all nodes until the cluster is formed. Later, 'paxtor quorum set' changes them.";

    private static string Hex(UInt128 id) => id.ToString("x32", CultureInfo.InvariantCulture);
}
