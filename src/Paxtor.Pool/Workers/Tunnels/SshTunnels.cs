using System.Net;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Forwards the master's two ports to hosts that cannot connect to it, with one <c>ssh -R</c> for each host. Two nodes
/// share one connection for both directions, so the master need not reach the host's ports either. Thread-safe.
/// </summary>
internal sealed partial class SshTunnels(ILogger log)
{
    private readonly Lock gate = new();
    private readonly Dictionary<(string Host, RemoteShell Shell), Tunnel> tunnels = [];

    /// <summary>Returns the ports of a host's tunnel. Null if it has none that is open.</summary>
    public TunnelPorts? Find(string host, RemoteShell shell)
    {
        lock (gate)
            return Running(host, shell) is { Ssh.Verdict.IsCompleted: true } open ? open.Ports : null;
    }

    /// <summary>Opens a tunnel at these free ports, unless the host has one.</summary>
    /// <returns>Its ports. Only a worker can tell whether sshd has refused them.</returns>
    /// <exception cref="PoolException">ssh has failed.</exception>
    public async Task<TunnelPorts> OpenAsync(
        string host,
        RemoteShell shell,
        TunnelPorts free,
        JoinCredentials master,
        CancellationToken cancellationToken
    )
    {
        Tunnel tunnel;
        lock (gate)
        {
            cancellationToken.ThrowIfCancellationRequested();
            tunnel = tunnels[(host, shell)] = Running(host, shell) ?? Start(host, shell, free, master);
        }

        ShellProcess ssh = tunnel.Ssh;
        if (await ssh.Verdict.WaitAsync(cancellationToken).ConfigureAwait(false) is null)
            throw new PoolException(
                $"The worker cannot connect to the master at {master.Host}, and {shell.Name} -R exited with code "
                    + $"{ssh.ExitCode} ({string.Join(' ', ssh.LastLines)}). {MasterRoute.Remedy} "
                    + MasterRoute.TunnelRemedy
            );
        return tunnel.Ports;
    }

    /// <summary>Closes a tunnel that does not work, so that the next start opens another.</summary>
    public Task CloseAsync(string host, TunnelPorts ports) => CloseAsync(t => t.Host == host && t.Ports == ports);

    public Task CloseAllAsync() => CloseAsync(static _ => true);

    private Task CloseAsync(Func<Tunnel, bool> isChosen)
    {
        Tunnel[] chosen;
        lock (gate)
            chosen = [.. tunnels.Values.Where(isChosen)];
        foreach (Tunnel tunnel in chosen)
            tunnel.Ssh.Kill(withChildren: true);
        return Task.WhenAll(chosen.Select(static t => t.Ssh.Ended));
    }

    private Tunnel? Running(string host, RemoteShell shell) =>
        tunnels.GetValueOrDefault((host, shell)) is { Ssh.Ended.IsCompleted: false } tunnel ? tunnel : null;

    // Without ExitOnForwardFailure: the forwardings in a user's ~/.ssh/config fail for all but the first connection.
    private Tunnel Start(string host, RemoteShell shell, TunnelPorts ports, JoinCredentials master)
    {
        // A master with a loopback address listens only there. The ssh of Windows would take "localhost" for ::1.
        string here =
            IPAddress.TryParse(master.Host, out IPAddress? address) && IPAddress.IsLoopback(address)
                ? $"[{address}]"
                : "127.0.0.1";
        string[] forwards =
        [
            "-R",
            $"{ports.Node}:{here}:{master.Port}",
            "-R",
            $"{ports.Lifeline}:{here}:{master.LifelinePort}",
        ];
        LogOpening(log, host, master.Host);
        string[] command =
        [
            ShellProcess.FileOf(shell.Program),
            .. shell.Arguments,
            .. forwards,
            host,
            ShellScript.ForLoginShell(ShellScript.HoldTunnel),
        ];
        // A master may answer Ctrl+C by finishing its jobs, but the terminal sends the signal to ssh as well.
        if (!DirectWorker.IsNeeded)
            command = ["sh", "-c", "trap '' INT; exec \"$@\"", "sh", .. command];
        ShellProcess ssh = ShellProcess.Start(command[0], command[1..]);
        _ = WatchAsync(host, ssh);
        return new Tunnel(host, ssh, ports);
    }

    private async Task WatchAsync(string host, ShellProcess ssh)
    {
        await ssh.Ended.ConfigureAwait(false);
        LogClosed(log, host, ssh.LastLines);
        await ssh.DisposeAsync().ConfigureAwait(false);
    }

    [LoggerMessage(
        EventId = 513,
        Level = LogLevel.Information,
        Message = "{Host} cannot connect to the master at {Master}; opening an ssh tunnel."
    )]
    private static partial void LogOpening(ILogger log, string host, string master);

    [LoggerMessage(
        EventId = 514,
        Level = LogLevel.Information,
        Message = "The ssh tunnel to {Host} is closed. {Output}"
    )]
    private static partial void LogClosed(ILogger log, string host, IReadOnlyList<string> output);

    private sealed record Tunnel(string Host, ShellProcess Ssh, TunnelPorts Ports);
}
