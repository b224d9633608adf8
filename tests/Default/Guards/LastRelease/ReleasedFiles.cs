using System.Formats.Tar;
using Docs;

namespace LastRelease;

/// <summary>The manual and the samples of the last release, from git.</summary>
internal sealed class ReleasedFiles(IReadOnlyDictionary<string, string> texts)
{
    private static readonly Lazy<Task<ReleasedFiles>> Last = new(static () => ReadAsync(Tree.Releases()[^1]));

    public string this[string path] => texts[path];

    public IEnumerable<Page> Pages => PathsOf(".md").Select(path => new Page(path, texts[path]));

    /// <summary>The C# files of each sample.</summary>
    public IEnumerable<IEnumerable<CodeBlock>> CSharpSamples =>
        from project in PathsOf(".csproj")
        let folder = project[..(project.LastIndexOf('/') + 1)]
        select PathsOf(".cs")
            .Where(path => path.StartsWith(folder, StringComparison.Ordinal))
            .Select(path => new CodeBlock(path, 1, "csharp", texts[path]));

    public IEnumerable<CodeBlock> FSharpSamples =>
        PathsOf(".fs").Select(path => new CodeBlock(path, 1, "fsharp", texts[path]));

    public static Task<ReleasedFiles> ReadAsync() => Last.Value;

    private static async Task<ReleasedFiles> ReadAsync(string release)
    {
        using TempFolder folder = new();
        string[] paths = ["*.md", "samples", CSharpExamples.ContextFile];
        await using ChildProcess git = ChildProcess.Start(
            Installed.Require("git"),
            ["-C", Tree.Root, "archive", $"--output={folder["release.tar"]}", release, .. paths]
        );
        (int code, _, string errors) = await git.EndAsync();
        Assert.True(code == 0, $"This test needs the commit {release}. Run 'git fetch --unshallow'. {errors}");

        SortedDictionary<string, string> texts = new(StringComparer.Ordinal);
        await using TarReader archive = new(File.OpenRead(folder["release.tar"]));
        while (await archive.GetNextEntryAsync() is { } entry)
        {
            if (entry is { EntryType: TarEntryType.RegularFile, DataStream: { } data })
            {
                using StreamReader reader = new(data, leaveOpen: true);
                texts[entry.Name] = await reader.ReadToEndAsync();
            }
        }

        return new ReleasedFiles(texts);
    }

    private IEnumerable<string> PathsOf(string extension) =>
        texts.Keys.Where(path => Path.GetExtension(path) == extension);
}
