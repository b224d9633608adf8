using System.Collections.ObjectModel;
using Microsoft.EntityFrameworkCore;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>Invoices with a fence, and notes without one.</summary>
public sealed class Shop(DbContextOptions<Shop> options) : DbContext(options)
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    public DbSet<Note> Notes => Set<Note>();

    protected override void OnModelCreating(ModelBuilder modelBuilder)
    {
        modelBuilder.Entity<Invoice>(static invoice =>
        {
            invoice.Property(static i => i.Number).ValueGeneratedNever();
            invoice.HasKey(static i => i.Number);
            invoice.OwnsOne(static i => i.Address);
            invoice.OwnsMany(
                static i => i.Lines,
                static line =>
                {
                    line.Property<int>("Id");
                    line.HasKey("Id");
                    line.OwnsOne(static l => l.Price);
                }
            );
            invoice.HasFence();
        });
        modelBuilder.Entity<CreditNote>();
    }
}

public class Invoice
{
    public int Number { get; init; }

    public string Text { get; set; } = "";

    public Address? Address { get; set; }

    public Collection<Line> Lines { get; } = [];
}

/// <summary>Inherits the fence.</summary>
public sealed class CreditNote : Invoice;

public sealed class Address
{
    public string City { get; set; } = "";
}

public sealed class Line
{
    public string Item { get; set; } = "";

    public Price? Price { get; set; }
}

public sealed class Price
{
    public decimal Amount { get; set; }
}

public sealed class Note
{
    public int Id { get; init; }

    public string Text { get; set; } = "";
}
