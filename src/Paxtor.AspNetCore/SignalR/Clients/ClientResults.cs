using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR.Protocol;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>The results that clients of one hub on this instance owe, by invocation id. Thread-safe.</summary>
internal sealed class ClientResults
{
    /// <summary>SignalR's own text for the <c>HubException</c> of a cancelled invocation.</summary>
    public const string CancelledError = "Invocation canceled by the server.";

    private readonly ConcurrentDictionary<string, Invocation> awaited = new(StringComparer.Ordinal);

    /// <summary>Sends an invocation to a client, and waits for its answer.</summary>
    /// <param name="client">The client.</param>
    /// <param name="id">The invocation id that the payload contains.</param>
    /// <param name="type">The type as which SignalR must read the result.</param>
    /// <param name="payload">The invocation.</param>
    /// <returns>The answer or an error. Null if the client has disconnected.</returns>
    public async Task<CompletionMessage?> InvokeAsync(HubClient client, string id, Type type, HubPayload payload)
    {
        Invocation invocation = new(client, type);
        awaited[id] = invocation;
        using CancellationTokenRegistration aborted = client.Connection.ConnectionAborted.UnsafeRegister(
            _ => End(id, null),
            null
        );
        if (client.Write(payload) is { } dropped)
            End(id, CompletionMessage.WithError(id, $"The invocation did not reach the client. {dropped.Explanation}"));
        return await invocation.Answer.Task.ConfigureAwait(false);
    }

    public Type? TypeOf(string id) => awaited.GetValueOrDefault(id)?.Type;

    /// <exception cref="InvalidOperationException">Another client was asked.</exception>
    public void Complete(string connectionId, CompletionMessage answer)
    {
        if (answer.InvocationId is not { } id || !awaited.TryGetValue(id, out Invocation? invocation))
            return;
        if (!string.Equals(invocation.Client.Connection.ConnectionId, connectionId, StringComparison.Ordinal))
            throw new InvalidOperationException(
                $"Connection ID '{connectionId}' is not valid for invocation ID '{id}'."
            );
        End(id, answer);
    }

    public void Cancel(string id) => End(id, CompletionMessage.WithError(id, CancelledError));

    /// <summary>SignalR does not abort a connection whose hub has thrown while it connected.</summary>
    public void OnDisconnected(HubClient client)
    {
        foreach ((string id, Invocation invocation) in awaited)
        {
            if (invocation.Client == client)
                End(id, null);
        }
    }

    private void End(string id, CompletionMessage? answer)
    {
        if (awaited.TryRemove(id, out Invocation? invocation))
            invocation.Answer.SetResult(answer);
    }

    private sealed record Invocation(HubClient Client, Type Type)
    {
        public TaskCompletionSource<CompletionMessage?> Answer { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
