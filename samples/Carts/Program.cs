using System.Collections.Immutable;
using Paxtor;

// A web API that runs three times, and has one cart for each customer: a virtual actor, on one of the three, which all
// of them reach. So any instance answers for any customer, without a database and without sticky sessions.
//
//   dotnet run --project samples/Carts
//
// starts one instance with a few customers. Its dashboard is at http://localhost:5090. For three instances, use three
// terminals:
//
//   dotnet run --project samples/Carts --launch-profile carts1        (and carts2, carts3)
//
//   curl -X POST 'localhost:5091/carts/ada/apples?count=3'
//   curl localhost:5093/carts/ada
//
// Kill the instance that has the cart, whose name is in the answer. Another one goes on with the same cart.

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddPaxtor();
builder.Services.AddProcess<Cart>(options => options.IdleTimeout = TimeSpan.FromMinutes(15));
builder.Services.AddHostedService<Customers>();
builder.Services.AddHealthChecks().AddPaxtor();
WebApplication app = builder.Build();

app.Use(
    async (context, next) =>
    {
        try
        {
            await next(context);
        }
        catch (PaxtorException e)
            when (e is NodeUnreachableException or QuorumUnavailableException or ProcessNotFoundException
                || (e is CallFaultedException faulted && faulted.Fault.Is<QuorumUnavailableException>())
            )
        {
            // Nothing was done: the instance that has the cart has just died, or there is no quorum to save it.
            context.Response.Headers.RetryAfter = "1";
            await Results.Problem(e.Message, statusCode: StatusCodes.Status503ServiceUnavailable).ExecuteAsync(context);
        }
        catch (Exception e) when (e is CallInterruptedException or TimeoutException)
        {
            await Results
                .Problem(
                    $"The outcome is unknown: check the cart before retrying. {e.Message}",
                    statusCode: StatusCodes.Status504GatewayTimeout
                )
                .ExecuteAsync(context);
        }
    }
);

app.MapPost("/carts/{customer}/{item}", async (string customer, string item, int? count, INames names) =>
    await names.Get<ICart>(customer).AddAsync(item, count ?? 1)
);
app.MapGet("/carts/{customer}", async (string customer, INames names) => await names.Get<ICart>(customer).ViewAsync());
app.MapDelete("/carts/{customer}", async (string customer, INames names) =>
    await names.Get<ICart>(customer).EmptyAsync()
);
app.MapPaxtorDashboard("/paxtor");
app.MapGet("/", () => Results.Redirect("/paxtor/"));
app.MapHealthChecks("/ready", new() { Predicate = static check => check.Tags.Contains("ready") });

await app.RunAsync();

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<CartView> AddAsync(string item, int count);

    ValueTask<CartView> ViewAsync();

    ValueTask EmptyAsync();
}

/// <summary>What is in a cart, and on which node it is.</summary>
public sealed record CartView(ImmutableSortedDictionary<string, int> Items, string Node);

/// <summary>
/// One message at a time: no lock is needed. The cluster keeps the state, so the cart is there again when its instance
/// dies.
/// </summary>
[Process("cart.v1")]
public sealed class Cart(DurableState<CartState> state, ProcessContext context) : ICart
{
    private CartState Now => state.Value ?? new(ImmutableSortedDictionary<string, int>.Empty);

    public async ValueTask<CartView> AddAsync(string item, int count)
    {
        await state.SaveAsync(new(Now.Items.SetItem(item, Now.Items.GetValueOrDefault(item) + count)));
        return await ViewAsync();
    }

    public ValueTask<CartView> ViewAsync() => new(new CartView(Now.Items, context.Self.Node));

    public ValueTask EmptyAsync() => state.DeleteAsync();
}

/// <summary>What a cart keeps.</summary>
public sealed record CartState(ImmutableSortedDictionary<string, int> Items);

/// <summary>Fills carts, if the setting <c>Customers</c> has names, so that the dashboard has something to show.</summary>
public sealed class Customers(INames names, IConfiguration configuration) : BackgroundService
{
    private static readonly string[] Items = ["apples", "bread", "cheese"];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        string[] customers = configuration["Customers"]?.Split(' ') ?? [];
        using PeriodicTimer timer = new(TimeSpan.FromSeconds(1));
        for (int i = 0; i < customers.Length * Items.Length && await timer.WaitForNextTickAsync(stoppingToken); i++)
        {
            try
            {
                await names.Get<ICart>(customers[i % customers.Length]).AddAsync(Items[i % Items.Length], 1);
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException)
            {
                // The cluster has not answered. This customer buys something else later.
            }
        }
    }
}
