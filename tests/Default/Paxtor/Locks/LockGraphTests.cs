using System.Globalization;
using Paxtor.Locks;

namespace Paxtor.Tests.Locks;

public class LockGraphTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Deadlocks_OfTwoCallers_NameWhatEachHasAndAwaits()
    {
        LockGraph graph = Read("a: 1 4(3)", "b: 3 2(1)", "c: 5 6");
        LockDeadlock deadlock = Assert.Single(graph.Deadlocks);
        Assert.Equal(
            ["1 a 2 b", "3 b 4 a"],
            deadlock.Members.Select(static m => $"{Name(m.Has)} {Name(m.Waits)}").Order(StringComparer.Ordinal)
        );
        Assert.True(graph.IsStuck(Number(2)));
        Assert.False(graph.IsStuck(Number(6)));
        Assert.Equal(
            "<n@h#1.1> holds \"a\", and its caller waits for \"b\" as <n@h#1.2>. <n@h#1.3> holds \"b\", and its caller waits for \"a\" as <n@h#1.4>.",
            deadlock.ToString()
        );
    }

    [Theory]
    [InlineData("a caller asks again for its lock", 1, "a: 1 2(1)")]
    [InlineData("the same, while others wait", 1, "a: 1 5 2(1) 6")]
    [InlineData("an owner with one pid", 2, "a: 1 2", "b: 2 1")]
    [InlineData("three callers", 3, "a: 1 6(5)", "b: 3 2(1)", "c: 5 4(3)")]
    [InlineData("a reader asks again behind a writer", 2, "a: 1s 2 3s(1)")]
    [InlineData("a reader wants to write", 1, "a: 1s 2s 3(1)")]
    [InlineData("an upgrade waits for a reader that waits for its caller", 3, "a: 1u! 2s", "b: 3 4(2)", "c: 1 3")]
    [InlineData("the caller of an upgrade is a reader too", 1, "a: 1s 2u!(1)")]
    [InlineData("the only owners of a semaphore", 2, "a: 1s2 2s2 3s2(4)", "b: 4 5(1) 6(2)")]
    public void Deadlocks_AreFound(string what, int members, params string[] queues)
    {
        LockDeadlock deadlock = Assert.Single(Read(queues).Deadlocks);
        Assert.True(members == deadlock.Members.Count, $"{what}: {deadlock}");
    }

    [Theory]
    [InlineData("LockMode.Upgradeable", "a: 1s 2s 3(1)")]
    [InlineData("LockMode.Upgradeable", "a: 1s 2u!(1)")]
    [InlineData("LockOwner", "a: 1 2(1)")]
    [InlineData("pass its handle on", "a: 1s 2 3s(1)")]
    [InlineData("in the same order", "a: 1 4(3)", "b: 3 2(1)")]
    public void Deadlocks_HaveARemedy(string remedy, params string[] queues) =>
        Assert.Contains(remedy, Assert.Single(Read(queues).Deadlocks).Remedy, StringComparison.Ordinal);

    [Theory]
    [InlineData("each waits for the next", "a: 1 2 3", "b: 2 4", "c: 4 5")]
    [InlineData("another owner can free the semaphore", "a: 1s2 2s2 3s2(4)", "b: 4 5(1)")]
    [InlineData("readers beside each other", "a: 1s 3s(2)", "b: 2s 4s(1)")]
    [InlineData("several locks at once", "a: 1 2 3", "b: 1 2", "c: 2 3")]
    [InlineData("a branch of a caller releases its lock by itself", "a: 1", "b: 2 6(5)", "c: 5 3(1)")]
    [InlineData("an upgrade does not wait for readers behind it", "a: 1u! 2 3s(4)", "b: 4")]
    public void Deadlocks_AreNotFound(string what, params string[] queues)
    {
        LockGraph graph = Read(queues);
        Assert.True(graph.Deadlocks.Count == 0, $"{what}: {string.Join(' ', graph.Deadlocks)}");
        Assert.DoesNotContain(Enumerable.Range(1, 9), n => graph.IsStuck(Number(n)));
    }

    [Fact]
    public void Deadlocks_OfRandomQueues_AreThoseOfAPlainSearch()
    {
        int found = 0;
        int seeds = TestOptions.Scale(2_000, 20_000);
        for (int seed = 0; seed < seeds; seed++)
        {
            LockQueue[] queues = Make(new Random(seed));
            LockGraph graph = new(queues);
            PlainSearch search = new(queues, []);
            string text =
                $"seed {seed}\n{string.Join('\n', queues.Select(Show))}\n{string.Join('\n', graph.Deadlocks)}";
            foreach (Pid pid in queues.SelectMany(static q => q.Entries).Select(static e => e.Pid))
                Assert.True(search.Stuck.Any(s => s.Entry.Pid == pid) == graph.IsStuck(pid), $"{pid} {text}");
            foreach (LockDeadlock deadlock in graph.Deadlocks)
            {
                for (int i = 0; i < deadlock.Members.Count; i++)
                {
                    (LockPlace has, LockPlace waits) = deadlock.Members[i];
                    LockPlace next = deadlock.Members[(i + 1) % deadlock.Members.Count].Has;
                    Assert.True(PlainSearch.Keeps(has.Entry.Pid, waits.Entry), text);
                    Assert.True(next.Key == waits.Key && search.BlockingIn(waits).Contains(next.Entry), text);
                }
            }

            // When one is resolved after the other, nobody is stuck in the end, and not before.
            LockPlace[] waiting = [.. graph.Deadlocks.SelectMany(static d => d.Members).Select(static m => m.Waits)];
            Assert.True(waiting.Distinct().Count() == waiting.Length, text);
            // Not with upgrades: when a request gives up, those behind it can come before an upgrade.
            bool inOrder = !queues.Any(static q => q.Entries.Any(static e => e.IsUpgrading));
            Assert.True(!inOrder || new PlainSearch(queues, waiting).Stuck.Count == 0, text);
            if (inOrder && graph.Deadlocks.Count > 0)
            {
                IEnumerable<LockPlace> others = waiting.SkipLast(graph.Deadlocks[^1].Members.Count);
                Assert.True(new PlainSearch(queues, others).Stuck.Count > 0, text);
            }

            found += graph.Deadlocks.Count;
        }

        Assert.InRange(found, seeds / 10, seeds * 5);
    }

    [Fact]
    public void Deadlocks_InLongQueues_AreFoundQuickly()
    {
        // 20,000 requests wait in each of two queues, and each caller holds another lock.
        List<LockQueue> queues = [];
        List<LockQueueEntry> a = [Entry(1, 1, true), Entry(4, 9, false, 2)];
        List<LockQueueEntry> b = [Entry(2, 2, true), Entry(3, 8, false, 1)];
        for (int i = 0; i < 20_000; i++)
        {
            int pid = 10 + (3 * i);
            queues.Add(new LockQueue(pid, [Entry(pid, pid, true)]));
            a.Add(Entry(pid + 1, pid + 1, false, pid));
            b.Add(Entry(pid + 2, pid + 2, false, pid));
        }

        queues.Add(new LockQueue("a", a));
        queues.Add(new LockQueue("b", b));
        Assert.Equal(2, Assert.Single(new LockGraph(queues).Deadlocks).Members.Count);
    }

    private static Pid Number(int number) => new("n@h", 1, number);

    private static string Name(LockPlace place) => $"{place.Entry.Pid.Number} {place.Key.ToString().Trim('"')}";

    private static LockQueueEntry Entry(int pid, long token, bool isHolder, params int[] callers) =>
        new(Number(pid), token, Now, isHolder, isHolder ? Now : null) { CallerPids = [.. callers.Select(Number)] };

    /// <summary>
    /// Reads queues such as <c>a: 1 2(3)</c>: 1 holds a, and 2 waits for it, whose caller holds 3. A mode follows the
    /// number: s for shared, s2 for a semaphore of 2, u for upgradeable, u! for an upgrade that waits.
    /// </summary>
    private static LockGraph Read(params string[] queues)
    {
        long token = 0;
        List<LockQueue> read = [];
        foreach (string queue in queues)
        {
            string[] parts = queue.Split(' ');
            List<LockQueueEntry> entries = [];
            foreach (string part in parts.Skip(1))
            {
                string[] halves = part.TrimEnd(')').Split('(');
                string number = string.Concat(halves[0].TakeWhile(char.IsAsciiDigit));
                string mode = halves[0][number.Length..];
                entries.Add(
                    new LockQueueEntry(
                        Number(int.Parse(number, CultureInfo.InvariantCulture)),
                        ++token,
                        Now,
                        false,
                        null
                    )
                    {
                        Mode = mode switch
                        {
                            "" => LockMode.Exclusive,
                            "s" => LockMode.Shared,
                            ['s', .. string limit] => LockMode.Semaphore(
                                int.Parse(limit, CultureInfo.InvariantCulture)
                            ),
                            _ => LockMode.Upgradeable,
                        },
                        UpgradingSince = mode == "u!" ? 1_000 : 0,
                        CallerPids =
                        [
                            .. halves.Skip(1).Select(static n => Number(int.Parse(n, CultureInfo.InvariantCulture))),
                        ],
                    }
                );
            }

            read.Add(new LockQueue(parts[0].TrimEnd(':'), WithHolders(entries)));
        }

        return new LockGraph(read);
    }

    private static LockQueueEntry[] WithHolders(List<LockQueueEntry> entries) =>
        [.. entries.Select((e, i) => e with { IsHolder = PlainSearch.IsFree(e, entries.Take(i)) })];

    private static LockQueue[] Make(Random random)
    {
        LockMode[] modes =
        [
            LockMode.Exclusive,
            LockMode.Exclusive,
            LockMode.Shared,
            LockMode.Upgradeable,
            LockMode.Semaphore(1 + random.Next(2)),
        ];
        int kinds = random.Next(2) == 0 ? 1 : modes.Length;
        int pids = random.Next(3, 12);
        List<LockQueueEntry>[] queues =
        [
            .. Enumerable.Range(0, random.Next(1, 5)).Select(static _ => new List<LockQueueEntry>()),
        ];
        int entries = random.Next(2, 14);
        for (int token = 1; token <= entries; token++)
        {
            List<LockQueueEntry> queue = queues[random.Next(queues.Length)];
            Pid pid = Number(random.Next(pids));
            if (queue.Any(e => e.Pid == pid))
                continue;
            queue.Add(
                new LockQueueEntry(pid, 2 * token, Now, false, null)
                {
                    Mode = modes[random.Next(kinds)],
                    CallerPids =
                    [
                        .. Enumerable.Range(0, Math.Max(0, random.Next(-2, 3))).Select(_ => Number(random.Next(pids))),
                    ],
                }
            );
        }

        return
        [
            .. queues.Select(
                (queue, i) =>
                {
                    LockQueueEntry[] known = WithHolders(queue);
                    int upgrade = Array.FindIndex(known, static e => e.IsHolder && e.Mode == LockMode.Upgradeable);
                    if (upgrade >= 0 && random.Next(2) == 0)
                    {
                        long since = known[upgrade].Token + 1 + (2 * random.Next(entries));
                        known[upgrade] = known[upgrade] with { UpgradingSince = since };
                        for (int j = upgrade + 1; j < known.Length; j++)
                            known[j] = known[j] with { IsHolder = known[j].IsHolder && known[j].Token < since };
                    }

                    return new LockQueue(i, known);
                }
            ),
        ];
    }

    private static string Show(LockQueue queue) =>
        $"{queue.Key}: "
        + string.Join(
            ", ",
            queue.Entries.Select(static e =>
                $"{e.Pid.Number} {e.Mode} #{e.Token}{(e.IsHolder ? " holds" : "")}{(e.IsUpgrading ? $" upgrades since {e.UpgradingSince}" : "")} ({string.Join(' ', e.CallerPids.Select(static p => p.Number))})"
            )
        );

    /// <summary>
    /// Says the same by definitions alone: requests that can get their lock end one after the other, in any order.
    /// </summary>
    private sealed class PlainSearch
    {
        private readonly LockQueue[] queues;

        /// <param name="queues">All queues.</param>
        /// <param name="ended">Requests that wait no more.</param>
        public PlainSearch(LockQueue[] queues, IEnumerable<LockPlace> ended)
        {
            this.queues = queues;
            Stuck =
            [
                .. queues
                    .SelectMany(static q => q.Entries.Select(e => new LockPlace(q.Key, e)))
                    .Where(static p => !p.Entry.IsHolder || p.Entry.IsUpgrading)
                    .Except(ended),
            ];
            while (Stuck.FirstOrDefault(p => BlockingIn(p).Count == 0) is { Entry: not null } free)
                Stuck.Remove(free);
        }

        /// <summary>The requests that never get their lock.</summary>
        public HashSet<LockPlace> Stuck { get; }

        public static bool IsFree(LockQueueEntry entry, IEnumerable<LockQueueEntry> before) =>
            entry.Mode.Kind switch
            {
                LockKind.Exclusive => !before.Any(),
                LockKind.Upgradeable => before.All(static b => b.Mode.IsShared),
                _ => before.All(b => b.Mode != LockMode.Exclusive && !(b.IsUpgrading && b.UpgradingSince < entry.Token))
                    && (entry.Mode.Limit == 0 || before.Count(static b => b.Mode.IsShared) < entry.Mode.Limit),
            };

        /// <summary>Whether an owner keeps its locks while a request waits.</summary>
        public static bool Keeps(Pid owner, LockQueueEntry waiting) =>
            waiting.Pid == owner || waiting.CallerPids.Contains(owner);

        /// <summary>The entries without which one would have its turn, or would have it sooner.</summary>
        public List<LockQueueEntry> BlockingIn(LockPlace place)
        {
            LockQueueEntry entry = place.Entry;
            List<LockQueueEntry> left =
            [
                .. queues
                    .Single(q => q.Key == place.Key)
                    .Entries.Where(e => e == entry || Stuck.Any(s => Keeps(e.Pid, s.Entry))),
            ];
            int index = left.IndexOf(entry);
            if (entry.IsUpgrading)
            {
                int writer = left.FindIndex(index + 1, e =>
                    e.Mode == LockMode.Exclusive && e.Token < entry.UpgradingSince
                );
                return
                [
                    .. left.Where(
                        (e, i) => e.Mode.IsShared && e.Token < entry.UpgradingSince && (writer < 0 || i < writer)
                    ),
                ];
            }

            List<LockQueueEntry> before = left[..index];
            if (IsFree(entry, before))
                return [];
            bool isFull = entry.Mode.Limit > 0 && before.Count(static b => b.Mode.IsShared) >= entry.Mode.Limit;
            return [.. before.Where(b => !IsFree(entry, [b]) || (isFull && b.Mode.IsShared))];
        }
    }
}
