using Microsoft.Extensions.Logging;
using Paxtor.Quorum.Storage;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Formation;

/// <summary>
/// Keeps the only voter of a cluster from serving beside another cluster. Several voters need each other for a
/// majority, but a sole voter always has one, whatever its settings say.
/// </summary>
/// <remarks>
/// <para>A cluster that was founded alone has never met the other voters in its settings. Each of them may have run
/// with <c>single</c> too. So it serves only when it has heard from all of them since its start, and none belongs to
/// another cluster. A majority is not enough: one empty directory would give it to two such voters.</para>
/// <para>A cluster that was shrunk, restored or recovered does not wait, because the others may be gone for ever. It
/// stops when one of them reports a quorum of another cluster.</para>
/// <para>Both stop when a working cluster counts this node among its voters, whatever the settings say: this directory
/// has then taken the place of one that was lost.</para>
/// </remarks>
internal sealed partial class SoleVoterGuard(FormationOptions options, ILogger logger)
{
    private readonly List<string> unheard = [.. options.Voters.Select(static v => v.Name).Except([options.Name])];

    /// <summary>The nodes of other clusters. They stay when the connection is lost: it may be a partition.</summary>
    private readonly SortedDictionary<string, Id128> rivals = new(StringComparer.Ordinal);

    private Id128 clusterId;
    private bool isSole;
    private bool isFoundedAlone;
    private bool hasOtherMembers;

    /// <summary>Whether this voter must not serve requests.</summary>
    public bool Halts => IsSplit || (isFoundedAlone && unheard.Count > 0);

    /// <summary>Whether it has found another cluster.</summary>
    public bool IsSplit => rivals.Count > 0;

    /// <summary>Why it halts, or why its settings are dangerous; empty if all is well.</summary>
    public string Problem { get; private set; } = "";

    /// <summary>Handles a new list of members.</summary>
    /// <param name="members">The list, committed or not.</param>
    /// <param name="identity">The identity of this voter, which is formed.</param>
    public void OnMembers(QuorumMembers members, StoredIdentity identity)
    {
        clusterId = identity.ClusterId;
        isSole = members.Members.All(m => m.IsVoter == (m.Id == identity.NodeId));
        isFoundedAlone = isSole && members.Level == 0;
        hasOtherMembers = members.Members.Any(m => m.Id != identity.NodeId);
        if (!isSole)
            rivals.Clear();
        Explain();
    }

    /// <summary>Handles the status of a node that has the credential of a voter.</summary>
    public void OnStatus(string name, in VoterStatusFrame status)
    {
        if (!isSole)
            return;
        bool isNews = unheard.Remove(name);
        if (status.ClusterId == 0 || status.ClusterId == clusterId)
            isNews |= rivals.Remove(name);
        else if (IsRival(name, status))
            isNews |= rivals.TryAdd(name, status.ClusterId);
        if (isNews)
            Explain();
    }

    private bool IsRival(string name, in VoterStatusFrame status) =>
        options.Voters.Any(v => v.Name == name)
            ? isFoundedAlone || status.HasQuorum
            : status.HasQuorum && status.VoterNames?.Contains(options.Name, StringComparer.Ordinal) == true;

    private void Explain()
    {
        string problem =
            IsSplit ? VoterRefusals.SoleVoterStops(rivals.First().Key, rivals.First().Value, options.Name, clusterId)
            : Halts ? VoterRefusals.SoleVoterWaits(options.Name, string.Join(", ", unheard))
            : hasOtherMembers && options.FoundsAlone ? VoterRefusals.FoundsAlone(options.Name)
            : "";
        if (problem != Problem && problem.Length > 0)
            LogProblem(logger, IsSplit ? LogLevel.Error : LogLevel.Warning, problem);
        Problem = problem;
    }

    [LoggerMessage(EventId = 31, Message = "{Problem}")]
    private static partial void LogProblem(ILogger logger, LogLevel level, string problem);
}
