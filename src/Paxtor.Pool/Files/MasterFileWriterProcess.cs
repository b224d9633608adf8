using Paxtor.Foundation.Files;

namespace Paxtor.Pool.Files;

/// <summary>
/// Writes one file on the master for a job. It writes to a temporary file in the same directory, which then replaces
/// the target. If the job ends earlier, or its member is lost, the temporary file is deleted.
/// </summary>
[Process("paxtor.pool.filewriter")]
internal sealed class MasterFileWriterProcess(
    [StartArgument] string path,
    [StartArgument] bool append,
    ProcessContext context,
    FileRoot root
) : IMasterFileWriter, IProcessStart, IProcessStop, IDownHandler
{
    private string target = "";
    private string temporary = "";
    private FileStream? file;
    private bool complete;

    public async ValueTask OnStartAsync(CancellationToken cancellationToken)
    {
        target = root.Resolve(path);
        if (Directory.Exists(target))
            throw new UnauthorizedAccessException($"'{path}' is a directory.");
        string directory = Path.GetDirectoryName(target)!;
        Directory.CreateDirectory(directory);
        temporary = Path.Combine(
            directory,
            $".{Path.GetFileName(target)}.{context.Self.Number}.{context.Self.Incarnation}.part"
        );
        file = new FileStream(
            temporary,
            FileMode.CreateNew,
            FileAccess.Write,
            FileShare.None,
            FileChunks.Bytes,
            FileOptions.Asynchronous
        );
        if (append && File.Exists(target))
        {
            FileStream old = new(
                target,
                FileMode.Open,
                FileAccess.Read,
                FileShare.ReadWrite | FileShare.Delete,
                FileChunks.Bytes,
                FileOptions.Asynchronous
            );
            await using (old.ConfigureAwait(false))
                await old.CopyToAsync(file, cancellationToken).ConfigureAwait(false);
        }

        if (context.Parent is { } job)
            context.Monitor(job);
    }

    public async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes)
    {
        if (file!.Length + bytes.Length > root.FileBytesMax)
            throw new IOException(
                $"'{path}' would exceed {root.FileBytesMax} bytes, the maximum size of a file that a job may write on "
                    + "the master (PoolOptions.FileBytesMax)."
            );
        await file.WriteAsync(bytes).ConfigureAwait(false);
    }

    public async ValueTask<long> CompleteAsync()
    {
        await file!.FlushAsync().ConfigureAwait(false);
        DiskSync.All(file);
        long length = file.Length;
        await file.DisposeAsync().ConfigureAwait(false);
        // Resolved again, because a link may have been created on the way meanwhile.
        string resolved = root.Resolve(path);
        await FileReplacement.MoveAsync(temporary, resolved, CancellationToken.None).ConfigureAwait(false);
        complete = true;
        DiskSync.Directory(Path.GetDirectoryName(resolved)!);
        context.Exit();
        return length;
    }

    public ValueTask OnDownAsync(
        MonitorRef monitor,
        ProcessRef process,
        ExitReason reason,
        CancellationToken cancellationToken
    )
    {
        context.Exit(ExitReason.ShutdownWith("its job has finished"));
        return default;
    }

    public async ValueTask OnStopAsync(ExitReason reason, CancellationToken cancellationToken)
    {
        if (file is null || complete)
            return;
        await file.DisposeAsync().ConfigureAwait(false);
        File.Delete(temporary);
    }
}

/// <summary>Writes one file on the master for a job.</summary>
[ProcessContract("paxtor.pool.file.v1")]
internal interface IMasterFileWriter
{
    [ContractMethod("write")]
    ValueTask WriteAsync(ReadOnlyMemory<byte> bytes);

    /// <summary>Moves the complete file to its name. Then the process ends.</summary>
    [ContractMethod("complete")]
    ValueTask<long> CompleteAsync();
}
