namespace Paxtor.Cli.Tests.Processes;

/// <summary>The programs of an earlier release.</summary>
internal static class OldRelease
{
    /// <summary>The build takes a minute alone, and much longer beside the other tests.</summary>
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(30);

    /// <summary>
    /// Returns the folder with <c>Paxtor.Cli</c> and <c>LockWorker</c> of a release, which is built from git once. For
    /// the last release, the variable <c>PAXTOR_OLD_BUILD</c> may name another folder.
    /// </summary>
    public static async Task<string> BuildAsync(string release)
    {
        string? given = Environment.GetEnvironmentVariable("PAXTOR_OLD_BUILD");
        if (!string.IsNullOrEmpty(given) && release == Tree.Releases()[^1])
            return Path.GetFullPath(given);
        await using ChildProcess build = ChildProcess.Start(Path.Combine(Tree.Root, "tests/build-release.sh"), release);
        string folder = (await build.Output.ReadToEndAsync().WaitAsync(BuildLimit)).Trim();
        Assert.True(await build.ExitAsync() == 0, $"The release {release} is not built: {await build.ErrorsAsync()}");
        return folder;
    }
}
