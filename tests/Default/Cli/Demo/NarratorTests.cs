using Paxtor.Cli.Demo;

namespace Paxtor.Cli.Tests.Demo;

/// <summary>What the demo leaves out to fit on one screen.</summary>
public sealed class NarratorTests
{
    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 1000)]
    public void Grants_AreLimited_UnlessVerbose(bool verbose, int lines)
    {
        using StringWriter output = new();
        Narrator narrator = new(output, color: false, verbose);
        narrator.ShowNextGrants(3);
        for (int i = 0; i < 1000; i++)
            narrator.HandOver(new Tenure("worker1", i, i, i), null);
        Assert.Equal(lines, output.ToString().AsSpan().Count('\n'));
    }

    [Theory]
    [InlineData(false, true, "")]
    [InlineData(true, true, "✓ claim")]
    [InlineData(false, false, "✗ FAILED: claim")]
    public void MinorClaim_IsPrinted_IfVerboseOrFailed(bool verbose, bool holds, string printed)
    {
        using StringWriter output = new();
        DemoChecks checks = new();
        checks.MinorClaim(holds, "claim");
        new Narrator(output, color: false, verbose).Report(checks);
        Assert.Equal(printed, output.ToString().Trim());
        Assert.Equal(holds, checks.Holds);
    }
}
