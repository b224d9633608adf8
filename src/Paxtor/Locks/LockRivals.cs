using System.Globalization;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Text;

namespace Paxtor.Locks;

/// <summary>
/// The entries that keep out a request, as the read that refused it has shown them. They explain its time-out without
/// another round trip.
/// </summary>
/// <param name="Blocker">An entry that excludes the request. It may be waiting itself.</param>
/// <param name="Reads">
/// The first entries of each queue, in the order of the keys, with the same number of reads for each. Or none.
/// </param>
[OnLoop]
internal readonly record struct LockRivals(KeyValue Blocker, OperationResult[] Reads)
{
    /// <summary>The key in <see cref="Exception.Data"/> of the text that names the holders.</summary>
    public const string DataKey = "Paxtor.Holders";

    /// <summary>The text for a time-out at which the store did not answer.</summary>
    public const string Unknown = "Its holder is unknown, because the quorum did not answer in time.";

    private const int MaxNamed = 3;

    /// <summary>Names the readers that an upgrade waits for.</summary>
    public static string DescribeReaders(LockAcquisition upgrading, IReadOnlyList<KeyValue> readers, LockCall? call) =>
        $"The upgrade waited for {Name(upgrading, readers)}.{Advice(upgrading, readers, call)}";

    /// <summary>Names the holders, and says what else is in the queue.</summary>
    /// <param name="refused">The acquisition of the request.</param>
    /// <param name="call">Its caller, if that has other locks.</param>
    public string Describe(LockAcquisition refused, LockCall? call)
    {
        ReadOnlySpan<LockKey> keys = refused.Keys;
        KeyValue blocker = Blocker;
        int each = Reads.Length / keys.Length;
        int index = keys.Length == 1 || each == 0 ? 0 : Array.FindIndex(Reads, r => r.Items.Contains(blocker)) / each;
        OperationResult[] reads = Reads[(index * each)..((index + 1) * each)];
        List<KeyValue> holders = [];
        LockQueueScan scan = new();
        foreach (
            KeyValue entry in reads
                .SelectMany(static r => r.Items)
                .Append(Blocker)
                .DistinctBy(static e => e.CreateRevision)
                .OrderBy(static e => e.CreateRevision)
        )
        {
            LockQueueRecord record = RecordOf(refused, entry);
            if (scan.Admits(record.Mode, entry.CreateRevision))
                holders.Add(entry);
            scan.Pass(record.Mode, record.Upgrade, entry.ModRevision);
        }

        string subject = keys.Length == 1 ? "It" : $"The lock {VisibleText.Line(keys[index].ToString())}";
        string text = $"{subject} is held by {Name(refused, holders)}.";
        long others = reads.Sum(static r => r.Count) - holders.Count - (refused.IsWaiting ? 1 : 0);
        if (!holders.Exists(h => h.CreateRevision == blocker.CreateRevision))
        {
            text += $" The request was queued behind {Name(refused, Blocker, holds: false)}, which is waiting.";
            others--;
        }

        if (others > 0)
            text += $" Its queue has {others} more {(others == 1 ? "request" : "requests")}.";
        return text + Advice(refused, holders, call);
    }

    private static LockQueueRecord RecordOf(LockAcquisition asking, KeyValue entry) =>
        LockQueueRecord.Read(entry, asking.Service.ForeignRecords);

    private static string Name(LockAcquisition asking, IReadOnlyList<KeyValue> holders) =>
        string.Join(", ", holders.Take(MaxNamed).Select(h => Name(asking, h, holds: true)))
        + (holders.Count > MaxNamed ? $" and {holders.Count - MaxNamed} more" : "");

    private static string Name(LockAcquisition asking, KeyValue entry, bool holds)
    {
        LockQueueRecord record = RecordOf(asking, entry);
        if (record.Pid == default)
            return "an entry that Paxtor did not write";
        List<string> facts = [];
        if (record.Pid.Node == asking.Pid.Node && record.Pid.Incarnation == asking.Pid.Incarnation)
            facts.Add("this node");
        if (record.Call is { } method)
            facts.Add($"in {VisibleText.Line(method)}");
        facts.Add(
            record.Upgrade switch
            {
                UpgradeStage.Waiting => "upgrading",
                UpgradeStage.Exclusive => "upgraded",
                _ => record.Mode.ToString(),
            }
        );
        if (asking.Session is { } session)
            facts.Add(string.Create(CultureInfo.InvariantCulture, $"token {session.TokenBase + entry.CreateRevision}"));
        // By the clocks of two nodes, so it could be negative.
        long since = holds && record.AcquiredAtMs != 0 ? record.AcquiredAtMs : record.AskedAtMs;
        long seconds = Math.Max(0, (asking.Loop.Time.GetUtcNow().ToUnixTimeMilliseconds() - since) / 1000);
        facts.Add($"for {TimeSpan.FromSeconds(seconds)}");
        return $"{VisibleText.Line(record.Pid.ToString())} ({string.Join(", ", facts)})";
    }

    private static string Advice(LockAcquisition asking, IReadOnlyList<KeyValue> holders, LockCall? call) =>
        call is not null && holders.Any(h => call.CallerPids.Contains(RecordOf(asking, h).Pid))
            ? " The calling code, or the code that started it, holds the lock itself. Locks are not reentrant: release "
                + "it first, or make both requests through one LockOwner."
            : "";
}
