using System.Net;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Launching;

/// <summary>
/// Forwards the master's two ports to hosts that cannot connect to it, with one <c>ssh -R</c> for each host. Two nodes
/// share one connection for both directions, so the master need not reach the host's ports either. Thread-safe.
/// </summary>
/// <param name="patience">The time in which a tunnel must answer, to be used by another worker.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The logger.</param>
internal sealed partial class SshTunnels(TimeSpan patience, TimeProvider time, ILogger log)
{
    private static readonly byte[] Question = "\n"u8.ToArray();

    private readonly Lock gate = new();

    /// <summary>The tunnels whose ssh is running.</summary>
    private readonly List<Tunnel> tunnels = [];

    /// <summary>The tunnels that this class has closed, because sshd had refused their ports.</summary>
    private readonly HashSet<(string Host, TunnelPorts Ports)> closed = [];

    /// <summary>Returns the ports of a host's tunnel. Null if it has none that works.</summary>
    /// <remarks>
    /// When this machine gets another address, ssh needs a minute or more to notice, and the host's ports stay open. So
    /// the tunnel is asked first. One that does not answer is left to the workers that use it, as it may only be slow.
    /// </remarks>
    public async Task<TunnelPorts?> FindAsync(string host, RemoteShell shell, CancellationToken cancellationToken)
    {
        Tunnel? tunnel;
        Task<bool> answers;
        lock (gate)
        {
            tunnel = Usable(host, shell);
            if (tunnel is not { Ssh.Verdict.IsCompleted: true })
                return null;
            if (tunnel.Answers.IsCompleted)
                tunnel.Answers = AskAsync(tunnel);
            answers = tunnel.Answers;
        }

        return await answers.WaitAsync(cancellationToken).ConfigureAwait(false) ? tunnel.Ports : null;
    }

    /// <summary>Whether the ssh of the tunnel with these ports has exited by itself.</summary>
    public bool HasBroken(string host, TunnelPorts ports)
    {
        lock (gate)
            return !closed.Contains((host, ports))
                && !tunnels.Exists(t => t.Host == host && t.Ports == ports && !t.Ssh.Ended.IsCompleted);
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
            tunnel = Usable(host, shell) ?? Start(host, shell, free, master);
        }

        ShellProcess ssh = tunnel.Ssh;
        if (await ssh.Verdict.WaitAsync(cancellationToken).ConfigureAwait(false) is not null)
            return tunnel.Ports;
        throw new RemoteShellException(
            $"The worker cannot connect to the master at {master.Host}, and {shell.Name} -R exited with code "
                + $"{ssh.ExitCode} ({string.Join(' ', ssh.LastLines)}). {NoRoute.Remedy} "
                + NoRoute.TunnelRemedy,
            RemoteShellException.Of(shell, host, ssh.ExitCode, ssh.LastLines, hasAnswered: true).RetryFor
        );
    }

    /// <summary>Closes a tunnel that does not work, so that the next start opens another.</summary>
    public Task CloseAsync(string host, TunnelPorts ports) => CloseAsync(t => t.Host == host && t.Ports == ports);

    public Task CloseAllAsync() => CloseAsync(static _ => true);

    private Task CloseAsync(Func<Tunnel, bool> isChosen)
    {
        Tunnel[] chosen;
        lock (gate)
        {
            chosen = [.. tunnels.Where(isChosen)];
            closed.UnionWith(chosen.Select(static t => (t.Host, t.Ports)));
        }

        foreach (Tunnel tunnel in chosen)
            tunnel.Ssh.Kill(withChildren: true);
        return Task.WhenAll(chosen.Select(static t => t.Ssh.Ended));
    }

    private Tunnel? Usable(string host, RemoteShell shell) =>
        tunnels.Find(t => t.Host == host && t.Shell == shell && !t.IsSilent && !t.Ssh.Ended.IsCompleted);

    private async Task<bool> AskAsync(Tunnel tunnel)
    {
        // Continues on another thread, because the caller holds the gate.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using CancellationTokenSource limit = new(patience, time);
        await tunnel
            .Ssh.WriteAsync(static input => input.WriteAsync(Question).AsTask(), isLast: false)
            .ConfigureAwait(false);
        try
        {
            return await tunnel.Ssh.NextAsync(limit.Token).ConfigureAwait(false) is not null;
        }
        catch (OperationCanceledException)
        {
            lock (gate)
                tunnel.IsSilent = true;
            LogSilent(log, tunnel.Host, patience.TotalSeconds);
            return false;
        }
    }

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
            .. shell.ArgumentsFor(host, ShellScript.HoldTunnel, forwards),
        ];
        // A master may answer Ctrl+C by finishing its jobs, but the terminal sends the signal to ssh as well.
        if (!DirectWorker.IsNeeded)
            command = ["sh", "-c", "trap '' INT; exec \"$@\"", "sh", .. command];
        Tunnel tunnel = new(host, shell, ShellProcess.Start(command[0], command[1..]), ports);
        tunnels.Add(tunnel);
        _ = WatchAsync(tunnel);
        return tunnel;
    }

    private async Task WatchAsync(Tunnel tunnel)
    {
        await tunnel.Ssh.Ended.ConfigureAwait(false);
        lock (gate)
            tunnels.Remove(tunnel);
        LogClosed(log, tunnel.Host, tunnel.Ssh.LastLines);
        await tunnel.Ssh.DisposeAsync().ConfigureAwait(false);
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

    [LoggerMessage(
        EventId = 517,
        Level = LogLevel.Warning,
        Message = "The ssh tunnel to {Host} did not answer within {Seconds} s; new workers there get another one."
    )]
    private static partial void LogSilent(ILogger log, string host, double seconds);

    private sealed class Tunnel(string host, RemoteShell shell, ShellProcess ssh, TunnelPorts ports)
    {
        public string Host => host;

        public RemoteShell Shell => shell;

        public ShellProcess Ssh => ssh;

        public TunnelPorts Ports => ports;

        /// <summary>Whether it has answered the last question. Its first line answers the opening.</summary>
        public Task<bool> Answers { get; set; } = OpensAsync(ssh);

        public bool IsSilent { get; set; }

        private static async Task<bool> OpensAsync(ShellProcess ssh) =>
            await ssh.NextAsync(CancellationToken.None).ConfigureAwait(false) is not null;
    }
}
