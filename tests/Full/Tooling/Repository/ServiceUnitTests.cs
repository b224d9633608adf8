using System.Text.RegularExpressions;

namespace Repository;

/// <summary><c>deploy/paxtor.service</c>: systemd understands it, and the program its settings.</summary>
[Collection(nameof(ContainerImage))]
public sealed partial class ServiceUnitTests(ContainerImage image)
{
    private static readonly string Unit = Tree.Read("deploy/paxtor.service");

    [Fact]
    public async Task Systemd_HasNoComplaints()
    {
        using TempFolder folder = new();
        string file = folder["paxtor.service"];
        string program = Path.Combine(image.Root, "usr/local/bin/paxtor");
        await File.WriteAllTextAsync(file, Unit.Replace("/opt/paxtor/paxtor", program, StringComparison.Ordinal));
        (int code, string output, string errors) = await ChildProcess.RunAsync("systemd-analyze", "verify", file);
        Assert.Equal((0, ""), (code, output + errors));
    }

    /// <summary>The command of the unit with its environment, and a node that is a quorum by itself.</summary>
    [Fact]
    public async Task Command_StartsAVoter_AndEndsWithSigterm()
    {
        using TempFolder folder = new();
        await ContainerImage.ShareAsync(folder.Path, (UnixFileMode)0b111_111_101);
        Dictionary<string, string> environment = EnvironmentLine()
            .Match(Unit)
            .Groups[1]
            .Value.Split(' ')
            .Select(static v => v.Split('='))
            .ToDictionary(static v => v[0], v => v[1].Replace("%S", folder.Path, StringComparison.Ordinal));
        Assert.True(environment.Remove("PAXTOR_SECRET_FILE"));
        environment["PAXTOR_QUORUM"] = "single";
        int port = OwnPorts.Take();
        string[] command = [.. Command().Match(Unit).Groups[1].Value.Split(' '), "--health", $"127.0.0.1:{port}"];
        await using (ChildProcess node = image.Run(command, environment))
        {
            using HttpClient http = new() { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
            await Probe.UntilOkAsync(http, "/ready");
            node.Signal(Signals.SIGTERM);
            Assert.Equal(0, await node.ExitAsync());
        }

        Assert.True(Directory.Exists(folder["paxtor"]));
    }

    [GeneratedRegex("^Environment=(.+)$", RegexOptions.Multiline)]
    private static partial Regex EnvironmentLine();

    [GeneratedRegex("^ExecStart=/opt/paxtor/paxtor (.+)$", RegexOptions.Multiline)]
    private static partial Regex Command();
}
