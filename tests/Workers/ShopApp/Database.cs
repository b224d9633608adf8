using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Hosting;
using Paxtor;

namespace ShopApp;

internal sealed record Receipt(Guid Id, string Run);

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Receipt> Receipts => Set<Receipt>();
}

[DbContext(typeof(ShopContext))]
[Migration("20260101000000_AddReceipts")]
internal sealed class AddReceipts : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) =>
        migrationBuilder.Sql("""CREATE TABLE "Receipts" ("Id" uuid PRIMARY KEY, "Run" text NOT NULL)""");
}

/// <summary>The migrator of the hosting guide, which is as slow as the test wants.</summary>
internal sealed class Migrator(ILocks locks, IDbContextFactory<ShopContext> contexts, Gates gates) : IHostedService
{
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await using ShopContext shop = await contexts.CreateDbContextAsync(cancellationToken);
        IRelationalDatabaseCreator database = shop.GetService<IRelationalDatabaseCreator>();
        try
        {
            if (!await database.ExistsAsync(cancellationToken))
                await database.CreateAsync(cancellationToken);
        }
        catch (DbException e) when (e.SqlState == "42P04") { } // Another instance was faster.

        await using LockHandle held = await locks.AcquireAsync("migration", cancellationToken: cancellationToken);
        await gates.PassAsync("migration", cancellationToken);
        await shop.Database.MigrateAsync(cancellationToken);
        Console.WriteLine("migrated");
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
