namespace Paxtor.Cli.Tests.Processes;

/// <summary>The programs of the last release.</summary>
internal static class OldRelease
{
    /// <summary>The build takes a minute alone, and much longer beside the other tests.</summary>
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Returns the folder with <c>Paxtor.Cli</c> and <c>TestWorker</c>, which is built from git once. The variable
    /// <c>PAXTOR_OLD_BUILD</c> may name another folder.
    /// </summary>
    public static async Task<string> BuildAsync()
    {
        string? given = Environment.GetEnvironmentVariable("PAXTOR_OLD_BUILD");
        if (!string.IsNullOrEmpty(given))
            return Path.GetFullPath(given);
        await using ChildProcess build = ChildProcess.Start(Path.Combine(Tree.Root, "tests/build-release.sh"));
        string folder = (await build.Output.ReadToEndAsync().WaitAsync(BuildLimit)).Trim();
        Assert.True(await build.ExitAsync() == 0, $"The last release is not built: {await build.ErrorsAsync()}");
        return folder;
    }

    /// <summary>Returns today's worker, in a new folder with the libraries of the release.</summary>
    public static string CopyWorker(string built, string folder)
    {
        string copy = Directory.CreateDirectory(folder).FullName;
        foreach (string file in Directory.GetFiles(built))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        // The worker is compiled against today's generic host, which may be newer than the release's.
        string today = Tree.OutputOf("tests/Workers/TestWorker");
        string[] host = Directory.GetFiles(today, "Microsoft.Extensions.*.dll");
        foreach (string file in host.Append(Path.Combine(today, "TestWorker.dll")))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)), overwrite: true);
        return Path.Combine(copy, "TestWorker");
    }
}
