using Paxtor.Surface.Tests.Discovery;

namespace Paxtor.Surface.Tests;

/// <summary>What scripts and operators build on, outside the .NET API, may grow but never shrink.</summary>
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

        RecordedSurface recorded = RecordedSurface.OfRepository();
        if (Environment.GetEnvironmentVariable(RecordedSurface.AcceptVariable) == "1")
            recorded.Add(items);
        string difference = recorded.Compare(items);
        Assert.True(difference.Length == 0, difference);
    }

    [Fact]
    public void Accepting_RecordsNewItems_AndStillReportsRemovedOnes()
    {
        using TempFolder folder = new();
        File.WriteAllText(folder["surface.txt"], "option kept\r\noption removed\r\n");
        RecordedSurface recorded = new(folder["surface.txt"]);
        string[] items = ["option kept", "option added"];
        Assert.EndsWith("./test.sh Surface\n  option added\n", recorded.Compare(items));

        recorded.Add(items);

        Assert.Equal("option added\noption kept\noption removed\n", File.ReadAllText(folder["surface.txt"]));
        Assert.EndsWith("surface.txt.\n  option removed\n", recorded.Compare(items));
    }
}
