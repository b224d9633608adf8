using System.Reflection;

namespace Docs;

/// <summary>Compiles F# blocks in one run of the slow compiler. The blocks of a page are one module.</summary>
internal static class FSharpExamples
{
    private static readonly string Compiler = typeof(FSharpExamples)
        .Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(static a => a.Key == "FSharpCompiler")
        .Value!;

    /// <summary>Returns the errors and warnings, each as a line that starts with <c>PAGE(LINE,COLUMN):</c>.</summary>
    public static async Task<string[]> ProblemsAsync(IEnumerable<CodeBlock> blocks)
    {
        using TempFolder folder = new();
        List<string> files = [];
        foreach (var page in blocks.Where(static b => b.Language == "fsharp").GroupBy(static b => b.Path))
        {
            string file = folder[$"Page{files.Count}.fs"];
            // A sample's file declares its own module.
            string module = Path.GetExtension(page.Key) == ".fs" ? "" : $"module Page{files.Count}";
            await File.WriteAllLinesAsync(
                file,
                [module, .. page.Select(static b => $"# {b.Line} \"{b.Path}\"\n{b.Code}")],
                TestContext.Current.CancellationToken
            );
            files.Add(file);
        }

        Assert.NotEmpty(files);
        await using ChildProcess fsc = ChildProcess.Start(
            "dotnet",
            [
                Compiler,
                "--nologo",
                "--flaterrors",
                "--target:library",
                "--targetprofile:netcore",
                "--noframework",
                "--warnaserror",
                $"--out:{folder["Pages.dll"]}",
                .. CSharpExamples.Assemblies.Select(static f => $"-r:{f}"),
                .. files,
            ],
            start => start.WorkingDirectory = folder.Path
        );
        (int code, string output, string errors) = await fsc.EndAsync();
        string[] lines = (output + errors)
            .Replace(folder.Path + Path.DirectorySeparatorChar, "", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        Assert.True(code == 0 || lines.Length > 0, $"The compiler has exited with {code}, and printed nothing.");
        return [.. lines.Where(static line => !line.Contains(": info FS", StringComparison.Ordinal))];
    }
}
