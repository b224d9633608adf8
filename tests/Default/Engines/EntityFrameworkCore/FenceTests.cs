using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Paxtor.Tests.Fences;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>Entities with a fence, on each database.</summary>
public abstract class FenceTests : IAsyncLifetime
{
    private static readonly Owner First = new(5);
    private static readonly Owner Next = new(12);

    /// <summary>Sets the database of the test.</summary>
    protected abstract void Use(DbContextOptionsBuilder options);

    public async ValueTask InitializeAsync()
    {
        await using Shop shop = Open();
        await shop.Database.EnsureCreatedAsync();
        shop.Add(
            new Invoice
            {
                Number = 1,
                Text = "new",
                Address = new Address { City = "Bonn" },
            }
        );
        shop.Add(
            new CreditNote
            {
                Number = 2,
                Lines =
                {
                    new Line
                    {
                        Item = "tea",
                        Price = new Price { Amount = 3 },
                    },
                },
            }
        );
        Assert.True(await shop.SaveChangesAsync(new Owner(3)) > 0);
    }

    public virtual async ValueTask DisposeAsync()
    {
        await using Shop shop = Open();
        await shop.Database.EnsureDeletedAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task OwnerThatWasReplaced_IsRefused_AndNothingIsSaved()
    {
        await using Shop late = Open();
        Invoice invoice = await late.Invoices.SingleAsync(static i => i.Number == 1);
        await ChangeAsync(Next, static i => i.Text = "next");
        invoice.Text = "late";
        late.Add(new Note { Text = "late" });
        StaleTokenException error = await Assert.ThrowsAsync<StaleTokenException>(() => late.SaveChangesAsync(First));
        Assert.Equal(5, error.Token);
        Assert.IsType<DbUpdateConcurrencyException>(error.InnerException);
        Assert.Throws<StaleTokenException>(() => late.SaveChanges(First));
        await using Shop shop = Open();
        Assert.Equal("next", (await shop.Invoices.SingleAsync(static i => i.Number == 1)).Text);
        Assert.Empty(await shop.Notes.ToListAsync());
    }

    [Fact]
    public async Task OwnerThatWasReplaced_ReadsTheNewRow_IsRefused()
    {
        await ChangeAsync(Next, static i => i.Text = "next");
        await Assert.ThrowsAsync<StaleTokenException>(() => ChangeAsync(First, static i => i.Text = "late"));
        await using Shop shop = Open();
        shop.Remove(await shop.Invoices.SingleAsync(static i => i.Number == 1));
        await Assert.ThrowsAsync<StaleTokenException>(() => shop.SaveChangesAsync(First.Token));
        Assert.Equal(1, await shop.Invoices.CountAsync(static i => i.Number == 1));
    }

    [Fact]
    public async Task OwnerThatWasReplaced_DeletesARow_IsRefused()
    {
        await using Shop late = Open();
        late.Remove(await late.Invoices.SingleAsync(static i => i.Number == 1));
        await ChangeAsync(Next, static i => i.Text = "next");
        await Assert.ThrowsAsync<StaleTokenException>(() => late.SaveChangesAsync(First));
    }

    [Fact]
    public async Task SameOwner_WritesAgainAndAgain()
    {
        await using Shop shop = Open();
        Invoice invoice = await shop.Invoices.SingleAsync(static i => i.Number == 1);
        for (int i = 0; i < 3; i++)
        {
            invoice.Text = $"{i}";
            Assert.Equal(1, await shop.SaveChangesAsync(First));
            await ChangeAsync(First, static i => i.Address = new Address { City = "Ulm" });
        }

        shop.Remove(invoice);
        Assert.True(await shop.SaveChangesAsync(Next) > 0);
    }

    [Fact]
    public async Task WhatTheEntityOwns_IsGuardedWithIt()
    {
        await ChangeAsync(new Owner(6), static i => i.Address!.City = "Ulm");
        Assert.Equal(6, await TokenAsync(1));
        await ChangeAsync(new Owner(7), static i => i.Address = null);
        Assert.Equal(7, await TokenAsync(1));
        await ChangeAsync(new Owner(8), static i => i.Lines[0].Price!.Amount++, number: 2);
        Assert.Equal(8, await TokenAsync(2));
        await ChangeAsync(new Owner(9), static i => i.Lines.RemoveAt(0), number: 2);
        Assert.Equal(9, await TokenAsync(2));
        await Assert.ThrowsAsync<StaleTokenException>(() =>
            ChangeAsync(new Owner(8), static i => i.Lines.Add(new Line()), number: 2)
        );
    }

    /// <summary>Its token is the one that the row had, so the row itself has no new value to write.</summary>
    [Fact]
    public async Task OwnerThatWasReplaced_ChangesAgainWhatTheEntityOwns_IsRefused()
    {
        await ChangeAsync(First, static i => i.Text = "first");
        await ChangeAsync(First, static i => i.Text = "first", number: 2);
        await using Shop late = Open();
        List<Invoice> invoices = await late.Invoices.OrderBy(static i => i.Number).ToListAsync();
        await ChangeAsync(Next, static i => i.Text = "next");
        await ChangeAsync(Next, static i => i.Text = "next", number: 2);
        invoices[1].Lines[0].Item = "late";
        await Assert.ThrowsAsync<StaleTokenException>(() => late.SaveChangesAsync(First));
        late.Entry(invoices[1].Lines[0]).State = EntityState.Unchanged;
        late.Entry(invoices[1]).State = EntityState.Unchanged;
        invoices[0].Address!.City = "late";
        await Assert.ThrowsAsync<StaleTokenException>(() => late.SaveChangesAsync(First));
    }

    [Fact]
    public async Task SavedWithoutALock_SaysWhatToDo()
    {
        await using Shop shop = Open();
        Invoice invoice = await shop.Invoices.SingleAsync(static i => i.Number == 1);
        invoice.Text = "unguarded";
        InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            shop.SaveChangesAsync(TestContext.Current.CancellationToken)
        );
        Assert.Contains("SaveChangesAsync(held)", error.Message, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => shop.SaveChanges());
        using (shop.UseFence(First))
        {
            using (shop.UseFence(Next))
                Assert.Equal(1, shop.SaveChanges());
            invoice.Text = "late";
            Assert.Throws<StaleTokenException>(() => shop.SaveChanges());
        }

        Assert.Throws<InvalidOperationException>(() => shop.SaveChanges());
        await using Shop notes = Open();
        notes.Add(new Note());
        Assert.Equal(1, await notes.SaveChangesAsync(TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task ContextWithoutUseFences_AndASharedLock_AreRefused()
    {
        DbContextOptionsBuilder<Shop> options = new();
        Use(options);
        await using Shop shop = new(options.Options);
        InvalidOperationException error = Assert.Throws<InvalidOperationException>(() => shop.UseFence(First));
        Assert.Contains("UseFences()", error.Message, StringComparison.Ordinal);
        await using Shop fenced = Open();
        foreach (LockMode mode in (LockMode[])[LockMode.Shared, LockMode.Semaphore(3), LockMode.Upgradeable])
            Assert.Throws<ArgumentException>(() => fenced.UseFence(new Owner(7) { HeldIn = mode }));
    }

    [Fact]
    public async Task ModelWithoutHasFence_IsRefused()
    {
        DbContextOptionsBuilder<Unfenced> options = new();
        Use(options);
        await using Unfenced context = new(options.UseFences().Options);
        context.Add(new Note { Text = "unguarded" });
        InvalidOperationException error = await Assert.ThrowsAsync<InvalidOperationException>(() =>
            context.SaveChangesAsync(First)
        );
        Assert.Contains("HasFence()", error.Message, StringComparison.Ordinal);
        await using Shop shop = Open();
        Assert.Empty(await shop.Notes.ToListAsync());
    }

    [Fact]
    public async Task RowThatChangedUnderNoLaterLock_IsAnOrdinaryConflict()
    {
        await using Shop shop = Open();
        Invoice invoice = await shop.Invoices.SingleAsync(static i => i.Number == 1);
        await ChangeAsync(First, static i => i.Text = "late write of the owner before");
        invoice.Text = "next";
        DbUpdateConcurrencyException error = await Assert.ThrowsAsync<DbUpdateConcurrencyException>(() =>
            shop.SaveChangesAsync(Next)
        );
        foreach (EntityEntry entry in error.Entries)
            await entry.ReloadAsync(TestContext.Current.CancellationToken);
        invoice.Text = "next";
        Assert.Equal(1, await shop.SaveChangesAsync(Next));
    }

    /// <summary>
    /// The pause begins after the context has checked the lock, and ends when the next owner has written.
    /// </summary>
    [Fact]
    public async Task OwnerPausedJustBeforeItsWrite_IsRefused()
    {
        Pause pause = new(() => ChangeAsync(Next, static i => i.Text = "next"));
        await using Shop shop = Open(pause);
        (await shop.Invoices.SingleAsync(static i => i.Number == 1)).Text = "late";
        await Assert.ThrowsAsync<StaleTokenException>(() => shop.SaveChangesAsync(First));
    }

    [Fact]
    public async Task Transaction_CanGoOnAfterARefusal()
    {
        await using Shop shop = Open();
        Invoice invoice = await shop.Invoices.SingleAsync(static i => i.Number == 1);
        await ChangeAsync(Next, static i => i.Text = "next");
        invoice.Text = "late";
        await shop
            .Database.CreateExecutionStrategy()
            .ExecuteAsync(async () =>
            {
                await using IDbContextTransaction transaction = await shop.Database.BeginTransactionAsync();
                await Assert.ThrowsAsync<StaleTokenException>(() => shop.SaveChangesAsync(First));
                shop.ChangeTracker.Clear();
                shop.Add(new Note());
                Assert.Equal(1, await shop.SaveChangesAsync(First));
                await transaction.CommitAsync();
            });
    }

    private async Task ChangeAsync(Owner owner, Action<Invoice> change, int number = 1)
    {
        await using Shop shop = Open();
        change(await shop.Invoices.SingleAsync(i => i.Number == number));
        await shop.SaveChangesAsync(owner);
    }

    private async Task<long> TokenAsync(int number)
    {
        await using Shop shop = Open();
        return await shop
            .Invoices.Where(i => i.Number == number)
            .Select(static i => EF.Property<long>(i, "Fence"))
            .SingleAsync();
    }

    protected Shop Open(params IInterceptor[] interceptors)
    {
        DbContextOptionsBuilder<Shop> options = new();
        Use(options);
        return new Shop(options.UseFences().AddInterceptors(interceptors).Options);
    }

    /// <summary>A context whose model has no fence.</summary>
    private sealed class Unfenced(DbContextOptions<Unfenced> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Note>().ToTable("Notes");
    }

    private sealed class Pause(Func<Task> meanwhile) : SaveChangesInterceptor
    {
        public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData,
            InterceptionResult<int> result,
            CancellationToken cancellationToken = default
        )
        {
            await meanwhile();
            return result;
        }
    }
}
