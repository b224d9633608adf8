using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Foundation.Time;
using Paxtor.Pool.Globalization;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Master;
using Paxtor.Pool.Members;
using Paxtor.Pool.Platform;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Launching;

/// <summary>
/// Starts workers, each by a shell or as a <see cref="DirectWorker"/>. On another machine, the shell runs through the
/// remote shell.
/// </summary>
internal sealed class WorkerStarter
{
    /// <summary>
    /// Enough for one more attempt. A connection falls silent when this machine gets another address, and ssh may
    /// notice that later than the limit of the start does.
    /// </summary>
    private static readonly TimeSpan RetryStallFor = TimeSpan.FromSeconds(1);

    private readonly JobCulture culture = JobCulture.Current;
    private readonly PoolOptions options;
    private readonly CopyProgress copies;
    private readonly ProgramUploads uploads;
    private readonly TimeProvider time;
    private readonly PendingStarts pending;

    /// <param name="options">The settings of the pool.</param>
    /// <param name="log">The logger, if any.</param>
    /// <param name="copies">Reports the progress of the master's copies.</param>
    /// <param name="time">The clock.</param>
    /// <param name="pending">Records the starts that are in progress.</param>
    public WorkerStarter(
        PoolOptions options,
        ILogger? log = null,
        CopyProgress? copies = null,
        TimeProvider? time = null,
        PendingStarts? pending = null
    )
    {
        log ??= NullLogger.Instance;
        this.options = options;
        this.pending = pending ?? new PendingStarts();
        this.time = time ?? BootTimeProvider.Instance;
        this.copies = copies ?? new CopyProgress(this.time, log);
        uploads = new ProgramUploads(options, this.copies);
        // The limit of a start must leave time for another tunnel.
        TimeSpan shorter = options.MasterGrace < options.StartTimeout ? options.MasterGrace : options.StartTimeout;
        Tunnels = new SshTunnels(shorter / 2, this.time, log);
    }

    public SshTunnels Tunnels { get; }

    /// <summary>
    /// Starts a worker, and waits until it has joined, or has made no progress for
    /// <see cref="PoolOptions.StartTimeout"/>.
    /// </summary>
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
        };
        // A standby fetches the application, or waits for another host that shares its cache to do so.
        string? receiver = location.IsStandby ? null : location.NodeHost;
        using StartLimit limit = new(options.StartTimeout, receiver, copies, time, cancellationToken);
        // What has gone wrong if the limit expires while the worker's shell is not running.
        string? stall = null;
        try
        {
            settings = settings with
            {
                Tunnel = await Tunnels.FindAsync(location.Host, remote, limit.Token).ConfigureAwait(false),
            };
            string? verdict = await RunAsync().ConfigureAwait(false);
            if (MissingPlatform(verdict) is { } platform)
            {
                await shell!.DisposeAsync().ConfigureAwait(false);
                stall = "the host did not take the program. Check the network and the host's disk";
                // On this machine, this happens only if the cache was emptied just now. The program is never sent here
                // through the remote shell.
                if (!location.IsHere)
                    await uploads.SendAsync(location, remote, platform, limit.Token).ConfigureAwait(false);
                verdict = await RunAsync().ConfigureAwait(false);
            }

            if (settings is { MayTunnel: true, Tunnel: null } && NoRoute.Read(verdict) is { Free: var free })
            {
                await shell!.DisposeAsync().ConfigureAwait(false);
                stall = "the tunnel did not open. Check the network";
                TunnelPorts ports = await Tunnels
                    .OpenAsync(location.Host, remote, free, credentials, limit.Token)
                    .ConfigureAwait(false);
                settings = settings with { Tunnel = ports };
                verdict = await RunAsync().ConfigureAwait(false);
            }

            if (joined.IsCompletedSuccessfully)
                return (shell, null);
            PoolStartFailure failure = await ExplainAsync(shell!, location, verdict, limit.Token).ConfigureAwait(false);
            if (settings.Tunnel is { } used && Tunnels.HasBroken(location.Host, used))
                return (null, failure with { RetryFor = TimeSpan.MaxValue });
            if (settings.Tunnel is not null && NoRoute.Read(verdict) is not null)
                await Tunnels.CloseAsync(location.Host, settings.Tunnel).ConfigureAwait(false);
            return (null, failure);
        }
        catch (Exception e) when (e is PoolException or TimeoutException or OperationCanceledException)
        {
            string reason =
                e is not OperationCanceledException ? e.Message
                : limit.HasExpired ? ExplainExpiry(location, shell, stall)
                : "It was not ready yet when the start was cancelled.";
            IReadOnlyList<string> lines = shell?.LastLines ?? [];
            // A remote shell may be a script, or have a proxy command.
            shell?.Kill(withChildren: true);
            if (shell is not null)
                await EndAsync(shell).ConfigureAwait(false);
            string? output = shell?.Worker > 0 ? location.OutputFile : null;
            TimeSpan retryFor =
                limit.HasExpired && stall is not null
                    ? RetryStallFor
                    : (e as RemoteShellException)?.RetryFor ?? TimeSpan.Zero;
            return (null, new(location.Host, location.Node, reason, output, lines) { RetryFor = retryFor });
        }
        finally
        {
            pending.Remove(location.Node);
        }

        async Task<string?> RunAsync()
        {
            limit.Renew();
            stall = null;
            shell = Run(location, credentials);
            pending.Add(location.Node, shell.Answered, time.GetTimestamp());
            string? verdict = await SendSettingsAsync(shell, settings, joined, limit.Token).ConfigureAwait(false);
            limit.Renew();
            return verdict;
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
        string script = ShellScript.WaitForEnd(id, location.IsHere, options);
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

    private string ExplainExpiry(WorkerLocation location, ShellProcess? shell, string? stall)
    {
        stall ??=
            location.IsHere || shell?.Worker > 0
                ? "the worker did not join the pool. Check its output and the host's load"
                : $"{ShellOf(location.Settings).Name} ran no command. Check the host's login scripts";
        return $"It was not ready within {options.StartTimeout.TotalSeconds} s of its last progress: {stall}, or "
            + "raise PoolOptions.StartTimeout.";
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
        bool hasAnswered = ran || !pending.IsFirst(location.Node, shell.Answered);
        IReadOnlyList<string> lines = shell.LastLines;
        RemoteShellException? broken =
            verdict is null && !location.IsHere
                ? RemoteShellException.Of(ShellOf(location.Settings), location.Host, shell.ExitCode, lines, hasAnswered)
                : null;
        string reason = verdict switch
        {
            _ when MissingPlatform(verdict) is not null =>
                "The worker program is missing from the cache that it was copied to.",
            _ when NoRoute.Read(verdict) is { } noRoute => noRoute.Reason,
            _ when lines.Any(DotNetProgram.LacksRuntime) =>
                $"Its dotnet has no fitting runtime: {DotNetProgram.Remedy}.",
            null => broken?.Message ?? $"sh exited with code {shell.ExitCode}.",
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
        return new PoolStartFailure(location.Host, location.Node, reason, ran ? location.OutputFile : null, lines)
        {
            RetryFor = broken?.RetryFor ?? TimeSpan.Zero,
        };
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
            shell.ArgumentsFor(host.Name, script),
            begin: begin,
            endsWithMaster: endsWithMaster && !options.MasterFailover
        );
    }

    private RemoteShell ShellOf(PoolHost host) => host.Shell ?? new(options.RemoteShell, options.RemoteShellArguments);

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
}
