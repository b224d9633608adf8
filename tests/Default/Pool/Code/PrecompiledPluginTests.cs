namespace Paxtor.Pool.Tests.Code;

/// <summary>In this program's folder, Paxtor is precompiled as in the packages.</summary>
public sealed class PrecompiledPluginTests
{
    [Theory]
    [Trait("Run", "Full")]
    [InlineData("own")]
    [InlineData("twin")]
    public async Task Host_SurvivesPluginsWithTheirOwnPaxtor_AndUnloadsThem(string layout)
    {
        using TempFolder folder = new();
        var (code, output, errors) = await ChildProcess.RunAsync("TestWorker", "plugin", layout, "single", folder.Path);
        Assert.True(code == 0, $"Exit code {code}: {output}{errors}");
    }
}
