using Paxtor.Foundation.Files;

namespace Paxtor.Locks;

/// <summary>
/// The file that will replace a fenced file. It must be synced after the application has written it, so it stays open
/// when a <see cref="StreamWriter"/> or the like disposes it.
/// </summary>
internal sealed class DraftStream : FileStream
{
    private bool mayClose;

    private DraftStream(string path, FileStreamOptions options)
        : base(path, options) { }

    /// <summary>Creates a file, lets a function write it, and syncs and closes it.</summary>
    /// <param name="path">The new file.</param>
    /// <param name="replaced">The file whose rights it gets, if that exists.</param>
    /// <param name="write">Writes the content.</param>
    /// <param name="cancellationToken">Passed to the function.</param>
    public static async Task CreateAsync(
        string path,
        string replaced,
        Func<Stream, CancellationToken, Task> write,
        CancellationToken cancellationToken
    )
    {
        FileStreamOptions options = new()
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            // The next owner deletes the drafts of earlier ones, which may still be writing.
            Share = FileShare.Read | FileShare.Delete,
        };
        if (!OperatingSystem.IsWindows() && File.Exists(replaced))
            options.UnixCreateMode = File.GetUnixFileMode(replaced);
        DraftStream draft = new(path, options);
        try
        {
            // The umask may have removed some rights.
            if (!OperatingSystem.IsWindows() && options.UnixCreateMode is { } mode)
                File.SetUnixFileMode(draft.SafeFileHandle, mode);
            await write(draft, cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            DiskSync.All(draft);
        }
        finally
        {
            draft.mayClose = true;
            await draft.DisposeAsync().ConfigureAwait(false);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (mayClose)
            base.Dispose(disposing);
    }
}
