using Microsoft.AspNetCore.Http;

namespace Paxtor.AspNetCore;

/// <summary>Runs before an endpoint, and refuses writes without a valid fence.</summary>
internal sealed class FenceMiddleware(RequestDelegate next, Func<HttpContext, LockFence, Task> check)
{
    public Task InvokeAsync(HttpContext context)
    {
        string method = context.Request.Method;
        if (
            HttpMethods.IsGet(method)
            || HttpMethods.IsHead(method)
            || HttpMethods.IsOptions(method)
            || HttpMethods.IsTrace(method)
        )
            return next(context);
        string header = context.Request.Headers[LockFence.HeaderName].ToString();
        if (header.Length == 0)
            return RefuseAsync(
                context,
                StatusCodes.Status428PreconditionRequired,
                "Lock required",
                "This endpoint accepts writes only under a lock. Send its fencing token and key in the "
                    + $"{LockFence.HeaderName} header, for example with client.PostAsync(uri, content, held)."
            );
        return LockFence.TryParse(header, out LockFence fence)
            ? InvokeAsync(context, fence)
            : RefuseAsync(
                context,
                StatusCodes.Status400BadRequest,
                "Invalid fence header",
                $"The {LockFence.HeaderName} header must contain a fencing token and a key, "
                    + $"such as 812 (\"invoice\", 42). Received: {header}"
            );
    }

    private async Task InvokeAsync(HttpContext context, LockFence fence)
    {
        bool isChecked = false;
        try
        {
            await check(context, fence).ConfigureAwait(false);
            isChecked = true;
            await next(context).ConfigureAwait(false);
        }
        catch (BadHttpRequestException e) when (!isChecked && e.StatusCode == StatusCodes.Status428PreconditionRequired)
        {
            await RefuseAsync(context, e.StatusCode, "Different lock required", e.Message).ConfigureAwait(false);
        }
        catch (QuorumUnavailableException e) when (!isChecked)
        {
            await RefuseAsync(
                    context,
                    StatusCodes.Status503ServiceUnavailable,
                    "Lock owner cannot be verified",
                    $"{e.Message} Nothing was written. Retry the request."
                )
                .ConfigureAwait(false);
        }
        catch (StaleTokenException e) when (!context.Response.HasStarted)
        {
            context.Response.Clear();
            // Tells the client that its token is the reason, and not another condition such as If-Match.
            context.Response.Headers[LockFence.HeaderName] = fence.ToString();
            await RefuseAsync(
                    context,
                    StatusCodes.Status412PreconditionFailed,
                    "Stale fencing token",
                    $"{e.Message} Acquire the lock again and redo the work from the start.",
                    new(StringComparer.Ordinal) { ["key"] = fence.Key.ToString(), ["token"] = fence.Token }
                )
                .ConfigureAwait(false);
        }
    }

    private static Task RefuseAsync(
        HttpContext context,
        int status,
        string title,
        string detail,
        Dictionary<string, object?>? extensions = null
    ) => Results.Problem(detail, statusCode: status, title: title, extensions: extensions).ExecuteAsync(context);
}
