using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Paxtor.Tests;

/// <summary>Programs for long tests that this machine's packages do not offer. tests/fetch.sh gets them once.</summary>
public static class Fetched
{
    /// <summary>The folder into which these packages of a Debian release are unpacked, without dependencies.</summary>
    public static Task<string> DebianAsync(string suite, string architecture, params string[] packages) =>
        FetchAsync(["debian", suite, architecture, .. packages]);

    /// <summary>The folder that holds the programs of these packages of conda-forge.</summary>
    public static async Task<string> CondaAsync(params string[] packages) =>
        Path.Combine(await FetchAsync(["conda", .. packages]), "bin");

    /// <summary>The folder of a NuGet package, given as <c>name/version</c>.</summary>
    public static async Task<string> NuGetAsync(string package) =>
        Path.Combine(await FetchAsync(["nuget", package]), package.ToLowerInvariant());

    /// <summary>The program of the newest etcd that Debian has. Its tools are in the same folder.</summary>
    public static async Task<string> NewestEtcdAsync()
    {
        string architecture = RuntimeInformation.OSArchitecture == Architecture.Arm64 ? "arm64" : "amd64";
        return Path.Combine(await DebianAsync("sid", architecture, "etcd-server", "etcd-client"), "usr", "bin", "etcd");
    }

    /// <summary>The folder that holds the programs of a major version of PostgreSQL.</summary>
    public static async Task<string> PostgreSqlAsync(int major)
    {
        // Root's server runs as a user who cannot enter root's home, and it finds its time zones by an absolute path.
        string? cache = Environment.IsPrivilegedProcess ? "/var/cache" : null;
        return Path.Combine(await FetchAsync(["conda", $"postgresql={major}"], cache), "bin");
    }

    // Not a ChildProcess, since a download may be silent for longer than that waits.
    private static async Task<string> FetchAsync(string[] arguments, string? cache = null)
    {
        Assert.SkipUnless(Installed.ByScript, "Only test.sh downloads programs.");
        ProcessStartInfo info = new(Path.Combine(Tree.Root, "tests", "fetch.sh"), arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (cache is not null)
            info.Environment["XDG_CACHE_HOME"] = cache;
        using Process fetch = Process.Start(info)!;
        Task<string> errors = fetch.StandardError.ReadToEndAsync();
        string folder = await fetch.StandardOutput.ReadToEndAsync();
        await fetch.WaitForExitAsync();
        return fetch.ExitCode == 0
            ? folder.TrimEnd('\n')
            : throw new InvalidOperationException($"tests/fetch.sh {string.Join(' ', arguments)}: {await errors}");
    }
}
