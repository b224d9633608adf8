using Paxtor.Pool.Files;

namespace Paxtor;

/// <summary>
/// A write-only stream to a file on the master. The file appears atomically on <see cref="CompleteAsync"/>; without
/// that call, the written data is discarded.
/// </summary>
public sealed class PoolFileWriter : Stream
{
    private readonly IProcesses processes;
    private readonly Pid pid;
    private readonly string path;
    private readonly IMasterFileWriter target;
    private long length;
    private bool complete;
    private bool disposed;

    internal PoolFileWriter(IProcesses processes, Pid pid, string path)
    {
        this.processes = processes;
        this.pid = pid;
        this.path = path;
        target = processes.Get<IMasterFileWriter>(pid, new CallOptions { Timeout = TimeSpan.FromMinutes(1) });
    }

    /// <summary>Always false.</summary>
    public override bool CanRead => false;

    /// <summary>Always false.</summary>
    public override bool CanSeek => false;

    /// <summary>True until the file is completed or disposed.</summary>
    public override bool CanWrite => !complete && !disposed;

    /// <summary>The number of bytes that this writer has written.</summary>
    public override long Length => length;

    /// <summary>The number of bytes that this writer has written. It cannot be set.</summary>
    public override long Position
    {
        get => length;
        set => throw new NotSupportedException("A file on the master can only be written sequentially.");
    }

    /// <summary>Commits the file by moving it atomically to its path.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="IOException">The file cannot be moved, or the master cannot be reached.</exception>
    public async Task CompleteAsync(CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(disposed, this);
        if (complete)
            return;
        await MasterFileErrors.CallAsync(path, target.CompleteAsync, cancellationToken).ConfigureAwait(false);
        complete = true;
    }

    /// <inheritdoc/>
    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer,
        CancellationToken cancellationToken = default
    )
    {
        ObjectDisposedException.ThrowIf(disposed, this);
        while (buffer.Length > 0)
        {
            ReadOnlyMemory<byte> chunk = buffer[..Math.Min(buffer.Length, FileChunks.Bytes)];
            try
            {
                await target.WriteAsync(chunk).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (Exception e) when (MasterFileErrors.Of(e, path) is not null)
            {
                throw MasterFileErrors.Of(e, path)!;
            }

            length += chunk.Length;
            buffer = buffer[chunk.Length..];
        }
    }

    /// <inheritdoc/>
    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>
    /// Writes bytes, blocking the thread. Prefer <see cref="WriteAsync(ReadOnlyMemory{byte}, CancellationToken)"/>.
    /// </summary>
    /// <param name="buffer">The bytes to write.</param>
    /// <param name="offset">The index of the first byte.</param>
    /// <param name="count">The number of bytes.</param>
#pragma warning disable VSTHRD002 // A stream has blocking members too.
    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer.AsMemory(offset, count)).AsTask().GetAwaiter().GetResult();
#pragma warning restore VSTHRD002

    /// <summary>Has no effect; the file appears on <c>CompleteAsync</c>.</summary>
    public override void Flush()
    {
        // The master has acknowledged each write already.
    }

    /// <summary>Not supported.</summary>
    /// <param name="buffer">Not used.</param>
    /// <param name="offset">Not used.</param>
    /// <param name="count">Not used.</param>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override int Read(byte[] buffer, int offset, int count) =>
        throw new NotSupportedException("The file was opened for writing.");

    /// <summary>Not supported.</summary>
    /// <param name="offset">Not used.</param>
    /// <param name="origin">Not used.</param>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override long Seek(long offset, SeekOrigin origin) =>
        throw new NotSupportedException("A file on the master can only be written sequentially.");

    /// <summary>Not supported.</summary>
    /// <param name="value">Not used.</param>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override void SetLength(long value) =>
        throw new NotSupportedException("A file on the master can only be written sequentially.");

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        if (!disposed && !complete)
            processes.Exit(pid, ExitReason.ShutdownWith("the file was abandoned"));
        disposed = true;
        base.Dispose(disposing);
    }
}
