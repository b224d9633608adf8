using Paxtor.Locks;
using Paxtor.Tests.Locks;
using Paxtor.Tests.Names;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Node;

/// <summary>
/// One cause fails many callers at once. Each pays for one error, however many they are: if they shared one exception,
/// each throw would lengthen its stack trace, and here each caller would take hundreds of kilobytes.
/// </summary>
[Collection(AloneCollection.Name)]
public sealed class SharedErrorTests(ITestOutputHelper output)
{
    private const int Callers = 2_000;
    private const long MaxBytesACaller = 50_000;

    private static readonly CallOptions Patient = new() { Timeout = Wait.Limit };

    [Fact]
    public async Task NameWhoseProcessDoesNotStart()
    {
        Board board = new();
        board.Break("waits", 1);
        await using TestNode node = await TestNode.StartAsync(static o => o.Processes.Add<Counter>());
        ProcessRef name = node.Node.Names.Name("cart", ProcessSpec.For<Counter>(board.Id, "waits"));
        ICounter cart = node.Processes.Get<ICounter>(name, Patient);
        ProcessStartException[] errors = await FailAsync<ProcessStartException>(
            () => cart.AddAsync(1).AsTask(),
            () => board.Open("start")
        );
        Assert.All(errors, static e => Assert.Equal(ExitKind.Error, e.Reason.Kind));
        Assert.All(errors, static e => Assert.IsType<InvalidOperationException>(e.InnerException));
    }

    [Fact]
    public async Task ProcessOnANodeThatIsOutOfReach()
    {
        await using TestNode node = await TestNode.StartAsync();
        IProbe probe = node.Processes.Get<IProbe>(new Pid("gone@localhost", 1, 1), Patient);
        await FailAsync<NodeUnreachableException>(() => probe.AddAsync(1).AsTask(), static () => { });
    }

    [Fact]
    public async Task OwnerOfLocksThatIsDisposed()
    {
        await using TestNode node = await TestNode.StartAsync();
        await using LockHandle held = await node.Node.Locks.AcquireAsync("key");
        LockOwner owner = node.Node.Locks.CreateOwner();
        await FailAsync<ObjectDisposedException>(
            () => owner.AcquireAsync("key"),
            () => _ = owner.DisposeAsync().AsTask()
        );
    }

    [Fact]
    public async Task NodeThatDoesNotStart()
    {
        TaskCompletionSource start = new();
        DeferredLocks locks = new(start.Task.WaitAsync);
        await FailAsync<IOException>(
            () => locks.AcquireAsync("key"),
            () => start.SetException(new IOException("no disk"))
        );
    }

    /// <summary>Begins many calls, lets them fail, and measures what that allocates.</summary>
    private async Task<TError[]> FailAsync<TError>(Func<Task> call, Action fail)
        where TError : Exception
    {
        Task<TError>[] calls = [.. Enumerable.Range(0, Callers).Select(_ => CatchAsync<TError>(call))];
        long before = GC.GetTotalAllocatedBytes(precise: true);
        fail();
        TError[] errors = await Task.WhenAll(calls).WaitAsync(Wait.Limit);
        long bytes = (GC.GetTotalAllocatedBytes(precise: true) - before) / Callers;
        output.WriteLine($"{bytes} bytes a caller");
        Assert.InRange(bytes, 1, MaxBytesACaller);
        return errors;
    }

    private static async Task<TError> CatchAsync<TError>(Func<Task> call)
        where TError : Exception
    {
        try
        {
            await call();
        }
        catch (TError e)
        {
            return e;
        }

        throw new InvalidOperationException("The call did not fail.");
    }
}
