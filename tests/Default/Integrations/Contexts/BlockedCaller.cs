using System.Collections.Concurrent;

namespace Paxtor.Contexts.Tests;

/// <summary>
/// Makes calls as a UI thread or an exclusive task scheduler would, and blocks on their results. Work that a call posts
/// to such a context would never run. Here it is recorded and run on the thread pool, so one run finds all such calls.
/// </summary>
/// <param name="onScheduler">Whether the context is a task scheduler, and not a synchronization context.</param>
internal sealed class BlockedCaller(bool onScheduler)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>The members that were called, as <c>Type.Member</c>.</summary>
    public ConcurrentBag<string> Called { get; } = [];

    /// <summary>The members that have posted work to the context.</summary>
    public ConcurrentBag<string> Deadlocked { get; } = [];

    public void Call(string member, Func<Task> call) => Begin(member, call).GetAwaiter().GetResult();

    public T Call<T>(string member, Func<Task<T>> call) => Begin(member, call).GetAwaiter().GetResult();

    public void Call(string member, Func<ValueTask> call) => Call(member, () => call().AsTask());

    public T Call<T>(string member, Func<ValueTask<T>> call) => Call(member, () => call().AsTask());

    /// <summary>Reads a stream, at most to a number of items. Each step is a call of its own.</summary>
    public void Read<T>(string member, Func<IAsyncEnumerable<T>> call, int items = int.MaxValue)
    {
        IAsyncEnumerator<T> reader = Call(member, () => Task.FromResult(call().GetAsyncEnumerator()));
        while (items-- > 0 && Call(member, reader.MoveNextAsync)) { }

        Call(member, reader.DisposeAsync);
    }

    /// <summary>Calls a member that blocks by itself.</summary>
    public void Run(string member, Action call) => Call(member, () =>
        {
            call();
            return Task.CompletedTask;
        });

    private TTask Begin<TTask>(string member, Func<TTask> call)
        where TTask : Task
    {
        Called.Add(member);
        Task<TTask> begun = new(call, TaskCreationOptions.DenyChildAttach);
        SynchronizationContext? outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(onScheduler ? null : new Context(this, member));
        try
        {
            begun.RunSynchronously(onScheduler ? new Scheduler(this, member, begun) : TaskScheduler.Default);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }

        TTask task = begun.GetAwaiter().GetResult();
        Assert.True(Task.WaitAny([task], Patience) == 0, $"{member} does not complete.");
        return task;
    }

    private sealed class Context(BlockedCaller caller, string member) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state)
        {
            caller.Deadlocked.Add(member);
            base.Post(d, state);
        }
    }

    private sealed class Scheduler(BlockedCaller caller, string member, Task first) : TaskScheduler
    {
        protected override void QueueTask(Task task)
        {
            caller.Deadlocked.Add(member);
            ThreadPool.QueueUserWorkItem(_ => TryExecuteTask(task));
        }

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) =>
            task == first && TryExecuteTask(task);

        protected override IEnumerable<Task> GetScheduledTasks() => [];
    }
}
