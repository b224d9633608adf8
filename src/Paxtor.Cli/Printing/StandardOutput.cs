using System.Runtime.InteropServices;
using Paxtor.Cli.Files;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Printing;

/// <summary>
/// The standard output of commands that print a result. It remembers the first failed write and drops the later ones,
/// so that a change of the cluster is completed, and only the exit code differs. The stream of <see cref="Console"/>
/// reports success when the pipe is closed.
/// </summary>
internal sealed class StandardOutput : Stream
{
    private readonly Stream? console = OperatingSystem.IsLinux() ? null : Console.OpenStandardOutput();
    private (int Code, string Message)? failure;

    private StandardOutput() { }

    public static StandardOutput Bytes { get; } = new();

    public bool HasFailed => failure is not null;

    public override bool CanRead => false;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Lets <see cref="Console.Out"/> write here, unless another program hosts the command.</summary>
    public void Install()
    {
        // On Windows, only the console's own writer knows the code page.
        if (!OperatingSystem.IsWindows() && System.Reflection.Assembly.GetEntryAssembly() == GetType().Assembly)
            Console.SetOut(new StreamWriter(this, Console.Out.Encoding, 1 << 16) { AutoFlush = true });
    }

    /// <summary>Returns the exit code of a command, which is not 0 if a part of its output was lost.</summary>
    /// <param name="exitCode">The code of the command.</param>
    /// <param name="countsClosedPipe">
    /// Whether a closed pipe counts. Scripts pipe other commands into <c>grep -q</c>.
    /// </param>
    public int ExitCodeFor(int exitCode, bool countsClosedPipe)
    {
        if (failure is not var (code, message) || code == Descriptor.BrokenPipe && !countsClosedPipe)
            return exitCode;
        // As other programs do when SIGPIPE ends them, so that `| head` prints no error.
        int failed =
            code == Descriptor.BrokenPipe
                ? ExitCodes.SignalBase + Libc.SIGPIPE
                : Output.Fail(
                    ExitCodes.Fatal,
                    $"the output is incomplete, because a write failed: {message}. Redirect it somewhere else."
                );
        return exitCode == ExitCodes.Ok ? failed : exitCode;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (HasFailed)
            return;
        try
        {
            if (console is null)
                Descriptor.Output.Write(buffer);
            else
                console.Write(buffer);
        }
        catch (IOException e)
        {
            failure = console is null
                ? (e.HResult, Marshal.GetPInvokeErrorMessage(e.HResult))
                : (0, e.Message.TrimEnd('.'));
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
