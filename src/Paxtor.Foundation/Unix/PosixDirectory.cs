using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Paxtor.Foundation.Files;

namespace Paxtor.Foundation.Unix;

/// <summary>An open directory. .NET opens only files.</summary>
internal sealed class PosixDirectory : IDisposable
{
    private const int ReadOnly = 0;

    private readonly SafeFileHandle handle;
    private readonly string directory;

    /// <exception cref="IOException">The directory cannot be opened. The HResult is the errno.</exception>
    public PosixDirectory(string directory)
    {
        this.directory = directory;
        int closeOnExec =
            OperatingSystem.IsLinux() ? Libc.CloseOnExec
            : OperatingSystem.IsMacOS() ? 0x1000000
            : 0;
        int descriptor;
        while ((descriptor = Libc.Open(directory, ReadOnly | closeOnExec)) < 0)
        {
            int code = Marshal.GetLastPInvokeError();
            if (code != Libc.Interrupted)
                throw new IOException(
                    $"The directory {directory} cannot be opened: "
                        + $"{Marshal.GetPInvokeErrorMessage(code)} (errno {code}).",
                    code
                );
        }

        handle = new SafeFileHandle(descriptor, ownsHandle: true);
    }

    /// <summary>The owner of the directory.</summary>
    public FileOwner? Owner => FileOwner.Of(handle);

    /// <summary>Makes all earlier creates, renames and deletes durable.</summary>
    public void Sync() => DiskSync.All(handle, directory);

    public void Dispose() => handle.Dispose();
}
