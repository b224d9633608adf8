using System.Collections.Immutable;
using Paxtor;

// The service that ../AppHost and deploy/compose.yaml run three times. Its only setting is the connection string.

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddPaxtor();
if (builder.Configuration.GetConnectionString("database") is not null)
    builder.UsePaxtorPostgreSql("database");
builder.Services.AddProcess<Cart>(options => options.IdleTimeout = TimeSpan.FromMinutes(15));
builder.Services.AddSingleton<Replica>();
builder.Services.AddClusterSingleton<Manager>("manager");
builder.Services.AddHealthChecks().AddPaxtor();
WebApplication app = builder.Build();

app.MapGet("/", (Replica replica) => replica);
app.MapPost("/carts/{customer}/{item}", async (string customer, string item, INames names) =>
    await names.Get<ICart>(customer).AddAsync(item)
);
app.MapGet("/carts/{customer}", async (string customer, INames names) => await names.Get<ICart>(customer).ViewAsync());
app.MapHealthChecks("/ready", new() { Predicate = static check => check.Tags.Contains("ready") });

await app.RunAsync();

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<CartView> AddAsync(string item);

    ValueTask<CartView> ViewAsync();
}

/// <summary>What is in a cart, and the process of the replica that hosts it.</summary>
public sealed record CartView(ImmutableList<string> Items, int ProcessId);

[Process("cart.v1")]
public sealed class Cart(DurableState<ImmutableList<string>> state) : ICart
{
    public async ValueTask<CartView> AddAsync(string item)
    {
        await state.SaveAsync((state.Value ?? []).Add(item));
        return await ViewAsync();
    }

    public ValueTask<CartView> ViewAsync() => new(new CartView(state.Value ?? [], Environment.ProcessId));
}

/// <summary>What a replica says about itself.</summary>
public sealed class Replica
{
    public int ProcessId => Environment.ProcessId;

    public bool IsManager { get; set; }
}

/// <summary>Runs on one replica at a time.</summary>
public sealed class Manager(Replica replica) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        replica.IsManager = true;
        await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        replica.IsManager = false;
    }
}
