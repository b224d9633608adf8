using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Paxtor.Pool.Hosts;
using Paxtor.Pool.Programs;
using Paxtor.Pool.Workers;

namespace Paxtor.Pool.Launching;

/// <summary>Sends the worker's program to hosts, once for all workers that start there. Thread-safe.</summary>
/// <param name="options">The settings of the pool.</param>
/// <param name="copies">Reports the progress.</param>
internal sealed class ProgramUploads(PoolOptions options, CopyProgress copies)
{
    private readonly Lock gate = new();
    private readonly Dictionary<(string Host, RemoteShell Shell), Task> uploads = [];
    private readonly ConcurrentDictionary<Request, Lazy<ProgramArchive>> archives = new();

    /// <summary>Sends the program to a host, or waits for the start that is sending it.</summary>
    /// <param name="location">A worker on that host.</param>
    /// <param name="remote">The remote shell.</param>
    /// <param name="platform">The host's platform if it is not this one.</param>
    /// <param name="cancellationToken">Cancels the wait, and the upload if this call began it.</param>
    /// <exception cref="PoolException">The host has not stored it.</exception>
    public async Task SendAsync(
        WorkerLocation location,
        RemoteShell remote,
        string platform,
        CancellationToken cancellationToken
    )
    {
        while (true)
        {
            Task? upload;
            bool isOwn;
            lock (gate)
            {
                // One that has completed says nothing about now: the cache may not have survived a reboot.
                isOwn = !uploads.TryGetValue((location.Host, remote), out upload) || upload.IsCompleted;
                if (isOwn)
                    upload = uploads[(location.Host, remote)] = UploadAsync(
                        location,
                        remote,
                        platform,
                        cancellationToken
                    );
            }

            try
            {
                await upload!.WaitAsync(isOwn ? CancellationToken.None : cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                // The start that was sending it was abandoned, so this one takes over.
            }
        }
    }

    private async Task UploadAsync(
        WorkerLocation location,
        RemoteShell remote,
        string platform,
        CancellationToken cancellationToken
    )
    {
        // Continues on another thread, because the caller holds the gate.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        string script = UploadScript.Write(WorkerFiles.OfThisProcess(), platform, options);
        ShellProcess shell = ShellProcess.Start(
            remote.Program,
            remote.ArgumentsFor(location.Host, script),
            endsWithMaster: !options.MasterFailover
        );
        await using (shell.ConfigureAwait(false))
        {
            try
            {
                string? said = await shell.NextAsync(cancellationToken).ConfigureAwait(false);
                if (said?.Split(' ') is [UploadScript.Wants, .. var words])
                {
                    Request request = new(
                        platform,
                        words.Contains(UploadScript.Config),
                        words.Contains(UploadScript.Gzip)
                    );
                    ProgramArchive archive = archives.GetOrAdd(request, static r => new(r.Pack)).Value;
                    said = await SendAsync(shell, archive, location.NodeHost, cancellationToken).ConfigureAwait(false);
                }

                if (said == UploadScript.Done)
                    return;
                // The reason may be on standard error, which is read separately.
                await shell.Ended.WaitAsync(cancellationToken).ConfigureAwait(false);
                throw said?.Split(' ', 2) switch
                {
                    [UploadScript.Unstored, var directory] => new PoolException(
                        $"The worker program could not be copied to {directory} on the host "
                            + $"({string.Join(' ', shell.LastLines.TakeLast(3))}). "
                            + (shell.LastLines.Any(LacksProgram) ? "Install it there." : ShellScript.CacheRemedy)
                    ),
                    _ => RemoteShellException.Of(
                        remote,
                        location.Host,
                        shell.ExitCode,
                        shell.LastLines,
                        hasAnswered: true
                    ),
                };
            }
            finally
            {
                // A remote shell may be a script, or have a proxy command.
                shell.Kill(withChildren: true);
            }
        }
    }

    private static bool LacksProgram(string line) => line.EndsWith("not found", StringComparison.Ordinal);

    /// <returns>The first message of the shell that is not about its progress.</returns>
    private async Task<string?> SendAsync(
        ShellProcess shell,
        ProgramArchive archive,
        string host,
        CancellationToken cancellationToken
    )
    {
        using CopyProgress.Copy copy = copies.Begin(host, archive.FileBytes);
        // Not awaited: it blocks if the host stops reading, and then ends with the shell.
        _ = shell.WriteAsync(async input =>
        {
            byte[] length = Encoding.ASCII.GetBytes(FormattableString.Invariant($"{archive.Content.Length}\n"));
            await input.WriteAsync(length, CancellationToken.None).ConfigureAwait(false);
            await input.WriteAsync(archive.Content, CancellationToken.None).ConfigureAwait(false);
        });
        long counted = 0;
        while (true)
        {
            string? said = await shell.NextAsync(cancellationToken).ConfigureAwait(false);
            if (
                said?.Split(' ') is [UploadScript.Got, var number]
                && long.TryParse(number, CultureInfo.InvariantCulture, out long arrived)
            )
            {
                Count(archive.FileBytesIn(arrived));
                continue;
            }

            if (said == UploadScript.Done)
                Count(archive.FileBytes);
            return said;
        }

        void Count(long bytes)
        {
            if (bytes <= counted)
                return;
            copy.Advance(bytes - counted);
            counted = bytes;
        }
    }

    /// <summary>What a host asks for.</summary>
    private sealed record Request(string Platform, bool IsOnlyConfig, bool IsCompressed)
    {
        public ProgramArchive Pack()
        {
            WorkerFiles files = WorkerFiles.OfThisProcess();
            try
            {
                return ProgramArchive.Of(
                    IsOnlyConfig ? [(WorkerFiles.RuntimeConfigName, files.RuntimeConfig)] : files.Read(Platform),
                    IsCompressed
                );
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new PoolException($"The master cannot read its own files: {e.Message} Restart the pool.", e);
            }
        }
    }
}
