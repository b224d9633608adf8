namespace Samples.Tests.Started;

/// <summary>The samples that run to their end by themselves.</summary>
public sealed class SmallSampleTests
{
    /// <summary>These samples keep the default timeouts, and have no settings to raise them.</summary>
    [Theory]
    [Trait("Run", "Alone")]
    [InlineData("QuickStart", "Only this program owns \"nightly-report\", token ")]
    [InlineData("Processes", "has 200", "rejected: Ada has only 200.", "statement printed", "exited: shutdown")]
    [InlineData(
        "FSharp",
        "owns (\"invoice\", 42) with token",
        "held by <",
        "Withdraw 30M: 70",
        "refused, Ada has only 70",
        "Close: 70",
        "Deposit 5M: 75",
        "1000 is paid off after [|23; 11; 6|] months"
    )]
    public async Task Sample_RunsToItsEnd_AndSaysWhatItShall(string name, params string[] said)
    {
        using Sample sample = new();
        await using ChildProcess program = sample.Start(name, []);
        (int code, string output, string errors) = await program.EndAsync();
        Assert.True(code == 0, output + errors);
        Assert.All(said, s => Assert.Contains(s, output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Pool_RendersThePicture_WithAllItsTiles()
    {
        using Sample sample = new();
        await using ChildProcess program = sample.Start("Pool", ["64"]);
        (int code, string output, string errors) = await program.EndAsync();
        Assert.True(code == 0, output + errors);
        Assert.Contains("12 tiles rendered on ", output, StringComparison.Ordinal);
        byte[] picture = await File.ReadAllBytesAsync(Path.Combine(sample.Folder, "landscape.png"));
        Assert.Equal("PNG", System.Text.Encoding.ASCII.GetString(picture, 1, 3));
    }
}
