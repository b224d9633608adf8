using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Formation;
using Paxtor.Quorum.Telemetry;

namespace Paxtor.Quorum.Voter;

/// <summary>Logs, at a limited rate, what a voter waits for before its cluster is formed.</summary>
internal sealed class FormationWaitLog(FormationProtocol formation, TimeProvider clock, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private long nextEntry;

    public void Tick(long now)
    {
        bool takesPart = formation.Identity.NodeId != 0 && !formation.Identity.IsRemoved;
        if (!takesPart || now < nextEntry)
            return;
        nextEntry = now + clock.ToTimestamp(Interval);
        string missing = formation.Missing;
        if (missing.Length > 0)
            VoterLogMessages.WaitingForVoters(logger, missing);
        else if (formation.Identity.OnlyJoins && !formation.KnowsCluster)
            VoterLogMessages.WaitingForCluster(logger);
    }
}
