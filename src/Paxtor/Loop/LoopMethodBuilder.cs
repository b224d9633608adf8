using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using Paxtor.Foundation.ObjectPools;

namespace Paxtor.Loop;

/// <summary>
/// Builds async methods of hot paths on the loop, with pooled state. Their tasks are awaited once, on the loop, and no
/// execution context flows through them.
/// </summary>
/// <remarks>
/// The pooling builder of .NET keeps one state for each thread and core. That saves nothing when hundreds of calls wait
/// at once.
/// </remarks>
internal struct LoopMethodBuilder<T>
{
    private LoopMethod<T>? method;
    private ValueTask<T> outcome;

    public readonly ValueTask<T> Task => method is null ? outcome : new ValueTask<T>(method, method.Version);

    internal readonly ValueTask TaskWithoutResult =>
        method is not null ? new ValueTask(method, method.Version)
        : outcome.IsCompletedSuccessfully ? default
        : new ValueTask(outcome.AsTask());

    public static LoopMethodBuilder<T> Create() => default;

    public readonly void Start<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine => machine.MoveNext();

    public readonly void SetStateMachine(IAsyncStateMachine machine) => throw new NotSupportedException();

    public void SetResult(T result)
    {
        if (method is null)
            outcome = new ValueTask<T>(result);
        else
            method.SetResult(result);
    }

    public void SetException(Exception error)
    {
        if (method is null)
            outcome = ValueTask.FromException<T>(error);
        else
            method.SetException(error);
    }

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion
        where TMachine : IAsyncStateMachine => awaiter.OnCompleted(Suspend(ref machine));

    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion
        where TMachine : IAsyncStateMachine => awaiter.UnsafeOnCompleted(Suspend(ref machine));

    private Action Suspend<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine
    {
        if (method is null)
        {
            LoopMethod<T, TMachine> rented = ObjectPool<LoopMethod<T, TMachine>>.RentShared() ?? new();
            method = rented; // first, since this builder is a part of the machine
            rented.Machine = machine;
        }

        return method.Resume;
    }
}

/// <summary><see cref="LoopMethodBuilder{T}"/> for methods without a result.</summary>
internal struct LoopMethodBuilder
{
    private LoopMethodBuilder<bool> builder;

    public readonly ValueTask Task => builder.TaskWithoutResult;

    public static LoopMethodBuilder Create() => default;

    public readonly void Start<TMachine>(ref TMachine machine)
        where TMachine : IAsyncStateMachine => builder.Start(ref machine);

    public readonly void SetStateMachine(IAsyncStateMachine machine) => builder.SetStateMachine(machine);

    public void SetResult() => builder.SetResult(true);

    public void SetException(Exception error) => builder.SetException(error);

    public void AwaitOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : INotifyCompletion
        where TMachine : IAsyncStateMachine => builder.AwaitOnCompleted(ref awaiter, ref machine);

    public void AwaitUnsafeOnCompleted<TAwaiter, TMachine>(ref TAwaiter awaiter, ref TMachine machine)
        where TAwaiter : ICriticalNotifyCompletion
        where TMachine : IAsyncStateMachine => builder.AwaitUnsafeOnCompleted(ref awaiter, ref machine);
}

/// <summary>A call of an async method that has had to wait. It is used again when its result was taken.</summary>
internal abstract class LoopMethod<T> : IValueTaskSource<T>, IValueTaskSource
{
    private ManualResetValueTaskSourceCore<T> completion;

    protected LoopMethod() => Resume = MoveNext;

    public Action Resume { get; }

    public short Version => completion.Version;

    public void SetResult(T result) => completion.SetResult(result);

    public void SetException(Exception error) => completion.SetException(error);

    public ValueTaskSourceStatus GetStatus(short token) => completion.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation,
        object? state,
        short token,
        ValueTaskSourceOnCompletedFlags flags
    ) => completion.OnCompleted(continuation, state, token, ValueTaskSourceOnCompletedFlags.None);

    public T GetResult(short token)
    {
        // One that fails is left to the garbage collector.
        T result = completion.GetResult(token);
        completion.Reset();
        Recycle();
        return result;
    }

    void IValueTaskSource.GetResult(short token) => GetResult(token);

    protected abstract void MoveNext();

    protected abstract void Recycle();
}

/// <summary>A <see cref="LoopMethod{T}"/> with the variables of its method.</summary>
internal sealed class LoopMethod<T, TMachine> : LoopMethod<T>
    where TMachine : IAsyncStateMachine
{
    internal TMachine? Machine;

    protected override void MoveNext() => Machine!.MoveNext();

    protected override void Recycle()
    {
        Machine = default;
        ObjectPool<LoopMethod<T, TMachine>>.ReturnShared(this);
    }
}
