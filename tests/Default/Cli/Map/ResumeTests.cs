namespace Paxtor.Cli.Tests.Map;

/// <summary><c>--resume</c> tells similar inputs apart, and still reads logs with a blank for a line break.</summary>
public sealed class ResumeTests : IDisposable
{
    private const string Resume = "p -0 -k --joblog log --resume";

    private readonly TempFolder folder = new();

    [Theory]
    [Trait("Run", "Full")]
    [InlineData("echo", @"a b\0c\nd\0e f\0", @"a\nb\0c d\0e\tf\0", "a\nb\nc d\ne\tf\n")]
    [InlineData("--joblog +more echo", @"a b\0", @"a\nb\0", "a\nb\n")]
    [InlineData("", @"echo a\0echo b\r\0", @"echo a\r\0echo b\0", "a\r\nb\n")]
    [InlineData("'echo \"{}\"'", @"\47a b\47\0", @"a b\0", "a b\n")]
    public async Task SimilarInputs_RunOnce(string command, string first, string second, string expected)
    {
        (int code, string output, _) = await Shell.RunAsync(
            folder.Path,
            $"r() {{ printf \"$1\" | {Resume} {command}; }}; r '{first}' >/dev/null; r '{second}'; r '{second}{first}'"
        );
        Assert.Equal((0, expected), (code, output));
    }

    [Theory]
    [InlineData("echo 'a b'", "echo", @"a\nb\0a b\0", "a b\n", "Skipping it")]
    [InlineData("echo 'a b'", "echo", @"c\0a\nb\0a b\0", "c\na\nb\n", "Running it")]
    [InlineData("true echo a", @"$'true\necho'", @"c\0a\0", "c\n", "^$")]
    [InlineData("echo 'a\0b'", "echo", @"a b\0a\nb\0", "a b\n", "^$")]
    public async Task LogOfAnotherWriter(string logged, string command, string inputs, string expected, string warning)
    {
        await File.WriteAllTextAsync(folder["log"], $"1\t:\t1\t1\t0\t0\t0\t0\t{logged}\n");
        (int code, string output, string errors) = await Shell.RunAsync(
            folder.Path,
            $"printf '{inputs}' | {Resume} {command}"
        );
        Assert.Equal((0, expected), (code, output));
        Assert.Matches(warning, errors);
    }

    [Theory]
    [InlineData("a b", "1 a\n2 b", 1)]
    [InlineData("b c", "1 a\n2 b", 0)]
    [InlineData("a", "1 a\n2 a", 0)]
    [InlineData("a a", "1 a\n2 a", 1)]
    [InlineData("a b", "1 a\n2 b", 0, "--halt now,success=1")]
    [InlineData("a b", "1 a\n2 b", 1, "--halt now,success=2")]
    public async Task SkippedFailure_FailsTheRun(string inputs, string logged, int expected, string options = "")
    {
        // The first command has failed.
        await File.WriteAllLinesAsync(
            folder["log"],
            logged.Split('\n').Select(static (l, i) => $"{l[0]}\t:\t1\t1\t0\t0\t{(i == 0 ? 3 : 0)}\t0\ttrue {l[2]}")
        );
        (int code, _, string errors) = await Shell.RunAsync(folder.Path, $"{Resume} {options} true ::: {inputs}");
        Assert.Equal((expected, expected == 1), (code, errors.Contains("--resume-failed", StringComparison.Ordinal)));
    }

    public void Dispose() => folder.Dispose();
}
