using System.Diagnostics;
using Paxtor.AspNetCore.Dashboard;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;

namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>Runs alone, because memory belongs to all tests of the process.</summary>
[CollectionDefinition(nameof(KeyListTests), DisableParallelization = true)]
[Collection(nameof(KeyListTests))]
[Trait("Run", "Full")]
public sealed class KeyListTests(ITestOutputHelper output)
{
    private const int Locks = 1_000_000;
    private const int Windows = 10_000;

    [Fact]
    public void MillionLocks_TakeLittleMemory_AndAnyWindowIsFoundAtOnce()
    {
        LeaseId lease = new(7);
        byte[] record = new LockQueueRecord(new Pid("web1@localhost", 1, 2), 1).Encode(new ProtoWriter());
        // Each number once, in no order.
        KeyValue Lock(int i) =>
            new(
                LockQueueKeys.EntryIn(LockQueueKeys.QueueOf($"invoice-{i * 7919L % Locks}"), lease, 0),
                record,
                i + 1,
                i + 1,
                1,
                lease
            );

        long before = GC.GetTotalMemory(forceFullCollection: true);
        LockList list = new();
        // The machine may be busy, so the other times are compared with this one. They would be much longer if each
        // window or change looked at all locks.
        TimeSpan fill = Measure("fill", () =>
        {
            for (int i = 0; i < Locks; i++)
                list.Put(Lock(i));
        });
        long bytes = (GC.GetTotalMemory(forceFullCollection: true) - before) / Locks;
        output.WriteLine($"{bytes} bytes a lock");
        Assert.Equal(Locks, list.Count);
        Assert.InRange(bytes, 1, 120);

        ListFilter all = new(null, null, false);
        TimeSpan windows = Measure("windows", () =>
        {
            for (int i = 0; i < Windows; i++)
            {
                int at = i * (Locks / Windows);
                Assert.Equal($"\"invoice-{at}\"", list.Find(all).Read(at, 50)[0].Key);
            }
        });
        Assert.True(windows < fill);

        ListFilter search = new("-7777", null, false);
        TimeSpan first = Measure("search", () => Assert.Equal(111, list.Find(search).Count));
        TimeSpan changes = Measure("changes", () =>
        {
            for (int i = 0; i < Windows; i++)
            {
                list.Delete(Lock(i).Key);
                Assert.InRange(list.Find(search).Count, 1, 111);
                list.Put(Lock(i));
            }
        });
        Assert.Equal(111, list.Find(search).Count);
        Assert.True(first < fill);
        Assert.True(changes < fill);
    }

    /// <summary>Returns the processor time of an action. Unlike the elapsed time, it has no stalls in it.</summary>
    private TimeSpan Measure(string what, Action action)
    {
        TimeSpan begun = Environment.CpuUsage.TotalTime;
        action();
        TimeSpan took = Environment.CpuUsage.TotalTime - begun;
        output.WriteLine($"{what}: {took.TotalMilliseconds:F1} ms");
        return took;
    }
}
