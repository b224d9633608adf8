using System.Linq.Expressions;
using Paxtor;

namespace Shop;

// What applications put in place of Paxtor in their tests, with only the members that a release demanded. Never add
// one: that these compile is the test.

internal sealed class FirstLocks : ILocks
{
    public Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Task.FromResult(LockResult.NoQuorum);

    public Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException();

    public Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public LockOwner CreateOwner() => throw new InvalidOperationException();
}

internal class FirstOwner : LockOwner
{
    public override Pid Pid => throw new InvalidOperationException();

    public override Task<LockResult> LockAsync(
        LockKey key,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Task.FromResult(LockResult.NoQuorum);

    public override Task<LockHandle> AcquireAsync(
        LockKey key,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public override Task<LockHandle?> TryAcquireAsync(
        LockKey key,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public override ValueTask DisposeAsync() => throw new InvalidOperationException();
}

internal sealed class SecondOwner : FirstOwner
{
    public override Task<LockResult> LockAllAsync(
        IReadOnlyCollection<LockKey> keys,
        LockOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public override Task<Pid?> WhereIsAsync(LockKey key, CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException();

    public override Task<IReadOnlyList<LockQueueEntry>> GetQueueAsync(
        LockKey key,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public override LockOwner CreateOwner() => this;
}

/// <summary>Has neither overload of <c>Name</c>.</summary>
internal class Names : INames
{
    public TemporaryRegistry Temporary => throw new InvalidOperationException();

    public PermanentRegistry Permanent => throw new InvalidOperationException();

    public Task<Pid?> LookupAsync(LockKey key, CancellationToken cancellationToken = default) =>
        Task.FromResult<Pid?>(null);

    public Task<bool> IsAliveAsync(LockKey key, CancellationToken cancellationToken = default) =>
        Task.FromResult(key == "alive");

    public Task<bool> RemoveAsync(LockKey key, CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException();

    public IAsyncEnumerable<NameInfo> ListAsync(CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException();
}

internal sealed class FirstNames : Names, INames
{
    public ProcessRef Name(
        LockKey key,
        ProcessSpec spec,
        NameRestart restart = NameRestart.Temporary,
        NameOptions? options = null
    ) => ProcessRef.Named($"{restart}");
}

internal sealed class SecondNames : Names, INames
{
    public ProcessRef Name(LockKey key, ProcessSpec spec, NameOptions? options = null) =>
        ProcessRef.Named($"{options?.Restart}-{options?.OnLost}");
}

internal sealed class FirstPool : IPool
{
    public string Name => throw new InvalidOperationException();

    public string Node => throw new InvalidOperationException();

    public string Master => throw new InvalidOperationException();

    public IProcesses Processes => throw new InvalidOperationException();

    public Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException();

    public Task StopAsync(CancellationToken cancellationToken = default) => throw new InvalidOperationException();

    public IReadOnlyList<PoolMember> Members => throw new InvalidOperationException();

    public ValueTask<string> GetNodeAsync(CancellationToken cancellationToken = default) =>
        throw new InvalidOperationException();

    public ValueTask<Pid> SpawnAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public ValueTask<Pid> SpawnAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public ValueTask<Pid> SpawnAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task RunAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task RunAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task RunAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task<T> RunAsync<T>(
        Expression<Func<T>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task<T> RunAsync<T>(
        Expression<Func<Task<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public Task<T> RunAsync<T>(
        Expression<Func<ValueTask<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();

    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, Task<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw new InvalidOperationException();
}

internal sealed class OutOfStockException(string item) : PaxtorException($"{item} is out of stock.");
