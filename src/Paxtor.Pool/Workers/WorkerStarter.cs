using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Workers;

/// <summary>
/// Starts workers, each by a shell or as a <see cref="DirectWorker"/>. On another machine, the shell runs through the
/// remote shell.
/// </summary>
/// <param name="options">The settings of the pool.</param>
/// <param name="log">The logger, if any.</param>
internal sealed class WorkerStarter(PoolOptions options, ILogger? log = null)
{
    private readonly Lock gate = new();
    private readonly Jobs.JobCulture culture = Jobs.JobCulture.Current;
    private readonly string remoteShell = NearbyProgram.FindRemoteShell(options.RemoteShell) ?? options.RemoteShell;
    private readonly Dictionary<(string Host, RemoteShell? Shell), Task> sending = [];

    /// <summary>The first shell of each start that is under way.</summary>
    private readonly ConcurrentDictionary<string, ShellProcess> underWay = new(StringComparer.Ordinal);

    public SshTunnels Tunnels { get; } = new(log ?? NullLogger.Instance);

    /// <summary>Whether a worker is being started, and the shell on its host has answered.</summary>
    public bool HasAnswered(WorkerLocation location) =>
        underWay.TryGetValue(location.Node, out ShellProcess? shell) && (shell.Worker > 0 || shell.Verdict.IsCompleted);

    /// <summary>Starts a worker, and waits until it has joined.</summary>
    /// <param name="location">The host, and the name of the node.</param>
    /// <param name="credentials">The credentials that it joins the pool with.</param>
    /// <param name="joined">Completes when it has joined the pool.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <returns>The shell that runs the worker, or the reason why it does not run.</returns>
    public async Task<(ShellProcess? Shell, PoolStartFailure? Failure)> StartAsync(
        WorkerLocation location,
        JoinCredentials credentials,
        Task joined,
        CancellationToken cancellationToken
    )
    {
        ShellProcess? shell = null;
        RemoteShell remote = ShellOf(location.Settings);
        WorkerSettings settings = new(location.Node, credentials, location.Settings)
        {
            Culture = culture,
            MayGuessMaster = options.Host is null && !(location.IsHere && options.MasterFailover),
            IsStandby = location.IsStandby,
            MasterProcess = location.IsHere && !options.MasterFailover ? Environment.ProcessId : 0,
            MayTunnel = !location.IsHere && remote.IsSsh,
            Tunnel = Tunnels.Find(location.Host, remote),
        };
        try
        {
            shell = Run(location, credentials);
            underWay[location.Node] = shell;
            string? verdict = await SendSettingsAsync(shell, settings, joined, cancellationToken).ConfigureAwait(false);
            if (MissingPlatform(verdict) is { } platform)
            {
                await shell.DisposeAsync().ConfigureAwait(false);
                // On this machine, this happens only if the cache was emptied just now. The program is never sent here
                // through the remote shell.
                if (!location.IsHere)
                    await SendOnceAsync(location.Settings, platform, cancellationToken).ConfigureAwait(false);
                shell = Run(location, credentials);
                verdict = await SendSettingsAsync(shell, settings, joined, cancellationToken).ConfigureAwait(false);
            }

            if (settings is { MayTunnel: true, Tunnel: null } && NoRoute.Read(verdict) is { Free: var free })
            {
                await shell.DisposeAsync().ConfigureAwait(false);
                TunnelPorts ports = await Tunnels
                    .OpenAsync(location.Host, remote, free, credentials, cancellationToken)
                    .ConfigureAwait(false);
                settings = settings with { Tunnel = ports };
                shell = Run(location, credentials);
                verdict = await SendSettingsAsync(shell, settings, joined, cancellationToken).ConfigureAwait(false);
            }

            if (settings.Tunnel is not null && NoRoute.Read(verdict) is not null)
                await Tunnels.CloseAsync(location.Host, settings.Tunnel).ConfigureAwait(false);
            if (joined.IsCompletedSuccessfully)
                return (shell, null);
            return (null, await ExplainAsync(shell, location, verdict, cancellationToken).ConfigureAwait(false));
        }
        catch (Exception e) when (e is PoolException or TimeoutException or OperationCanceledException)
        {
            string reason =
                e is OperationCanceledException
                    ? $"It was not ready within {options.StartTimeout.TotalSeconds} s (PoolOptions.StartTimeout), or the start was cancelled."
                    : e.Message;
            IReadOnlyList<string> lines = shell?.LastLines ?? [];
            // A remote shell may be a script, or have a proxy command.
            shell?.Kill(withChildren: true);
            if (shell is not null)
                await EndAsync(shell).ConfigureAwait(false);
            return (
                null,
                new PoolStartFailure(
                    location.Host,
                    location.Node,
                    reason,
                    shell?.Worker > 0 ? location.OutputFile : null,
                    lines
                )
            );
        }
        finally
        {
            underWay.TryRemove(location.Node, out _);
        }
    }

    /// <summary>Starts a shell that reports the end of a worker that another shell has started.</summary>
    /// <param name="location">The worker's host.</param>
    /// <param name="id">See <see cref="PoolMemberInfo.WorkerId"/>.</param>
    /// <exception cref="PoolException">The remote shell cannot be run.</exception>
    public ShellProcess WatchEnd(WorkerLocation location, string id)
    {
        if (location.IsHere && DirectWorker.IsNeeded)
            throw new PoolException("it has no shell, so its end is certain only after MasterGrace.");
        string script = ShellScript.WaitForEnd(id);
        return location.IsHere
            ? ShellProcess.Start("sh", ["-c", script])
            : RunThere(location.Settings, script, endsWithMaster: false);
    }

    /// <summary>
    /// Ends a worker. On this machine, kills it with its shell and all that it has started. On another machine, ends
    /// only the shell: the worker was removed from the list, and ends itself.
    /// </summary>
    public static async Task EndAsync(ShellProcess shell)
    {
        if (shell.Id is { } id)
        {
            shell.Kill(withChildren: true);
            WorkerProcessTree.Kill(id);
        }

        await shell.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Returns the reason of a failure, from the last output of the shell.</summary>
    private async Task<PoolStartFailure> ExplainAsync(
        ShellProcess shell,
        WorkerLocation location,
        string? verdict,
        CancellationToken cancellationToken
    )
    {
        // The last lines of its output come after the verdict.
        await shell.Ended.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        shell.Kill(withChildren: true);
        bool ran = shell.Worker > 0;
        IReadOnlyList<string> lines = shell.LastLines;
        string remote = ShellOf(location.Settings).Name;
        string reason = verdict switch
        {
            _ when MissingPlatform(verdict) is not null =>
                "The worker program is missing from the cache that it was copied to.",
            _ when NoRoute.Read(verdict) is { } noRoute => noRoute.Reason,
            _ when lines.Any(DotNetProgram.LacksRuntime) =>
                $"Its dotnet has no fitting runtime: {DotNetProgram.Remedy}.",
            null when location.IsHere => $"sh exited with code {shell.ExitCode}.",
            null when lines.Count > 0 => $"{remote} exited with code {shell.ExitCode}: {lines[^1]}",
            null => $"{remote} exited with code {shell.ExitCode} before the worker had started.",
            _ when verdict.StartsWith(ShellScript.Error + " ", StringComparison.Ordinal) => verdict[
                (ShellScript.Error.Length + 1)..
            ],
            _ when lines.Any(static l => l.Contains(WorkerEnd.EndsItself, StringComparison.Ordinal))
                    && shell.WorkerEnd is { } end => $"The worker {end.Reason}.",
            _ when verdict.StartsWith(ShellScript.Ended + " ", StringComparison.Ordinal) =>
                $"The worker exited with code {verdict[(ShellScript.Ended.Length + 1)..]}.",
            _ => verdict,
        };
        await shell.DisposeAsync().ConfigureAwait(false);
        return new PoolStartFailure(location.Host, location.Node, reason, ran ? location.OutputFile : null, lines);
    }

    private ShellProcess RunHere(WorkerLocation location, JoinCredentials credentials)
    {
        ProgramCache.Fill(WorkerFiles.OfThisProcess());
        string id = NewId();
        // The path on Linux servers must not cost a laptop its own workers.
        bool isForOthers = !credentials.IsLoopbackOnly && options.DotNet is ['/', ..] && !File.Exists(options.DotNet);
        string? dotNet = (isForOthers ? null : options.DotNet) ?? DotNetProgram.OfThisProcess;
        if (DirectWorker.IsNeeded)
            return RunDirectly(location, id, DotNetProgram.Find(dotNet, options));
        return ShellProcess.Start(
            "sh",
            ["-c", ShellScript.Start(location, id, dotNet, options)],
            id,
            WorkerEnvironment.Lines(options.Environment),
            endsWithMaster: !options.MasterFailover
        );
    }

    private ShellProcess RunDirectly(WorkerLocation location, string id, string dotNet)
    {
        string program = Path.Combine(ProgramCache.Folder, WorkerFiles.OfThisProcess().Hash, WorkerFiles.Program);
        DirectWorker direct = new(location, id, options);
        try
        {
            return ShellProcess.Start(
                dotNet,
                ["exec", program, .. options.Arguments],
                id,
                endsWithMaster: !options.MasterFailover,
                direct: direct
            );
        }
        catch (PoolException)
        {
            direct.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Returns the platform for which a host lacks the program: empty for this one, and null for none.
    /// </summary>
    private static string? MissingPlatform(string? verdict) =>
        verdict == ShellScript.Missing
            ? ""
            : WorkerFiles.OtherPlatforms.FirstOrDefault(p => verdict == $"{ShellScript.Missing} {p.Name}").Name;

    private static string NewId() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));

    private ShellProcess Run(WorkerLocation location, JoinCredentials credentials) =>
        location.IsHere
            ? RunHere(location, credentials)
            : RunThere(
                location.Settings,
                ShellScript.Start(location, NewId(), options.DotNet, options),
                WorkerEnvironment.Lines(options.Environment)
            );

    private ShellProcess RunThere(PoolHost host, string script, string begin = "", bool endsWithMaster = true)
    {
        RemoteShell shell = ShellOf(host);
        return ShellProcess.Start(
            shell.Program,
            [.. shell.Arguments, host.Name, ShellScript.ForLoginShell(script)],
            begin: begin,
            endsWithMaster: endsWithMaster && !options.MasterFailover
        );
    }

    private RemoteShell ShellOf(PoolHost host) => host.Shell ?? new(remoteShell, options.RemoteShellArguments);

    /// <summary>Sends the worker its settings.</summary>
    /// <returns>The first message of the shell, if it came before the worker had joined.</returns>
    private static async Task<string?> SendSettingsAsync(
        ShellProcess shell,
        WorkerSettings settings,
        Task joined,
        CancellationToken cancellationToken
    )
    {
        byte[] line = Encoding.UTF8.GetBytes(settings.Write() + "\n");
        await shell
            .WriteAsync(async input => await input.WriteAsync(line, cancellationToken).ConfigureAwait(false))
            .WaitAsync(cancellationToken)
            .ConfigureAwait(false);
        await Task.WhenAny(joined, shell.Verdict).WaitAsync(cancellationToken).ConfigureAwait(false);
        // The token also cancels the wait for the join. If it does that first, the wait above ends without an error.
        return joined.IsCompletedSuccessfully
            ? null
            : await shell.Verdict.WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends the program to a host once, for all workers that start there.</summary>
    private Task SendOnceAsync(PoolHost host, string platform, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (!sending.TryGetValue((host.Name, host.Shell), out Task? sent) || sent.IsFaulted || sent.IsCanceled)
                sending[(host.Name, host.Shell)] = sent = SendAsync(host, platform, cancellationToken);
            return sent;
        }
    }

    /// <summary>Sends the program to a host.</summary>
    private async Task SendAsync(PoolHost host, string platform, CancellationToken cancellationToken)
    {
        WorkerFiles files = WorkerFiles.OfThisProcess();
        ShellProcess shell = RunThere(host, ShellScript.Unpack(files.Hash + platform));
        await using (shell.ConfigureAwait(false))
        {
            try
            {
                // The write blocks if the host stops reading.
                await shell
                    .WriteAsync(input => ProgramCache.WriteTarAsync(files.Read(platform), input))
                    .WaitAsync(cancellationToken)
                    .ConfigureAwait(false);
                await shell.Ended.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                shell.Kill(withChildren: true);
            }

            if (shell.ExitCode != 0)
                throw new PoolException(
                    $"The worker program could not be copied to the host's cache (exit code {shell.ExitCode}): "
                        + $"{string.Join(' ', shell.LastLines)}"
                );
        }
    }
}
