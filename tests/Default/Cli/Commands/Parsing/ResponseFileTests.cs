namespace Paxtor.Cli.Tests.Commands;

/// <summary>A word that begins with <c>@</c> is the user's text, unless it names a file of options.</summary>
[Trait("Run", "Full")]
public sealed class ResponseFileTests : IDisposable
{
    private readonly TempFolder folder = TempFolder.OnDisk();

    [Theory]
    [InlineData("""paxtor locks --json --value '@"seat"{"A", 7}' """, "seat")]
    [InlineData("paxtor locks --json @daily", "@daily")]
    [InlineData("echo --json >options; paxtor locks @options @daily", "@daily")]
    [InlineData("echo locks --json >options; paxtor @options @daily", "@daily")]
    public async Task Key_IsFound(string line, string key)
    {
        await using SingleNode node = await SingleNode.StartAsync();
        await using LockHandle seat = await node.Node.Locks.AcquireAsync(LockKey.Parse("""@"seat"{"A", 7}"""));
        await using LockHandle daily = await node.Node.Locks.AcquireAsync("@daily");
        string output = await node.ExpectAsync(0, $"cd {folder.Path}; {line}");
        Assert.Contains("\"holders\"", output, StringComparison.Ordinal);
        Assert.Equal([key], ((string[])["seat", "@daily"]).Where(k => output.Contains(k, StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("echo 5 >five; paxtor status --timeout @five", "'@five'")]
    [InlineData("echo other >daily; paxtor locks @daily", "may be an argument or a response file")]
    public async Task File_IsNotReadInPlaceOfAValue(string line, string error)
    {
        await using SingleNode node = await SingleNode.StartAsync();
        await node.ExpectAsync(64, $"cd {folder.Path}; {line}", error);
    }

    public void Dispose() => folder.Dispose();
}
