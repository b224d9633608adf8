using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Wire;
using Paxtor.Testing.Disks;
using Paxtor.Testing.Network;
using Paxtor.Transport;

namespace Paxtor.Testing.Tests.Runs.Faults;

/// <summary>
/// An operator changes the voters again and again, while all other faults happen: to any set of nodes, forced or not,
/// and with commands that arrive twice. Voters lose their disks and are replaced. Removed nodes are started again and
/// offer themselves.
/// </summary>
internal sealed class MembershipFaults : INetworkHandler
{
    private readonly RunState run;
    private readonly NodeKeeper keeper;
    private readonly Random random;
    private readonly SimulatedLoop loop;
    private readonly SimulatedNetwork network;
    private readonly Dictionary<string, PeerId> peers = new(StringComparer.Ordinal);
    private ulong requests;
    private byte[]? lastCommand;
    private string[]? finalVoters;
    private string wiped = "";
    private MembershipView? last;

    public MembershipFaults(RunState run, NodeKeeper keeper)
    {
        this.run = run;
        this.keeper = keeper;
        random = run.Simulation.CreateRandom();
        loop = run.Simulation.CreateLoop("operator@sim");
        network = run.Cluster.Fabric.CreateNetwork("operator@sim", loop);
        loop.RunNow(() =>
        {
            foreach (SimulatedNode node in Candidates)
                peers[node.Name] = network.Open(node.Name, "sim:1");
            network.Start(this);
        });
    }

    /// <summary>Whether the voters are those that the operator wants in the end.</summary>
    public bool IsSettled { get; private set; }

    private IEnumerable<SimulatedNode> Candidates => run.Cluster.Nodes.Where(static n => n.Votes);

    public void Begin() => ScheduleNext();

    /// <summary>Says what the operator sees and wants.</summary>
    public override string ToString() =>
        last is null
            ? "The operator has seen nothing."
            : $"The operator wants {string.Join(", ", finalVoters ?? [])}, and sees {string.Join(", ", last.List.Members.Select(Short))}; "
                + $"goal {string.Join(", ", last.List.Goal)}; willing {string.Join(", ", last.Willing.Select(Short))}; "
                + $"waits for: {last.WaitsFor}; lost disk: {wiped}";

    /// <summary>All faults are over. The operator wants three voters, and must get them.</summary>
    public void End() =>
        finalVoters = [.. Candidates.Select(static n => n.Name).OrderBy(_ => random.Next()).Take(3).Order()];

    private static string Short(QuorumMember m) =>
        $"{m.Name}#{m.Id % 1000}{(m.IsVoter ? " votes" : "")}{(m.IsLeaving ? " leaves" : "")}";

    void INetworkHandler.OnConnected(PeerId peer) { }

    void INetworkHandler.OnDisconnected(PeerId peer) { }

    void INetworkHandler.OnFrame(PeerId peer, ReadOnlySpan<byte> frame)
    {
        if (frame[0] != (byte)FrameKind.Response)
            return;
        ResponseFrame response = ResponseFrame.Read(frame[1..]);
        if (response.Status != ResponseStatus.Ok || response.Id % 2 == 0)
            return;
        MembershipView view = MembershipView.Read(response.Payload);
        run.Simulation.After(TimeSpan.Zero, () => Decide(view));
    }

    private void ScheduleNext() =>
        run.Simulation.After(TimeSpan.FromSeconds(0.2 + (random.NextDouble() * (finalVoters is null ? 4 : 0.5))), Ask);

    /// <summary>Asks the leader for the members. Its answer decides what happens next.</summary>
    private void Ask()
    {
        ScheduleNext();
        foreach (SimulatedNode removed in Candidates.Where(static n => n.IsRunning && n.IsRemoved))
        {
            if (finalVoters is not null || random.Next(3) == 0)
                keeper.Kill(removed, NodeEndKind.Process);
        }

        if (run.Leader is { } leader)
            Send(leader, RequestOperation.Members, [], isQuestion: true);
    }

    private void Decide(MembershipView view)
    {
        last = view;
        string[] voters = [.. view.List.Members.Where(static m => m.IsVoter).Select(static m => m.Name).Order()];
        if (finalVoters is not null)
        {
            // The names alone may be right while a voter has lost its disk, or a former one still takes itself for one.
            bool hasNames = view.IsReached && voters.SequenceEqual(finalVoters);
            IsSettled = hasNames && Candidates.All(n => KnowsItsPlace(n, view));
            if (!hasNames && !view.List.Goal.Order().SequenceEqual(finalVoters))
                Command(
                    view,
                    new MembershipCommand
                    {
                        Voters = finalVoters,
                        ReadmitAfter = TimeSpan.Zero,
                        ReplaceAfter = TimeSpan.Zero,
                    }
                );
            if (!IsSettled && !ReplaceWiped(view))
                EmptyStranded(view);
            return;
        }

        if (ReplaceWiped(view))
            return;
        switch (random.Next(7))
        {
            case 0:
                Wipe(view);
                break;
            case 1 when lastCommand is not null && run.Leader is { } leader:
                run.Counts.Add("members: late commands");
                Send(leader, RequestOperation.ChangeMembers, lastCommand, isQuestion: false);
                break;
            case 2 or 3:
                string[] known =
                [
                    .. view
                        .List.Members.Where(static m => !m.IsLeaving)
                        .Concat(view.Willing)
                        .Select(static m => m.Name)
                        .Distinct(),
                ];
                run.Counts.Add("members: new goals");
                Command(
                    view,
                    new MembershipCommand
                    {
                        Voters = [.. known.OrderBy(_ => random.Next()).Take(1 + random.Next(5))],
                        IsForced = random.Next(4) == 0,
                    }
                );
                break;
            case 4 when random.Next(2) == 0:
                run.Counts.Add("members: policies");
                Command(
                    view,
                    new MembershipCommand
                    {
                        ReadmitAfter = TimeSpan.FromSeconds(random.Next(4)),
                        ReplaceAfter = TimeSpan.FromSeconds(random.Next(8)),
                    }
                );
                break;
            default:
                break;
        }
    }

    /// <summary>Whether a node takes part under the id that the list has for its name, or not at all.</summary>
    private static bool KnowsItsPlace(SimulatedNode node, MembershipView view) =>
        node.Voter?.Raft?.Id == view.List.Find(node.Name)?.Id;

    /// <summary>A voter loses its disk while all others are well; then the rest is still a majority.</summary>
    private void Wipe(MembershipView view)
    {
        if (
            !view.IsReached
            || view.List.Members.Count < 3
            || view.States.Any(static s => !s.IsHeard)
            || wiped.Length > 0
        )
            return;
        QuorumMember victim = view.List.Members[random.Next(view.List.Members.Count)];
        SimulatedNode node = run.Cluster[victim.Name];
        if (!node.IsRunning)
            return;
        run.Counts.Add("members: lost disks");
        wiped = node.Name;
        Empty(node);
    }

    private void Empty(SimulatedNode node)
    {
        node.Kill(NodeEndKind.Machine);
        SimulatedDisk disk = new($"/{node.Name}", run.Simulation.CreateRandom());
        DiskFaultsOfRun.Clear(run, disk);
        node.ReplaceDisk(disk);
        keeper.StartLater(node);
    }

    /// <summary>
    /// Empties the directories of voters that were away while all voters that they know were replaced. They do not
    /// believe the others, and say so.
    /// </summary>
    private void EmptyStranded(MembershipView view)
    {
        foreach (SimulatedNode node in Candidates.Where(static n => n is { IsRunning: true, Voter.Raft: not null }))
        {
            if (
                view.List.Find(node.Voter!.Raft!.Id) is not null
                || !node.Voter.Status.Problem.Contains("move its data directory aside", StringComparison.Ordinal)
            )
                continue;
            run.Counts.Add("members: stranded");
            Empty(node);
        }
    }

    /// <summary>Lets the new directory of a voter take the place of the lost one.</summary>
    private bool ReplaceWiped(MembershipView view)
    {
        if (wiped.Length == 0)
            return false;
        QuorumMember? place = view.List.Find(wiped);
        bool isBack = view.Willing.Any(w => w.Name == wiped);
        if (place is { IsVoter: true } && isBack)
        {
            run.Counts.Add("members: replaced");
            Command(view, new MembershipCommand { Replaced = wiped });
            return true;
        }

        // It votes again under its new id, or has been removed instead.
        ulong now = run.Cluster[wiped].Voter?.Raft?.Id ?? 0;
        if (view.List.Members.All(m => m.Name != wiped || m.Id == now))
            wiped = "";
        return false;
    }

    private void Command(MembershipView view, MembershipCommand command)
    {
        if (run.Leader is not { Storage: { } storage, Voter.Raft: { } raft } leader)
            return;
        MembershipCommand unsigned = command with { SeenIndex = view.Index, Signer = raft.Id };
        byte[] signature = storage.Key.Sign(MemberProof.Of(storage.Identity.ClusterId, unsigned));
        lastCommand = (unsigned with { Signature = signature }).ToBytes();
        Send(leader, RequestOperation.ChangeMembers, lastCommand, isQuestion: false);
    }

    private void Send(SimulatedNode to, RequestOperation operation, byte[] payload, bool isQuestion) =>
        loop.RunNow(() =>
        {
            ProtoWriter frame = new();
            requests += 2;
            new RequestFrame
            {
                Id = requests + (isQuestion ? 1UL : 0UL),
                Operation = operation,
                RemainingMilliseconds = 2_000,
            }.WriteHead(frame, payload.Length);
            network.TrySend(peers[to.Name], frame.Written, payload);
            network.Flush();
        });
}
