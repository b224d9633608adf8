using Google.Protobuf;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.History;
using Proto = Paxtor.Frames.V1;

namespace Paxtor.Quorum.Tests.Wire;

/// <summary>Holds the messages about events to history.proto and store.proto.</summary>
public sealed class GeneratedReportTests
{
    private static readonly DateTimeOffset At = new(2026, 1, 2, 3, 4, 5, 678, TimeSpan.Zero);

    [Fact]
    public void Report_ReadsAsGeneratedAndBack()
    {
        EventList events = new();
        foreach (HistoryKind kind in Enum.GetValues<HistoryKind>()[1..])
            events.Set(new HistoryEvent($"{kind}", At, kind, "n1@h", "A sentence."));
        ProtoWriter writer = new();
        VoterReport.Write(writer, "n1@h 7", events, default);
        VoterReport.WriteSession(writer, long.MaxValue, TimeSpan.FromMilliseconds(9_500));
        Proto.VoterReport read = Proto.VoterReport.Parser.ParseFrom(writer.Written.ToArray());
        Assert.Equal(("n1@h 7", 6UL), (read.Source, read.Number));
        Assert.Equal(events.All.Select(static e => e.Id), read.Events.Select(static e => e.Kind.ToString()));
        Assert.All(read.Events, static e =>
            Assert.Equal(((ulong)At.ToUnixTimeMilliseconds(), "n1@h", "A sentence."), (e.AtUnixMs, e.Node, e.Text))
        );
        Assert.Equal((ulong)long.MaxValue, Assert.Single(read.Sessions).Lease);
        Assert.Equal(9_500UL, read.Sessions[0].LeftMs);

        VoterReport back = VoterReport.Read(read.ToByteArray());
        Assert.Equal(events.All.Select(static e => e with { Number = 0 }), back.Events);
        Assert.Equal([(long.MaxValue, TimeSpan.FromSeconds(9.5))], back.Sessions);
        Assert.Equal((read.Source, read.Number), (back.Source, back.Number));
    }

    [Fact]
    public void Report_OfALaterVersion_IsRead()
    {
        Proto.VoterReport later = new() { Events = { new Proto.HistoryEvent { Kind = (Proto.HistoryKind)99 } } };
        Assert.Equal(HistoryKind.None, Assert.Single(VoterReport.Read(later.ToByteArray()).Events).Kind);
    }

    [Fact]
    public void Question_ReadsAsGeneratedAndBack()
    {
        ReportQuestion question = new("n1@h 7", 6);
        Proto.ReportQuestion read = Proto.ReportQuestion.Parser.ParseFrom(question.ToBytes());
        Assert.Equal(("n1@h 7", 6UL), (read.Source, read.Number));
        Assert.Equal(question, ReportQuestion.Read(read.ToByteArray()));
    }

    [Fact]
    public void Note_ReadsAsGeneratedAndBack()
    {
        LogNote note = new()
        {
            Node = "n1@h",
            Text = "ada released it",
            Lease = long.MaxValue,
            IsCrash = true,
        };
        StoreKey key = note.ToTransaction().Then[0].Range.Start;
        Store.V1.LogNote read = Store.V1.LogNote.Parser.ParseFrom(key.Span[LogNote.Prefix.Length..].ToArray());
        Assert.Equal(
            ("n1@h", "ada released it", (ulong)long.MaxValue, true),
            (read.Node, read.Text, read.Lease, read.Crash)
        );
        Assert.Equal(note, LogNote.TryRead(LogNote.Prefix.Append(read.ToByteArray()).Span));
        Assert.Null(LogNote.TryRead("\0paxtor/lease/1"u8));
        Assert.Null(LogNote.TryRead([.. LogNote.Prefix.Span, 0xFF]));
    }

    [Fact]
    public void LongText_IsCut_AndFitsIntoAKey()
    {
        LogNote note = new()
        {
            Node = new string('n', 300),
            Text = string.Concat(Enumerable.Repeat("\U0001F512", 999)),
        };
        StoreKey key = note.ToTransaction().Then[0].Range.Start;
        Assert.InRange(key.Length, 1000, new StoreLimits().MaxKeyBytes);
        Assert.Equal(LogNote.MaxTextChars, LogNote.TryRead(key.Span)!.Text.Length);
    }
}
