using System.Diagnostics.CodeAnalysis;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Runs jobs that <see cref="JobSlots"/> has let begin, on threads of their own. So jobs that compute or block do not
/// hold up the node's network, which uses the thread pool.
/// There are as many threads as slots. While work waits, a keeper thread counts the blocked threads every
/// <see cref="PollMs"/> milliseconds, and starts others in their place. Otherwise a job that waits for its own tasks,
/// or for other jobs, could lock the member up.
/// Continuations of a job come back here unless they say <c>ConfigureAwait(false)</c>. A job's process begins here too,
/// so that one which does not await goes from its start to its end on one thread.
/// </summary>
internal sealed class JobScheduler : TaskScheduler, IOwnPlace, IDisposable
{
    private const int PollMs = 10;
    private const int StuckPolls = 50;
    private const int IdleSeconds = 5;

    [ThreadStatic]
    private static JobScheduler? owner;

    private readonly object gate = new();
    private readonly Queue<object> ready = new();
    private readonly List<Thread> threads = [];
    private readonly int threadsMax;
    private readonly Thread keeper;

    /// <summary>Without spinning, which would take a processor from the jobs at each poll.</summary>
    private readonly ManualResetEventSlim end = new(initialState: false, spinCount: 0);
    private int idle;
    private int started;
    private long taken;
    private volatile int waiting;
    private bool closed;

    /// <param name="slots">How many jobs run at the same time.</param>
    /// <param name="threadsMax">The maximum number of threads, blocked ones included.</param>
    public JobScheduler(int slots, int threadsMax = 4_096)
    {
        Processors = slots;
        this.threadsMax = Math.Max(Processors, threadsMax);
        keeper = new Thread(Keep) { IsBackground = true, Name = "paxtor jobs" };
        keeper.UnsafeStart();
    }

    /// <summary>How many jobs run at the same time.</summary>
    public int Processors { get; private set; }

    /// <summary>Called several times a second, on a thread that no job can hold up. It must not throw.</summary>
    public Action? Poll { get; init; }

    public override int MaximumConcurrencyLevel => threadsMax;

    /// <summary>Accepts no more work. Threads that run a job go on.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            closed = true;
            Monitor.PulseAll(gate);
        }

        end.Set();
    }

    /// <summary>
    /// Whether the calling thread is one of this scheduler's job threads, so that a job may run on it.
    /// </summary>
    public bool IsJobThread => owner == this;

    /// <summary>Allows one more thread, because a job does not give its own back.</summary>
    public void Replace()
    {
        lock (gate)
            Processors++;
    }

    /// <summary>Begins the process of a job.</summary>
    public void Post(ProcessCell process) => Enqueue(process);

    protected override void QueueTask(Task task) => Enqueue(task);

    private void Enqueue(object work)
    {
        lock (gate)
        {
            ready.Enqueue(work);
            waiting = ready.Count;
            if (idle > 0)
                Monitor.Pulse(gate);
            else if (threads.Count < Processors)
                StartThread();
        }
    }

    // Only on its own threads: a job must not run on a thread that happens to wait for it.
    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
        owner == this && !taskWasPreviouslyQueued && TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks()
    {
        lock (gate)
            return [.. ready.OfType<Task>()];
    }

    private void StartThread()
    {
        Thread thread = new(Work) { IsBackground = true, Name = $"paxtor job {++started}" };
        threads.Add(thread);
        thread.UnsafeStart();
    }

    private void Work()
    {
        owner = this;
        while (TryTake(out object? work))
        {
            if (work is Task task)
                TryExecuteTask(task);
            else
                ((ProcessCell)work).Execute();
        }
    }

    // Returns false if the thread must end.
    private bool TryTake([NotNullWhen(true)] out object? work)
    {
        lock (gate)
        {
            while (true)
            {
                if (ready.Count > 0 && !IsSurplus())
                {
                    taken++;
                    work = ready.Dequeue();
                    waiting = ready.Count;
                    return true;
                }

                if (closed)
                    break;
                idle++;
                bool woken = Monitor.Wait(gate, TimeSpan.FromSeconds(IdleSeconds));
                idle--;
                if (!woken && threads.Count > Processors)
                    break;
            }

            threads.Remove(Thread.CurrentThread);
            work = null;
            return false;
        }
    }

    // When blocked threads go on, more may run than there are processors. Then the next thread that finishes its work
    // rests.
    private bool IsSurplus() => threads.Count > Processors && threads.Count - Blocked() > Processors;

    private int Blocked() => threads.Count(static t => t.ThreadState.HasFlag(ThreadState.WaitSleepJoin));

    private void Keep()
    {
        long before = -1;
        int polls = 0;
        while (!end.Wait(PollMs * (waiting == 0 ? 5 : 1)))
        {
            Poll?.Invoke();
            if (waiting == 0)
                continue;
            lock (gate)
            {
                polls = taken == before ? polls + 1 : 0;
                before = taken;
                int wanted = Math.Min(ready.Count, Processors - (threads.Count - Blocked()));
                // Threads in system calls look busy. When nothing has moved for half a second, one more thread is
                // started.
                if (wanted <= 0 && polls >= StuckPolls && threads.Count < Processors * 8)
                {
                    wanted = 1;
                    polls = 0;
                }

                for (; wanted > 0; wanted--)
                {
                    if (idle > 0)
                        Monitor.Pulse(gate);
                    else if (threads.Count < threadsMax)
                        StartThread();
                }
            }
        }
    }
}
