using System.Net;
using System.Runtime.InteropServices;

namespace Paxtor.Cli.Tests.Commands;

/// <summary><c>paxtor dashboard</c>, as a user and a browser see it.</summary>
public sealed class DashboardCommandTests
{
    private static readonly string NoVoters = string.Join(
        ',',
        OwnPorts.Take(3).Select(static (p, i) => $"n{i + 1}@127.0.0.1:{p}")
    );

    [Fact]
    public async Task Address_OpensThePage_AndASignalEndsTheCommand()
    {
        await using ChildProcess dashboard = Start("--port", $"{OwnPorts.Take()}");
        Uri address = await AddressAsync(dashboard);

        using HttpClient http = new();
        using HttpResponseMessage opened = await http.GetAsync(address);
        Uri page = opened.RequestMessage!.RequestUri!;
        Assert.Empty(page.Query); // The key is no longer in the address.
        Assert.Contains("<title>", await opened.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        // Without a quorum, the page says so.
        using StreamReader feed = new(await http.GetStreamAsync(new Uri(page, "events")));
        await Wait.ForAsync(
            async () => await feed.ReadLineAsync() ?? throw new EndOfStreamException("The feed has closed."),
            static line => line.Contains("\"hasQuorum\":false", StringComparison.Ordinal)
        );

        // Open feeds do not delay the end.
        dashboard.Signal(Signals.SIGTERM);
        Assert.Equal(0, await dashboard.ExitAsync());
        Assert.Empty(await dashboard.ErrorsAsync());
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task WithoutKey_OrUnderAForeignName_ThePageIsRefused()
    {
        await using ChildProcess dashboard = Start("--port", $"{OwnPorts.Take()}");
        Uri address = await AddressAsync(dashboard);
        Uri page = new(address, "/");

        using HttpClient stranger = new();
        foreach (string path in (string[])["/", "/events", "/api/locks", "/?key=", "/?key=0123456789abcdef"])
        {
            using HttpResponseMessage refused = await stranger.GetAsync(new Uri(page, path));
            Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);
            Assert.Contains("Open the full URL", await refused.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        // The page of another site, whose name has got the address of this machine.
        using HttpRequestMessage rebound = new(HttpMethod.Get, address) { Headers = { Host = "example.org" } };
        Assert.Equal(HttpStatusCode.Forbidden, (await stranger.SendAsync(rebound)).StatusCode);
        using HttpRequestMessage forwarded = new(HttpMethod.Get, address) { Headers = { Host = "localhost:80" } };
        using HttpClientHandler plain = new() { AllowAutoRedirect = false };
        using HttpClient browser = new(plain);
        using HttpResponseMessage accepted = await browser.SendAsync(forwarded);
        string cookie = Assert.Single(accepted.Headers.GetValues("Set-Cookie"));
        Assert.Contains("httponly", cookie, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("samesite=strict", cookie, StringComparison.OrdinalIgnoreCase);
        // Browsers also send a cookie to the other servers of this machine, if they are asked for this path.
        Assert.Matches("(?i)path=/[0-9a-f]{16};", cookie);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task PortInUse_AnotherIsTaken_UnlessItWasAskedFor()
    {
        // The first one gets the usual port, if nothing else on this machine has it.
        await using ChildProcess first = Start();
        await using ChildProcess second = Start();
        int taken = (await AddressAsync(first)).Port;
        Assert.NotEqual(taken, (await AddressAsync(second)).Port);

        (int code, _, string errors) = await ChildProcess.RunAsync(
            "Paxtor.Cli",
            "dashboard",
            "--quorum",
            NoVoters,
            "--port",
            $"{taken}"
        );
        Assert.Equal(78, code);
        Assert.Contains($"--port {taken}", errors, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Open_GivesTheBrowserAKeyForOnce()
    {
        using TempFolder folder = new();
        string opened = folder["opened"];
        await File.WriteAllTextAsync(
            folder["xdg-open"],
            $"#!/bin/sh\necho noise\necho \"$1\" >{opened}.new\nmv {opened}.new {opened}\n"
        );
#pragma warning disable CA1416 // The tests run on Linux only.
        File.SetUnixFileMode(
            folder["xdg-open"],
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        );
#pragma warning restore CA1416
        await using ChildProcess dashboard = ChildProcess.Start(
            "Paxtor.Cli",
            ["dashboard", "--quorum", NoVoters, "--open"],
            info =>
            {
                info.Environment["PATH"] = $"{folder}:{Environment.GetEnvironmentVariable("PATH")}";
                info.Environment["DISPLAY"] = ":0";
            }
        );
        Uri address = await AddressAsync(dashboard);
        await Wait.UntilAsync(() => File.Exists(opened));
        Uri once = new((await File.ReadAllTextAsync(opened)).Trim());
        Assert.NotEqual(address, once);
        using HttpClient browser = new();
        Assert.Equal(HttpStatusCode.OK, (await browser.GetAsync(once)).StatusCode);
        using HttpClient spy = new();
        Assert.Equal(HttpStatusCode.Unauthorized, (await spy.GetAsync(once)).StatusCode);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task WithoutAspNetCore_OtherCommandsRun_AndThisOneSaysWhatToInstall()
    {
        // An installation with the runtime alone.
        using TempFolder folder = new();
        string runtime = Path.TrimEndingDirectorySeparator(RuntimeEnvironment.GetRuntimeDirectory());
        string installed = Path.GetFullPath(Path.Combine(runtime, "..", "..", ".."));
        string own = Path.Combine(folder.Path, "shared", "Microsoft.NETCore.App", Path.GetFileName(runtime));
        Directory.CreateDirectory(own);
        foreach (string file in Directory.GetFiles(runtime))
        {
            string name = Path.GetFileName(file);
            // The runtime looks for its directory behind links to these two.
            if (name is "System.Private.CoreLib.dll" or "libcoreclr.so")
                File.Copy(file, Path.Combine(own, name));
            else
                File.CreateSymbolicLink(Path.Combine(own, name), file);
        }

        Directory.CreateSymbolicLink(folder["host"], Path.Combine(installed, "host"));
        File.Copy(Path.Combine(installed, "dotnet"), folder["dotnet"]);

        (int code, string output, string errors) = await RunAsync("secret", "new");
        Assert.Equal((0, string.Empty), (code, errors));
        Assert.NotEmpty(output);
        (code, output, errors) = await RunAsync("dashboard", "--quorum", NoVoters);
        Assert.Equal((78, string.Empty), (code, output));
        Assert.Contains("aspnetcore-runtime-", errors, StringComparison.Ordinal);

        async Task<(int Code, string Output, string Errors)> RunAsync(params string[] arguments)
        {
            await using ChildProcess command = ChildProcess.Start("Paxtor.Cli", arguments, info =>
                info.Environment["DOTNET_ROOT"] = folder.Path
            );
            return await command.EndAsync();
        }
    }

    private static ChildProcess Start(params string[] arguments) =>
        ChildProcess.Start("Paxtor.Cli", ["dashboard", "--quorum", NoVoters, .. arguments]);

    private static async Task<Uri> AddressAsync(ChildProcess dashboard) =>
        new((await dashboard.LineAsync()).Split(' ')[^1]);
}
