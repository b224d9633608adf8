using System.Net;
using System.Text.RegularExpressions;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Aspire.Hosting;

namespace Paxtor.AspireTests;

/// <summary>The voters that run in the AppHost.</summary>
public sealed partial class ClusterTests
{
    [Fact]
    public async Task Cluster_KeepsItsDataAcrossARestart_AndDeletesItAtTheEnd()
    {
        string directory;
        await using (BareAppHost host = await BareAppHost.StartAsync(static builder => builder.AddPaxtor()))
        {
            await host.UntilHealthyAsync();
            string log = await host.ConsoleLogAsync();
            Assert.Contains("[v1] The node v1@127.0.0.1 is running as a voter", log);
            // A busy machine rightly causes the warnings about its speed.
            Assert.DoesNotMatch("Warning(?!.*(was paused for|A disk this slow|thread pool is starved))", log);
            directory = DataLine().Match(log).Groups[1].Value;
            Assert.True(Directory.Exists(directory));
            await using BareAppHost.Client client = await host.JoinAsync();
            await using LockHandle held = await client.AcquireAsync("report");

            Assert.True((await host.CommandAsync(KnownResourceCommands.StopCommand)).Success);
            Assert.Equal(KnownResourceStates.Exited, host.Snapshot().State?.Text);
            Assert.Equal([KnownResourceCommands.StartCommand], EnabledCommands(host));
            Assert.Empty(host.Snapshot().Urls);
            Assert.Equal(HealthStatus.Unhealthy, (await host.HealthAsync()).Status);

            Assert.True((await host.CommandAsync(KnownResourceCommands.StartCommand)).Success);
            Assert.True((await host.CommandAsync(KnownResourceCommands.RestartCommand)).Success);
            Assert.Equal(
                [KnownResourceCommands.StopCommand, KnownResourceCommands.RestartCommand],
                EnabledCommands(host)
            );
            Assert.True(await client.NextTokenAsync() > held.Token);
            Assert.True(held.IsHeld);
        }

        Assert.False(Directory.Exists(directory));
    }

    [Fact]
    public async Task Dashboard_OpensFromALinkOnAnotherSite()
    {
        await using BareAppHost host = await BareAppHost.StartAsync(static builder => builder.AddPaxtor());
        Uri link = new(Assert.Single(host.Snapshot().Urls).Url);
        using HttpClient browser = new();
        Assert.Equal(HttpStatusCode.Unauthorized, (await browser.GetAsync(new Uri(link, "/"))).StatusCode);

        // A redirect would be followed without the strict cookie.
        using HttpRequestMessage click = new(HttpMethod.Get, link) { Headers = { { "Sec-Fetch-Site", "cross-site" } } };
        Match refresh = Refresh().Match(await (await browser.SendAsync(click)).Content.ReadAsStringAsync());
        Assert.True(refresh.Success);
        Assert.Contains("Paxtor", await browser.GetStringAsync(new Uri(link, refresh.Groups[1].Value)));
        Assert.DoesNotContain(link.Query, await host.ConsoleLogAsync());
    }

    [Fact]
    public async Task TwoResources_AreTwoClusters()
    {
        await using BareAppHost host = await BareAppHost.StartAsync(static builder =>
        {
            builder.AddPaxtor("orders");
            builder.AddPaxtor("billing");
        });
        await using BareAppHost.Client orders = await host.JoinAsync("orders");
        await using BareAppHost.Client billing = await host.JoinAsync("billing");
        await using LockHandle first = await orders.AcquireAsync("report");
        await using LockHandle second = await billing.AcquireAsync("report");
        Assert.NotEqual(host.Snapshot("orders").Urls[0].Url, host.Snapshot("billing").Urls[0].Url);
    }

    [Fact]
    public async Task FatalErrorOfAVoter_StopsTheResource_AndNotTheAppHost()
    {
        await using BareAppHost host = await BareAppHost.StartAsync(static builder => builder.AddPaxtor());
        RunningCluster cluster = host.Services.GetRequiredKeyedService<ClusterRunner>("paxtor").Cluster!;
        cluster.Voters[0].Failure!.Report(new IOException("The disk is gone."));
        await Wait.UntilAsync(() => host.Snapshot().ExitCode == 74);
        Assert.True((await host.CommandAsync(KnownResourceCommands.StartCommand)).Success);
        await host.UntilHealthyAsync();
    }

    [Fact]
    public Task DataDirectory_OutlastsTheRun_AndItsSessionsDoNot() => SecondRunAsync(voters: 1);

    [Fact]
    [Trait("Run", "Long")]
    public Task DataDirectory_OfThreeVoters_OutlastsTheRun_AndItsSessionsDoNot() => SecondRunAsync(voters: 3);

    [Fact]
    public async Task DataDirectory_InUseOrOfOtherVoters_IsRefused_UntilThatIsMended()
    {
        using TempFolder folder = new();
        using ClusterDirectory other = ClusterDirectory.Open(folder["data"], voters: 3);
        await using BareAppHost host = await BareAppHost.StartAsync(builder =>
            builder.AddPaxtor().WithDataDirectory(folder["data"])
        );
        Assert.Equal(KnownResourceStates.FailedToStart, host.Snapshot().State?.Text);
        Assert.Contains("only one resource of one AppHost", await host.ConsoleLogAsync());

        other.Dispose();
        Assert.Contains(
            "Call WithVoters(3) to keep the data",
            (await host.CommandAsync(KnownResourceCommands.StartCommand)).Message
        );

        Directory.Delete(folder["data"], recursive: true);
        Assert.True((await host.CommandAsync(KnownResourceCommands.StartCommand)).Success);
        await host.UntilHealthyAsync();
    }

    [Fact]
    public async Task DataDirectory_ThatIsAFile_OrHasForeignFiles_IsRefused()
    {
        using TempFolder folder = new();
        await File.WriteAllTextAsync(folder["voters"], "Ada, Grace, and many more who have voted");
        Assert.Contains("must be writable", Refusal(folder["voters"]));
        Assert.Contains("a directory of its own", Refusal(folder.Path));
        Assert.Equal([folder["voters"]], Directory.GetFileSystemEntries(folder.Path));

        static string Refusal(string path) =>
            Assert.Throws<PaxtorConfigurationException>(() => ClusterDirectory.Open(path, voters: 1)).Message;
    }

    [Fact]
    public async Task InvalidSecret_IsNamed()
    {
        await using BareAppHost host = await BareAppHost.StartAsync(static builder =>
        {
            builder.Configuration["Parameters:paxtor-secret"] = "password";
            builder.AddPaxtor();
        });
        Assert.Equal(KnownResourceStates.FailedToStart, host.Snapshot().State?.Text);
        Assert.Contains("Remove 'Parameters:paxtor-secret'", await host.ConsoleLogAsync());
    }

    [Fact]
    public void TemporaryData_OfAKilledAppHost_IsDeletedByTheNext()
    {
        string killed = Path.Combine(Path.GetTempPath(), ClusterDirectory.TemporaryPrefix + Path.GetRandomFileName());
        using ClusterDirectory running = ClusterDirectory.CreateTemporary(1, NullLogger.Instance);
        Directory.CreateDirectory(running.PathOf(0));
        using (ClusterDirectory left = ClusterDirectory.Open(killed, voters: 1))
            Directory.CreateDirectory(left.PathOf(0));

        ClusterDirectory.CreateTemporary(1, NullLogger.Instance).Dispose();

        Assert.False(Directory.Exists(killed));
        Assert.True(Directory.Exists(running.PathOf(0)));
    }

    private static async Task SecondRunAsync(int voters)
    {
        using TempFolder folder = new();
        long token;
        await using (BareAppHost first = await StartAsync())
        {
            // The process of this owner never exits, so no node can prove that it has crashed.
            await using BareAppHost.Client killed = await first.JoinAsync();
            await killed.NextTokenAsync();
            LockHandle held = await killed.AcquireAsync("token");
            token = held.Token;
            await killed.Node.KillAsync();
        }

        await using BareAppHost second = await StartAsync();
        await using BareAppHost.Client client = await second.JoinAsync();
        Assert.True(await client.NextTokenAsync() > token);
        await Wait.ForAsync(second.ConsoleLogAsync, static log => log.Contains("Revoked the session of"));
        Assert.DoesNotContain($"Revoked the session of {client.Node.Name}", await second.ConsoleLogAsync());
        Assert.Equal("*\n", await File.ReadAllTextAsync(folder["data/.gitignore"]));

        Task<BareAppHost> StartAsync() =>
            BareAppHost.StartAsync(builder => builder.AddPaxtor().WithVoters(voters).WithDataDirectory(folder["data"]));
    }

    private static IEnumerable<string> EnabledCommands(BareAppHost host) =>
        host.Snapshot().Commands.Where(static c => c.State == ResourceCommandState.Enabled).Select(static c => c.Name);

    [GeneratedRegex(@"The data is in (.+)\.$", RegexOptions.Multiline)]
    private static partial Regex DataLine();

    [GeneratedRegex(@"http-equiv=""refresh"" content=""0; url=([^""]+)""")]
    private static partial Regex Refresh();
}
