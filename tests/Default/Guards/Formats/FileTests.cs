using System.Globalization;
using System.Text.RegularExpressions;
using Paxtor.Fixtures;

namespace Paxtor.Formats.Tests;

/// <summary>The fence files and job logs of a release.</summary>
public sealed partial class FileTests : IDisposable
{
    private readonly TempFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [MemberData(nameof(Fixture.LaterReleases), MemberType = typeof(Fixture))]
    public async Task FenceFile_RefusesEarlierTokens_AndIsWrittenAsItWas(string release)
    {
        Fixture fixture = new(release);
        string fence = File.ReadAllText(fixture["fenced.txt.fence"]);
        long token = long.Parse(fence, CultureInfo.InvariantCulture);
        File.Copy(fixture["fenced.txt"], folder["fenced.txt"]);
        File.Copy(fixture["fenced.txt.fence"], folder["fenced.txt.fence"]);

        await Assert.ThrowsAsync<StaleTokenException>(() => WriteAsync("fenced.txt", token - 1));
        Assert.Equal("old\n", File.ReadAllText(folder["fenced.txt"]));
        await WriteAsync("fenced.txt", token);
        Assert.Equal("new\n", File.ReadAllText(folder["fenced.txt"]));

        await WriteAsync("other.txt", token);
        Assert.Equal(fence, File.ReadAllText(folder["other.txt.fence"]));

        Task WriteAsync(string name, long with) =>
            FencedFile.WriteAsync(folder[name], static (f, c) => f.WriteAsync("new\n"u8.ToArray(), c).AsTask(), with);
    }

    [Theory]
    [MemberData(nameof(Fixture.LaterReleases), MemberType = typeof(Fixture))]
    [NeedsLinux("paxtor pool map")]
    public async Task JobLog_IsResumed_AndWrittenAsItWas(string release)
    {
        string old = new Fixture(release).Common("joblog");
        string[] map = ["pool", "map", "-j", "1", "--joblog"];
        string[] inputs = [":::", "echo one", "exit 3", "exit 143"];
        File.Copy(old, folder["old"]);

        Assert.Equal(
            "echo new\n",
            await Cluster.RunAsync([.. map, "old", "--dry-run", "--resume", .. inputs, "echo new"], folder)
        );
        Assert.Equal(
            "exit 3\nexit 143\n",
            await Cluster.RunAsync([.. map, "old", "--dry-run", "--resume-failed", .. inputs], folder)
        );

        await Cluster.RunAsync([.. map, "new", .. inputs], folder, code: 1);
        Assert.Equal(WithoutHostAndTimes(old), WithoutHostAndTimes(folder["new"]));
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithJobs), MemberType = typeof(Fixture))]
    [NeedsLinux("paxtor pool map")]
    public async Task JobLog_WithQuotedInputs_IsResumed(string release)
    {
        File.Copy(new Fixture(release).Common("joblog-quoted"), folder["old"]);
        string[] resume = ["pool", "map", "--joblog", "old", "--dry-run", "--resume"];

        Assert.Equal(
            "echo new \"new\"\n",
            await Cluster.RunAsync([.. resume, .. Samples.QuotedCommands, "new"], folder)
        );
    }

    [Theory]
    [MemberData(nameof(Fixture.ReleasesWithTopics), MemberType = typeof(Fixture))]
    [NeedsLinux("paxtor pool map")]
    public async Task JobLog_WithALineBreak_IsResumed(string release)
    {
        File.Copy(new Fixture(release).Common("joblog-lines"), folder["old"]);
        string[] resume = ["pool", "map", "--joblog", "old", "--dry-run", "--resume"];

        Assert.Equal("echo new\n", await Cluster.RunAsync([.. resume, .. Samples.CommandWithLineBreak, "new"], folder));
    }

    private static string WithoutHostAndTimes(string log) => HostAndTimes().Replace(File.ReadAllText(log), "\t");

    [GeneratedRegex(@"\t[^\t]+\t\d{10}\.\d{3}\t[ \d]{6}\.\d{3}\t")]
    private static partial Regex HostAndTimes();
}
