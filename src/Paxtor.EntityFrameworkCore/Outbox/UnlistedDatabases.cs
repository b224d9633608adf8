using Microsoft.Extensions.Logging;

namespace Paxtor.EntityFrameworkCore;

/// <summary>The databases in which this node has saved jobs, and which it does not relay. Thread-safe.</summary>
internal sealed class UnlistedDatabases(ILogger log, TimeProvider time)
{
    /// <summary>Beyond this, the database with the oldest save is forgotten.</summary>
    private const int MaxCount = 10_000;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly Dictionary<string, Entry> byName = new(StringComparer.Ordinal);
    private long? addedAt;

    /// <summary>The number of those that have been reported.</summary>
    public int Count
    {
        get
        {
            lock (gate)
                return byName.Values.Count(static entry => entry.ReportedAt is not null);
        }
    }

    /// <summary>The time since the first save to the latest of them.</summary>
    public TimeSpan SinceLatestAddition
    {
        get
        {
            lock (gate)
                return byName.Count == 0 ? TimeSpan.MaxValue : time.GetElapsedTime(addedAt!.Value);
        }
    }

    /// <summary>Records a save, and returns whether it is the first to that database.</summary>
    public bool Add(OutboxAddress address, Type contextType, bool isInTransaction)
    {
        lock (gate)
        {
            long now = time.GetTimestamp();
            bool isNew = !byName.ContainsKey(address.Name);
            if (!byName.TryGetValue(address.Name, out Entry? entry))
            {
                if (byName.Count == MaxCount)
                    byName.Remove(byName.MinBy(static pair => pair.Value.SavedAt).Key);
                entry = new Entry(address, contextType.Name, now);
                byName.Add(address.Name, entry);
                addedAt = now;
            }

            entry.SavedAt = now;
            entry.WasInTransaction |= isInTransaction;
            return isNew;
        }
    }

    /// <summary>After a listing, wakes the databases that it has found, and reports the others.</summary>
    /// <param name="loops">The loops of the listed databases.</param>
    /// <param name="listedAt">When the listing began. It proves nothing about a database that is newer.</param>
    public void Resolve(RelayLoops loops, long listedAt)
    {
        lock (gate)
        {
            foreach ((string name, Entry entry) in byName)
            {
                if (loops.TryWake(entry.Address, entry.WasInTransaction))
                {
                    byName.Remove(name);
                    if (entry.ReportedAt is not null)
                        OutboxLog.Listed(log, entry.Context, name);
                }
                else if (entry.FirstSavedAt <= listedAt && IsDue(entry))
                {
                    entry.ReportedAt = time.GetTimestamp();
                    OutboxLog.Unlisted(log, entry.Context, name);
                }
            }
        }
    }

    private bool IsDue(Entry entry) =>
        entry.ReportedAt is not { } last || time.GetElapsedTime(last, entry.SavedAt) >= ReportInterval;

    private sealed record Entry(OutboxAddress Address, string Context, long FirstSavedAt)
    {
        public long SavedAt { get; set; }

        public bool WasInTransaction { get; set; }

        public long? ReportedAt { get; set; }
    }
}
