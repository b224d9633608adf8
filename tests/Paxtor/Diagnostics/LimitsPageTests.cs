using System.Globalization;
using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Quorum.Voter;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Tests.Diagnostics;

/// <summary>Compares the figures of docs/limits.md with the defaults and constants of the code.</summary>
public sealed class LimitsPageTests
{
    [Fact]
    public void Page_HasTheLimitsOfTheCode()
    {
        StoreLimits store = new();
        QuorumVoterOptions voter = Blank<QuorumVoterOptions>();
        RemotingOptions remoting = new();
        TcpNetworkOptions tcp = Blank<TcpNetworkOptions>();
        (string Row, long Value)[] limits =
        [
            ("key of a lock", new LockServiceOptions().MaxKeyBytes),
            ("key of an actor", NamedProcessSpec.MaxKeyBytes),
            ("any `LockKey`", KeyWriter.HardLimitBytes),
            ("tuples, lists and records", KeyEncoder.MaxDepth),
            ("text for `LockKey.Parse`", KeyTextParser.MaxChars),
            ("locks acquired in one call", LockKeySet.MaxKeys),
            ("waiting lock requests", new LockServiceOptions().MaxRequests),
            ("arguments of a call", tcp.MaxFrameBytes),
            ("start arguments of a named actor", MessageLimits.FrameBytes),
            ("specs, supervisors and names", MessageLimits.SpecDepth),
            ("message or stack trace", MessageLimits.TextChars),
            ("text of an exit reason", MessageLimits.ReportBytes),
            ("stream ahead", StreamWindow.Items),
            ("messages buffered", remoting.MaxGatheredBytes),
            ("messages that wait for one node", remoting.MaxWaitingBytes),
            ("unanswered requests to other nodes", remoting.MaxRequests),
            ("state of an actor", new NameOptions().MaxStateBytes),
            ("reminders of an actor", StateRecord.MaxReminders),
            ("store, for sessions", voter.StoreBytesMax),
            ("key in the store", store.MaxKeyBytes),
            ("value in the store", store.MaxValueBytes),
            ("request to the store", store.MaxRequestBytes),
            ("response of the store", store.MaxResponseBytes),
            ("sessions", voter.MaxLeases),
            ("unanswered requests of a voter", voter.MaxRequests),
            ("uncommitted data", voter.MaxUncommittedBytes),
            ("watches of a node", voter.MaxWatchesPerConnection),
            ("changes kept for watches", voter.Machine.HistoryChangesMax),
            ("snapshot", voter.SnapshotBytesMax),
            ("voters", QuorumSetting.MaxVoters),
            ("node name", NodeName.MaxNameChars),
            ("peers of a node", tcp.MaxPeers),
            ("handshakes in progress", tcp.MaxPendingHandshakes),
            ("send queue", tcp.MaxQueueBytes),
        ];
        string[] lines = Tree.Read("docs/limits.md").Split('\n');
        foreach ((string row, long value) in limits)
        {
            string line = Assert.Single(lines, l => l.StartsWith($"| {row}", StringComparison.Ordinal));
            Assert.Equal((row, value), (row, ValueOf(line.Split('|')[2])));
        }
    }

    /// <summary>Makes options whose required members do not matter here.</summary>
    private static T Blank<T>() => Activator.CreateInstance<T>();

    private static long ValueOf(string cell)
    {
        string[] words = cell.Split([' ', ';'], StringSplitOptions.RemoveEmptyEntries);
        int shift = 10 * (Array.IndexOf(["KiB", "MiB", "GiB"], words[1]) + 1);
        return (long)(decimal.Parse(words[0], CultureInfo.InvariantCulture) * (1L << shift));
    }
}
