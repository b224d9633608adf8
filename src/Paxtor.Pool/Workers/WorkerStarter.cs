using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Pool.Code;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Workers;

/// <summary>Starts workers, each by a shell. On another machine, the shell runs through the remote shell.</summary>
/// <param name="options">The settings of the pool.</param>
internal sealed class WorkerStarter(PoolOptions options)
{
    private readonly Lock gate = new();
    private readonly Jobs.JobCulture culture = Jobs.JobCulture.Current;
    private readonly string remoteShell = NearbyProgram.FindRemoteShell(options.RemoteShell) ?? options.RemoteShell;
    private readonly Dictionary<(string Host, RemoteShell? Shell), Task> sending = [];

    /// <summary>The first shell of each start that is under way.</summary>
    private readonly ConcurrentDictionary<string, ShellProcess> underWay = new(StringComparer.Ordinal);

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
        WorkerSettings settings = new(location.Node, credentials, location.Settings)
        {
            Culture = culture,
            MayGuessMaster = options.Host is null && !(location.IsHere && options.MasterFailover),
            IsStandby = location.IsStandby,
            MasterProcess = location.IsHere && !options.MasterFailover ? Environment.ProcessId : 0,
        };
        try
        {
            shell = Run(location);
            underWay[location.Node] = shell;
            string? verdict = await SendSettingsAsync(shell, settings, joined, cancellationToken).ConfigureAwait(false);
            if (verdict == ShellScript.Missing)
            {
                await shell.DisposeAsync().ConfigureAwait(false);
                // On this machine, this happens only if the cache was emptied just now. The program is never sent here
                // through the remote shell.
                if (!location.IsHere)
                    await SendOnceAsync(location.Settings, WorkerFiles.OfThisProcess(), cancellationToken)
                        .ConfigureAwait(false);
                shell = Run(location);
                verdict = await SendSettingsAsync(shell, settings, joined, cancellationToken).ConfigureAwait(false);
            }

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
            ShellScript.Missing => "The worker program is missing from the cache that it was copied to.",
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

    private ShellProcess RunHere(WorkerLocation location)
    {
        WorkerPlatform.Check();
        ProgramCache.Fill(WorkerFiles.OfThisProcess());
        string id = NewId();
        return ShellProcess.Start(
            "sh",
            ["-c", ShellScript.Start(location, id, options.DotNet ?? CurrentDotNet(), options)],
            id,
            WorkerEnvironment.Lines(options.Environment),
            endsWithMaster: !options.MasterFailover
        );
    }

    private static string NewId() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8));

    private ShellProcess Run(WorkerLocation location) =>
        location.IsHere
            ? RunHere(location)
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
    private Task SendOnceAsync(PoolHost host, WorkerFiles files, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            if (!sending.TryGetValue((host.Name, host.Shell), out Task? sent) || sent.IsFaulted || sent.IsCanceled)
                sending[(host.Name, host.Shell)] = sent = SendAsync(host, files, cancellationToken);
            return sent;
        }
    }

    /// <summary>Sends the program to a host.</summary>
    private async Task SendAsync(PoolHost host, WorkerFiles files, CancellationToken cancellationToken)
    {
        ShellProcess shell = RunThere(host, ShellScript.Unpack(files.Hash));
        await using (shell.ConfigureAwait(false))
        {
            try
            {
                // The write blocks if the host stops reading.
                await shell
                    .WriteAsync(input => ProgramCache.WriteTarAsync(files, input))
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

    /// <summary>Returns the <c>dotnet</c> program of this process's own runtime.</summary>
    /// <returns>
    /// Null if this program contains its runtime. Then there is no such program, and the host's is searched for.
    /// </returns>
    private static string? CurrentDotNet()
    {
        if (RuntimeFiles.OfThisProcess.AreBesideTheApplication)
            return null;
        string program = Path.GetFullPath(
            Path.Combine(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "..", "..", "..", "dotnet")
        );
        return File.Exists(program) ? program : null;
    }
}
