using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Telemetry;

namespace Paxtor.Quorum.Voter;

/// <summary>Logs refused requests: one line in ten seconds, with their number.</summary>
internal sealed class RefusalLogger(ILogger logger, TimeProvider clock)
{
    private const int Seconds = 10;

    private readonly long pause = clock.ToTimestamp(TimeSpan.FromSeconds(Seconds));
    private long count;
    private long nextAt;

    /// <summary>Counts a refusal, and logs a line if one is due.</summary>
    public void Record(string reason)
    {
        QuorumMetrics.Refusals.Add(1);
        count++;
        long now = clock.GetTimestamp();
        if (now < nextAt)
            return;
        VoterLogMessages.Refused(logger, count, Seconds, reason);
        nextAt = now + pause;
        count = 0;
    }
}
