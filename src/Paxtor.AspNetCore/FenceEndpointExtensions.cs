using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Paxtor;
using Paxtor.AspNetCore;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Protects endpoints against requests of former owners of a lock.</summary>
public static class FenceEndpointExtensions
{
    /// <summary>
    /// Lets an endpoint accept writes only from the present owner of a lock. The request names the lock in the header
    /// <see cref="LockFence.HeaderName"/>, as <c>client.PostAsync(uri, content, held)</c> sends it. The cluster is
    /// asked for the owner, so all instances of the service agree.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="key">
    /// Returns the key of the lock that guards what the request changes. Null: the lock that the request names. Then a
    /// caller that holds a wrong lock is not noticed.
    /// </param>
    /// <remarks>
    /// <para>These requests are refused, with a problem that says what to do: without a fence, with that of
    /// another lock, or of one that is not exclusive (428), with a fence that cannot be read (400), and of a former
    /// owner (412). Without a quorum the answer is 503. GET, HEAD, OPTIONS and TRACE need no fence.</para>
    /// <para>The lock can be lost between the check and the write. So also pass the token to your database. If the
    /// endpoint throws a <see cref="StaleTokenException"/>, the answer is 412 too.</para>
    /// </remarks>
    public static TBuilder RequireFence<TBuilder>(this TBuilder builder, Func<HttpContext, LockKey>? key = null)
        where TBuilder : IEndpointConventionBuilder =>
        RequireFence(builder, (context, fence) => CheckAsync(context, fence, key?.Invoke(context)));

    /// <summary>
    /// Lets an endpoint accept writes only with a fence, and checks the fence in your own way. For services that belong
    /// to no cluster. The answers are those of
    /// <see cref="RequireFence{TBuilder}(TBuilder, Func{HttpContext, LockKey})"/>.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="check">
    /// Throws a <see cref="StaleTokenException"/> if the fence is that of a former owner. It may do nothing if the
    /// endpoint passes the token to a database that checks it.
    /// </param>
    public static TBuilder RequireFence<TBuilder>(this TBuilder builder, Func<HttpContext, LockFence, Task> check)
        where TBuilder : IEndpointConventionBuilder
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(check);
        builder.Add(endpoint =>
        {
            RequestDelegate next = endpoint.RequestDelegate
                ?? throw new InvalidOperationException(
                    $"{endpoint.DisplayName} has no request delegate for RequireFence() to protect."
                );
            endpoint.RequestDelegate = new FenceMiddleware(next, check).InvokeAsync;
        });
        return builder;
    }

    /// <param name="context">The request.</param>
    /// <param name="fence">Its fence.</param>
    /// <param name="needed">The key of the lock that the request needs. Null for any lock.</param>
    private static async Task CheckAsync(HttpContext context, LockFence fence, LockKey? needed)
    {
        ILocks locks = context.RequestServices.GetService<ILocks>()
            ?? throw new InvalidOperationException(
                "RequireFence() queries the cluster for the lock's owner, but no Paxtor node is registered. "
                    + "Call builder.AddPaxtor(), or pass your own check: RequireFence((context, fence) => …)."
            );
        if (needed is { } key)
        {
            if (!fence.Keys.Contains(key))
                throw new BadHttpRequestException(
                    $"The request requires the lock {key}, but was sent under the lock {fence.Key}. "
                        + $"Acquire {key} and send its fencing token and key.",
                    StatusCodes.Status428PreconditionRequired
                );
            fence = new LockFence(key, fence.Token);
        }

        try
        {
            await locks.ThrowIfStaleAsync(fence, context.RequestAborted).ConfigureAwait(false);
        }
        catch (ArgumentException e)
        {
            throw new BadHttpRequestException(e.Message, StatusCodes.Status428PreconditionRequired, e);
        }
    }
}
