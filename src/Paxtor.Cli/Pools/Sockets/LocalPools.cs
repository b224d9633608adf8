using Paxtor.Pools;

namespace Paxtor.Cli.Pools;

/// <summary>
/// Shows the pools that <c>paxtor pool start</c> runs on this machine for the same user in the list of this process,
/// <see cref="RunningPools"/>. They are looked for when the list is read, and cost nothing otherwise.
/// </summary>
internal static class LocalPools
{
    private static readonly Dictionary<string, LocalPool> Known = new(StringComparer.Ordinal);

    /// <summary>Begins to show the pools. A pool appears at the second reading of the list after its start.</summary>
    public static void Watch() => RunningPools.Others = Find;

    /// <summary>Returns the pools that have answered last time.</summary>
    private static IReadOnlyList<IPoolView> Find()
    {
        lock (Known)
        {
            IReadOnlyList<PoolSocket> sockets = PoolSocket.All();
            foreach (string gone in Known.Keys.Except(sockets.Select(static s => s.Path)).ToArray())
                Known.Remove(gone);
            foreach (PoolSocket socket in sockets)
                Known.TryAdd(socket.Path, new LocalPool(socket));
            return [.. sockets.Select(static s => Known[s.Path]).Where(static p => p.IsThere())];
        }
    }
}

/// <summary>A pool of another process, by its socket. Thread-safe.</summary>
/// <param name="socket">The socket.</param>
internal sealed class LocalPool(PoolSocket socket) : IPoolView
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(0.5);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private PoolView? last;
    private long readAt;
    private int isReading;

    /// <summary>Whether the pool has answered last time. Asks it again if that is long ago.</summary>
    public bool IsThere()
    {
        ReadAgain();
        // A pool of this process is in the list already.
        return Volatile.Read(ref last) is { } view && view.ProcessId != Environment.ProcessId;
    }

    /// <summary>Returns the last answer, and asks again for the next call.</summary>
    public PoolView Read()
    {
        ReadAgain();
        return Volatile.Read(ref last) ?? new PoolView(socket.Pool, "", 0, 0, [], 0, 0, []);
    }

    public async Task DrainAsync(string node, CancellationToken cancellationToken)
    {
        PoolAnswer? answer = await PoolClient
            .AskAsync(socket, new PoolRequest(PoolRequest.Drain, node), cancellationToken)
            .ConfigureAwait(false);
        if (answer is null)
            throw new PoolException($"The pool {socket.Pool} is no longer running.");
        if (answer.Error is { } error)
            throw new PoolException(error);
    }

    private void ReadAgain()
    {
        if (readAt != 0 && TimeProvider.System.GetElapsedTime(Volatile.Read(ref readAt)) < MaxAge)
            return;
        if (Interlocked.Exchange(ref isReading, 1) == 0)
            _ = ReadAsync();
    }

    private async Task ReadAsync()
    {
        using CancellationTokenSource limit = new(Patience);
        try
        {
            PoolAnswer? answer = await PoolClient
                .AskAsync(socket, new PoolRequest(PoolRequest.Status), limit.Token)
                .ConfigureAwait(false);
            Volatile.Write(ref last, answer?.View);
        }
        catch (Exception e) when (e is OperationCanceledException or System.Text.Json.JsonException)
        {
            // It hangs, or is another version.
            Volatile.Write(ref last, null);
        }
        finally
        {
            Volatile.Write(ref readAt, TimeProvider.System.GetTimestamp());
            Volatile.Write(ref isReading, 0);
        }
    }
}
