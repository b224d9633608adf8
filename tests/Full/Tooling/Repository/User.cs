using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Repository;

/// <summary>What someone does who installs Paxtor.</summary>
internal static partial class User
{
    /// <summary>Where the build has its packages, without a final slash.</summary>
    public static string PackageCache { get; } =
        Path.TrimEndingDirectorySeparator(
            Environment.GetEnvironmentVariable("NUGET_PACKAGES")
                ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget/packages")
        );

    /// <summary>Lets projects below a folder install from a feed, and keeps its packages out of the cache.</summary>
    public static void AddFeed(string folder, string feed) =>
        Write(
            Path.Combine(folder, "nuget.config"),
            $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="installed" /></config>
              <fallbackPackageFolders><clear /><add key="build" value="{PackageCache}" /></fallbackPackageFolders>
              <packageSources><add key="folder" value="{feed}" /></packageSources>
            </configuration>
            """
        );

    public static void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    /// <summary>The precompiler and NuGet also complain without the word "warning".</summary>
    public static void SeesNoWarning(string output) => Assert.False(Warning().IsMatch(output), output);

    /// <summary>Runs a script, in which git ignores the settings of this machine. Each command must succeed.</summary>
    /// <returns>What it wrote.</returns>
    public static Task<string> TypesAsync(string directory, string script) =>
        RunAsync(
            directory,
            "bash",
            "-c",
            $"""
            set -eo pipefail
            export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
            export GIT_AUTHOR_NAME=Ada GIT_AUTHOR_EMAIL=ada@example.com
            export GIT_COMMITTER_NAME=Ada GIT_COMMITTER_EMAIL=ada@example.com
            {script}
            """
        );

    /// <summary>Runs a program, which must succeed.</summary>
    /// <returns>What it wrote.</returns>
    public static async Task<string> RunAsync(string directory, string program, params string[] arguments)
    {
        ProcessStartInfo start = new(program, arguments)
        {
            WorkingDirectory = directory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Remove("NUGET_PACKAGES");
        // A build node that stays would keep the output open.
        start.Environment["MSBUILDDISABLENODEREUSE"] = "1";
        start.Environment["DOTNET_NOLOGO"] = "1";
        // MSBuild and NuGet end before code that they optimize again would pay for that. Hexadecimal.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "4000";
        using Process process = Process.Start(start)!;
        process.StandardInput.Close();
        Task<string> errors = process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        string output = await process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(
            process.ExitCode == 0,
            $"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}:\n{output}{await errors}"
        );
        return output;
    }

    [GeneratedRegex(@"\bwarn(ing)?\b(?!\(s\))|No files matching|missing a readme", RegexOptions.IgnoreCase)]
    private static partial Regex Warning();
}
