using Paxtor.Foundation.Wire;

namespace Paxtor.Quorum.History;

/// <summary>
/// The payload of a <see cref="Wire.RequestOperation.Report"/>: what the client knows already.
/// </summary>
/// <param name="Source">The <see cref="VoterReport.Source"/> of the last report; empty for none.</param>
/// <param name="Number">Its <see cref="VoterReport.Number"/>.</param>
internal readonly record struct ReportQuestion(string Source, ulong Number)
{
    /// <summary>Writes the question.</summary>
    public byte[] ToBytes() => new ReportQuestionProto(Source, Number).ToArray();

    /// <summary>Reads a question.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static ReportQuestion Read(ReadOnlySpan<byte> message)
    {
        ReportQuestionProto question = ReportQuestionProto.Read(message);
        return new ReportQuestion(question.Source, question.Number);
    }
}

/// <summary>The answer of the leader to a <see cref="Wire.RequestOperation.Report"/>.</summary>
internal sealed record VoterReport
{
    /// <summary>The list that the events come from. Each run of a voter has its own.</summary>
    public required string Source { get; init; }

    /// <summary>The number of the last change in that list.</summary>
    public ulong Number { get; init; }

    /// <summary>
    /// The events that have changed since the question's number. All, if the question names another source.
    /// </summary>
    public required IReadOnlyList<HistoryEvent> Events { get; init; }

    /// <summary>The time until each lease ends unless it is renewed.</summary>
    public required IReadOnlyList<(long Lease, TimeSpan Left)> Sessions { get; init; }

    /// <summary>Writes the report, with sessions that <see cref="WriteSession"/> has written.</summary>
    public static void Write(ProtoWriter writer, string source, EventList events, ReportQuestion question)
    {
        new VoterReportProto(source, events.Number).Write(writer);
        ulong seen = question.Source == source ? question.Number : 0;
        if (seen == events.Number)
            return;
        foreach (HistoryEvent change in events.All)
        {
            if (change.Number > seen)
                change.Write(writer, VoterReportProto.EventsField);
        }
    }

    /// <summary>Writes the remaining time of a lease.</summary>
    public static void WriteSession(ProtoWriter writer, long lease, TimeSpan left)
    {
        SessionTimeProto session = new((ulong)lease, (ulong)Math.Max(0, left.TotalMilliseconds));
        session.Write(writer, VoterReportProto.SessionsField);
    }

    /// <summary>Reads a report.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public static VoterReport Read(ReadOnlySpan<byte> message)
    {
        VoterReportProto report = VoterReportProto.Read(message);
        return new VoterReport
        {
            Source = report.Source,
            Number = report.Number,
            Events = report.Events.Select(HistoryEvent.Read),
            Sessions = report.Sessions.Select(ReadSession),
        };
    }

    private static (long Lease, TimeSpan Left) ReadSession(ReadOnlySpan<byte> message)
    {
        SessionTimeProto session = SessionTimeProto.Read(message);
        return ((long)session.Lease, TimeSpan.FromMilliseconds(Math.Min(session.LeftMs, long.MaxValue / 20_000)));
    }
}
