using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>Each test has a database in memory. All its contexts use one connection.</summary>
[Trait("Run", "Full")]
public sealed class SqliteFenceTests : FenceTests
{
    private readonly SqliteConnection connection = new("Data Source=:memory:");

    public SqliteFenceTests() => connection.Open();

    protected override void Use(DbContextOptionsBuilder options) => options.UseSqlite(connection);

    public override async ValueTask DisposeAsync() => await connection.DisposeAsync();
}
