using Microsoft.EntityFrameworkCore;
using Paxtor.JobQueues;

// Outside Paxtor's namespace, like an application's code.
namespace Contoso.Shop;

public sealed record Invoice(int Id, string Customer);

/// <summary>Its database has no tables.</summary>
public sealed class InvoiceContext : DbContext
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
        optionsBuilder.UseSqlite("Data Source=:memory:");
}

/// <summary>Runs the query or the save that its job names.</summary>
public sealed class InvoiceHandler : IJobHandler<string>
{
    public async Task RunAsync(string job, JobAttempt attempt, CancellationToken cancellationToken)
    {
        await using InvoiceContext context = new();
        if (job == "query")
            await FindInvoiceAsync(context, cancellationToken);
        else
            await SaveInvoiceAsync(context, cancellationToken);
    }

    private static async Task FindInvoiceAsync(InvoiceContext context, CancellationToken cancellationToken) =>
        await context.Invoices.FirstAsync(invoice => invoice.Customer == "ada", cancellationToken);

    private static async Task SaveInvoiceAsync(InvoiceContext context, CancellationToken cancellationToken)
    {
        context.Add(new Invoice(1, "ada"));
        await context.SaveChangesAsync(cancellationToken);
    }
}
