namespace Paxtor.Tests;

/// <summary>The checkout that the tests were built from.</summary>
public static class Tree
{
    public static string Root { get; } = FindRoot();

    /// <summary>Files below a folder, by pattern, without what the build makes.</summary>
    public static IEnumerable<string> Files(string folder, string pattern) =>
        Directory
            .EnumerateFiles(Path.Combine(Root, folder), pattern, SearchOption.AllDirectories)
            .Where(static f =>
                !Relative(f).Split('/').Any(static part => part is "bin" or "obj" or "node_modules" or "artifacts")
            )
            .Order(StringComparer.Ordinal);

    /// <summary>The output folder of a project, such as <c>samples/Carts</c>, in the tests' configuration.</summary>
    public static string OutputOf(string project)
    {
        DirectoryInfo own = new(AppContext.BaseDirectory);
        return Path.Combine(Root, project, "bin", own.Parent!.Name, own.Name);
    }

    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    /// <summary>The commits that are releases, oldest first.</summary>
    public static string[] Releases() =>
        [
            .. Read("tests/releases.txt")
                .Split('\n')
                .Select(static line => line.Split('#')[0].Trim())
                .Where(static line => line.Length > 0),
        ];

    /// <summary>A path from the root, with forward slashes on every system.</summary>
    public static string Relative(string path) =>
        Path.GetRelativePath(Root, path).Replace(Path.DirectorySeparatorChar, '/');

    private static string FindRoot()
    {
        string? folder = AppContext.BaseDirectory;
        while (folder is not null && !File.Exists(Path.Combine(folder, "Paxtor.slnx")))
            folder = Path.GetDirectoryName(folder);
        return folder ?? throw new InvalidOperationException("The tests do not run inside a checkout.");
    }
}
