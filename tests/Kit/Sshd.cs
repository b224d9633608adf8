using System.Diagnostics;
using System.Globalization;
using System.Text;

namespace Paxtor.Tests;

/// <summary>
/// A real sshd on loopback addresses that are not this machine's own by name: hosts to start workers on by ssh. Its
/// keys, port, configuration, and the home directory of its sessions are in a directory of the tests.
/// </summary>
public sealed class Sshd : IAsyncDisposable
{
    /// <summary>Hosts that it serves.</summary>
    public const string HostA = "127.0.0.2";
    public const string HostB = "127.0.0.3";

    /// <summary>A host at which nothing listens.</summary>
    public const string Unreachable = "127.0.0.4";

    private readonly Process process;
    private readonly TempFolder folder;

    private Sshd(Process process, TempFolder folder)
    {
        this.process = process;
        this.folder = folder;
    }

    /// <summary>The home directory of those who log in.</summary>
    public string RemoteHome => folder["home"];

    /// <summary>What ssh is to be called with.</summary>
    public string[] Arguments => ["-T", "-F", folder["ssh_config"]];

    public int Port { get; private init; }

    /// <summary>The private key of those who log in.</summary>
    public string KeyFile => folder["user_key"];

    /// <param name="settingsOfB">Lines of sshd_config for the second host, with ~ for its home.</param>
    /// <param name="hosts">The addresses of the two hosts, in place of the usual ones.</param>
    /// <param name="space">The network namespace that has them.</param>
    public static async Task<Sshd> StartAsync(string settingsOfB = "", string[]? hosts = null, string? space = null)
    {
        hosts ??= [HostA, HostB];
        string program = Installed.Require("sshd");
        TempFolder folder = new();
        Directory.CreateDirectory(folder["home"]);
        // Only the sshd of root separates privileges, for which it needs this folder.
        if (Environment.IsPrivilegedProcess)
            Directory.CreateDirectory("/run/sshd");
        await RunAsync("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder["host_key"]);
        await RunAsync("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", folder["user_key"]);
        File.Copy(folder["user_key.pub"], folder["authorized_keys"]);
        int port = OwnPorts.Take();
        await File.WriteAllTextAsync(
            folder["sshd_config"],
            $"""
            Port {port}
            ListenAddress {hosts[0]}
            ListenAddress {hosts[1]}
            HostKey {folder["host_key"]}
            AuthorizedKeysFile {folder["authorized_keys"]}
            PidFile none
            UsePAM no
            StrictModes no
            PasswordAuthentication no
            PermitRootLogin yes
            MaxStartups 100
            LoginGraceTime 600
            SetEnv HOME={folder["home"]} DOTNET_TC_CallCounting=0 DOTNET_EnableWriteXorExecute=0
            Match LocalAddress {hosts[1]}
            {settingsOfB.Replace("~", folder["home"], StringComparison.Ordinal)}

            """
        );
        await File.WriteAllTextAsync(
            folder["ssh_config"],
            $"""
            Host *
            Port {port}
            User {Environment.UserName}
            IdentityFile {folder["user_key"]}
            IdentitiesOnly yes
            UserKnownHostsFile {folder["known_hosts"]}
            StrictHostKeyChecking no
            BatchMode yes
            ConnectTimeout 60
            LogLevel ERROR

            """
        );
        string[] command = [program, "-D", "-e", "-f", folder["sshd_config"]];
        if (space is not null)
            command = ["ip", "netns", "exec", space, .. command];
        Process process = Process.Start(
            new ProcessStartInfo(command[0], command[1..]) { RedirectStandardError = true }
        )!;
        Sshd sshd = new(process, folder) { Port = port };
        // It says so for each address.
        StringBuilder said = new();
        for (int listening = 0; listening < 2; )
        {
            string line = await process.StandardError.ReadLineAsync().WaitAsync(Wait.Limit)
                ?? throw new InvalidOperationException($"sshd has ended: {said}");
            said.AppendLine(line);
            if (line.StartsWith("Server listening", StringComparison.Ordinal))
                listening++;
        }

        _ = process.StandardError.ReadToEndAsync();
        return sshd;
    }

    /// <summary>Returns the ssh clients that use it, and whose next argument begins with a text.</summary>
    public int[] Clients(string next = "") =>
        [
            .. Directory
                .EnumerateDirectories("/proc")
                .Where(static d => char.IsAsciiDigit(Path.GetFileName(d)[0]))
                .Where(d =>
                    Read(d, "cmdline").Contains($"/ssh\0-T\0-F\0{Arguments[^1]}\0{next}", StringComparison.Ordinal)
                )
                .Select(static d => int.Parse(Path.GetFileName(d), CultureInfo.InvariantCulture)),
        ];

    /// <summary>Kills all ssh clients that use it.</summary>
    public async Task DisconnectAsync()
    {
        int[] clients = Clients();
        Assert.NotEmpty(clients);
        foreach (int client in clients)
        {
            using Process ssh = Process.GetProcessById(client);
            ssh.Kill();
            await ssh.WaitForExitAsync();
        }
    }

    /// <summary>
    /// Waits for the end of all that its sessions have started. A worker's shell writes files until then.
    /// </summary>
    public Task WhenIdleAsync() =>
        Wait.UntilAsync(() =>
            !Directory
                .EnumerateDirectories("/proc")
                .Any(d => Read(d, "environ").Contains($"={RemoteHome}\0", StringComparison.Ordinal))
        );

    /// <summary>Ends it with all its sessions.</summary>
    public async ValueTask DisposeAsync()
    {
        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync();
        process.Dispose();
        folder.Dispose();
    }

    private static string Read(string process, string file)
    {
        try
        {
            return File.ReadAllText(Path.Combine(process, file));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        (int code, _, string errors) = await ChildProcess.RunAsync(program, arguments);
        Assert.True(code == 0, errors);
    }
}
