using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.History;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Voter;

// The events of the cluster.
internal sealed partial class QuorumVoter
{
    /// <summary>
    /// Asks each new leader once for the events of the cluster. This voter may have been started or cut off, and does
    /// not know them all. Otherwise, the last voter of a rolling restart would have an empty list, and could lead next.
    /// </summary>
    private void AskForHistory(long now)
    {
        if (
            driver is not { } led
            || led.StatusSince == historyOf
            || now - led.StatusSince < clock.ToTimestamp(HistoryDelay)
            || LeaderConnection is null
        )
            return;
        historyOf = led.StatusSince;
        router.AskForReport();
    }

    /// <summary>Handles the leader's answer to <see cref="RequestRouter.AskForReport"/>.</summary>
    internal void OnReport(VoterReport report) => History.Merge(report);

    /// <summary>Answers a question for the events of the cluster.</summary>
    private void AnswerReport(in RequestOrigin origin, ReadOnlySpan<byte> request)
    {
        if (!driver!.HasDeadlines)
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
