using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Quorum.Client;
using Paxtor.Quorum.History;
using Paxtor.Transport;

namespace Paxtor.Node;

/// <summary>
/// Reads the events of the cluster from the leader, and records the actions of operators there. Keeps the events, so
/// that each question only gets the new ones. With another store, this node has the events.
/// </summary>
[OnLoop]
internal sealed partial class ClusterReporter(string node, PeerAccess access, ILogger auditLog)
{
    private readonly List<HistoryEvent> events = [];
    private ClusterEvent[] shown = [];
    private ReportQuestion known;

    /// <summary>See <see cref="ClusterAdmin.GetReportAsync"/>.</summary>
    public async ValueTask<ClusterReport> ReadAsync(ICoordinationStore store, MemberHistory? history)
    {
        if (history is not null)
            return ClusterReport.Empty with { Events = [.. history.Read().Select(Show)] };
        ReportQuestion question = known;
        VoterReport report = await ((QuorumStore)store).ReadReportAsync(question);
        Merge(question, report);
        return new ClusterReport(shown, report.Sessions.ToDictionary(static s => s.Lease, static s => s.Left));
    }

    /// <summary>See <see cref="ClusterAdmin.RecordAsync"/>.</summary>
    public async ValueTask<bool> RecordAsync(ICoordinationStore store, MemberHistory? history, string change)
    {
        if (history is null)
        {
            await store.CommitAsync(new LogNote { Node = node, Text = change }.ToTransaction());
            return true;
        }

        if (access.Role == AccessRole.Viewer)
            throw new PermissionDeniedException(KeyAccess.ViewerOnlyReads(node));
        string clean = LogNote.Clean(change);
        history.Add(node, clean);
        LogChange(auditLog, node, access.ToString(), clean);
        return true;
    }

    /// <summary>Adds the events of a report. Several questions may be open, also to different leaders.</summary>
    private void Merge(ReportQuestion question, VoterReport report)
    {
        bool hasAll = report.Source != question.Source;
        if (report.Source != known.Source)
        {
            if (!hasAll)
                return; // another leader has answered since
            events.Clear();
            known = new ReportQuestion(report.Source, 0);
        }

        if (report.Number <= known.Number)
            return;
        known = known with { Number = report.Number };
        foreach (HistoryEvent changed in report.Events)
        {
            events.RemoveAll(e => e.Id == changed.Id);
            events.Insert(events.FindLastIndex(e => e.At <= changed.At) + 1, changed);
        }

        if (events.Count > EventList.Capacity)
            events.RemoveRange(0, events.Count - EventList.Capacity);
        shown = [.. events.Where(static e => e.Kind != HistoryKind.None).Select(Show)];
    }

    private static ClusterEvent Show(HistoryEvent e) =>
        new(
            e.Id,
            e.At,
            e.Kind switch
            {
                HistoryKind.Election => ClusterEventKind.Election,
                HistoryKind.SessionEnded => ClusterEventKind.SessionEnded,
                HistoryKind.NodeJoined => ClusterEventKind.NodeJoined,
                HistoryKind.NamesMoved => ClusterEventKind.NamesMoved,
                HistoryKind.VotersChanged => ClusterEventKind.VotersChanged,
                _ => ClusterEventKind.Action,
            },
            e.Node.Length > 0 ? e.Node : null,
            e.Text
        );

    [LoggerMessage(EventId = 257, Level = LogLevel.Information, Message = "{Node} ({Role}) reports: {Change}")]
    private static partial void LogChange(ILogger log, string node, string role, string change);
}
