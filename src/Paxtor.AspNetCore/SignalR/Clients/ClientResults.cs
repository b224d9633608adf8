using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>The results of one hub's clients for which this instance waits, by invocation id. Thread-safe.</summary>
internal sealed class ClientResults
{
    /// <summary>SignalR's own text for the <c>HubException</c> of a cancelled invocation.</summary>
    private const string CancelledError = "Invocation canceled by the server.";

    private readonly ConcurrentDictionary<string, Invocation> awaited = new(StringComparer.Ordinal);

    /// <summary>Registers an invocation. The task completes when it is answered or cancelled.</summary>
    public Task<CompletionMessage?> ExpectAsync(string connectionId, string id, Type type)
    {
        Invocation invocation = new(connectionId, type);
        awaited[id] = invocation;
        return invocation.Answer.Task;
    }

    /// <summary>Sends an invocation to a client of this instance, and waits for its answer.</summary>
    /// <param name="client">The client.</param>
    /// <param name="id">The invocation id that the payload contains.</param>
    /// <param name="type">The type as which SignalR must read the result.</param>
    /// <param name="payload">The invocation.</param>
    /// <returns>The answer or an error. Null if the client has disconnected.</returns>
    public async Task<CompletionMessage?> InvokeAsync(HubClient client, string id, Type type, HubPayload payload)
    {
        Task<CompletionMessage?> answer = ExpectAsync(client.Connection.ConnectionId, id, type);
        using CancellationTokenRegistration aborted = client.Connection.ConnectionAborted.UnsafeRegister(
            _ => End(id, null),
            null
        );
        if (client.Post(payload) is { } dropped)
            End(id, CompletionMessage.WithError(id, $"The invocation did not reach the client. {dropped.Explanation}"));
        return await answer.ConfigureAwait(false);
    }

    public Type? TypeOf(string id) => awaited.GetValueOrDefault(id)?.Type;

    /// <exception cref="InvalidOperationException">Another client was asked.</exception>
    public void Complete(string connectionId, CompletionMessage answer)
    {
        if (answer.InvocationId is not { } id || !awaited.TryGetValue(id, out Invocation? invocation))
            return;
        if (!string.Equals(invocation.ConnectionId, connectionId, StringComparison.Ordinal))
            throw new InvalidOperationException(
                $"Connection ID '{connectionId}' is not valid for invocation ID '{id}'."
            );
        End(id, answer);
    }

    public void Cancel(string id) => End(id, CompletionMessage.WithError(id, CancelledError));

    /// <summary>SignalR does not abort a connection whose hub has thrown while it connected.</summary>
    public void OnDisconnected(string connectionId)
    {
        foreach ((string id, Invocation invocation) in awaited)
        {
            if (string.Equals(invocation.ConnectionId, connectionId, StringComparison.Ordinal))
                End(id, null);
        }
    }

    private void End(string id, CompletionMessage? answer)
    {
        if (awaited.TryRemove(id, out Invocation? invocation))
            invocation.Answer.SetResult(answer);
    }

    private sealed record Invocation(string ConnectionId, Type Type)
    {
        public TaskCompletionSource<CompletionMessage?> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
