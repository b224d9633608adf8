namespace Paxtor.Tests.Locks;

public class LockFenceTests
{
    public static TheoryData<LockKey, string> Texts =>
        new()
        {
            { "orders", "812 \"orders\"" },
            { ("invoice", 42), "812 (\"invoice\", 42)" },
            { "№ \"5\"\r\n😀", "812 \"\\u2116 \\\"5\\\"\\u000d\\u000a\\ud83d\\ude00\"" },
            { 'é', "812 '\\u00e9'" },
            { double.PositiveInfinity, "812 Infinityd" },
        };

    [Theory]
    [MemberData(nameof(Texts))]
    public void Text_IsAHeader_AndIsReadAgain(LockKey key, string text)
    {
        LockFence fence = new(key, 812);
        Assert.Equal(text, fence.ToString());
        Assert.Equal(fence, LockFence.Parse(text));
    }

    /// <summary>The list of their keys is another lock.</summary>
    [Fact]
    public void SeveralLocks_AreNotOneWithAListAsKey()
    {
        LockFence several = LockFence.Parse("812 all [\"a\", \"b\"]");
        Assert.Equal(["a", "b"], several.Keys);
        Assert.Equal("812 all [\"a\", \"b\"]", several.ToString());
        LockFence one = new(several.Key, 812);
        Assert.Equal([several.Key], one.Keys);
        Assert.NotEqual(one, several);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("812")]
    [InlineData("812 ")]
    [InlineData("812 orders")]
    [InlineData("0 \"orders\"")]
    [InlineData("-1 \"orders\"")]
    [InlineData("\"orders\" 812")]
    [InlineData("99999999999999999999 \"orders\"")]
    [InlineData("812 \"orders\", 813 \"orders\"")]
    public void OtherTexts_AreRefused(string? text) => Assert.False(LockFence.TryParse(text, out _));
}
