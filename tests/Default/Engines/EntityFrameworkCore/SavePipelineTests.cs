using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>Fences together with what else takes part in a save: interceptors, events, cascades and pools.</summary>
[Trait("Run", "Full")]
public sealed class SavePipelineTests : IDisposable
{
    private readonly SqliteConnection connection = new("Data Source=:memory:");

    public SavePipelineTests()
    {
        connection.Open();
        using Depot depot = Open();
        depot.Database.EnsureCreated();
        depot.Add(
            new Shelf
            {
                Id = 1,
                Boxes =
                {
                    new Box
                    {
                        Id = 1,
                        Label = new Label(),
                        Items = { new Item { Id = 1 } },
                    },
                },
            }
        );
        Save(depot, 5);
    }

    public void Dispose() => connection.Dispose();

    [Theory]
    [InlineData("after", false, true)]
    [InlineData("after", true, true)]
    [InlineData("after", true, false)]
    [InlineData("before", true, true)]
    [InlineData("event", false, true)]
    [InlineData("provider last", true, true)]
    public async Task SoftDelete_RaisesTheToken(string order, bool isAsync, bool detects)
    {
        using Depot late = Open();
        late.Boxes.Single().Text = "late";
        Hook hook = new(SoftDelete);
        DbContextOptionsBuilder<Depot> options = new();
        using Depot next = new(
            order switch
            {
                "after" => options.UseSqlite(connection).UseFences().AddInterceptors(hook).Options,
                "before" => options.UseSqlite(connection).AddInterceptors(hook).UseFences().Options,
                "event" => options.UseSqlite(connection).UseFences().Options,
                _ => options.UseFences().UseFences().AddInterceptors(hook).UseSqlite(connection).Options,
            }
        );
        if (order == "event")
            next.SavingChanges += (_, _) => SoftDelete(next);
        next.ChangeTracker.AutoDetectChangesEnabled = detects;
        next.Remove(next.Boxes.Single());
        _ = isAsync ? await next.SaveChangesAsync(12) : Save(next, 12);
        Assert.Throws<StaleTokenException>(() => Save(late, 5));
        Assert.Equal(("deleted", 12), Stored());

        static void SoftDelete(Depot depot)
        {
            foreach (EntityEntry entry in depot.ChangeTracker.Entries().ToArray())
                entry.State = EntityState.Unchanged;
            depot.Entry(depot.Boxes.Local.Single()).Property(static b => b.Text).CurrentValue = "deleted";
        }
    }

    [Theory]
    [InlineData("change")]
    [InlineData("owned")]
    [InlineData("replace")]
    public void WhatALaterInterceptorChanges_IsGuarded(string change)
    {
        int count = 0;
        Hook hook = new(depot =>
        {
            Box box = depot.Boxes.Find(1)!;
            if (change == "change")
                box.Text = $"{count++}";
            else if (change == "owned")
                box.Items.Add(new Item { Id = 10 + count++ });
            else
            {
                depot.Remove(box);
                depot.Add(new Box { Id = 1, ShelfId = 1 });
            }
        });
        using Depot paused = Open(hook);
        paused.Boxes.Load();
        using Depot next = Open(hook);
        Save(next, 12);
        Assert.Throws<StaleTokenException>(() => Save(paused, 5));
        Assert.Equal(12, Stored().Token);
        Assert.False(next.ChangeTracker.HasChanges());
        using Depot late = Open(hook);
        Assert.Throws<StaleTokenException>(() => Save(late, 5));
        using Depot unlocked = Open(hook);
        Assert.Throws<InvalidOperationException>(() => unlocked.SaveChanges());
    }

    [Fact]
    public void WhatALaterInterceptorAdds_GetsTheToken()
    {
        using Depot depot = Open(new Hook(static d => d.Add(new Box { Id = 2, ShelfId = 1 })));
        Save(depot, 12);
        Assert.Equal(12, Stored(2).Token);
    }

    [Fact]
    public void CascadeDuringTheSave_IsGuarded()
    {
        using Depot late = Open();
        late.ChangeTracker.CascadeDeleteTiming = CascadeTiming.OnSaveChanges;
        late.Remove(late.Set<Shelf>().Include(static s => s.Boxes).Single());
        Assert.Throws<StaleTokenException>(() => Save(late, 4));
        Save(late, 5);
        Assert.Empty(late.Boxes);
    }

    [Fact]
    public void EntityInTheSameRow_IsGuardedWithIt()
    {
        using Depot late = Open();
        late.Boxes.Include(static b => b.Label).Single().Label!.Text = "late";
        using Depot next = Open();
        next.Set<Label>().Single().Text = "next";
        InvalidOperationException error = Assert.Throws<InvalidOperationException>(() => Save(next, 12));
        Assert.Contains("Include", error.Message, StringComparison.Ordinal);
        next.Boxes.Load();
        Save(next, 12);
        Assert.Throws<StaleTokenException>(() => Save(late, 5));
        using Depot unlocked = Open();
        unlocked.Set<Label>().Single().Text = "it has no fence of its own";
        Assert.Equal(1, unlocked.SaveChanges());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void InterceptorThatSuppressesConflicts_DoesSoOnlyForEntitiesWithoutAFence(bool isFirst)
    {
        DbContextOptionsBuilder<Depot> options = new DbContextOptionsBuilder<Depot>().UseSqlite(connection);
        using Depot late = new(
            isFirst
                ? options.AddInterceptors(new Suppressor()).UseFences().Options
                : options.UseFences().AddInterceptors(new Suppressor()).Options
        );
        late.Remove(new Shelf { Id = 99 });
        Save(late, 5);
        late.Boxes.Single().Items.Clear();
        using Depot next = Open();
        next.Boxes.Single().Text = "next";
        Save(next, 12);
        Assert.Throws<StaleTokenException>(() => Save(late, 5));
        Assert.Single(next.Boxes.AsNoTracking().Single().Items);
    }

    [Fact]
    public void SaveThatIsRepeatedAfterARefusal_PassesOnlyWithALaterToken()
    {
        using Depot late = Open();
        EntityEntry<Box> box = late.Entry(late.Boxes.Single());
        box.Entity.Text = "late";
        using Depot next = Open();
        next.Boxes.Single().Text = "next";
        Save(next, 12);
        Assert.Throws<StaleTokenException>(() => Save(late, 5));
        box.OriginalValues.SetValues(box.GetDatabaseValues()!);
        Assert.Throws<StaleTokenException>(() => Save(late, 5));
        Save(late, 13);
        Assert.Equal(("late", 13), Stored());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FenceThatWasNotDisposed_EndsWhenItsContextReturnsToThePool(bool isFactory)
    {
        ServiceCollection services = new();
        if (isFactory)
            services.AddPooledDbContextFactory<Depot>(o => o.UseSqlite(connection).UseFences());
        else
            services.AddDbContextPool<Depot>(o => o.UseSqlite(connection).UseFences());
        using ServiceProvider provider = services.BuildServiceProvider();
        (Depot first, IDisposable lease) = Rent();
        IDisposable forgotten = first.UseFence(12);
        lease.Dispose();
        (Depot second, _) = Rent();
        Assert.Same(first, second);
        second.Boxes.Single().Text = "unlocked";
        Assert.Throws<InvalidOperationException>(() => second.SaveChanges());
        using (second.UseFence(7))
        {
            forgotten.Dispose();
            second.SaveChanges();
        }

        Assert.Equal(7, Stored().Token);

        (Depot, IDisposable) Rent()
        {
            if (isFactory && provider.GetRequiredService<IDbContextFactory<Depot>>().CreateDbContext() is { } made)
                return (made, made);
            IServiceScope scope = provider.CreateScope();
            return (scope.ServiceProvider.GetRequiredService<Depot>(), scope);
        }
    }

    [Fact]
    public void FencesThatAreDisposedOutOfOrder_AllEnd()
    {
        using Depot depot = Open();
        IDisposable outer = depot.UseFence(12);
        IDisposable inner = depot.UseFence(7);
        outer.Dispose();
        depot.Boxes.Single().Text = "inner";
        depot.SaveChanges();
        inner.Dispose();
        depot.Boxes.Single().Text = "unlocked";
        Assert.Throws<InvalidOperationException>(() => depot.SaveChanges());
        Assert.Equal(("inner", 7), Stored());
    }

    [Fact]
    public void ContextWithItsOwnServiceProvider_NeedsUseFencesLast()
    {
        using ServiceProvider services = new ServiceCollection().AddEntityFrameworkSqlite().BuildServiceProvider();
        DbContextOptionsBuilder<Depot> options = new();
        options.UseSqlite(connection).UseInternalServiceProvider(services).UseFences();
        using Depot last = new(options.Options);
        last.Boxes.Single().Text = "next";
        Save(last, 12);
        Assert.Equal(("next", 12), Stored());
        using Depot notLast = new(options.AddInterceptors(new Suppressor()).Options);
        InvalidOperationException error = Assert.Throws<InvalidOperationException>(() => Save(notLast, 12));
        Assert.Contains("after AddInterceptors", error.Message, StringComparison.Ordinal);
    }

    private static int Save(Depot depot, long token)
    {
        using (depot.UseFence(token))
            return depot.SaveChanges();
    }

    private Depot Open(params IInterceptor[] later) =>
        new(new DbContextOptionsBuilder<Depot>().UseSqlite(connection).UseFences().AddInterceptors(later).Options);

    private (string Text, long Token) Stored(int id = 1)
    {
        using Depot depot = Open();
        Box box = depot.Boxes.Single(b => b.Id == id);
        return (box.Text, depot.Entry(box).Property<long>("Fence").CurrentValue);
    }

    /// <summary>Only boxes have a fence. A box owns its items, and shares a row with its label.</summary>
    public sealed class Depot(DbContextOptions<Depot> options) : DbContext(options)
    {
        public DbSet<Box> Boxes => Set<Box>();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Shelf>();
            modelBuilder.Entity<Label>().ToTable("Boxes").Property(static l => l.Text).HasColumnName("Label");
            modelBuilder.Entity<Box>(static box =>
            {
                box.ToTable("Boxes").HasFence();
                box.HasOne(static b => b.Label).WithOne().HasForeignKey<Label>(static l => l.Id);
                box.OwnsMany(static b => b.Items).Property(static i => i.Id).ValueGeneratedNever();
            });
        }
    }

    public sealed class Shelf
    {
        public int Id { get; init; }

        public List<Box> Boxes { get; } = [];
    }

    public sealed class Box
    {
        public int Id { get; init; }

        public int ShelfId { get; init; }

        public string Text { get; set; } = "";

        public Label? Label { get; init; }

        public List<Item> Items { get; } = [];
    }

    public sealed class Label
    {
        public int Id { get; init; }

        public string Text { get; set; } = "";
    }

    public sealed class Item
    {
        public int Id { get; init; }
    }

    private sealed class Hook(Action<Depot> change) : SaveChangesInterceptor
    {
        public override InterceptionResult<int> SavingChanges(
            DbContextEventData eventData,
            InterceptionResult<int> result
        )
        {
            change((Depot)eventData.Context!);
            return result;
        }

        public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData,
            InterceptionResult<int> result,
            CancellationToken cancellationToken = default
        ) => ValueTask.FromResult(SavingChanges(eventData, result));
    }

    private sealed class Suppressor : SaveChangesInterceptor
    {
        public override InterceptionResult ThrowingConcurrencyException(
            ConcurrencyExceptionEventData eventData,
            InterceptionResult result
        ) => InterceptionResult.Suppress();
    }
}
