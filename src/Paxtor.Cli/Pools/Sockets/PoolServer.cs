using System.Net.Sockets;
using System.Text.Json;

namespace Paxtor.Cli.Pools;

/// <summary>Serves requests to a pool that this process runs.</summary>
internal sealed class PoolServer : IAsyncDisposable
{
    private readonly CancellationTokenSource closing = new();
    private readonly TaskCompletionSource stopAsked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PoolSocket socket;
    private readonly Socket listener;
    private WorkerPool? pool;
    private Task serving = Task.CompletedTask;

    private PoolServer(PoolSocket socket, Socket listener)
    {
        this.socket = socket;
        this.listener = listener;
    }

    /// <summary>
    /// Completes when a client requests the stop of the pool. The client gets its reply after the stop.
    /// </summary>
    public Task StopAsked => stopAsked.Task;

    /// <summary>Takes the pool's name on this machine.</summary>
    /// <returns>Null if a pool with this name runs.</returns>
    public static async Task<PoolServer?> OpenAsync(PoolSocket socket, CancellationToken cancellationToken)
    {
        if (File.Exists(socket.Path))
        {
            if (
                await PoolClient
                    .AskAsync(socket, new PoolRequest(PoolRequest.Status), cancellationToken)
                    .ConfigureAwait(false)
                is not null
            )
                return null;
            File.Delete(socket.Path);
        }

        try
        {
            PoolServer server = new(socket, Transport.Listener.Bind(socket.EndPoint));
            server.serving = server.ServeAsync();
            return server;
        }
        catch (Exception e) when (e is SocketException or ArgumentOutOfRangeException)
        {
            string why = e is SocketException ? e.Message : "The path is too long";
            throw new PaxtorConfigurationException($"Cannot listen on {socket.Path}: {why}. Change PAXTOR_POOLS.", e);
        }
    }

    /// <summary>Sets the pool, once it has started.</summary>
    public void Serve(WorkerPool started) => Volatile.Write(ref pool, started);

    public async ValueTask DisposeAsync()
    {
#pragma warning disable VSTHRD103 // Nothing that is registered there takes long.
        closing.Cancel();
#pragma warning restore VSTHRD103
        listener.Dispose();
        File.Delete(socket.Path);
        await serving.ConfigureAwait(false);
        closing.Dispose();
    }

    private async Task ServeAsync()
    {
        List<Task> answering = [];
        try
        {
            while (true)
            {
                Socket client = await listener.AcceptAsync(closing.Token).ConfigureAwait(false);
                answering.RemoveAll(static t => t.IsCompleted);
                answering.Add(AnswerAsync(client));
            }
        }
        catch (Exception e)
            when (closing.IsCancellationRequested
                && e is OperationCanceledException or ObjectDisposedException or SocketException
            )
        {
            // Closed.
        }

        await Task.WhenAll(answering).ConfigureAwait(false);
    }

    private async Task AnswerAsync(Socket client)
    {
        try
        {
            NetworkStream stream = new(client, ownsSocket: true);
            await using (stream.ConfigureAwait(false))
            {
                PoolAnswer answer = await PoolClient.ReadAsync<PoolRequest>(stream, closing.Token).ConfigureAwait(false)
                    is { } request
                    ? await AnswerAsync(request).ConfigureAwait(false)
                    : new PoolAnswer("The request is not a line of JSON.");
                await PoolClient.WriteAsync(stream, answer, CancellationToken.None).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or JsonException)
        {
            // The client is gone, or sent no request.
        }
    }

    private async Task<PoolAnswer> AnswerAsync(PoolRequest request)
    {
        if (Volatile.Read(ref pool) is not { } runs)
            return new PoolAnswer("The pool is starting. Try again in a moment.", IsStarting: true);
        try
        {
            switch (request)
            {
                case { Verb: PoolRequest.Status }:
                    return new PoolAnswer(View: runs.View.Read());
                case { Verb: PoolRequest.Stop }:
                    stopAsked.TrySetResult();
                    await runs.Stopped.ConfigureAwait(false);
                    return new PoolAnswer();
                case { Verb: PoolRequest.Attach, Node: { } node }:
                    return new PoolAnswer(Attached: await runs.AttachAsync(node, closing.Token).ConfigureAwait(false));
                case { Verb: PoolRequest.Drain, Node: { } node }:
                    await runs.DrainAsync(node, closing.Token).ConfigureAwait(false);
                    return new PoolAnswer();
                default:
                    return new PoolAnswer($"Unknown pool request '{request.Verb}'.");
            }
        }
        catch (Exception e) when (e is PoolException or ArgumentException)
        {
            return new PoolAnswer(e.Message);
        }
    }
}
