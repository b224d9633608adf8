using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

/// <summary>Asks the leader for the events of the cluster, and answers such questions as the leader.</summary>
internal sealed class HistoryExchange(TimeProvider clock, RequestRouter router, Responder responder)
{
    /// <summary>The time in which a follower applies what it has missed, before it asks for the events.</summary>
    private static readonly TimeSpan CatchUpTime = TimeSpan.FromSeconds(1);

    /// <summary>The <see cref="RaftDriver.StatusSince"/> for which this voter has asked for the events.</summary>
    private long askedFor;

    /// <summary>
    /// Asks each new leader once for the events of the cluster. This voter may have been started or cut off, and does
    /// not know them all. Otherwise, the last voter of a rolling restart would have an empty list, and could lead next.
    /// </summary>
    public void AskNewLeader(RaftDriver driver, long now)
    {
        bool hasCaughtUp = now - driver.StatusSince >= clock.ToTimestamp(CatchUpTime);
        if (driver.StatusSince == askedFor || !hasCaughtUp)
            return;
        askedFor = driver.StatusSince;
        router.AskForReport();
    }

    /// <summary>Answers a question for the events of the cluster.</summary>
    public void Answer(RaftDriver driver, in RequestOrigin origin, ReadOnlySpan<byte> request)
    {
        if (!driver.HasDeadlines)
        {
            router.Hold(origin, RequestOperation.Report, request); // for some milliseconds after an election
            return;
        }

        ReportQuestion question;
        try
        {
            question = ReportQuestion.Read(request);
        }
        catch (WireFormatException e)
        {
            // Another voter may have forwarded it, and its connection must not break.
            responder.Answer(origin, ResponseStatus.Invalid, $"The request cannot be read: {e.Message}.");
            return;
        }

        ProtoWriter payload = new(1024);
        driver.WriteReport(payload, question);
        responder.Answer(origin, ResponseStatus.Ok, null, payload.Written);
    }
}
