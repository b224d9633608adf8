using System.Net;

namespace Paxtor;

/// <summary>
/// Extension methods that send HTTP requests under a lock. The <see cref="LockFence.HeaderName"/> header carries the
/// key and fencing token, so that the server can reject a former owner.
/// </summary>
public static class FencedHttpExtensions
{
    /// <summary>Sends a request under a lock.</summary>
    /// <param name="client">The client.</param>
    /// <param name="request">The request.</param>
    /// <param name="held">The handle of the lock.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    /// <exception cref="LockLostException">The lock is no longer held.</exception>
    /// <exception cref="StaleTokenException">
    /// The server rejected the request because its fencing token is stale.
    /// </exception>
    /// <exception cref="HttpRequestException">The server cannot be reached, or the connection broke.</exception>
    /// <remarks>
    /// If the lock is lost while the request is in flight, the request is cancelled, but the server may still have
    /// executed it.
    /// </remarks>
    public static async Task<HttpResponseMessage> SendAsync(
        this HttpClient client,
        HttpRequestMessage request,
        LockHandle held,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(request);
        ArgumentNullException.ThrowIfNull(held);
        LockFence fence = LockFence.Of(held);
        held.ThrowIfLost();
        request.Headers.Remove(LockFence.HeaderName);
        request.Headers.Add(LockFence.HeaderName, fence.ToString());
        HttpResponseMessage response;
        using (
            CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, held.Lost)
        )
        {
            try
            {
                response = await client.SendAsync(request, stop.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                held.ThrowIfLost();
                throw;
            }
        }

        // Without the header, the status may be that of another condition, such as If-Match.
        if (
            response.StatusCode != HttpStatusCode.PreconditionFailed
            || !response.Headers.Contains(LockFence.HeaderName)
        )
            return response;
        response.Dispose();
        throw new StaleTokenException(
            $"{request.RequestUri} rejected the request with the stale token {fence.Token} of the lock {fence.Key}, "
                + "because another owner has acquired the lock. Acquire the lock again, and redo the work from the "
                + "beginning.",
            fence.Token
        );
    }

    /// <summary>Sends a POST request under a lock.</summary>
    /// <inheritdoc cref="SendAsync" path="/remarks|/returns|/exception"/>
    /// <param name="client">The client.</param>
    /// <param name="uri">The URI, absolute or relative to the client's base address.</param>
    /// <param name="content">The content, such as <c>JsonContent.Create(invoice)</c>.</param>
    /// <param name="held">The handle of the lock.</param>
    /// <param name="cancellationToken">Cancels the request.</param>
    public static Task<HttpResponseMessage> PostAsync(
        this HttpClient client,
        string uri,
        HttpContent? content,
        LockHandle held,
        CancellationToken cancellationToken = default
    ) => SendNewAsync(client, HttpMethod.Post, uri, content, held, cancellationToken);

    /// <summary>Sends a PUT request under a lock.</summary>
    /// <inheritdoc cref="PostAsync"/>
    public static Task<HttpResponseMessage> PutAsync(
        this HttpClient client,
        string uri,
        HttpContent? content,
        LockHandle held,
        CancellationToken cancellationToken = default
    ) => SendNewAsync(client, HttpMethod.Put, uri, content, held, cancellationToken);

    /// <summary>Sends a PATCH request under a lock.</summary>
    /// <inheritdoc cref="PostAsync"/>
    public static Task<HttpResponseMessage> PatchAsync(
        this HttpClient client,
        string uri,
        HttpContent? content,
        LockHandle held,
        CancellationToken cancellationToken = default
    ) => SendNewAsync(client, HttpMethod.Patch, uri, content, held, cancellationToken);

    /// <summary>Sends a DELETE request under a lock.</summary>
    /// <inheritdoc cref="PostAsync"/>
    public static Task<HttpResponseMessage> DeleteAsync(
        this HttpClient client,
        string uri,
        LockHandle held,
        CancellationToken cancellationToken = default
    ) => SendNewAsync(client, HttpMethod.Delete, uri, null, held, cancellationToken);

    /// <summary>Sends a request as the client's own methods do. They leave the content to the caller.</summary>
    private static Task<HttpResponseMessage> SendNewAsync(
        HttpClient client,
        HttpMethod method,
        string uri,
        HttpContent? content,
        LockHandle held,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(client);
        HttpRequestMessage request = new(method, uri)
        {
            Content = content,
            Version = client.DefaultRequestVersion,
            VersionPolicy = client.DefaultVersionPolicy,
        };
        return client.SendAsync(request, held, cancellationToken);
    }
}
