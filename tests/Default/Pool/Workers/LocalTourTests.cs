using System.Runtime.InteropServices;

namespace Paxtor.Pool.Tests.Workers;

/// <summary>Runs PoolApp's LocalTour, on any system.</summary>
public sealed class LocalTourTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Workers_PrintStopAndAreReplaced_AndNothingOutlivesAKilledMaster(bool hasShell)
    {
        using TempFolder folder = new();
        string dotNet = Path.GetFullPath("../../../dotnet", RuntimeEnvironment.GetRuntimeDirectory());
        string program = Path.Combine(Tree.OutputOf("tests/Workers/PoolApp"), "PoolApp.dll");

        await using ChildProcess tour = ChildProcess.Start(dotNet, [program, "local-tour"], info =>
        {
            info.WorkingDirectory = folder.Path;
            if (!hasShell)
                info.Environment["PATH"] = folder.Path;
        });

        Assert.Equal((0, "passed\n", ""), await tour.EndAsync());
    }
}
