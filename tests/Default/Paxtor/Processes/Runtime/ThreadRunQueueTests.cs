using Paxtor.Processes;

namespace Paxtor.Tests.Processes;

/// <summary>One thread plays both parts: the guard runs inside an item of the owner, or the reverse.</summary>
public sealed class ThreadRunQueueTests
{
    private readonly FakePool pool = new();
    private readonly List<int> ran = [];
    private readonly ThreadRunQueue queue;

    public ThreadRunQueueTests()
    {
        queue = new ThreadRunQueue(pool);
        queue.Open();
    }

    [Fact]
    public void FastItems_RunInOrder_ForOneItemOfThePool()
    {
        Add(64);
        queue.RunAndClose(new AmbientState());
        Assert.Equal(Enumerable.Range(0, 64), ran);
        Assert.Equal([queue], pool.Items);

        pool.RunAll();
        Assert.Equal(64, ran.Count);
        Assert.Equal(0, pool.Pauses);
    }

    [Fact]
    public void SlowItems_GoToThePool()
    {
        Add(64, () => pool.Now += pool.TimestampFrequency);
        queue.RunAndClose(new AmbientState());
        Assert.Equal(ThreadRunQueue.RepliesPerReading, ran.Count);

        pool.RunAll();
        Assert.Equal(Enumerable.Range(0, 64), ran);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void OwnerBlocks_TheGuardHasTheItemsRun(bool hasOtherWork)
    {
        pool.HasWork = hasOtherWork;
        queue.Add(
            new Item(() =>
            {
                pool.RunAll();
                Assert.Equal([0, 1, 2], ran);
                // The next item needs a new guard.
                Add(1);
                pool.RunAll();
            })
        );
        Add(3);
        queue.RunAndClose(new AmbientState());
        Assert.Equal([0, 1, 2, 0], ran);
    }

    [Fact]
    public void OwnerIsFast_TheGuardLeavesItTheItems_AndYieldsToOtherWork()
    {
        Add(2);
        pool.OnPause = () =>
        {
            Add(ThreadRunQueue.StepsPerLook);
            pool.HasWork = pool.Pauses == 3;
        };
        pool.Items.Dequeue().Execute();
        Assert.Equal(3, pool.Pauses);
        Assert.Empty(ran);
        Assert.Equal([queue], pool.Items);
    }

    [Fact]
    public void GuardIsPreempted_TheOwnerStillYields()
    {
        Item? again = null;
        again = new Item(() =>
        {
            ran.Add(0);
            pool.Now += pool.TimestampFrequency;
            if (ran.Count < 10 * ThreadRunQueue.StepsAfterLook)
                queue.Add(again!);
        });
        queue.Add(again);
        pool.OnPause = () => queue.RunAndClose(new AmbientState());
        pool.Items.Dequeue().Execute();
        Assert.InRange(ran.Count, 2 * ThreadRunQueue.RepliesPerReading, ThreadRunQueue.StepsAfterLook);
        Assert.Equal([again], pool.Items);
    }

    [Fact]
    public void ItemChangesItsContext_TheNextDoesNotSeeThat()
    {
        AsyncLocal<int> local = new();
        queue.Add(new Item(() => local.Value = 7));
        queue.Add(new Item(() => ran.Add(local.Value)));
        queue.RunAndClose(new AmbientState());
        Assert.Equal([0], ran);
    }

    private void Add(int count, Action? more = null)
    {
        foreach (int number in Enumerable.Range(0, count))
        {
            queue.Add(
                new Item(() =>
                {
                    ran.Add(number);
                    more?.Invoke();
                })
            );
        }
    }

    private sealed class Item(Action code) : IThreadPoolWorkItem
    {
        public void Execute() => code();
    }

    private sealed class FakePool : TimeProvider, ThreadRunQueue.IPool
    {
        public Queue<IThreadPoolWorkItem> Items { get; } = new();

        public long Now { get; set; }

        public int Pauses { get; private set; }

        public Action? OnPause { get; set; }

        public TimeProvider Time => this;

        public bool HasWork { get; set; }

        public override long GetTimestamp() => Now;

        public void Queue(IThreadPoolWorkItem item) => Items.Enqueue(item);

        public void Pause()
        {
            Pauses++;
            OnPause?.Invoke();
        }

        public void RunAll()
        {
            while (Items.TryDequeue(out IThreadPoolWorkItem? item))
                item.Execute();
        }
    }
}
