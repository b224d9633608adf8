using Paxtor.Cli.Commands;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>What <c>paxtor locks</c> prints, from queues that are made up.</summary>
public sealed class LocksViewTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);

    [Fact]
    public void Table_NamesModes_OnlyIfThereAreOthersThanExclusive()
    {
        LockQueueEntry held = Entry(1, isHolder: true);
        Assert.Equal(
            [
                ["KEY", "STATUS", "PID", "TOKEN", "SINCE"],
                ["\"a\"", "owner", "<n@h#1.1>", "1", "1.0s"],
            ],
            new LocksView([new LockQueue("a", [held])], Now).Table()
        );
        LockMode mode = LockMode.Semaphore(2);
        LockQueue queue = new(
            "mail",
            [
                Entry(1, isHolder: true) with
                {
                    Mode = mode,
                },
                Entry(2, isHolder: true) with
                {
                    Mode = mode,
                },
                Entry(3) with
                {
                    Mode = mode,
                },
                Entry(4) with
                {
                    Mode = LockMode.Shared,
                },
            ]
        );
        Assert.Equal(
            [
                "STATUS MODE",
                "owner, 1 of 2 semaphore of 2",
                "owner, 2 of 2 semaphore of 2",
                "waiter 1 semaphore of 2",
                "waiter 2 shared",
            ],
            new LocksView([queue], Now).Table().Select(static row => $"{row[1]} {row[2]}")
        );
    }

    [Fact]
    public void Standby_IsNoWaiter()
    {
        LocksView view = new([new LockQueue("a", [Entry(1, isHolder: true), Entry(2) with { IsStandby = true }])], Now);
        Assert.Equal(["STATUS", "owner", "standby 1"], view.Table().Select(static row => row[1]));
        Assert.Equal("No requests are waiting for a lock.\n", view.Graph());
    }

    [Fact]
    public void Graph_IsATreeOfWhoWaitsForWhom()
    {
        LockQueue[] locks =
        [
            new("free", [Entry(9, isHolder: true)]),
            new(
                "import",
                [Entry(1, isHolder: true), Entry(3) with { CallerPids = [Pid(2)], Call = "Shop.Import.Run" }]
            ),
            new("stock", [Entry(2, isHolder: true), Entry(4)]),
        ];
        Assert.Equal(
            """
            "import" held by <n@h#1.1> (1.0s)
              <n@h#1.3> waits (1.0s) in Shop.Import.Run
                "stock" held by <n@h#1.2> (1.0s)
                  <n@h#1.4> waits (1.0s)

            """,
            new LocksView(locks, Now).Graph(),
            ignoreLineEndingDifferences: true
        );
        Assert.Equal("No requests are waiting for a lock.\n", new LocksView(locks[..1], Now).Graph());
    }

    [Fact]
    public void Graph_BeginsWithDeadlocks()
    {
        LockQueue[] locks =
        [
            new(
                "orders",
                [Entry(3, isHolder: true), Entry(2) with { CallerPids = [Pid(1)], Call = "Shop.Billing.Send" }]
            ),
            new("stock", [Entry(1, isHolder: true), Entry(4) with { CallerPids = [Pid(3)] }, Entry(5)]),
            new("own", [Entry(6, isHolder: true), Entry(7) with { CallerPids = [Pid(6)] }]),
        ];
        Assert.Equal(
            """
            DEADLOCK: 2 callers wait for each other.
              <n@h#1.3> holds "orders" (1.0s)
                and waits for "stock" (1.0s)
              <n@h#1.1> holds "stock" (1.0s)
                and waits for "orders" (1.0s) in Shop.Billing.Send
              Acquire these locks in the same order everywhere, or together with AcquireAllAsync.
              It lasts until a request is cancelled or times out. To break it: paxtor locks release

            DEADLOCK: a caller waits for itself.
              <n@h#1.6> holds "own" (1.0s)
                and waits for "own" (1.0s)
              Each call to ILocks is a new owner. For nested use, acquire all locks through one LockOwner (CreateOwner).
              It lasts until a request is cancelled or times out. To break it: paxtor locks release

            "orders" held by <n@h#1.3> (1.0s)
              <n@h#1.2> waits (1.0s) in Shop.Billing.Send, in or behind a deadlock
                "stock" held by <n@h#1.1> (1.0s)
                  <n@h#1.4> waits (1.0s), in or behind a deadlock
                  <n@h#1.5> waits (1.0s), in or behind a deadlock
            "own" held by <n@h#1.6> (1.0s)
              <n@h#1.7> waits (1.0s), in or behind a deadlock

            """,
            new LocksView(locks, Now).Graph(),
            ignoreLineEndingDifferences: true
        );
    }

    [Fact]
    public void Graph_SaysHowToAvoidADeadlockOfReaders()
    {
        LockQueueEntry reader = Entry(1, isHolder: true) with { Mode = LockMode.Shared };
        LockQueueEntry nested = Entry(3) with { Mode = LockMode.Shared, CallerPids = [Pid(1)] };
        LockQueueEntry writer = Entry(3) with { CallerPids = [Pid(1)] };
        const string once = "Acquire the lock once, with LockMode.Upgradeable. To write, call UpgradeAsync()";
        AssertAdvice(
            "Do not acquire a lock that the caller already holds: pass its handle on instead.",
            reader,
            Entry(2),
            nested
        );
        AssertAdvice(once, reader, Entry(2), writer);

        static void AssertAdvice(string advice, params LockQueueEntry[] entries)
        {
            string text = new LocksView([new LockQueue("catalog", entries)], Now).Graph();
            Assert.Contains($"\n  {advice}", text, StringComparison.Ordinal);
            Assert.DoesNotContain("LockOwner", text, StringComparison.Ordinal);
            Assert.DoesNotContain("same order", text, StringComparison.Ordinal);
        }
    }

    private static Pid Pid(int number) => new("n@h", 1, number);

    private static LockQueueEntry Entry(int number, bool isHolder = false)
    {
        DateTimeOffset since = Now.AddSeconds(-1);
        return new LockQueueEntry(Pid(number), number, since, isHolder, isHolder ? since : null);
    }
}
