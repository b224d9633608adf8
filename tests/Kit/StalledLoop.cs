using Paxtor.Foundation.Loop;

namespace Paxtor.Tests;

/// <summary>Keeps a loop from running until this is disposed.</summary>
/// <remarks>
/// An item that blocks would not do. If the pool is late, it runs on the thread of the pool's guard, on which the
/// timers of all loops in the process depend.
/// </remarks>
public sealed class StalledLoop : IDisposable
{
    private readonly SerialLoop loop;

    private StalledLoop(SerialLoop loop) => this.loop = loop;

    internal static async Task<StalledLoop> StartAsync(SerialLoop loop)
    {
        // Only the caller that finds the loop idle runs it.
        await Wait.UntilAsync(() => loop.Push(new EmptyItem()));
        return new StalledLoop(loop);
    }

    public void Dispose() => ThreadPool.UnsafeQueueUserWorkItem(static l => l.Execute(), loop, preferLocal: false);

    private sealed class EmptyItem : LoopItem
    {
        public override void Run() { }
    }
}
