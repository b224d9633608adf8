using Paxtor.Placing;
using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Tests.Jobs;

/// <summary>The slots of one member, without jobs that run.</summary>
public sealed class JobSlotsTests
{
    private readonly RunQueueStatistics queue = new(new VirtualClock(), new Random(1), cores: 4);
    private readonly List<JobTicket> begun = [];
    private readonly JobSlots slots;

    public JobSlotsTests() => slots = new JobSlots(new WorkerResources(4, 100, ["gpu"]), queue, begun.Add);

    [Fact]
    public void Jobs_BeginByPriorityAndThenInTheirOrder()
    {
        JobTicket[] first = [Enter(), Enter(), Enter(), Enter()];
        JobTicket low = Enter(priority: -1),
            one = Enter(),
            two = Enter(),
            high = Enter(priority: 5);
        Assert.Equal(first, begun);
        Assert.Equal((4, 4), (queue.Running, queue.Ready));
        foreach (JobTicket ticket in first)
            slots.Leave(ticket);
        Assert.Equal([high, one, two, low], begun[4..]);
    }

    [Fact]
    public void BatchedJobs_AreCountedApart_AndKeepTheirPlaceBeforeALowerPriority()
    {
        JobTicket running = Enter(processors: 4);
        JobTicket low = Enter(priority: -1);
        JobRequest batched = new()
        {
            Origin = "a@h",
            OutputNode = "a@h",
            Call = default,
            Processors = 4,
            IsBatched = true,
        };
        for (int i = 0; i < 3; i++)
            slots.Enter(new JobTicket(batched, null));
        Assert.Equal((4, 3), (slots.Waiting, slots.WaitingBatched));

        Assert.Null(slots.WithdrawLast(onlyBatched: true));
        slots.Withdraw(low);
        Assert.NotNull(slots.WithdrawLast(onlyBatched: true));
        slots.Leave(running);

        Assert.Equal((1, 1), (slots.Waiting, slots.WaitingBatched));
    }

    [Fact]
    public void Job_ThatNeedsMoreThanIsFree_IsNotOvertaken()
    {
        JobTicket small = Enter();
        JobTicket large = Enter(processors: 4);
        JobTicket behind = Enter();
        Assert.Equal([small], begun);
        slots.Leave(small);
        Assert.Equal([small, large], begun);
        slots.Leave(large);
        Assert.Equal([small, large, behind], begun);
        JobTicket all = Enter(memory: 100);
        Enter(memory: 1);
        Assert.Equal(all, begun[^1]);
    }

    [Fact]
    public void Job_ThatIsAlone_HasTheWholeMember()
    {
        JobTicket first = Enter();
        JobTicket alone = Enter(isAlone: true);
        JobTicket next = Enter();
        slots.Leave(first);
        Assert.Equal([first, alone], begun);
        slots.Leave(alone);
        Assert.Equal(next, begun[^1]);
    }

    [Fact]
    public void JobThatWaitsForOthers_MakesRoom_AndGoesOnAtOnce()
    {
        JobTicket[] first = [Enter(), Enter(), Enter(), Enter()];
        JobTicket next = Enter();
        slots.Pause(first[0]);
        slots.Pause(first[0]);
        Assert.Equal(next, begun[^1]);
        slots.Resume(first[0]);
        Assert.Equal(4, queue.Running);
        slots.Resume(first[0]);
        Assert.Equal(5, queue.Running);
        JobTicket last = Enter();
        slots.Leave(next);
        Assert.NotEqual(last, begun[^1]);
        slots.Leave(first[0]);
        Assert.Equal(last, begun[^1]);
    }

    [Fact]
    public void JobThatNeedsTheMemoryOfAPausedOne_IsOvertaken()
    {
        JobTicket outer = Enter(memory: 60);
        JobTicket large = Enter(memory: 60);
        JobTicket inner = Enter();
        Assert.Equal([outer], begun);
        slots.Pause(outer);
        Assert.Equal([outer, inner], begun);
        slots.Leave(inner);
        slots.Resume(outer);
        Enter();
        Assert.Equal([outer, inner], begun);
        slots.Leave(outer);
        Assert.Equal(large, begun[2]);
    }

    [Fact]
    public void Lacks_NamesWhatTheMemberNeverHas()
    {
        Assert.Null(slots.Lacks(Request(4, 100, 0, false, "gpu")));
        Assert.Contains("5 slots", slots.Lacks(Request(5, 0, 0, false)), StringComparison.Ordinal);
        Assert.Contains("101 bytes", slots.Lacks(Request(1, 101, 0, false)), StringComparison.Ordinal);
        Assert.Contains("'ssd'", slots.Lacks(Request(1, 0, 0, false, "gpu", "ssd")), StringComparison.Ordinal);
    }

    /// <summary>
    /// Whatever happens in whatever order: no more jobs run than there is room for, apart from those that go on after a
    /// wait, and in the end each has begun or was withdrawn, and all is free.
    /// </summary>
    [Fact]
    public void AnyOrder_KeepsTheBounds_AndLosesNoJob()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            begun.Clear();
            HashSet<JobTicket> waiting = [],
                running = [],
                paused = [];
            int entered = 0,
                withdrawn = 0;
            for (int step = 0; step < 200 || waiting.Count + running.Count + paused.Count > 0; step++)
            {
                bool mayEnter = step < 200;
                switch (random.Next(mayEnter ? 6 : 4))
                {
                    case 0 when running.Count > 0:
                        JobTicket ended = running.ElementAt(random.Next(running.Count));
                        running.Remove(ended);
                        slots.Leave(ended);
                        break;
                    case 1 when running.Count > 0:
                        JobTicket waits = running.ElementAt(random.Next(running.Count));
                        running.Remove(waits);
                        paused.Add(waits);
                        slots.Pause(waits);
                        break;
                    case 2 when paused.Count > 0:
                        JobTicket goesOn = paused.ElementAt(random.Next(paused.Count));
                        paused.Remove(goesOn);
                        running.Add(goesOn);
                        slots.Resume(goesOn);
                        break;
                    case 3 when waiting.Count > 0 && random.Next(4) == 0:
                        JobTicket gone = waiting.ElementAt(random.Next(waiting.Count));
                        Assert.True(slots.Withdraw(gone));
                        waiting.Remove(gone);
                        withdrawn++;
                        break;
                    case >= 4:
                        waiting.Add(
                            Enter(random.Next(1, 5), random.Next(3) * 50, random.Next(3), random.Next(10) == 0)
                        );
                        entered++;
                        break;
                    default:
                        break;
                }

                int before = running.Sum(static t => t.Slots);
                foreach (JobTicket ticket in begun.Where(waiting.Remove).ToArray())
                {
                    running.Add(ticket);
                    before += ticket.Slots;
                    Assert.True(before <= 4, $"seed {seed}, step {step}: {before} slots are taken");
                    Assert.True(running.Concat(paused).Sum(static t => t.MemoryBytes) <= 100);
                }

                Assert.Equal(running.Sum(static t => t.Slots), queue.Running);
                Assert.Equal(waiting.Sum(static t => t.Slots), queue.Ready);
            }

            Assert.Equal(entered, begun.Count + withdrawn);
            Assert.Equal(0, queue.Unended);
        }
    }

    private JobTicket Enter(int processors = 1, long memory = 0, int priority = 0, bool isAlone = false)
    {
        JobTicket ticket = new(Request(processors, memory, priority, isAlone), null);
        slots.Enter(ticket);
        return ticket;
    }

    private static JobRequest Request(
        int processors,
        long memory,
        int priority,
        bool isAlone,
        params string[] labels
    ) =>
        new()
        {
            Origin = "a@h",
            OutputNode = "a@h",
            Call = default,
            Processors = processors,
            MemoryBytes = memory,
            Priority = priority,
            IsAlone = isAlone,
            Labels = labels,
        };
}
