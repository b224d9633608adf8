namespace Docs;

/// <summary>Each guide stays short enough to read. Words are counted as by <c>wc -w</c>.</summary>
public sealed class SizeTests
{
    [Theory]
    [InlineData("docs/start")]
    [InlineData("docs/guides")]
    [InlineData("docs/deploy")]
    public void Guide_HasAtMost1200Words(string folder) =>
        Assert.All(Tree.Files(folder, "*.md"), static guide => Assert.InRange(Words(guide), 1, 1_200));

    private static int Words(string path) => Tree.Read(path).Split().Count(static word => word.Length > 0);
}
