using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Membership;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;
using Paxtor.Raft;

namespace Paxtor.Quorum.Voter;

/// <summary>
/// Changes the members of the quorum, on the leader. It takes the commands of operators, which only set the goal, and
/// takes one step after the other towards it. The goal stands in the log, so the next leader goes on with it.
/// </summary>
/// <remarks>
/// All new nodes first join as learners, and then one voter changes at a time. Joint consensus could stall halfway, and
/// every place that counts votes would need a second set of voters.
/// </remarks>
internal sealed partial class MembershipLeader(
    QuorumVoterOptions options,
    TimeProvider clock,
    RaftDriver driver,
    RequestRouter router,
    PeerConnections connections,
    FormationProtocol formation,
    Responder responder,
    ILogger logger
)
{
    /// <summary>
    /// The time after which a learner that is not heard is removed. The goal stays, and waits for its name.
    /// </summary>
    private static readonly TimeSpan LearnerPatience = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The pause between two attempts to transfer the leadership away from a leader that goes. Each may stop writes for
    /// an election time-out.
    /// </summary>
    private static readonly TimeSpan TransferPause = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan InvitePause = TimeSpan.FromSeconds(1);

    private readonly RaftNode raft = driver.Raft;
    private readonly List<(ulong Index, ulong Term, RequestOrigin Origin)> unanswered = [];
    private readonly Dictionary<ulong, long> heardAt = [];
    private ulong ledTerm;
    private long nextInvite;
    private long nextTransfer;
    private ulong lastTarget;
    private string waitsFor = "";
    private (RaftConfiguration Read, QuorumMembers Members)? known;

    /// <summary>The members in the log, committed or not.</summary>
    private QuorumMembers Current
    {
        get
        {
            if (!ReferenceEquals(known?.Read, raft.Configuration))
                known = (raft.Configuration, formation.Identity.MembersIn(raft.Configuration));
            return known!.Value.Members;
        }
    }

    private bool Leads => raft.Role == RaftRole.Leader;

    /// <summary>The number of voters that may still fail without a loss of the quorum. Only for the leader.</summary>
    public int Spare => Math.Max(0, Heard - raft.Configuration.QuorumSize);

    /// <summary>The number of voters that do not answer. Only for the leader.</summary>
    public int Down => raft.Configuration.Voters.Length - Heard;

    private int Heard
    {
        get
        {
            int heard = 0;
            foreach (ulong id in raft.Configuration.Voters)
            {
                if (id == raft.Id || raft.GetProgress(id) is { Active: true })
                    heard++;
            }

            return heard;
        }
    }

    /// <summary>Takes the next step, if there is one. Called at each tick.</summary>
    public void Tick()
    {
        if (!Leads)
        {
            StopLeading();
            return;
        }

        long now = clock.GetTimestamp();
        Listen(now);
        if (!raft.CanChangeConfiguration)
            return;
        QuorumMembers members = Current;
        InviteLearners(members, now);
        if (TryRecordAddresses(members) || TryReplaceDead(members, now))
            return;
        if (LeavesFounderBehind(members)) // its settings have changed since the command
            waitsFor = $"Paxtor:Found=false, or all voters in Paxtor:Quorum, on {options.Name}";
        else if (members.Goal.Count > 0)
            StepTowardsGoal(members, now);
    }

    /// <summary>
    /// Whether the goal lets the cluster outlive the disk of its only voter, whose settings would then found another.
    /// </summary>
    private bool LeavesFounderBehind(QuorumMembers members) =>
        options.FoundsAlone && raft.Configuration.Voters.Length == 1 && members.Goal.Any(n => n != options.Name);

    /// <summary>Handles a question for the members, or a command.</summary>
    public void Accept(in RequestOrigin origin, RequestOperation operation, ReadOnlySpan<byte> request)
    {
        if (operation == RequestOperation.Members)
        {
            Answer(origin);
            return;
        }

        MembershipCommand command;
        try
        {
            command = MembershipCommand.Read(request);
        }
        catch (WireFormatException e)
        {
            // Another voter may have forwarded it, and its connection must not break.
            responder.Answer(origin, ResponseStatus.Invalid, $"The command cannot be read: {e.Message}.");
            return;
        }

        QuorumMembers members = Current;
        if (FindDenial(command, members, origin) is { } denial)
        {
            responder.Answer(origin, ResponseStatus.Denied, denial);
            return;
        }

        string? refusal =
            command.SeenIndex != raft.ConfigurationIndex
                ? "The membership has changed since you read it. Check it again, then repeat the command."
                : TryApply(command, members, out members);
        if (refusal is null && command.ChangesGoal && LeavesFounderBehind(members))
            refusal = VoterRefusals.FoundsAlone(options.Name);
        if (refusal is not null)
        {
            responder.Answer(origin, ResponseStatus.Invalid, refusal);
            return;
        }

        if (!TryPropose(members, out ulong index))
        {
            responder.Answer(
                origin,
                ResponseStatus.Overloaded,
                "Another membership change is not committed yet. Try again."
            );
            return;
        }

        LogCommand(options.AuditLog, NameOf(command.Signer, members), Describe(command));
        unanswered.Add((index, raft.Term, origin));
    }

    /// <summary>Answers the command whose entry is committed.</summary>
    public void OnApplied(in RaftEntry entry)
    {
        for (int i = unanswered.Count - 1; i >= 0; i--)
        {
            (ulong index, ulong term, RequestOrigin origin) = unanswered[i];
            if (index > entry.Index)
                continue;
            unanswered.RemoveAt(i);
            if (index == entry.Index && term == entry.Term)
                Answer(origin);
            else
                responder.Answer(origin, ResponseStatus.NoQuorum, "A new leader has discarded the change.");
        }
    }

    /// <summary>Forgets what only a leader knows.</summary>
    private void StopLeading()
    {
        ledTerm = 0;
        heardAt.Clear();
        waitsFor = "";
        FailAll("The leader was replaced before the change was committed.");
    }

    /// <summary>Answers the commands that are not committed yet. They may still take effect.</summary>
    public void FailAll(string reason)
    {
        foreach ((_, _, RequestOrigin origin) in unanswered)
            responder.Answer(origin, ResponseStatus.Unknown, reason);
        unanswered.Clear();
    }

    /// <summary>Records which members are heard. A new leader counts their silence from its election.</summary>
    private void Listen(long now)
    {
        if (ledTerm != raft.Term)
        {
            if (ledTerm != 0)
                StopLeading(); // it lost the leadership, and won it again, since the last heartbeat
            ledTerm = raft.Term;
            nextTransfer = nextInvite = now;
        }

        foreach (ulong id in raft.Configuration.Voters)
            Hear(id, now);
        foreach (ulong id in raft.Configuration.Learners)
            Hear(id, now);
    }

    private void Hear(ulong id, long now)
    {
        if (id == raft.Id || raft.GetProgress(id) is { Active: true } || !heardAt.ContainsKey(id))
            heardAt[id] = now;
    }

    private TimeSpan SilenceOf(ulong id, long now) =>
        heardAt.TryGetValue(id, out long at) ? clock.GetElapsedTime(at, now) : TimeSpan.Zero;

    /// <summary>Asks the learners to join, because the list that names them is committed.</summary>
    private void InviteLearners(QuorumMembers members, long now)
    {
        if (raft.Configuration.Learners.Length == 0 || now < nextInvite || raft.ConfigurationIndex > raft.Applied)
            return;
        RaftSnapshot applied = raft.DescribeSnapshot(raft.Applied);
        nextInvite = now + clock.ToTimestamp(InvitePause);
        foreach (QuorumMember member in members.Members)
        {
            if (!member.IsVoter && FindWilling(member) is { } node)
                formation.Invite(node, applied);
        }
    }

    /// <summary>Records the new addresses and the keys of members, if the list is in the log already.</summary>
    private bool TryRecordAddresses(QuorumMembers members)
    {
        if (members.Level == 0)
            return false;
        QuorumMembers shown = WithShown(members);
        return !shown.Members.SequenceEqual(members.Members) && TryPropose(shown, out _);
    }

    /// <summary>Returns the list with what the connected members have shown of themselves.</summary>
    private QuorumMembers WithShown(QuorumMembers members) =>
        members with
        {
            Members = [.. members.Members.Select(Shown)],
        };

    private QuorumMember Shown(QuorumMember member)
    {
        (string endpoint, string zone, ReadOnlyMemory<byte> key) =
            member.Id == raft.Id ? (options.Endpoint(), options.Zone, options.Key?.PublicKey ?? default)
            : connections.Voter(member.Id) is { IsBound: true, Formation: { } frame } connection
                ? (frame.Endpoint, frame.Zone, connection.ProvenKey)
            : ("", member.Zone, formation.KeyOf(member.Id));
        bool isSame = endpoint == member.Endpoint || !VoterDialer.CanDial(endpoint);

        // Another key can only be the leader's own, after the file with the former one was lost. Then it votes alone,
        // because other voters would have refused it.
        bool hasKey = key.IsEmpty || key.Span.SequenceEqual(member.PublicKey.Span);
        return isSame && hasKey && zone == member.Zone
            ? member
            : member with
            {
                Endpoint = isSame ? member.Endpoint : endpoint,
                PublicKey = hasKey ? member.PublicKey : key,
                Zone = zone,
            };
    }

    /// <summary>
    /// Lets another node take the place of a voter that is silent for long, if an operator has allowed it. The rules
    /// are strict, because a long restart looks like a death: no other voter may be missing or behind, no goal may be
    /// open, and the number of voters does not fall.
    /// </summary>
    private bool TryReplaceDead(QuorumMembers members, long now)
    {
        if ((members.ReadmitAfter == TimeSpan.Zero && members.ReplaceAfter == TimeSpan.Zero) || !members.IsAtGoal)
            return false;
        QuorumMember? dead = null;
        foreach (QuorumMember member in members.Members)
        {
            if (member.Id == raft.Id)
                continue;
            if (raft.GetProgress(member.Id) is { Active: true } progress)
            {
                if (progress.State != RaftPeerState.Replicate)
                    return false;
                continue;
            }

            if (dead is not null)
                return false;
            dead = member;
        }

        if (dead is null)
            return false;
        TimeSpan silence = SilenceOf(dead.Id, now);
        QuorumMember? next =
            members.ReadmitAfter > TimeSpan.Zero && silence >= members.ReadmitAfter
                ? Willing().FirstOrDefault(w => w.Name == dead.Name)
                : null;
        if (next is null && members.ReplaceAfter > TimeSpan.Zero && silence >= members.ReplaceAfter)
            next = Willing()
                .FirstOrDefault(w => (dead.Zone.Length == 0 || w.Zone == dead.Zone) && members.Find(w.Name) is null);

        // A goal that an operator has forced is reached. This change must not be forced, too.
        if (next is null || !TryPropose(Replace(members with { IsForced = false }, dead, next.Name), out _))
            return false;
        LogReplacesDead(options.AuditLog, dead.Name, (long)silence.TotalSeconds, next.Name);
        return true;
    }

    private void StepTowardsGoal(QuorumMembers members, long now)
    {
        List<ulong> goal = [];
        List<QuorumMember> joining = [];
        List<string> missing = [];
        foreach (string name in members.Goal)
        {
            if (members.Find(name) is { } present)
            {
                goal.Add(present.Id);
            }
            else if (Willing().Find(w => w.Name == name && !goal.Contains(w.Id)) is { } willing)
            {
                goal.Add(willing.Id);
                joining.Add(willing);
            }
            else
            {
                missing.Add(name);
            }
        }

        waitsFor = missing.Count == 0 ? "" : $"{string.Join(", ", missing)} with an empty data directory";
        if (goal.Count == 0)
            return;
        RaftMembershipStep step = raft.NextStep(goal, members.IsForced);
        QuorumMember? member = members.Find(step.Member);
        bool changesVoters =
            step.Action is RaftMembershipAction.Promote or RaftMembershipAction.Transfer
            || (step.Action == RaftMembershipAction.Remove && member!.IsVoter);
        if (changesVoters && missing.Count > 0)
            return; // first all that shall vote must be there
        switch (step.Action)
        {
            case RaftMembershipAction.Wait:
                WaitFor(members, member, now);
                break;
            case RaftMembershipAction.AddLearner:
                QuorumMember joins = joining.First(w => w.Id == step.Member);
                if (TryPropose(members with { Members = [.. members.Members, joins] }, out _))
                    LogStep(logger, joins.Name, "is catching up as a learner, and becomes a voter afterwards");
                break;
            case RaftMembershipAction.Promote:
                if (TryPropose(members.With(member! with { IsVoter = true }), out _))
                    LogStep(logger, member!.Name, "is promoted to voter");
                break;
            case RaftMembershipAction.Remove:
                if (TryPropose(Without(members, member!), out _))
                    LogStep(logger, member!.Name, "is removed from the membership");
                break;
            case RaftMembershipAction.Transfer:
                TransferAway(goal, now);
                break;
            default:
                break;
        }
    }

    private void WaitFor(QuorumMembers members, QuorumMember? member, long now)
    {
        if (member is null)
            return;
        waitsFor = member.IsVoter
            ? $"{member.Name}, which must be reachable and up to date before another voter changes"
            : $"{member.Name}, which is catching up";
        if (member.IsVoter || raft.GetProgress(member.Id) is { Active: true })
            return;

        // Its node may be back with another data directory. Then this learner never comes.
        bool isLost = Willing().Exists(w => w.Name == member.Name && w.Id != member.Id);
        if ((isLost || SilenceOf(member.Id, now) >= LearnerPatience) && TryPropose(Without(members, member), out _))
            LogStep(logger, member.Name, "is unreachable, and is removed as a learner");
    }

    private static QuorumMembers Without(QuorumMembers members, QuorumMember gone) =>
        members with
        {
            Members = [.. members.Members.Where(m => m.Id != gone.Id)],
        };

    /// <summary>
    /// Hands over to a voter that stays, which then removes this node. Tries another one than the last time, if it can.
    /// </summary>
    private void TransferAway(List<ulong> goal, long now)
    {
        waitsFor = "a remaining voter to take over as leader";
        if (now < nextTransfer)
            return;
        nextTransfer = now + clock.ToTimestamp(TransferPause);
        ulong target = goal.Where(id =>
                raft.GetProgress(id) is { Active: true, IsLearner: false, State: RaftPeerState.Replicate }
            )
            .OrderBy(id => id == lastTarget)
            .ThenByDescending(id => raft.GetProgress(id)!.Value.Match)
            .FirstOrDefault();
        lastTarget = target;
        if (target != 0 && driver.HandOver(target, router))
            LogStep(logger, connections.Voter(target)?.Name ?? "", "takes over as leader before this node is removed");
    }

    private bool TryPropose(QuorumMembers members, out ulong index)
    {
        index = 0;
        if (!raft.CanChangeConfiguration)
            return false;
        QuorumMembers next = members.Level == 0 ? WithShown(members) with { Level = 1 } : members;
        return raft.TryPropose(RaftEntryKind.Configuration, next.ToBytes(), out index) == RaftProposeResult.Accepted;
    }

    /// <summary>Says why the sender may not command; null if it may.</summary>
    private string? FindDenial(MembershipCommand command, QuorumMembers members, in RequestOrigin origin)
    {
        if (origin.Client is { IsLimited: true })
            return "Only a node with full operator rights may change the membership.";
        ReadOnlyMemory<byte> key = members.Find(command.Signer) is not { IsVoter: true } signer
            ? default
            : Shown(signer).PublicKey;
        if (
            key.IsEmpty
            || !MemberKey.Verify(key.Span, MemberProof.Of(formation.ClusterId, command), command.Signature.Span)
        )
            return "Only a voter may change the membership. Run the command on a voter, with its data directory "
                + "(--data).";
        return null;
    }

    /// <summary>Makes the new list. Returns the reason if the command cannot be carried out.</summary>
    private string? TryApply(MembershipCommand command, QuorumMembers members, out QuorumMembers next)
    {
        next = members with
        {
            IsForced = command.ChangesGoal ? command.IsForced : members.IsForced,
            ReadmitAfter = command.ReadmitAfter ?? members.ReadmitAfter,
            ReplaceAfter = command.ReplaceAfter ?? members.ReplaceAfter,
        };
        if (command.Voters is { } voters)
        {
            // The new directory of a leaving voter may have its name already.
            QuorumMember[] kept =
            [
                .. members.Members.Select(m =>
                    m.IsLeaving && members.Find(m.Name) is null ? m with { IsLeaving = false } : m
                ),
            ];
            if (voters.Count is 0 or > 9 || voters.Distinct(StringComparer.Ordinal).Count() != voters.Count)
                return "Specify 1 to 9 voters, without duplicates.";
            next = next with { Goal = voters, Members = kept };
            QuorumMembers named = next;
            if (voters.FirstOrDefault(v => named.Find(v) is null && !IsWilling(v)) is { } unknown)
                return $"{unknown} is not a voter, a learner or a connected node with an empty data directory. Start "
                    + "it with Paxtor:DataDirectory and Paxtor:Listen, and with the current voters in Paxtor:Quorum. "
                    + "If it is running and was a voter before, restart it.";
        }

        if (command.Replaced.Length == 0)
            return null;
        if (members.Find(command.Replaced) is not { IsVoter: true } replaced)
            return $"{command.Replaced} is not a voter.";
        string by = command.Replacement.Length == 0 ? command.Replaced : command.Replacement;
        if (by == command.Replaced && connections.Voter(replaced.Id) is { IsConnected: true, IsBound: true })
            return $"{command.Replaced} is connected. To replace it with another node, specify that node with --by.";
        if (by == command.Replaced && replaced.Id == raft.Id)
            return $"{command.Replaced} is the leader. To replace it with another node, specify that node with --by.";
        if (by != command.Replaced && members.Find(by) is { IsVoter: true })
            return $"{by} is already a voter.";

        // The new directory of a voter may come later than the command.
        if (by != command.Replaced && members.Find(by) is null && !IsWilling(by))
            return $"{by} is not connected with an empty data directory. Start it with one first.";
        next = Replace(next, replaced, by);
        return null;
    }

    private static QuorumMembers Replace(QuorumMembers members, QuorumMember replaced, string by)
    {
        IEnumerable<string> goal =
            members.Goal.Count > 0
                ? members.Goal
                : members.Members.Where(static m => m.IsVoter).Select(static m => m.Name);
        return members.With(replaced with { IsLeaving = true }) with
        {
            Goal = [.. goal.Where(name => name != by).Select(name => name == replaced.Name ? by : name).Union([by])],
        };
    }

    private void Answer(in RequestOrigin origin)
    {
        ProtoWriter payload = new(512);
        View().Write(payload);
        responder.Answer(origin, ResponseStatus.Ok, null, payload.Written);
    }

    private MembershipView View()
    {
        long now = clock.GetTimestamp();
        QuorumMembers members = Current;
        bool isReached = members.IsAtGoal && raft.ConfigurationIndex <= raft.Commit;
        return new MembershipView
        {
            Index = raft.ConfigurationIndex,
            List = WithShown(members),
            States = [.. members.Members.Select(m => StateOf(m, now))],
            Willing = Willing(),
            IsReached = isReached,
            WaitsFor = isReached ? "" : waitsFor,
            Spare = Spare,
            Leader = raft.Id,
        };
    }

    private MemberState StateOf(QuorumMember member, long now) =>
        member.Id == raft.Id ? new MemberState(true, TimeSpan.Zero, raft.DurableIndex)
        : raft.GetProgress(member.Id) is { } progress
            ? new MemberState(progress.Active, SilenceOf(member.Id, now), progress.Match)
        : default;

    private bool IsWilling(string name) => Willing().Exists(w => w.Name == name);

    /// <summary>
    /// Returns the connected nodes that have an empty data directory, and can become members. A node cannot if others
    /// cannot dial it, or if its directory is a copy of a member's: then two nodes would vote under one id.
    /// </summary>
    private List<QuorumMember> Willing()
    {
        List<QuorumMember> willing = [];
        for (int i = 0; i < connections.Count; i++)
        {
            if (
                connections.At(i) is not { IsConnected: true, Formation: { State: FormationState.Empty } frame } node
                || node.ProvenKey.IsEmpty
                || !VoterDialer.CanDial(frame.Endpoint)
            )
                continue;
            ulong id = MemberKey.IdOf(node.ProvenKey.Span);
            if (Current.Find(id) is not { } member || member.Name == node.Name)
                willing.Add(
                    new QuorumMember(id, node.Name, frame.Endpoint) { PublicKey = node.ProvenKey, Zone = frame.Zone }
                );
        }

        return willing;
    }

    private PeerConnection? FindWilling(QuorumMember member)
    {
        for (int i = 0; i < connections.Count; i++)
        {
            if (
                connections.At(i) is { IsConnected: true, Formation.State: FormationState.Empty } node
                && node.Name == member.Name
                && node.ProvenKey.Span.SequenceEqual(member.PublicKey.Span)
            )
                return node;
        }

        return null;
    }

    private static string NameOf(ulong id, QuorumMembers members) => members.Find(id)?.Name ?? "";

    private static string Describe(MembershipCommand command) =>
        command.Replaced.Length > 0
            ? $"requested to replace {command.Replaced} with "
                + $"{(command.Replacement.Length > 0 ? command.Replacement : "its new data directory")}"
        : command.Voters is { } voters ? $"requested the voters {string.Join(", ", voters)}"
        : $"set automatic replacement: readmit after {command.ReadmitAfter}, replace after {command.ReplaceAfter}";

    [LoggerMessage(EventId = 255, Level = LogLevel.Information, Message = "An operator on {Node} {Change}.")]
    private static partial void LogCommand(ILogger log, string node, string change);

    [LoggerMessage(
        EventId = 256,
        Level = LogLevel.Warning,
        Message = "Voter {Dead} was unreachable for {Seconds} s. {Next} replaces it."
    )]
    private static partial void LogReplacesDead(ILogger log, string dead, long seconds, string next);

    [LoggerMessage(EventId = 30, Level = LogLevel.Information, Message = "{Member} {Change}.")]
    private static partial void LogStep(ILogger logger, string member, string change);
}
