using System.Globalization;
using System.Text.RegularExpressions;

namespace Repository;

/// <summary>
/// Follows the tutorial in one shell: saves each C# block under the path in its first line, runs each shell block,
/// and compares the output with the text block that follows it. The test has its own ports and package feed, and
/// deadlines that outlast a busy machine.
/// </summary>
[Collection(nameof(PackedPackages))]
public sealed partial class TutorialTests(PackedPackages packages)
{
    private const string EndOfBlock = "--- end of block ---";

    [Fact]
    public async Task Tutorial_WorksAsWritten()
    {
        CodeBlock[] blocks = [.. Page.Read("docs/start/tutorial.md").Blocks];
        Assert.StartsWith("dotnet pack", blocks[0].Code, StringComparison.Ordinal);
        blocks = blocks[1..];
        string script = string.Concat(blocks.Select(static b => $"{AsShell(b)}echo '{EndOfBlock}'\n"));
        script = script
            .Replace(":510", $":{PortPrefix()}", StringComparison.Ordinal)
            .Replace(":470", $":{PortPrefix()}", StringComparison.Ordinal);

        // Errors in a pipe or a loop do not stop a script, so the outputs below are the real check of those.
        const string prologue = """
            set -e
            trap 'kill -9 $(jobs -p) 2>/dev/null || true; tail n?.log >&2' EXIT
            export Paxtor__SessionTimeToLive=00:00:40 Paxtor__RequestTimeout=00:00:15
            export Paxtor__Processes__CallTimeout=00:00:30

            """;
        string limit = (3 * Wait.Limit).TotalSeconds.ToString(CultureInfo.InvariantCulture);
        Directory.CreateDirectory(Path.Combine(packages.Folder, "tutorial"));
        string output = await packages.RunAsync("tutorial", "timeout", limit, "bash", "-c", prologue + script);
        string[] outputs = output.Split(EndOfBlock + "\n");

        foreach ((int i, CodeBlock block) in blocks.Index().Where(static b => b.Item.Language == "text"))
            Assert.Equal(Varying().Replace(block.Code, "#"), Varying().Replace(outputs[i - 1], "#"));
        Assert.Matches(@"Failed: +0, Passed: +1,", outputs[blocks.Length - 1]);
    }

    private static string AsShell(CodeBlock block) =>
        block.Language switch
        {
            "csharp" => $"cat >{block.Code.Split('\n')[0]["// ".Length..]} <<'END'\n{block.Code}END\n",
            "sh" => block.Code,
            _ => "",
        };

    /// <summary>Digits that make a free port when 1, 2 or 3 is appended.</summary>
    private static string PortPrefix()
    {
        int[] ports;
        int first;
        do
        {
            ports = OwnPorts.Take(12);
            first = ports.FirstOrDefault(p => p % 10 == 1 && ports.Contains(p + 1) && ports.Contains(p + 2));
        } while (first == 0);
        return (first / 10).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Which node was chosen, and the value of a token.</summary>
    [GeneratedRegex(@"(?<=\bn|token )\d+")]
    private static partial Regex Varying();
}
