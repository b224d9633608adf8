using Paxtor;

// Renders a picture on many machines: each job renders one tile of it, where a processor is free.
//
//   dotnet run -c Release --project samples/Pool                            on this machine
//   dotnet run -c Release --project samples/Pool -- 1920 render1 render2    1920 points wide, on those hosts, by ssh
//
// The hosts need nothing but the .NET runtime.

bool hasWidth = args.Length > 0 && int.TryParse(args[0], out _);
int width = hasWidth ? int.Parse(args[0]) : 960;
int height = width * 9 / 16;
string[] hosts = args[(hasWidth ? 1 : 0)..];

PoolOptions options = new()
{
    Name = "render",
    Hosts =
        hosts.Length > 0 ? [.. hosts.Select(host => new PoolHost(host))] : [new PoolHost("localhost") { Workers = 2 }],
};
await using WorkerPool pool = await WorkerPool.StartAsync(options);
foreach (PoolStartFailure failure in pool.Report.Failures)
    Console.WriteLine($"{failure.Host} did not join the pool: {failure.Reason}");

Picture picture = new(width, height);
Tile[] tiles = [.. Tile.Of(width, height, size: Math.Max(width / 16, 16))];
Dictionary<string, int> rendered = [];
await foreach (JobResult<Tile, byte[]> job in pool.MapAsync(tiles, tile => Landscape.Render(tile, width, height)))
{
    picture.Add(job.Input, job.Result);
    rendered[job.Node!] = rendered.GetValueOrDefault(job.Node!) + 1;
    picture.Show($"{rendered.Values.Sum()} of {tiles.Length} tiles, {rendered.Count} nodes");
}

Console.WriteLine();
picture.Save("landscape.png");
foreach ((string node, int count) in rendered.OrderBy(r => r.Key, StringComparer.Ordinal))
    Console.WriteLine($"{node} rendered {count} tiles");
Console.WriteLine($"{tiles.Length} tiles rendered on {rendered.Count} nodes: {Path.GetFullPath("landscape.png")}");
