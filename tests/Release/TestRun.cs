using System.Diagnostics;
using System.Xml.Linq;

namespace Release;

/// <summary>One process of a test program.</summary>
/// <param name="Program">The test assembly.</param>
/// <param name="Options">xUnit's options.</param>
internal sealed record TestRun(string Program, string[] Options)
{
    public string Title => Path.GetFileNameWithoutExtension(Program);

    /// <summary>Runs the tests, and returns how many passed.</summary>
    public async Task<int> RunAsync(string resultFolder, Report report)
    {
        string results = Path.Combine(resultFolder, $"Release-{Title}.xml");
        File.Delete(results);
        ProcessStartInfo start = new(
            Path.ChangeExtension(Program, null),
            ["-noColor", "-trait-", "Run=Long", "-trait-", "Run=Alone", "-xml", results, .. Options]
        )
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PAXTOR_LONG"] = "0" },
        };
        Stopwatch watch = Stopwatch.StartNew();
        using Process process = Process.Start(start)!;
        string[] output = await Task.WhenAll(
            process.StandardOutput.ReadToEndAsync(),
            process.StandardError.ReadToEndAsync()
        );
        await process.WaitForExitAsync();

        // 1 means that a test failed, or a fixture, which is an error.
        XDocument? document = process.ExitCode is 0 or 1 && File.Exists(results) ? XDocument.Load(results) : null;
        if (document is null || document.Descendants("error").Any())
        {
            Console.WriteLine(string.Concat(output));
            report.Error($"{Title} failed outside of a test, with exit code {process.ExitCode}. Its output is above.");
        }

        XElement[] tests = [.. document?.Descendants("test") ?? []];
        Array.ForEach(tests, report.Add);
        Console.WriteLine($"figure: {Title} ran {tests.Length} tests in {watch.Elapsed.TotalSeconds:0} s");
        return tests.Count(static t => t.Attribute("result")!.Value == "Pass");
    }
}
