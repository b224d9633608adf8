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
        "Nothing was changed. The other voters keep working as long as they are a majority: leave their data "
        + "directories untouched. Do not restore an older copy of this directory. Move it aside, start the voter with "
        + "an empty one, and run 'paxtor quorum replace' with the voter's name. If a majority of the voters is lost, "
        + "run 'paxtor quorum recover' on a surviving voter, or restore a backup ('paxtor restore').";

    /// <summary>The message about a voter whose directory is new, in a cluster that is formed.</summary>
    /// <param name="loser">The voter with the new directory.</param>
    /// <param name="other">A voter that is formed.</param>
    public static string LostDisk(string loser, string other) =>
        $"{loser} has lost its disk: its data directory is new, but {other} belongs to a cluster in which {loser} was "
        + "a voter. It may have acknowledged the lost data, so it does not vote. The other voters keep working as long "
        + $"as they are a majority: leave their data directories untouched. To make it a voter again, leave {loser} "
        + $"running and run 'paxtor quorum replace {loser}'.";

    /// <summary>The message about a voter whose directory is new, in a cluster that may not be formed yet.</summary>
    /// <param name="loser">The voter with the new directory.</param>
    /// <param name="other">A voter that has promised to belong to the cluster, and has no log.</param>
    public static string LostDiskWhileForming(string loser, string other) =>
        $"{loser} has lost its disk: its data directory is new, but {other} has already started to bootstrap a cluster "
        + "with it. If the cluster has run before, start its other voters: one of them may have the data. If none "
        + "does, restore a backup ('paxtor restore'). If this is the first start of the cluster, stop all its voters, "
        + "delete their data directories, and start them again.";

    /// <summary>
    /// The message about a voter that was away while all voters that it knows were replaced. It does not believe a
    /// stranger: anybody with the cluster's secret could send the voters away.
    /// </summary>
    public static string RemovedByUnknown(string name, string stranger) =>
        $"{stranger} reports that {name} is no longer a voter, but {name} does not know {stranger}: all voters may "
        + $"have been replaced while {name} was offline. If 'paxtor quorum' on another node does not show {name}, stop "
        + "it, move its data directory aside, and start it again.";

    /// <summary>The message about a voter with an older copy of its data directory.</summary>
    public static string OldCopy(string name) =>
        $"{name} has an old copy of its data directory, which lacks writes that it acknowledged later. Stop it, move "
        + $"the directory aside, start it with an empty one, and run 'paxtor quorum replace {name}'. Leave the data "
        + "directories of the other voters untouched.";

    /// <summary>The message about two voters that form a cluster with different lists of voters.</summary>
    /// <param name="here">The list of this node.</param>
    /// <param name="peer">The other voter.</param>
    /// <param name="there">The list of the other voter.</param>
    public static string OtherVoters(string here, string peer, string there) =>
        $"The configured voters differ: this node lists {here}, but {peer} lists {there}. Set Paxtor:Quorum to the "
        + "same voters on all nodes.";

    /// <summary>The message about two voters with the data of different clusters.</summary>
    public static string OtherCluster(string peer, Id128 theirs, string self, Id128 own) =>
        $"{peer} belongs to cluster {Hex(theirs)}, and {self} to {Hex(own)}. One of them has the data directory of "
        + "another cluster. Give that voter its own directory back. If the directory is lost, start the voter with an "
        + "empty one, and run 'paxtor quorum replace' with its name. Leave the data directories of the other voters "
        + "untouched.";

    /// <summary>The message about a node of another cluster that was never a voter of this one.</summary>
    // Both sides show it, so it must not say which one gives way.
    public static string TwoClusters(string peer, Id128 theirs, string self, Id128 own) =>
        $"{peer} belongs to cluster {Hex(theirs)}, and {self} to {Hex(own)}. Two clusters would grant the same locks. "
        + "Choose the cluster whose data you want to keep. Stop the nodes of every other cluster, move their data "
        + "directories aside, list all voters in their Paxtor:Quorum, and start them again. If the node that you keep "
        + "has 'single' in that setting, correct it too. Then make them voters with 'paxtor quorum set', or with "
        + "'paxtor quorum replace' if they were voters of that cluster before.";

    /// <summary>The message about the only voter of a cluster that has found another cluster.</summary>
    public static string SoleVoterStops(string peer, Id128 theirs, string self, Id128 own) =>
        $"{self} is the only voter of its cluster, as after a run with Paxtor:Quorum 'single', and grants no locks. "
        + TwoClusters(peer, theirs, self, own)
        + $" If {peer} is permanently gone, or is meant to be in another cluster, restart {self} without it in "
        + "Paxtor:Quorum.";

    /// <summary>The message about a voter that has founded a cluster alone, and whose settings name others.</summary>
    public static string SoleVoterWaits(string self, string unheard) =>
        $"{self} bootstrapped its cluster alone, with Paxtor:Quorum 'single', and has not heard from {unheard}, which "
        + "the setting now lists. Those nodes may have bootstrapped clusters too, so it grants no locks until they "
        + "respond. Start them with empty data directories, and run 'paxtor quorum set' with all voters. To continue "
        + "as a single voter, set Paxtor:Quorum to 'single' again.";

    /// <summary>
    /// The message about a node that must not share a cluster with others as long as it can found one.
    /// </summary>
    public static string FoundsAlone(string name) =>
        $"{name} runs with Paxtor:Quorum 'single'. If it lost its disk, it would bootstrap a second cluster alongside "
        + $"the other voters, and both would grant the same locks. List all voters in Paxtor:Quorum on {name}, or set "
        + "Paxtor:Found to false there, and restart it with its data directory. Only then can other nodes safely "
        + "become voters.";

    /// <summary>The message about a damaged file with the key of a voter.</summary>
    public static string DamagedKey(string directory) =>
        $"The file member.key in {directory} is damaged. It contains only the key that identifies this voter to the "
        + "others; the data is in other files. Restore a copy of this file. If there is none, move the file aside and "
        + "start the voter: it generates a new key. The other voters then reject it and report what to do. A single "
        + "voter needs no further steps.";

    /// <summary>The message about a node that says that it is a voter, and does not have the voter's key.</summary>
    /// <param name="name">The name that the node uses.</param>
    /// <param name="place">The address from which it is connected.</param>
    /// <param name="self">This node.</param>
    public static string OtherKey(string name, string place, string self) =>
        $"{name}, connected from {place}, does not have the key that {self} has on record for this voter, so it does "
        + "not vote. If the file member.key in its data directory was lost or replaced, restore it. If that is not "
        + "possible, stop the voter, move its data directory aside, start it with an empty one, and run "
        + $"'paxtor quorum replace {name}'. If {name} is not running at that address, another node is using its name "
        + "and the cluster secret: stop that node, and rotate the secret.";

    /// <summary>The message about an invitation into another cluster than that of the voters in the settings.</summary>
    /// <param name="name">The node that invites.</param>
    /// <param name="place">The address from which it is connected.</param>
    /// <param name="clusterId">Its cluster.</param>
    /// <param name="self">This node.</param>
    public static string InvitedByOther(string name, string place, Id128 clusterId, string self) =>
        $"{name}, connected from {place}, invites {self} into cluster {Hex(clusterId)}, but the voters listed in "
        + $"Paxtor:Quorum belong to another cluster, so {self} does not join. If it is the right cluster, list its "
        + $"current voters in Paxtor:Quorum on {self}.";

    /// <summary>The message about a data directory of another node.</summary>
    public static string OtherNode(string directory, StoredIdentity stored, StoredIdentity configured) =>
        $"The data directory {directory} belongs to node '{stored.NodeName}', but this is node "
        + $"'{configured.NodeName}'. If the node was renamed, set Paxtor:Name back to its former name. Otherwise, set "
        + "Paxtor:DataDirectory to this node's own data directory.";

    /// <summary>The message about a data directory in which other voters are forming a cluster.</summary>
    public static string OtherQuorum(string directory, string stored, string configured) =>
        $"According to the data directory {directory}, the voters {stored} are bootstrapping a cluster, but "
        + $"Paxtor:Quorum lists {configured}. List the same voters on all nodes until the cluster is bootstrapped. "
        + "After that, change them with 'paxtor quorum set'.";

    private static string Hex(Id128 id) => id.ToString("x32", CultureInfo.InvariantCulture);
}
