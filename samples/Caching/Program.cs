using Caching;
using Microsoft.Extensions.Caching.Hybrid;
using ZiggyCreatures.Caching.Fusion;

// Each instance caches prices in its own memory, and a change on one instance invalidates all. To do the same in your
// application, copy PaxtorBackplane.cs. In three terminals:
//
//   dotnet run --project samples/Caching --launch-profile cache1        (and cache2, cache3)
//
//   curl localhost:5131/prices/7                  loaded once, then cached
//   curl -X PUT localhost:5132/prices/7/250       the first command now loads the new price
//   curl -X DELETE localhost:5133/cache           invalidates all prices, by their tag
//
// Without a profile, a single instance listens at http://localhost:5130.

WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
builder.AddPaxtor();
builder
    .Services.AddFusionCache()
    .WithDefaultEntryOptions(options => options.Duration = TimeSpan.FromMinutes(10))
    // It warns of a backplane without a second level, a case that PaxtorBackplane handles.
    .WithOptions(options => options.EnableBestPracticesAdvisor = false)
    .WithPaxtorBackplane()
    .AsHybridCache();
WebApplication app = builder.Build();

// This folder stands for the database that the instances share.
string database = Directory.CreateDirectory(Path.Combine(".paxtor", "prices")).FullName;

app.MapGet("/prices/{product:int}", (int product, HybridCache cache, CancellationToken aborted) =>
    cache.GetOrCreateAsync($"price:{product}", product, LoadAsync, tags: ["prices"], cancellationToken: aborted)
);
app.MapPut("/prices/{product:int}/{cents:int}", async (int product, int cents, HybridCache cache) =>
{
    string draft = Path.Combine(database, Path.GetRandomFileName());
    await File.WriteAllTextAsync(draft, $"{cents}");
    File.Move(draft, FileOf(product), overwrite: true);
    await cache.RemoveAsync($"price:{product}");
});
app.MapDelete("/cache", (HybridCache cache) => cache.RemoveByTagAsync("prices"));
await app.RunAsync();

string FileOf(int product) => Path.Combine(database, $"{product}.txt");

async ValueTask<Price> LoadAsync(int product, CancellationToken cancellationToken)
{
    string file = FileOf(product);
    int? cents = File.Exists(file) ? int.Parse(await File.ReadAllTextAsync(file, cancellationToken)) : null;
    return new Price(cents, LoadedAt: TimeProvider.System.GetUtcNow());
}

internal sealed record Price(int? Cents, DateTimeOffset LoadedAt);
