using Paxtor;

namespace Samples.Tests;

public sealed class PoolTests
{
    /// <summary>A pool without workers runs its jobs in this program. So it starts no other process.</summary>
    [Fact]
    public async Task EachTile_IsRendered()
    {
        await using WorkerPool pool = await WorkerPool.StartAsync(new PoolOptions { Name = "render", Hosts = [] });
        Tile[] tiles = [.. Tile.Of(64, 36, size: 16)];

        Dictionary<Tile, byte[]> rendered = [];
        await foreach (JobResult<Tile, byte[]> job in pool.MapAsync(tiles, tile => Landscape.Render(tile, 64, 36)))
            rendered.Add(job.Input, job.Result);

        Assert.Equal(tiles.ToHashSet(), [.. rendered.Keys]);
        Assert.All(rendered, static r => Assert.Equal(r.Key.Width * r.Key.Height * 3, r.Value.Length));
    }
}
