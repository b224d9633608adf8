// What a fragment in the manual may take for granted: the application's types, and variables that are in scope. A type
// that the fragment's page declares replaces the one here. Namespaces of Paxtor's other packages must be on the page.
global using System.Collections.Immutable;
global using System.Text.Json;
global using static InScope;
global using Microsoft.AspNetCore.Mvc;
global using Microsoft.AspNetCore.Mvc.Testing;
global using Microsoft.EntityFrameworkCore;
global using Microsoft.EntityFrameworkCore.Storage;
global using Npgsql;
global using Paxtor;
global using Xunit;

public static class InScope
{
    public static WebApplicationBuilder builder = null!;
    public static WebApplication app = null!;
    public static PaxtorNode node = null!;
    public static ILocks locks = null!;
    public static INames names = null!;
    public static IProcesses processes = null!;
    public static LockHandle held = null!;
    public static WorkerPool pool = null!;
    public static NpgsqlConnection connection = null!;
    public static DbContextOptionsBuilder dbOptions = null!;
    public static ModelBuilder modelBuilder = null!;
    public static ModelConfigurationBuilder configurationBuilder = null!;
    public static HttpClient client = null!;
    public static ShopContext shop = null!;
    public static Invoice invoice = null!;
    public static Feed feed = null!;
    public static string connectionString = "";
    public static string text = "";
    public static int number;
}

[ProcessContract("cart.v1")]
public interface ICart
{
    ValueTask<int> AddAsync(string item, CancellationToken cancellationToken = default);
}

[Process("cart.v1")]
public sealed class Cart : ICart
{
    public ValueTask<int> AddAsync(string item, CancellationToken cancellationToken) => default;
}

[ProcessContract("subscription.v1")]
public interface ISubscription
{
    ValueTask SubscribeAsync();
}

public abstract class InvoiceTable
{
    public abstract Task MarkAsSentAsync(int number, long fencingToken, CancellationToken cancellationToken);
}

public abstract class Feed
{
    public abstract Task ImportAsync(long fencingToken, CancellationToken cancellationToken);

    public abstract Task SendAsync(DateTimeOffset? due, CancellationToken cancellationToken);

    public abstract Task SweepAsync(CancellationToken cancellationToken);
}

public sealed class Invoice
{
    public int Number { get; set; }

    public bool Sent { get; set; }

    public string Text { get; set; } = "";
}

public sealed class ShopContext : DbContext
{
    public DbSet<Invoice> Invoices => Set<Invoice>();
}

// Stands for the file that readers copy from samples/Caching.
public static class PaxtorBackplaneExtensions
{
    public static ZiggyCreatures.Caching.Fusion.IFusionCacheBuilder WithPaxtorBackplane(
        this ZiggyCreatures.Caching.Fusion.IFusionCacheBuilder builder
    ) => builder;
}
