using Paxtor.Foundation.Unix;

namespace Paxtor.Foundation.Tests;

[NeedsLinux("/bin/sh and symbolic links")]
public sealed class ProgramPathTests
{
    [Theory]
    [InlineData("missing", false)]
    [InlineData("sh", false)]
    [InlineData("/bin/sh/below", false)]
    [InlineData("/bin", false)]
    [InlineData("/bin/sh", true)]
    public void Link_CountsOnlyIfItLeadsToAProgram(string target, bool counts)
    {
        using TempFolder folder = new();
        File.CreateSymbolicLink(folder["sh"], target);
        Assert.Equal(counts ? folder["sh"] : "/bin/sh", ProgramPath.Find("sh", [folder.Path, "/bin"]));
    }
}
