using Paxtor.Surface.Tests.Discovery;

namespace Paxtor.Surface.Tests;

/// <summary>What scripts and operators build on, outside the .NET API, may grow but never shrink.</summary>
[Collection(nameof(Tool))]
public sealed class SurfaceTests
{
    [Fact]
    public async Task Surface_IsTheRecordedOne()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        string[] items =
        [
            .. CommandSurface.Read(),
            .. SettingSurface.Read(),
            .. TelemetrySurface.Read(),
            .. await OutputSurface.ReadAsync(cluster),
            .. await HttpSurface.ReadAsync(cluster),
        ];

        RecordedSurface recorded = new(Path.Combine(Tree.Root, "tests/Default/Guards/Surface"));
        if (Environment.GetEnvironmentVariable(RecordedSurface.AcceptVariable) == "1")
            recorded.Add(items);
        string difference = recorded.Compare(items);
        Assert.True(difference.Length == 0, difference);
    }

    [Fact]
    public void Accepting_RecordsNewItems_AndStillReportsRemovedOnes()
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["released.txt"], "option kept\r\noption removed\r\n");
        File.WriteAllText(folder["added.txt"], "option withdrawn\n");
        RecordedSurface recorded = new(folder.Path);
        string[] items = ["option kept", "option added"];
        Assert.EndsWith("./test.sh Surface\n  option added\n", recorded.Compare(items));

        recorded.Add(items);

        Assert.Equal("option added\noption withdrawn\n", File.ReadAllText(folder["added.txt"]));
        Assert.EndsWith("deleted.\n  option removed\n  option withdrawn\n", recorded.Compare(items));
    }
}
