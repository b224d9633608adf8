using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Lifelines;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>What accepts the lifelines goes on, whatever happens.</summary>
public sealed class AcceptLoopTests
{
    [Fact]
    public async Task AcceptLoop_AfterErrorsOfAllKinds_AcceptsAgain_AndHasLoggedEachTimeOnce()
    {
        Queue<Func<Socket>> accepts = new([
            static () => throw new SocketException((int)SocketError.ConnectionAborted),
            static () => throw new SocketException((int)SocketError.TooManyOpenSockets),
            static () => throw new SocketException((int)SocketError.TooManyOpenSockets),
            NewSocket,
            static () => throw new SocketException((int)SocketError.NoBufferSpaceAvailable),
            NewSocket,
        ]);
        using SemaphoreSlim closed = new(0);
        Socket Accept()
        {
            if (accepts.TryDequeue(out Func<Socket>? next))
                return next();
            closed.Wait(Wait.Limit);
            throw new ObjectDisposedException("listener");
        }

        TestLog log = new(LogLevel.Trace);
        int taken = 0;
        TaskCompletionSource second = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using AcceptLoop loop = new(Accept, Take, log);
        void Take(Socket socket)
        {
            socket.Dispose();
            // The system has no thread for the first one.
            if (++taken == 1)
                throw new OutOfMemoryException("no thread");
            second.SetResult();
        }

        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() =>
        {
            loop.Run();
            ended.SetResult();
        })
        {
            IsBackground = true,
        }.Start();
        await second.Task.WaitAsync(Wait.Limit);
        loop.Dispose();
        closed.Release();
        await ended.Task.WaitAsync(Wait.Limit);
        Assert.Equal([LogLevel.Debug, LogLevel.Error], log.Entries.Select(static e => e.Level));
    }

    private static Socket NewSocket() => new(SocketType.Stream, ProtocolType.Tcp);
}
