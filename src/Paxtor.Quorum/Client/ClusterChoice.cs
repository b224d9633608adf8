using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Client;

/// <summary>
/// Chooses the cluster that a client follows. The voters in its settings may belong to several clusters, and the one
/// that answers first must not decide against the others.
/// </summary>
/// <remarks>
/// <para>A cluster with a quorum is followed at once, and for good, if a majority of the configured voters belongs to
/// it, or if all of them have answered and none belongs to another cluster. Otherwise:</para>
/// <list type="bullet">
/// <item>If its voters have never changed, the settings cannot be merely old. It may be a node with <c>single</c> that
/// has lost its disk. It needs a majority of the configured voters on its side or empty, and none against it.</item>
/// <item>If its voters have changed, or it was recovered, the configured ones may be gone for ever. So silence does not
/// count against it, nor does a minority of another cluster without a quorum, which grants nothing.</item>
/// </list>
/// <para>In both cases the client first waits a moment for the other answers, and keeps listening for them: a late one
/// may still stop it. It never changes to another cluster, whose revisions and fencing tokens may be lower.</para>
/// </remarks>
/// <param name="configured">The voters in the settings.</param>
/// <param name="clock">The clock of the loop.</param>
/// <param name="logger">The log, or null.</param>
internal sealed partial class ClusterChoice(IReadOnlyList<VoterAddress> configured, TimeProvider clock, ILogger? logger)
{
    /// <summary>
    /// How long the other configured voters have to answer. It is less than the default time-out of a request.
    /// </summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>What each configured voter said last. It outlives the connection: a partition proves nothing.</summary>
    private readonly Dictionary<string, Answer> answers = new(StringComparer.Ordinal);

    /// <summary>The timestamp at which a cluster with a quorum was first heard.</summary>
    private long? firstQuorum;

    private enum Verdict
    {
        Wait,
        Refuse,
        FollowForNow,
        Follow,
    }

    /// <summary>The cluster that this client has chosen; 0 until then.</summary>
    public Id128 ClusterId { get; private set; }

    /// <summary>Whether no answer can change the choice any more.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Whether a late answer has shown that the chosen cluster must not be used.</summary>
    public bool IsDisputed { get; private set; }

    /// <summary>A sentence that says why this client uses no cluster, although one has a quorum; or empty.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Whether the voters of a cluster must not be used.</summary>
    public bool Refuses(Id128 clusterId) => clusterId != 0 && (clusterId != ClusterId || IsDisputed);

    /// <summary>Records the status of a node.</summary>
    public void Hear(string name, in VoterStatusFrame status)
    {
        if (IsSettled || !configured.Any(v => v.Name == name))
            return;
        bool hadQuorum = answers.TryGetValue(name, out Answer before) && before is { HadQuorum: true };
        answers[name] = new Answer(
            status.ClusterId,
            status.HasQuorum || (hadQuorum && before.ClusterId == status.ClusterId),
            KnowsChangedVoters: status.MembersIndex > 0
        );
    }

    /// <summary>Judges the clusters of the voters that report a quorum.</summary>
    public void Decide(ReadOnlySpan<VoterLink> voters, long now)
    {
        if (IsSettled)
            return;
        string problem = "";
        foreach (VoterLink voter in voters)
        {
            VoterStatusFrame status = voter.Status;
            if (!status.HasQuorum || status.ClusterId == 0 || (ClusterId != 0 && status.ClusterId != ClusterId))
                continue;
            firstQuorum ??= now;
            bool hasWaited = now - firstQuorum >= clock.ToTimestamp(Patience);
            (Verdict verdict, string reason) = Judge(status, hasWaited || ClusterId != 0);
            if (verdict is Verdict.Follow or Verdict.FollowForNow)
            {
                (ClusterId, IsSettled, IsDisputed, Problem) = (status.ClusterId, verdict == Verdict.Follow, false, "");
                return;
            }

            IsDisputed = ClusterId != 0;
            if (problem.Length == 0 && (hasWaited || IsDisputed))
                problem = reason;
        }

        if (problem == Problem || (problem.Length == 0 && IsDisputed))
            return;
        Problem = problem;
        if (problem.Length > 0 && logger is not null)
            LogProblem(logger, problem);
    }

    private (Verdict Verdict, string Reason) Judge(in VoterStatusFrame status, bool hasWaited)
    {
        bool hasChanged = status.MembersIndex > 0;
        int with = 0,
            empty = 0;
        bool isOtherWorking = false;
        List<string> silent = [],
            against = [];
        foreach (string name in configured.Select(static v => v.Name))
        {
            // A voter that names no voters has no list yet. They are taken to be the configured ones.
            bool votes = status.VoterNames?.Contains(name, StringComparer.Ordinal) ?? true;
            bool isHeard = answers.TryGetValue(name, out Answer answer);
            if (answer.ClusterId == status.ClusterId || (answer.ClusterId == 0 && votes))
                with++;
            else if (!isHeard)
                silent.Add(name);
            else if (answer.ClusterId == 0 && (hasChanged || !answer.KnowsChangedVoters))
                empty++;
            else
                against.Add(name);
            isOtherWorking |= answer.HadQuorum && answer.ClusterId != status.ClusterId;
        }

        if (IsMajority(with) || (silent.Count == 0 && against.Count == 0))
            return (Verdict.Follow, "");
        if (against.Count > 0 && (!hasChanged || isOtherWorking || IsMajority(against.Count)))
            return (
                Verdict.Refuse,
                "Paxtor:Quorum lists voters of several clusters, which would grant the same locks: cluster "
                    + $"{status.ClusterId:x32} has a quorum, but another cluster includes "
                    + $"{string.Join(", ", against)}. This node uses none of them. List only the current voters of one "
                    + "cluster in Paxtor:Quorum, and restart this node. 'paxtor status' shows the problem of each "
                    + "voter."
            );
        if (hasChanged || IsMajority(with + empty))
            return (hasWaited ? Verdict.FollowForNow : Verdict.Wait, "");
        return (
            Verdict.Wait,
            $"Cluster {status.ClusterId:x32} has a quorum, but its voters are not a majority of those in "
                + $"Paxtor:Quorum. This node does not use it until it has heard from {string.Join(", ", silent)}, "
                + "which may belong to another cluster. Start those nodes, or list only the current voters in "
                + "Paxtor:Quorum."
        );
    }

    private bool IsMajority(int count) => count > configured.Count / 2;

    [LoggerMessage(EventId = 84, Level = LogLevel.Error, Message = "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);

    /// <summary>What a configured voter has said.</summary>
    /// <param name="ClusterId">Its cluster; 0 for an empty data directory.</param>
    /// <param name="HadQuorum">Whether it has reported a quorum in that cluster, now or earlier.</param>
    /// <param name="KnowsChangedVoters">
    /// Whether it tells a list of voters. An empty directory passes on that of the cluster that its node uses.
    /// </param>
    private readonly record struct Answer(Id128 ClusterId, bool HadQuorum, bool KnowsChangedVoters);
}
