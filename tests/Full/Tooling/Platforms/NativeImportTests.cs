using System.Text.RegularExpressions;

namespace Platforms;

/// <summary>
/// .NET 11 runs on musl 1.2.3 and glibc 2.27. A function that they lack fails only at its first call, so these tests
/// look up each import of src in the C libraries of this machine.
/// </summary>
public sealed partial class NativeImportTests
{
    private static readonly Version OldestGlibc = new(2, 27);

    /// <summary>The musl of Debian 12 is 1.2.3. That of a later release has these too.</summary>
    private static readonly string[] AddedToMusl = ["statx", "preadv2", "pwritev2", "posix_getdents", "renameat2"];

    /// <summary>The imports that are called only after <c>NativeLibrary.TryGetExport</c> has found them.</summary>
    private static readonly Import[] Optional =
    [
        new("LinuxFileStatus.cs", "libc", "statx"),
        new("ProgramStart.cs", "libc", "posix_spawn_file_actions_addchdir_np"),
    ];

    private static readonly Import[] All = [.. Tree.Files("src", "*.cs").SelectMany(ImportsOf)];

    private static IEnumerable<Import> Required =>
        All.Where(static i => i.Library is not ("kernel32" or "ucrtbase")).Except(Optional);

    [Fact]
    public void EachImport_IsOfALibraryThatEverySystemHas()
    {
        Assert.All(All, static import =>
            Assert.Contains(import.Library, (string[])["libc", "librt.so.1", "kernel32", "ucrtbase"])
        );
        Assert.All(Optional, static import => Assert.Contains(import, All));
    }

    [Fact]
    public async Task EachFunction_IsInTheOldestMusl()
    {
        Installed.Require("ld-musl-config");
        string musl = Directory.GetFiles("/lib", "ld-musl-*.so.1").Single();
        HashSet<string> known = [.. (await ExportsAsync(musl)).Except(AddedToMusl)];

        Assert.DoesNotContain(Required, import => !known.Contains(import.Function));
    }

    /// <summary>A function that has moved from librt to libc has the version of the move there.</summary>
    [Fact]
    public async Task EachFunction_IsInTheOldestGlibc()
    {
        string glibc = File.ReadLines("/proc/self/maps")
            .First(static l => l.EndsWith("/libc.so.6", StringComparison.Ordinal));
        HashSet<string> known =
        [
            .. from export in await ExportsAsync(glibc[glibc.IndexOf('/', StringComparison.Ordinal)..])
            let parts = export.Split("@@GLIBC_")
            where parts.Length == 2 && Version.TryParse(parts[1], out Version? since) && since <= OldestGlibc
            select parts[0],
        ];

        Assert.DoesNotContain(Required, import => import.Library == "libc" && !known.Contains(import.Function));
    }

    private static async Task<string[]> ExportsAsync(string library)
    {
        (int code, string output, string errors) = await ChildProcess.RunAsync("nm", "-Dj", "--defined-only", library);
        Assert.True(code == 0, errors);
        return output.Split('\n');
    }

    private static IEnumerable<Import> ImportsOf(string file)
    {
        string text = File.ReadAllText(file);
        MatchCollection imports = Declaration().Matches(text);
        Assert.True(imports.Count == Attribute().Count(text), $"An import in {file} has an unknown form.");
        foreach (Match import in imports)
        {
            Group entryPoint = EntryPoint().Match(import.Groups["settings"].Value).Groups[1];
            yield return new Import(
                Path.GetFileName(file),
                ValueOf(import.Groups["library"].Value),
                entryPoint.Success ? ValueOf(entryPoint.Value) : import.Groups["method"].Value
            );
        }

        string ValueOf(string word) =>
            word[0] == '"' ? word[1..^1] : Regex.Match(text, $@"const string {word} = ""(.*)"";").Groups[1].Value;
    }

    [GeneratedRegex(
        @"(?:Library|Dll)Import\(\s*(?<library>[^,)]+)(?<settings>[^)]*)\)[^;]*?\b(?:partial|extern) \S+ (?<method>\w+)\("
    )]
    private static partial Regex Declaration();

    [GeneratedRegex(@"\b(Library|Dll)Import(Attribute)?\(")]
    private static partial Regex Attribute();

    [GeneratedRegex(@"EntryPoint = ([^,\s]+)")]
    private static partial Regex EntryPoint();

    private sealed record Import(string File, string Library, string Function);
}
