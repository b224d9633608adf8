using System.Text;
using Paxtor.Coordination;
using Paxtor.Quorum.Access;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Tests.Membership;
using Paxtor.Quorum.Tests.Voter.Kit;
using Paxtor.Quorum.Voter;
using Paxtor.Testing;
using Paxtor.Transport;

namespace Paxtor.Quorum.Tests.History;

/// <summary>What voters remember of the cluster, and what a dashboard gets of it.</summary>
public sealed class ClusterHistoryTests
{
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);

    [Fact]
    public void EveryVoter_HasTheSameEvents_SoTheNextLeaderToo()
    {
        ClusterRun run = Started();
        Begin(run, 1, "web1@h", "paxtor/locks/a", "paxtor/locks/b", "paxtor/names/t/x");
        Begin(run, 2, "web2@h");
        run.On(run.Client, s => s.RevokeLeaseAsync(new LeaseId(1)).AsTask());
        SimulatedNode former = run.Leader!;
        run.For(TimeSpan.FromSeconds(1));
        Assert.Equal(
            [
                $"{former.Name} was elected leader.",
                "web1@h joined.",
                "web2@h joined.",
                "web1@h has crashed. It held or awaited 2 locks, and hosted 1 actor.",
            ],
            Texts(former)
        );
        former.Kill();
        SimulatedNode next = run.WaitForLeader(former);
        run.Until(() => Texts(next).Any(static t => t.Contains("web2@h expired", StringComparison.Ordinal)), "the end");
        Assert.Equal($"{next.Name} was elected leader.", Texts(next)[4]);
        SimulatedNode follower = run.Followers.Single();
        run.For(TimeSpan.FromSeconds(1));
        Assert.Equal(
            next.Voter!.History.Events.Select(static e => (e.Id, e.Node, e.Kind)),
            follower.Voter!.History.Events.Select(static e => (e.Id, e.Node, e.Kind))
        );
    }

    [Fact]
    public void TimeWithoutLeader_IsInTheEvent()
    {
        ClusterRun run = Started();
        foreach (SimulatedNode voter in run.Voters)
            run.Cluster.Partition([voter.Name], [.. run.Voters.Where(v => v != voter).Select(static v => v.Name)]);
        run.For(TimeSpan.FromSeconds(20));
        run.Cluster.Heal();
        run.WaitForLeader();
        run.For(TimeSpan.FromSeconds(1));
        Assert.Matches(@"^v\d@sim was elected leader, after (19|2\d) s without a leader\.$", Texts(run.Leader!)[^1]);
    }

    [Fact]
    public void Report_TellsOnlyWhatIsNew_AndWhenSilentSessionsEnd()
    {
        ClusterRun run = Started();
        Begin(run, 1, "web1@h");
        Begin(run, 2, "web2@h");
        run.For(TimeSpan.FromSeconds(6));
        run.On(run.Client, s => s.KeepAliveAsync(new LeaseId(2)).AsTask());
        VoterReport first = Ask(run, default);
        Assert.Equal(3, first.Events.Count);
        Dictionary<long, TimeSpan> left = first.Sessions.ToDictionary(static s => s.Lease, static s => s.Left);
        Assert.InRange(left[1], TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(4));
        Assert.InRange(left[2], TimeSpan.FromSeconds(9), TimeToLive);

        ReportQuestion seen = new(first.Source, first.Number);
        Assert.Empty(Ask(run, seen).Events);
        run.For(TimeSpan.FromSeconds(5));
        VoterReport second = Ask(run, seen);
        Assert.Equal("The session of web1@h expired.", Assert.Single(second.Events).Text);
        Assert.DoesNotContain(second.Sessions, static s => s.Lease == 1);
        Assert.Contains(second.Sessions, static s => s.Lease == 2);

        SimulatedNode former = run.Leader!;
        former.Kill();
        run.WaitForLeader(former);
        VoterReport other = Ask(run, new ReportQuestion(second.Source, second.Number));
        Assert.NotEqual(second.Source, other.Source);
        Assert.Equal(5, other.Events.Count);
    }

    /// <summary>A monitor that runs a command every second would fill the list.</summary>
    [Fact]
    public void NodeThatDoesNotListen_IsAnEvent_WhenItStaysOrOwnsSomething()
    {
        ClusterRun run = Started();
        Begin(run, 1, "command1");
        run.On(run.Client, s => s.RevokeLeaseAsync(new LeaseId(1)).AsTask());
        Begin(run, 2, "command2", "paxtor/locks/a");
        run.On(run.Client, s => s.RevokeLeaseAsync(new LeaseId(2)).AsTask());
        run.For(TimeSpan.FromSeconds(1));
        Assert.Equal(["command2 joined.", "command2 has crashed. It held or awaited 1 lock."], Texts(run.Leader!)[1..]);
        Begin(run, 3, "client");
        run.For(TimeSpan.FromSeconds(5));
        Assert.Equal(3, Texts(run.Leader!).Length);
        run.On(run.Client, s => s.KeepAliveAsync(new LeaseId(3)).AsTask());
        run.For(TimeSpan.FromSeconds(6));
        Assert.Equal("client joined.", Texts(run.Leader!)[3]);
    }

    [Fact]
    public void MovedNames_AreOneEvent_ForEachPairOfNodes()
    {
        ClusterRun run = Started();
        string[] names = [.. Enumerable.Range(0, 20).Select(static i => $"paxtor/names/t/{i}")];
        Begin(run, 1, "web1@h", names);
        Begin(run, 2, "web2@h");
        foreach (string name in names)
        {
            run.Put(run.Client, name, "moved", new LeaseId(2));
            run.For(TimeSpan.FromMilliseconds(100));
        }

        run.For(TimeSpan.FromSeconds(2));
        Assert.Equal("20 actors moved from web1@h to web2@h.", Texts(run.Leader!)[^1]);
        Assert.Equal(4, Texts(run.Leader!).Length);
    }

    [Fact]
    public void SessionThatEndsInSteps_IsOneEvent_WithAllItsKeys()
    {
        ClusterRun run = Started(static o => o with { LeaseKeysPerStep = 10 });
        Begin(run, 1, "web1@h", [.. Enumerable.Range(0, 100).Select(static i => $"paxtor/locks/{i}")]);
        run.For(TimeSpan.FromSeconds(15));
        Assert.All(run.Voters, static v =>
            Assert.Equal(
                "The session of web1@h expired. It had 100 keys for its locks, lock requests and actors.",
                Texts(v)[^1]
            )
        );
    }

    /// <summary>Only the leader sees who revokes a lease, so it notes that in the log.</summary>
    [Fact]
    public void RevokedSession_TellsWhetherItsNodeHasCrashed()
    {
        ClusterRun run = Started();
        Begin(run, 1, run.Client.Name);
        Begin(run, 2, "web1@h");
        run.For(TimeSpan.FromSeconds(1));
        long revision = run.Leader!.Voter!.Machine.Revision;
        run.On(run.Client, s => s.RevokeLeaseAsync(new LeaseId(1)).AsTask());
        run.On(run.Client, s => s.RevokeLeaseAsync(new LeaseId(2)).AsTask());
        Assert.Equal(revision + 2, run.Leader.Voter.Machine.Revision);
        run.For(TimeSpan.FromSeconds(1));
        Assert.All(run.Voters, v =>
            Assert.Equal([$"{run.Client.Name} ended its session.", "web1@h has crashed."], Texts(v)[^2..])
        );
    }

    [Fact]
    public void Note_ChangesNothing_AndIsAnEventOnAllVoters()
    {
        ClusterRun run = Started();
        (long revision, ulong hash) = (run.Leader!.Voter!.Machine.Revision, run.Leader.Voter.Machine.StateHash);
        LogNote note = new() { Node = "web1@h", Text = "ada released\n\u202Ea" };
        run.On(run.Client, s => s.CommitAsync(note.ToTransaction()).AsTask());
        run.For(TimeSpan.FromSeconds(1));
        Assert.Equal((revision, hash), (run.Leader.Voter.Machine.Revision, run.Leader.Voter.Machine.StateHash));
        Assert.All(run.Voters, static v => Assert.Equal("ada released??a", Texts(v)[^1]));
        Assert.Equal(HistoryKind.Action, run.Leader.Voter.History.Events[^1].Kind);
    }

    [Fact]
    public void Voter_ThatStartsAgain_GetsTheEventsOfTheLeader()
    {
        ClusterRun run = Started();
        Begin(run, 1, "web1@h");
        SimulatedNode follower = run.Followers.First();
        follower.Kill();
        follower.Start();
        Begin(run, 2, "web2@h");
        Assert.DoesNotContain("web1@h joined.", Texts(follower)); // it cannot know when that was
        run.For(TimeSpan.FromSeconds(3));
        Assert.Equal(Texts(run.Leader!), Texts(follower));
        Assert.Contains("web1@h joined.", Texts(follower));
    }

    [Fact]
    public void Voters_ThatComeAndGo_AreEvents()
    {
        ClusterRun run = new(options: new SimulatedClusterOptions { Voters = 4 });
        run.Cluster.AdjustVoter = static o => o with { Access = new Names() };
        run.Cluster.Start();
        run.WaitForLeader();
        string gone = run.Followers.First().Name;
        new Operator(run).SetVoters([.. run.Voters.Select(static v => v.Name).Where(n => n != gone)]);
        Assert.Equal($"{gone} is no longer a voter.", Texts(run.Leader!)[^1]);
    }

    /// <summary>The voter never applies the first change. It is in the snapshot that it gets.</summary>
    [Fact]
    public void Voter_ThatGotASnapshot_DoesNotRepeatItsChangesOfVoters()
    {
        ClusterRun run = new(
            options: new SimulatedClusterOptions
            {
                Voters = 5,
                SnapshotEntries = 50,
                SnapshotTailEntries = 5,
            }
        );
        run.Cluster.AdjustVoter = static o => o with { Access = new Names() };
        run.Cluster.Start();
        run.WaitForLeader();
        SimulatedNode late = run.Followers.First();
        string[] gone = [.. run.Followers.Skip(1).Take(2).Select(static v => v.Name)];
        string[] voters = [.. run.Voters.Select(static v => v.Name)];
        Operator changes = new(run);
        Assert.Null(changes.Command(new MembershipCommand { Voters = [.. voters.Except(gone[..1])] }));
        // A change begins only while all voters are up to date. At this moment only the leader has it.
        run.Until(() => run.Leader!.Voter!.Raft!.Configuration.Voters.Length == 4, "the change");
        late.Kill();
        changes.WaitUntilReached();
        ulong changed = run.Leader!.Voter!.Raft!.Applied;
        for (int i = 0; i < 100; i++)
            run.Put(run.Client, "k", $"{i}");
        run.Until(() => run.Leader!.Voter!.Raft!.FirstIndex > changed, "the log to be released");
        late.Start();
        run.Until(() => late.Voter!.Raft!.Applied > changed, "the follower to catch up");
        changes.SetVoters([.. voters.Except(gone)]);
        run.For(TimeSpan.FromSeconds(3));
        Assert.All(gone, n => Assert.Single(Texts(late), $"{n} is no longer a voter."));
    }

    [Fact]
    public void FullList_KeepsRareKinds()
    {
        EventList list = new();
        DateTimeOffset at = DateTimeOffset.UnixEpoch;
        list.Set(new HistoryEvent("term 1", at, HistoryKind.Election, "a", "a leads."));
        for (int i = 0; i < 1000; i++)
            list.Set(new HistoryEvent($"{i}", at.AddSeconds(i), HistoryKind.NodeJoined, "b", $"{i}"));
        list.Set(new HistoryEvent("999", at.AddSeconds(999), HistoryKind.NodeJoined, "b", "changed"));
        Assert.Equal(EventList.Capacity, list.All.Count);
        Assert.Equal(["a leads.", "701"], list.All.Take(2).Select(static e => e.Text));
        Assert.Equal("changed", list.All[^1].Text);
        Assert.Equal(1002UL, list.Number);
    }

    private static ClusterRun Started(Func<QuorumVoterOptions, QuorumVoterOptions>? adjust = null)
    {
        ClusterRun run = new();
        run.Cluster.AdjustVoter = o => (adjust?.Invoke(o) ?? o) with { Access = new Names() };
        run.Cluster.Start();
        run.WaitForLeader();
        run.For(TimeSpan.FromMilliseconds(500));
        return run;
    }

    private static void Begin(ClusterRun run, long lease, string node, params string[] keys)
    {
        run.On(run.Client, s => s.GrantLeaseAsync(new LeaseId(lease), TimeToLive).AsTask());
        run.Put(run.Client, $"paxtor/sessions/{new LeaseId(lease)}", node, new LeaseId(lease));
        foreach (string key in keys)
            run.Put(run.Client, key, "", new LeaseId(lease));
        run.For(TimeSpan.FromMilliseconds(200));
    }

    private static string[] Texts(SimulatedNode voter) => [.. voter.Voter!.History.Events.Select(static e => e.Text)];

    private static VoterReport Ask(ClusterRun run, ReportQuestion question) =>
        run.On(run.Client, s => ((QuorumStore)s).ReadReportAsync(question).AsTask());

    /// <summary>The value of a session's key is the name of its node; one with a host listens.</summary>
    private sealed class Names : IStoreAccess
    {
        public string? Refuse(PeerAccess access, string peer, ReadOnlySpan<byte> request, StoreStateMachine state) =>
            null;

        public RecordedChange? Describe(ReadOnlySpan<byte> request) => null;

        public SessionOwner? ReadSession(ReadOnlySpan<byte> session)
        {
            string node = Encoding.UTF8.GetString(session);
            bool isOfTest = !node.Any(char.IsControl); // the nodes of the simulation have records
            return isOfTest ? new SessionOwner(node, node.Contains('@', StringComparison.Ordinal)) : null;
        }
    }
}
