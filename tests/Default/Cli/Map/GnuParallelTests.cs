namespace Paxtor.Cli.Tests.Map;

/// <summary>
/// Runs each line of gnu-parallel.txt with GNU parallel and with paxtor, and compares all that they do.
/// </summary>
[Trait("Run", "Full")]
public sealed class GnuParallelTests
{
    public static TheoryData<string> Lines =>
        [
            .. File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Map", "gnu-parallel.txt"))
                .Where(static line => line is [not '#', ..]),
        ];

    [Theory]
    [MemberData(nameof(Lines))]
    public async Task CommandLine_DoesTheSame_OrIsRefusedByName(string line)
    {
        if (line.Split(" => ") is [var refused, var name])
        {
            (int code, string output, string errors, _) = await RunAsync(refused, $"{Shell.Paxtor} map -k");
            Assert.Contains(name, errors, StringComparison.Ordinal);
            Assert.Contains("not supported", errors, StringComparison.Ordinal);
            Assert.True(code is 64 or 78 && output == "", $"{code}: {output}");
            return;
        }

        Installed.Require("parallel");
        var gnu = await RunAsync(line, "parallel --will-cite -k");
        var own = await RunAsync(line, $"{Shell.Paxtor} map -k");
        Assert.DoesNotContain("parallel: Error", gnu.Errors, StringComparison.Ordinal);
        // GNU parallel exits with the number of failures.
        Assert.True(
            (Math.Min(gnu.Code, 1), gnu.Output) == (own.Code, own.Output),
            $"GNU parallel: {gnu}\npaxtor: {own}"
        );
        Assert.Equal(gnu.Files, own.Files);
    }

    private static async Task<(int Code, string Output, string Errors, string[] Files)> RunAsync(
        string line,
        string program
    )
    {
        using TempFolder folder = new();
        Directory.CreateDirectory(folder["d"]);
        File.WriteAllText(folder["a.txt"], "one\ntwo\n");
        File.WriteAllText(folder["b c.txt"], "three\n");
        File.WriteAllText(folder["d/e.tar.gz"], "");
        File.WriteAllText(folder["t.csv"], "name,size\nd/x.y, 1 \nz,2\n");
        File.WriteAllLines(folder["n"], Enumerable.Range(1, 100).Select(static n => $"{n}"));
        (int code, string output, string errors) = await Shell.RunAsync(folder.Path, line, program);
        string[] files =
        [
            .. Directory
                .GetFiles(folder.Path, "*", SearchOption.AllDirectories)
                .Select(file => $"{Path.GetRelativePath(folder.Path, file)}: {File.ReadAllText(file)}")
                .Where(static file => !file.StartsWith('.'))
                .Order(StringComparer.Ordinal),
        ];
        return (code, output, errors, files);
    }
}
