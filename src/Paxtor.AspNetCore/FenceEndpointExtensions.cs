using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Paxtor;
using Paxtor.AspNetCore;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Extension methods that protect endpoints against requests from a former lock owner.</summary>
public static class FenceEndpointExtensions
{
    /// <summary>Restricts writes to an endpoint to the current owner of a lock.</summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="key">
    /// Returns the key of the lock that the request must hold. If null, any lock that the request names is accepted, so
    /// a caller that holds the wrong lock goes undetected.
    /// </param>
    /// <remarks>
    /// <para>The request identifies its lock in the <see cref="LockFence.HeaderName"/> header, which
    /// <c>client.PostAsync(uri, content, held)</c> adds. Each check reads the owner from the quorum, so all instances
    /// of the service agree. GET, HEAD, OPTIONS and TRACE are exempt.</para>
    /// <para>A rejected request gets problem details with status 412 if the caller is not the owner, 400 for a
    /// malformed header, or 503 without a quorum. The status is 428 for a missing fence, another lock's fence, or a
    /// lock that is not exclusive. In a running system, update the callers before the service.</para>
    /// <para>The lock can be lost between the check and the write, so also pass the fencing token to your database. A
    /// <see cref="StaleTokenException"/> from the endpoint results in status 412 too.</para>
    /// </remarks>
    public static TBuilder RequireFence<TBuilder>(this TBuilder builder, Func<HttpContext, LockKey>? key = null)
        where TBuilder : IEndpointConventionBuilder =>
        RequireFence(builder, (context, fence) => CheckAsync(context, fence, key?.Invoke(context)));

    /// <summary>
    /// Requires a fence for writes to an endpoint, and validates it with a custom check. Use this overload in a service
    /// that is not a node of the cluster.
    /// </summary>
    /// <typeparam name="TBuilder">The type of the builder.</typeparam>
    /// <param name="builder">An endpoint, a group of endpoints, or all controllers.</param>
    /// <param name="check">
    /// Throws a <see cref="StaleTokenException"/> if the fence belongs to a former owner. It may do nothing if the
    /// endpoint passes the token to a database that checks it.
    /// </param>
    /// <remarks>
    /// The status codes are the same as for <see cref="RequireFence{TBuilder}(TBuilder, Func{HttpContext, LockKey})"/>.
    /// </remarks>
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
                    + "Call builder.AddPaxtor() or services.AddPaxtor(), or pass your own check: "
                    + "RequireFence((context, fence) => …)."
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
