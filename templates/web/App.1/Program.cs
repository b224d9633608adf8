using App._1;
using Paxtor;

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
#if (postgres)
builder.AddPaxtor().UsePaxtorPostgreSql(); // reads ConnectionStrings:paxtor
#else
builder.AddPaxtor();
#endif
builder.Services.AddProcess<Cart>(options => options.IdleTimeout = TimeSpan.FromMinutes(15));
builder.Services.AddProblemDetails();

builder.Services.AddHealthChecks().AddPaxtor();
WebApplication app = builder.Build();
app.UseExceptionHandler(
    new ExceptionHandlerOptions
    {
        StatusCodeSelector = static error =>
            error switch
            {
                // Nothing was done: a node has just died, or there is no quorum. The client may ask again.
                NodeUnreachableException or QuorumUnavailableException or ProcessNotFoundException => 503,
                CallFaultedException call when call.Fault.Is<QuorumUnavailableException>() => 503,
                // A node died during the call, which may have been handled or not.
                CallInterruptedException or TimeoutException => 504,
                _ => 500,
            },
    }
);

// A virtual actor: each customer has one cart in the whole cluster, and every instance reaches it.
app.MapGet("/carts/{customer}", (string customer, INames names) => names.Get<ICart>(customer).ViewAsync());
app.MapPost("/carts/{customer}/{item}", (string customer, string item, INames names, CancellationToken aborted) =>
    names.Get<ICart>(customer).AddAsync(item, 1, aborted)
);

// A lock: one instance at a time writes the report.
app.MapPost("/report", async (ILocks locks, CancellationToken cancellationToken) =>
{
    await using LockHandle? held = await locks.TryAcquireAsync("report", cancellationToken: cancellationToken);
    if (held is null)
        return Results.Problem("Another instance is writing the report.", statusCode: 409);

    // Your work stands here. It stops when the lock is lost, and passes the token along with each write.
    using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, held.Lost);
    await Task.Delay(TimeSpan.FromSeconds(5), stop.Token);
    return Results.Ok(new { held.Token });
});

// A readiness probe: it fails while this instance has no quorum.
app.MapHealthChecks("/ready", new() { Predicate = static check => check.Tags.Contains("ready") });
app.Run();
