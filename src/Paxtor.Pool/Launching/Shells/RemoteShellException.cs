using Paxtor.Pool.Hosts;

namespace Paxtor.Pool.Launching;

/// <summary>
/// A remote shell has exited before its script had completed. The message has the cause and the remedy.
/// </summary>
/// <param name="message">What the shell said, and what to do.</param>
/// <param name="retryFor">See <see cref="PoolStartFailure.RetryFor"/>.</param>
internal sealed class RemoteShellException(string message, TimeSpan retryFor) : PoolException(message)
{
    /// <summary>The exit code of ssh for its own errors.</summary>
    private const int SshFailed = 255;

    /// <summary>Short, because the pool's start waits this long for every host that is down.</summary>
    private static readonly TimeSpan ForUnreachable = TimeSpan.FromSeconds(10);

    /// <summary>A busy sshd drops connections at random, so another attempt is likely to succeed.</summary>
    private static readonly TimeSpan ForDropped = TimeSpan.FromSeconds(30);

    /// <summary>A quiet ssh may have failed to log in, and hosts ban clients that do so repeatedly.</summary>
    private static readonly TimeSpan ForUnexplained = TimeSpan.FromSeconds(0.5);

    /// <summary>
    /// What OpenSSH prints. The first cause that fits counts, because an error on a jump host is followed by the lines
    /// of a dropped connection. A text must not also fit a mere warning.
    /// </summary>
    private static readonly Cause[] Causes =
    [
        new(
            ["has changed and you have requested strict checking"],
            TimeSpan.Zero,
            "Run 'ssh {0}' to see which key has changed. If you know why, remove the old one with 'ssh-keygen -R'."
        ),
        new(
            ["Host key verification failed"],
            TimeSpan.Zero,
            "Run 'ssh {0}' once as this user, check the host's key, and accept it."
        ),
        new(
            ["Permission denied (", "Too many authentication failures"],
            TimeSpan.Zero,
            "The pool cannot answer a prompt. Check the user name, install your key with 'ssh-copy-id {0}', and add "
                + "the key to ssh-agent if it has a passphrase."
        ),
        new(["administratively prohibited"], TimeSpan.Zero, "Set AllowTcpForwarding yes on the jump host."),
        new(
            ["Error: remote port forwarding failed"],
            TimeSpan.Zero,
            "Check the forwardings in your ssh configuration."
        ),
        new(["Temporary failure in name resolution"], ForUnreachable, "Check the host's name, and this machine's DNS."),
        new(
            ["Could not resolve hostname", "Name or service not known"],
            TimeSpan.Zero,
            "Check the host's name, or give its address."
        ),
        new(
            ["connect to host", "connect failed", "Connection refused", "No route to host", "during banner exchange"],
            ForUnreachable,
            "Check that the host is running, and that its sshd can be reached from this machine."
        ),
        new(
            [
                "_exchange_identification",
                "banner exchange",
                "Connection closed",
                "Connection reset",
                "Connection timed out",
                "closed by remote host",
                "Broken pipe",
                "not responding",
                "mux_client",
            ],
            ForDropped,
            "Check the network, and MaxStartups in the sshd_config of the host and of its jump host."
        ),
    ];

    public TimeSpan RetryFor => retryFor;

    /// <summary>Explains the exit of a remote shell.</summary>
    /// <param name="shell">The remote shell.</param>
    /// <param name="host">The host that it was given.</param>
    /// <param name="exitCode">Its exit code.</param>
    /// <param name="lines">The last lines that it printed.</param>
    /// <param name="hasAnswered">Whether the host has run a script for this start, so that the login works.</param>
    public static RemoteShellException Of(
        RemoteShell shell,
        string host,
        int exitCode,
        IReadOnlyList<string> lines,
        bool hasAnswered
    )
    {
        Cause? cause = exitCode == SshFailed ? Causes.FirstOrDefault(c => lines.Any(c.IsIn)) : null;
        string[] said = [.. lines.Where(l => cause?.IsIn(l) == true).Take(1).Union(lines.TakeLast(1))];
        string message =
            said.Length > 0
                ? $"{shell.Name} exited with code {exitCode}: {string.Join(' ', said)}"
                : $"{shell.Name} exited with code {exitCode} before the worker had started.";
        if (shell.IsSsh)
        {
            string remedy = cause?.Remedy ?? "Check that 'ssh {0} sh -c true' succeeds without a prompt.";
            message += $"{(message.EndsWith('.') ? "" : ".")} {remedy.Replace("{0}", host, StringComparison.Ordinal)}";
        }

        TimeSpan retryFor = exitCode == SshFailed ? cause?.RetryFor ?? ForUnexplained : TimeSpan.Zero;
        if (hasAnswered && retryFor > TimeSpan.Zero)
            retryFor = TimeSpan.MaxValue;
        return new RemoteShellException(message, retryFor);
    }

    private sealed record Cause(string[] Texts, TimeSpan RetryFor, string Remedy)
    {
        public bool IsIn(string line) => Texts.Any(text => line.Contains(text, StringComparison.Ordinal));
    }
}
