using System.Globalization;
using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Node;
using Paxtor.Processes;
using Paxtor.Quorum.Voter;
using Paxtor.Transport;

namespace Paxtor.Tests.Diagnostics;

/// <summary>Compares the figures of docs/reference/limits.md with the defaults and constants of the code.</summary>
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
            ("lock key", new LockServiceOptions().MaxKeyBytes),
            ("actor key", NamedProcessSpec.MaxKeyBytes),
            ("any `LockKey`", KeyWriter.HardLimitBytes),
            ("nesting in a key", KeyEncoder.MaxDepth),
            ("text for `LockKey.Parse`", KeyTextParser.MaxChars),
            ("locks acquired in one call", LockKeySet.MaxKeys),
            ("lock requests per node", new LockServiceOptions().MaxRequests),
            ("remote arguments", tcp.MaxFrameBytes),
            ("start arguments", MessageLimits.FrameBytes),
            ("nesting of specs", MessageLimits.SpecDepth),
            ("exception message", MessageLimits.TextChars),
            ("request context", CallContext.MaxBytes),
            ("actors in a detected call cycle", CycleProbe.MaxSteps),
            ("reentrant actors in a call chain", CallContext.MaxChains),
            ("running methods of a fully", Interleaver.MaxRunning),
            ("topic message", TopicLimits.MessageBytes),
            ("messages kept per topic", TopicLimits.LogMessages),
            ("subscribed actors of a topic", TopicLimits.SubscriberBytes),
            ("subscriptions and unread", TopicLimits.StateBytes),
            ("exit reason text", MessageLimits.ReportBytes),
            ("stream read-ahead", StreamProducer.Window),
            ("send buffer", remoting.MaxGatheredBytes),
            ("messages waiting for a peer", remoting.MaxWaitingBytes),
            ("pending remote requests", remoting.MaxRequests),
            ("actor state", new NameOptions().MaxStateBytes),
            ("keys in a page", StoredKeyListing.MaxPageSize),
            ("store, for sessions", voter.StoreBytesMax),
            ("store key", store.MaxKeyBytes),
            ("store value", store.MaxValueBytes),
            ("store request", store.MaxRequestBytes),
            ("store response", store.MaxResponseBytes),
            ("sessions", voter.MaxLeases),
            ("pending requests per voter", voter.MaxRequests),
            ("uncommitted data", voter.MaxUncommittedBytes),
            ("watches per node", voter.MaxWatchesPerConnection),
            ("watch history", voter.Machine.HistoryChangesMax),
            ("snapshot", voter.SnapshotBytesMax),
            ("voters", QuorumSetting.MaxVoters),
            ("node name", NodeName.MaxNameChars),
            ("peers per node", tcp.MaxPeers),
            ("peers per voter", NodeRuntime.MaxPeersOfVoter),
            ("concurrent handshakes", tcp.MaxPendingHandshakes),
            ("send queue", tcp.MaxQueueBytes),
        ];
        string[] lines = Tree.Read("docs/reference/limits.md").Split('\n');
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
        string[] words = cell.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        int shift = 10 * (Array.IndexOf(["KiB", "MiB", "GiB"], words[^1]) + 1);
        return (long)(decimal.Parse(words[0], CultureInfo.InvariantCulture) * (1L << shift));
    }
}
