using Microsoft.EntityFrameworkCore;
using Npgsql;
using Paxtor.EntityFrameworkCore;
using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Contexts.Tests;

/// <summary>Fences and states in PostgreSQL, directly and through Entity Framework Core.</summary>
internal static class DatabaseCalls
{
    public static void Make(BlockedCaller caller, PaxtorNode node)
    {
        using PostgreSqlServer server = new();
        LockHandle held = caller.Call("ILocks.AcquireAsync", () => node.Locks.AcquireAsync("database"));
        using Shop shop = new(server.ConnectionString);
        shop.Database.EnsureCreated();
        shop.Add(new Order());
        caller.Run("FenceExtensions.SaveChanges", () => shop.SaveChanges(held));
        shop.Add(new Order());
        caller.Call("FenceExtensions.SaveChangesAsync", () => shop.SaveChangesAsync(held));
        shop.Add(new Order());
        caller.Call("FenceExtensions.SaveChangesAsync", () => shop.SaveChangesAsync(held.Token));

        using NpgsqlDataSource source = NpgsqlDataSource.Create(server.ConnectionString);
        using NpgsqlConnection connection = source.OpenConnection();
        using (NpgsqlTransaction transaction = connection.BeginTransaction())
        {
            caller.Call("FenceExtensions.GuardAsync", () => transaction.GuardAsync(held));
            caller.Call("FenceExtensions.GuardAsync", () => transaction.GuardAsync(LockFence.Of(held)));
        }

        using NpgsqlCommand update = new("""UPDATE "Order" SET "Fence" = @token WHERE "Fence" <= @token""", connection);
        caller.Call("FenceExtensions.ExecuteNonQueryAsync", () => update.ExecuteNonQueryAsync(held));

        using PostgreSqlStateStore states = new(source);
        caller.Call("IStateStore.GetIdAsync", states.GetIdAsync);
        caller.Call("IStateStore.OpenAsync", () => states.OpenAsync("name", 1));
        caller.Call("IStateStore.SaveAsync", () => states.SaveAsync("name", 1, 1, new byte[9]));
        caller.Call("IStateStore.ListNamesAsync", () => states.ListNamesAsync("(", null, 1));
        caller.Call("LockHandle.DisposeAsync", held.DisposeAsync);
    }

    private sealed class Shop(string connectionString) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder options) =>
            options.UseNpgsql(connectionString).UseFences();

        protected override void OnModelCreating(ModelBuilder model) => model.Entity<Order>().HasFence();
    }

    private sealed class Order
    {
        public int Id { get; set; }
    }
}
