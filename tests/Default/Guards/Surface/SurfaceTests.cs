using Paxtor.Surface.Tests.Discovery;

namespace Paxtor.Surface.Tests;

/// <summary>
/// <c>surface.txt</c> lists what scripts and operators build on, outside the .NET API, so that a review sees each
/// change. It has one item in each line, whose first word is the item's kind.
/// </summary>
[Collection(nameof(Tool))]
public sealed class SurfaceTests
{
    private const string AcceptVariable = "PAXTOR_ACCEPT_SURFACE";

    [Fact]
    public async Task Surface_IsTheRecordedOne()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        SortedSet<string> items = new(StringComparer.Ordinal);
        items.UnionWith(CommandSurface.Read());
        items.UnionWith(SettingSurface.Read());
        items.UnionWith(TelemetrySurface.Read());
        items.UnionWith(await OutputSurface.ReadAsync(cluster));
        items.UnionWith(await HttpSurface.ReadAsync(cluster));

        string file = Path.Combine(Tree.Root, "tests/Default/Guards/Surface/surface.txt");
        if (Environment.GetEnvironmentVariable(AcceptVariable) == "1")
            File.WriteAllText(file, string.Join('\n', items) + '\n');

        string[] recorded = File.ReadAllLines(file);
        string[] changes =
        [
            .. recorded.Except(items).Select(static item => $"removed: {item}"),
            .. items.Except(recorded).Select(static item => $"added: {item}"),
        ];
        Assert.True(
            changes.Length == 0,
            "The surface has changed. If the manual shows a removed item, the changelog needs its upgrade step. To "
                + $"record the changes, run: {AcceptVariable}=1 ./test.sh Surface\n{string.Join('\n', changes)}"
        );
    }
}
