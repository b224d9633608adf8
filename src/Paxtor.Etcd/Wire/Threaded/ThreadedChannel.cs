namespace Paxtor.Etcd.Wire;

/// <summary>
/// Calls one member of etcd without the thread pool, on which .NET's HTTP/2 client depends. It takes the place of that
/// client while the <see cref="PoolMonitor"/> finds the pool starved. Thread-safe.
/// </summary>
/// <param name="address">The member.</param>
/// <param name="tls">The TLS settings. Needed only for <c>https://</c>.</param>
internal sealed class ThreadedChannel(Uri address, EtcdTls? tls) : IDisposable
{
    private readonly Lock gate = new();
    private Http2Connection? connection;
    private bool disposed;

    /// <summary>
    /// Makes one call, as <see cref="GrpcChannel.CallAsync"/> does. The caller continues on the thread that reads.
    /// </summary>
    public Task<GrpcReply> CallAsync(
        string method,
        byte[] frame,
        string? token,
        int maxBytes,
        CancellationToken cancellationToken
    )
    {
        // Asynchronous continuations would wait for the pool.
        TaskCompletionSource<GrpcReply> result = new(TaskCreationOptions.None);
        byte[]? body = null;
        Http2Call call = new(
            method,
            token,
            maxBytes,
            m => body = m,
            end => result.SetResult(AnswerCheck.Run(address, method, end, body))
        )
        {
            IsUnary = true,
        };
        call.Outgoing.Enqueue(frame);
        Begin(call);
        CancellationTokenRegistration registration = cancellationToken.UnsafeRegister(
            static c => ((Http2Call)c!).Cancel(),
            call
        );
        _ = result.Task.ContinueWith(
            _ => registration.Unregister(),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default
        );
        return result.Task;
    }

    /// <summary>Begins a call, on a new connection if the last one is closed.</summary>
    public void Begin(Http2Call call)
    {
        Http2Connection? former;
        bool isRefused;
        lock (gate)
        {
            former = connection;
            isRefused = disposed;
            if (!isRefused)
            {
                if (connection?.TryAdd(call) == true)
                    return;
                connection = new Http2Connection(address, new BlockingDialer(address, tls));
                connection.TryAdd(call);
                connection.Start();
            }
        }

        former?.Retire();
        if (isRefused)
            call.End(GrpcReply.Broken("the connection was closed", sent: false));
    }

    /// <summary>Ends the streams. Unary calls go on until they end or are abandoned.</summary>
    public void Dispose()
    {
        lock (gate)
            disposed = true;
        connection?.Retire();
    }
}
