namespace Paxtor.Tests;

/// <summary>
/// Finds the servers and tools that tests need beyond the SDK. A test that lacks one is skipped, except under test.sh,
/// which has installed it. A fixture cannot skip its tests, so it stays idle until a test uses it. Only Linux
/// counts as having any, since the tests expect the options of its tools, and control its servers with signals.
/// </summary>
public static class Installed
{
    private const string PostgreSql = "/usr/lib/postgresql";

    /// <summary>Whether test.sh runs the tests, rather than <c>dotnet test</c> or an IDE.</summary>
    public static bool ByScript { get; } = Environment.GetEnvironmentVariable("PAXTOR_TEST_RUN") is not null;

    /// <summary>On Debian, the PATH lacks PostgreSQL's programs, and for most users sshd.</summary>
    private static string[] Folders { get; } =
    [
        .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator),
        "/usr/sbin",
        .. (Directory.Exists(PostgreSql) ? Directory.GetDirectories(PostgreSql) : []).Select(static d => $"{d}/bin"),
    ];

    /// <summary>Whether the program is installed under one of these names.</summary>
    public static bool Has(params string[] names) => OperatingSystem.IsLinux() && Find(names) is not null;

    /// <summary>Returns the path of the program, which has one of these names, or skips or fails the test.</summary>
    public static string Require(params string[] names)
    {
        Linux.Require(names[0]);
        if (Find(names) is { } path)
            return path;
        string reason =
            $"{names[0]} is not installed. tests/packages.txt has its package, and the tier that installs it.";
        Assert.SkipUnless(ByScript, reason);
        throw new InvalidOperationException(reason);
    }

    private static string? Find(string[] names) =>
        Folders.SelectMany(_ => names, Path.Combine).FirstOrDefault(File.Exists);
}
