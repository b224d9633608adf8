using System.Runtime.InteropServices;
using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Quorum.StateMachine;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Tests.StateMachine;

/// <summary>
/// What a held lock costs, and how long a snapshot's capture keeps the loop. PAXTOR_FIGURE_KEYS sets the number of
/// locks (default 100,000).
/// </summary>
[Collection(nameof(MemoryFiguresCollection))]
[Trait("Run", "Full")]
public sealed class MemoryFigures(ITestOutputHelper output)
{
    private const int BytesPerLockMax = 350;

    [Fact]
    public void HeldLock_TakesAtMost350Bytes()
    {
        int keys = int.TryParse(Environment.GetEnvironmentVariable("PAXTOR_FIGURE_KEYS"), out int wanted)
            ? wanted
            : 100_000;
        Random random = new(1);
        long before = GC.GetTotalMemory(forceFullCollection: true);
        StoreStateMachine machine = new(new StoreStateMachineOptions { HistoryChangesMax = 1 });
        ProtoWriter writer = new();
        for (int i = 0; i < 50; i++)
            machine.Apply(MachineKit.Grant(i + 1), MachineKit.Term, null);
        long started = TimeProvider.System.GetTimestamp();
        for (int i = 0; i < keys; i++)
        {
            // A name, and the lease in hexadecimal: 60 bytes in no order.
            string key = $"locks/{random.NextInt64():x16}{random.NextInt64():x16}/00{i:d8}-{i % 50:d10}";
            writer.Clear();
            StoreCodec.WriteTransaction(
                writer,
                Transaction.Of(Operation.Put(MachineKit.Key(key), new byte[60], new LeaseId((i % 50) + 1)))
            );
            machine.Apply(writer.Written, MachineKit.Term, null);
        }

        TimeSpan applied = TimeProvider.System.GetElapsedTime(started);
        double bytes = (GC.GetTotalMemory(forceFullCollection: true) - before) / (double)keys;
        started = TimeProvider.System.GetTimestamp();
        StoreSnapshot snapshot = machine.Capture();
        TimeSpan captured = TimeProvider.System.GetElapsedTime(started);
        started = TimeProvider.System.GetTimestamp();
        IReadOnlyList<ReadOnlyMemory<byte>> encoded = snapshot.Encode();
        TimeSpan encoding = TimeProvider.System.GetElapsedTime(started);
        StoreStateMachine restored = new(new StoreStateMachineOptions());
        started = TimeProvider.System.GetTimestamp();
        restored.Restore(encoded);
        TimeSpan restoring = TimeProvider.System.GetElapsedTime(started);
        output.WriteLine(
            $"figure: {keys:n0} held locks: {bytes:f0} bytes each; applied at {keys / applied.TotalSeconds:n0}/s; captured in {captured.TotalMilliseconds:f1} ms, "
                + $"encoded in {encoding.TotalMilliseconds:f0} ms, restored in {restoring.TotalMilliseconds:f0} ms"
        );
        Assert.Equal(keys, restored.KeyCount);
        Assert.True(bytes <= BytesPerLockMax, $"A held lock takes {bytes:f0} bytes; {BytesPerLockMax} are allowed.");
        GC.KeepAlive(machine);
    }

    /// <summary>
    /// Compares the end of a session with all locks at one revision with the longest of the steps in which voters do
    /// it.
    /// </summary>
    [Fact]
    public void SessionWithManyLocks_EndsInSteps()
    {
        int keys = int.TryParse(Environment.GetEnvironmentVariable("PAXTOR_FIGURE_KEYS"), out int wanted)
            ? wanted
            : 20_000;
        StoreStateMachine whole = Held(keys);
        long started = TimeProvider.System.GetTimestamp();
        whole.Apply(MachineKit.Revoke(1), MachineKit.Term, null);
        TimeSpan atOnce = TimeProvider.System.GetElapsedTime(started);

        StoreStateMachine stepped = Held(keys);
        LeaseRecord lease = stepped.FindLease(new LeaseId(1))!;
        List<TimeSpan> steps = [];
        ProtoWriter command = new();
        while (lease.KeyCount > 0)
        {
            TimeSpan took = default;
            for (int i = 0; i < 1_000 && lease.KeyCount > 0; i += 32)
            {
                List<StoreRecord> some = [];
                for (
                    StoreRecord? record = lease.First;
                    record is not null && some.Count < 32;
                    record = record.NextOnLease
                )
                    some.Add(record);
                command.Clear();
                RecordCodec.WriteDeleteOfLease(command, lease.Id, CollectionsMarshal.AsSpan(some));
                started = TimeProvider.System.GetTimestamp();
                stepped.Apply(command.Written, MachineKit.Term, null);
                took += TimeProvider.System.GetElapsedTime(started);
            }

            steps.Add(took);
        }

        steps.Sort();
        output.WriteLine(
            $"figure: the end of a session with {keys:n0} locks takes {atOnce.TotalMilliseconds:f0} ms at once; in {steps.Count} steps the median is "
                + $"{steps[steps.Count / 2].TotalMilliseconds:f1} ms, the longest {steps[^1].TotalMilliseconds:f1} ms, all {steps.Sum(static s => s.TotalMilliseconds):f0} ms"
        );
        Assert.Equal((0, 0), (whole.KeyCount, stepped.KeyCount));
    }

    private static StoreStateMachine Held(int keys)
    {
        Random random = new(1);
        StoreStateMachine machine = new(new StoreStateMachineOptions());
        machine.Apply(MachineKit.Grant(1), MachineKit.Term, null);
        for (int i = 0; i < keys; i++)
            machine.Apply(
                MachineKit.Encode(
                    Operation.Put(
                        MachineKit.Key($"locks/{random.NextInt64():x16}{i:d10}/{1:x16}"),
                        new byte[60],
                        new LeaseId(1)
                    )
                ),
                MachineKit.Term,
                null
            );
        return machine;
    }
}

/// <summary>Runs after all else: what other tests allocate meanwhile would be counted too.</summary>
[CollectionDefinition(nameof(MemoryFiguresCollection), DisableParallelization = true)]
public sealed class MemoryFiguresCollection;
