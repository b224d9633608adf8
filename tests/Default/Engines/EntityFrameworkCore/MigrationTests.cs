using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Migrations;
using Microsoft.EntityFrameworkCore.Migrations.Operations;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>The migration that EF Core makes after the call of <c>HasFence</c>.</summary>
[Trait("Run", "Full")]
public sealed class MigrationTests
{
    [Fact]
    public async Task HasFence_AddsAColumnWithADefault()
    {
        await using Plain plain = new(false);
        await using Fenced fenced = new(true);
        AddColumnOperation column = Assert.IsType<AddColumnOperation>(
            Assert.Single(fenced.GetService<IMigrationsModelDiffer>().GetDifferences(Of(plain), Of(fenced)))
        );
        Assert.Equal(
            ("Notes", "Fence", 0L, false),
            (column.Table, column.Name, column.DefaultValue, column.IsNullable)
        );
    }

    private static IRelationalModel Of(DbContext context) =>
        context.GetService<IDesignTimeModel>().Model.GetRelationalModel();

    private sealed class Fenced(bool hasFence) : Plain(hasFence);

    private class Plain(bool hasFence) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseSqlite();

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Note>().ToTable("Notes");
            if (hasFence)
                modelBuilder.Entity<Note>().HasFence();
        }
    }
}
