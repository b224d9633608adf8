using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Paxtor.Tests.Node;

/// <summary>A developer's data directory stays small. Other voters preallocate theirs for a disk that fills.</summary>
public sealed class DataSizeTests : IDisposable
{
    private const long SmallBytes = 10_000_000;
    private const long FullSegmentBytes = 64 << 20;

    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    [Trait("Run", "Full")]
    public async Task InDevelopment_StaysSmall_ThroughManyLocksAndRestarts()
    {
        long token = 0;
        // Together, these write more log than the limit, and more watch history too.
        for (int run = 0; run < 4; run++)
        {
            using IHost host = await StartHostAsync("Development");
            ILocks locks = host.Services.GetRequiredService<ILocks>();
            for (int i = 0; i < 2000; i++)
            {
                await using LockHandle held = await locks.AcquireAsync(new string('k', 400) + i);
                Assert.True(held.Token > token);
                token = held.Token;
            }

            await host.StopAsync();
            Assert.InRange(StoredBytes(), 1, SmallBytes);
        }
    }

    [Fact]
    public async Task OutsideDevelopment_WithOrWithoutAHost_PreallocatesInFull()
    {
        using (IHost host = await StartHostAsync("Production", folder["hosted"]))
        {
            await TakeLockAsync(host.Services.GetRequiredService<ILocks>());
            await host.StopAsync();
        }

        await using (PaxtorNode node = await PaxtorNode.StartAsync(Single()))
            await TakeLockAsync(node.Locks);

        string[] segments = Directory.GetFiles(folder.Path, "wal-*.log", SearchOption.AllDirectories);
        Assert.Equal([FullSegmentBytes, FullSegmentBytes], segments.Select(static path => new FileInfo(path).Length));
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Directory_MovesBetweenDevelopmentAndProduction()
    {
        long token = 0;
        foreach (string environment in (string[])["Development", "Production", "Development"])
        {
            using IHost host = await StartHostAsync(environment, folder["data"]);
            // More than a small segment holds.
            for (int i = 0; i < 2500; i++)
            {
                long next = await TakeLockAsync(host.Services.GetRequiredService<ILocks>());
                Assert.True(next > token);
                token = next;
            }

            await host.StopAsync();
        }
    }

    private static async Task<long> TakeLockAsync(ILocks locks)
    {
        await using LockHandle held = await locks.AcquireAsync("report");
        return held.Token;
    }

    private PaxtorOptions Single() =>
        new PaxtorOptions { Quorum = { PaxtorOptions.SingleQuorum }, DataDirectory = folder["data"] }.Patient();

    private async Task<IHost> StartHostAsync(string environment, string? directory = null)
    {
        HostApplicationBuilder builder = new(
            new HostApplicationBuilderSettings { ContentRootPath = folder.Path, EnvironmentName = environment }
        );
        builder.Logging.ClearProviders();
        if (directory is not null)
        {
            builder.Configuration["Paxtor:Quorum"] = PaxtorOptions.SingleQuorum;
            builder.Configuration["Paxtor:DataDirectory"] = directory;
        }

        IHost host = builder.AddPaxtor(static o => o.Patient()).Build();
        await host.StartAsync();
        return host;
    }

    private long StoredBytes() =>
        new DirectoryInfo(folder.Path).GetFiles("*", SearchOption.AllDirectories).Sum(static file => file.Length);
}
