using System.Globalization;
using System.Text;
using Paxtor.Cli.Printing;
using Paxtor.Locks;

namespace Paxtor.Cli.Commands;

/// <summary>Shows the queues of locks as a table, or as a graph of who waits for whom.</summary>
/// <param name="locks">The queues.</param>
/// <param name="now">The present time.</param>
internal sealed class LocksView(IReadOnlyList<LockQueue> locks, DateTimeOffset now)
{
    private const int MaxHolders = 3;

    /// <summary>
    /// Returns a row for each entry, below a heading. There is a column for modes if one is not exclusive.
    /// </summary>
    public List<string[]> Table()
    {
        bool hasModes = locks.Any(static l => l.Entries.Any(static e => e.Mode != LockMode.Exclusive));
        List<string[]> rows = [Row("KEY", "STATUS", "MODE", "PID", "TOKEN", "SINCE")];
        foreach (LockQueue queue in locks)
        {
            int holders = 0;
            int waiting = 0;
            foreach (LockQueueEntry entry in queue.Entries)
            {
                string waiter = entry.IsStandby ? "standby" : "waiter";
                string place = entry.IsHolder ? $"owner{Share(entry, ++holders)}" : $"{waiter} {++waiting}";
                rows.Add(
                    Row(
                        holders + waiting == 1 ? queue.Key.ToString() : "",
                        place,
                        entry.Mode.ToString(),
                        entry.Pid.ToString(),
                        entry.Token.ToString(CultureInfo.InvariantCulture),
                        Since(entry)
                    )
                );
            }
        }

        return rows;

        string[] Row(string key, string place, string mode, params string[] rest) =>
            hasModes ? [key, place, mode, .. rest] : [key, place, .. rest];
    }

    /// <summary>Returns the same as <see cref="Table"/>, for programs.</summary>
    public object TableAsJson() =>
        locks.Select(static l => new
        {
            Key = l.Key.ToString(),
            Holders = l.Entries.Where(static e => e.IsHolder).Select(Json),
            Waiting = l.Entries.Where(static e => !e.IsHolder).Select(Json),
        });

    /// <summary>Returns the deadlocks, and below them a tree of the locks for which others wait.</summary>
    public string Graph()
    {
        LockGraph graph = new(locks);
        StringBuilder text = new();
        foreach (LockDeadlock deadlock in graph.Deadlocks)
            Add(text, deadlock);
        Dictionary<LockKey, LockQueue> left = locks
            .Where(static l => l.Entries.Any(Waits))
            .ToDictionary(static l => l.Key);
        if (left.Count == 0)
            return "No requests are waiting for a lock.\n";
        HashSet<LockKey> nested =
        [
            .. left
                .Values.SelectMany(static l => l.Entries)
                .Where(Waits)
                .SelectMany(graph.HeldByCallerOf)
                .Select(static place => place.Key),
        ];
        foreach (LockQueue queue in locks.OrderBy(l => nested.Contains(l.Key)))
            Add(text, queue, graph, left, 0);
        return text.ToString();
    }

    /// <summary>Returns the same as <see cref="Graph"/>, for programs.</summary>
    public object GraphAsJson() =>
        new
        {
            Deadlocks = new LockGraph(locks).Deadlocks.Select(static d =>
                d.Members.Select(static m => new { Has = Json(m.Has), Waits = Json(m.Waits) })
            ),
            Locks = TableAsJson(),
        };

    private static object Json(LockPlace place) => new { Key = place.Key.ToString(), Entry = Json(place.Entry) };

    private static object Json(LockQueueEntry entry) =>
        new
        {
            Pid = entry.Pid.ToString(),
            entry.Pid.Node,
            entry.Token,
            Mode = entry.Mode.ToString(),
            entry.AskedAt,
            entry.OwnsSince,
            IsUpgrading = entry.IsUpgrading ? true : (bool?)null,
            IsStandby = entry.IsStandby ? true : (bool?)null,
            entry.Call,
            CallerPids = entry.CallerPids.Count > 0 ? entry.CallerPids.Select(static p => p.ToString()) : null,
        };

    private static bool Waits(LockQueueEntry entry) =>
        entry is { IsHolder: false, IsStandby: false } || entry.IsUpgrading;

    private static string Share(LockQueueEntry holder, int number) =>
        holder.IsUpgrading ? ", upgrading"
        : holder.Mode.Limit > 0 ? $", {number} of {holder.Mode.Limit}"
        : "";

    private static string In(LockQueueEntry waiting) => waiting.Call is { } call ? $" in {call}" : "";

    private string Since(LockQueueEntry entry) => Output.Ago(now - (entry.OwnsSince ?? entry.AskedAt));

    private void Add(StringBuilder text, LockDeadlock deadlock)
    {
        string callers =
            deadlock.Members.Count == 1
                ? "a caller waits for itself"
                : $"{deadlock.Members.Count} callers wait for each other";
        text.AppendLine($"DEADLOCK: {callers}.");
        foreach (LockDeadlock.Member member in deadlock.Members)
            Add(text, member);
        text.AppendLine($"  {deadlock.Remedy}");
        text.AppendLine("  It lasts until a request is cancelled or times out. To break it: paxtor locks release");
        text.AppendLine();
    }

    private void Add(StringBuilder text, LockDeadlock.Member member)
    {
        (LockPlace has, LockPlace waits) = member;
        string does = has.Entry.IsHolder ? "holds" : "is queued for";
        text.AppendLine($"  {has.Entry.Pid} {does} {has.Key} ({Since(has.Entry)})");
        string what = waits.Entry.IsUpgrading ? "waits to upgrade" : "waits for";
        string asked = Output.Ago(now - waits.Entry.AskedAt);
        text.AppendLine($"    and {what} {waits.Key} ({asked}){In(waits.Entry)}");
    }

    /// <summary>
    /// Adds a lock, those who wait for it, and below each of them the locks that its caller holds, if others wait for
    /// these. Each lock is shown once.
    /// </summary>
    private void Add(
        StringBuilder text,
        LockQueue queue,
        LockGraph graph,
        Dictionary<LockKey, LockQueue> left,
        int depth
    )
    {
        if (!left.Remove(queue.Key))
            return;
        string indent = new(' ', 2 * depth);
        string[] holders = [.. queue.Entries.Where(static e => e.IsHolder).Select(e => $"{e.Pid} ({Since(e)})")];
        text.AppendLine($"{indent}{queue.Key} held by {Output.Some(holders, MaxHolders)}");
        foreach (LockQueueEntry waiting in queue.Entries.Where(Waits))
        {
            string what = waiting.IsUpgrading ? "waits to upgrade" : "waits";
            string stuck = graph.IsStuck(waiting.Pid) ? ", in or behind a deadlock" : "";
            string asked = Output.Ago(now - waiting.AskedAt);
            text.AppendLine($"{indent}  {waiting.Pid} {what} ({asked}){In(waiting)}{stuck}");
            foreach (LockPlace held in graph.HeldByCallerOf(waiting))
            {
                if (left.TryGetValue(held.Key, out LockQueue? next))
                    Add(text, next, graph, left, depth + 2);
            }
        }
    }
}
