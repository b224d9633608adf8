using System.Diagnostics;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Paxtor.PostgreSql;
using Paxtor.PostgreSql.Tests.Nodes;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.EntityFrameworkCore.Tests;

/// <summary>EF Core reports to a listener of the test here, which the process's own filter does not observe.</summary>
[Trait("Run", "Full")]
public sealed class EnsureCreatedFilterTests : IClassFixture<PostgreSqlServer>, IDisposable
{
    private readonly PostgreSqlServer server;
    private readonly string database = EngineServer.NewName("filter");
    private readonly ManualTime time = new();
    private readonly DiagnosticListener listener;
    private readonly ServiceProvider services;
    private readonly EnsureCreatedFilter filter;

    public EnsureCreatedFilterTests(PostgreSqlServer server)
    {
        this.server = server;
        listener = new DiagnosticListener(database);
        services = new ServiceCollection()
            .AddSingleton<DiagnosticSource>(listener)
            .AddEntityFrameworkNpgsql()
            .BuildServiceProvider();
        filter = new EnsureCreatedFilter(database, time);
    }

    [Fact]
    public async Task Filter_StopsAMinuteAfterTheLastHostHasStarted_AndReturnsForTheNext()
    {
        await CreateDatabaseAsync();
        filter.Hold();
        filter.Hold();
        filter.Release();
        await QueryForAsync(seconds: 3600);
        Assert.True(listener.IsEnabled());

        filter.Release();
        await QueryForAsync(seconds: 59);
        Assert.True(listener.IsEnabled());
        await QueryForAsync(seconds: 1);
        Assert.False(listener.IsEnabled());
        Assert.False(await EnsureCreatedAsync());

        filter.Hold();
        Assert.True(await EnsureCreatedAsync());
    }

    [Fact]
    public async Task EnsureCreated_ForALateFirstRequest_Works_AndBeginsTheMinuteAgain()
    {
        await CreateDatabaseAsync();
        filter.Install();
        time.Advance(TimeSpan.FromHours(1));
        await QueryForAsync(seconds: 59);
        Assert.True(await EnsureCreatedAsync());
        await QueryForAsync(seconds: 59);
        Assert.True(listener.IsEnabled());
    }

    public void Dispose()
    {
        filter.Dispose();
        services.Dispose();
        listener.Dispose();
    }

    private async Task CreateDatabaseAsync()
    {
        await server.ExecuteAsync($"CREATE DATABASE {database}");
        await server.ExecuteAsync(database, PostgreSqlEngineScript.Create("paxtor"));
    }

    private async Task QueryForAsync(int seconds)
    {
        await using Notes notes = NewContext();
        await notes.Database.ExecuteSqlRawAsync("SELECT 1");
        time.Advance(TimeSpan.FromSeconds(seconds));
        await notes.Database.ExecuteSqlRawAsync("SELECT 1");
    }

    private async Task<bool> EnsureCreatedAsync()
    {
        await using Notes notes = NewContext();
        return await notes.Database.EnsureCreatedAsync();
    }

    private Notes NewContext() =>
        new(
            new DbContextOptionsBuilder()
                .UseNpgsql(EngineServer.At(server.Port, database))
                .UseInternalServiceProvider(services)
                .Options
        );

    private sealed record Note(int Id);

    private sealed class Notes(DbContextOptions options) : DbContext(options)
    {
        public DbSet<Note> All => Set<Note>();
    }
}
