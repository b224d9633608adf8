using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Time;
using Paxtor.Quorum.Connections;
using Paxtor.Quorum.Telemetry;

namespace Paxtor.Quorum.Formation;

/// <summary>
/// Records the problems that prevent this voter from working with other voters, for each connection. It logs a problem
/// once. Some problems may be temporary; they are logged only when they last.
/// </summary>
internal sealed class FormationProblems(TimeProvider clock, ILogger logger)
{
    private readonly long gracePeriod = clock.ToTimestamp(TimeSpan.FromSeconds(1));
    private readonly Dictionary<string, Entry> byName = new(StringComparer.Ordinal);
    private readonly List<PeerConnection> lasting = [];

    /// <summary>
    /// A sentence about the current problem; empty if there is none. The removal of this voter comes first, because
    /// only an operator can end it, and it explains the others.
    /// </summary>
    public string Current { get; private set; } = "";

    /// <summary>Returns the problem with a connection; empty if there is none.</summary>
    public string Of(PeerConnection connection) =>
        byName.TryGetValue(connection.Name, out Entry? entry) ? entry.Text : "";

    /// <summary>Whether a connection has a problem that is not temporary.</summary>
    public bool IsHard(PeerConnection connection) =>
        byName.TryGetValue(connection.Name, out Entry? entry) && entry.IsReported;

    /// <summary>Records a problem with a peer.</summary>
    /// <param name="connection">The connection to the peer.</param>
    /// <param name="problem">A sentence about the problem; empty if there is none.</param>
    /// <param name="mayPass">Whether the problem may be temporary.</param>
    /// <param name="isRemoval">Whether the peer says that this voter was removed.</param>
    /// <returns>Whether the problem is new and not temporary. Then the peer should be informed.</returns>
    public bool Record(PeerConnection connection, string problem, bool mayPass, bool isRemoval = false)
    {
        if (problem.Length == 0)
        {
            if (byName.Remove(connection.Name))
                Refresh();
            return false;
        }

        if (byName.TryGetValue(connection.Name, out Entry? entry) && entry.Text == problem)
            return false;
        entry = new Entry(connection, problem, clock.GetTimestamp(), isRemoval);
        byName[connection.Name] = entry;
        if (mayPass)
            return false;
        Report(entry);
        return true;
    }

    /// <summary>Logs the problems that have lasted.</summary>
    /// <returns>The connections to the peers that should be informed.</returns>
    public IReadOnlyList<PeerConnection> TakeLasting()
    {
        lasting.Clear();
        foreach (Entry entry in byName.Values)
        {
            if (entry.IsReported || clock.GetTimestamp() - entry.Since < gracePeriod)
                continue;
            Report(entry);
            lasting.Add(entry.Connection);
        }

        return lasting;
    }

    /// <summary>Removes the problem of a lost connection.</summary>
    public void Forget(PeerConnection connection)
    {
        if (byName.Remove(connection.Name))
            Refresh();
    }

    private void Report(Entry entry)
    {
        entry.IsReported = true;
        VoterLogMessages.Problem(logger, entry.Text);
        Refresh();
    }

    private void Refresh()
    {
        Current = byName
            .Values.Where(static e => e.IsReported)
            .OrderBy(static e => !e.IsRemoval)
            .ThenBy(static e => e.Text, StringComparer.Ordinal)
            .FirstOrDefault()
            ?.Text
            ?? "";
    }

    private sealed class Entry(PeerConnection connection, string text, long since, bool isRemoval)
    {
        public PeerConnection Connection { get; } = connection;

        public string Text { get; } = text;

        public long Since { get; } = since;

        public bool IsRemoval { get; } = isRemoval;

        public bool IsReported { get; set; }
    }
}
