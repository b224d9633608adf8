using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Commands;

/// <summary>
/// The standard output of commands that print a result. It remembers the first failed write and drops the later ones,
/// so that a change of the cluster is completed, and only the exit code differs. The stream of <see cref="Console"/>
/// reports success when the pipe is closed.
/// </summary>
internal sealed class StandardOutput : Stream
{
    private const int Descriptor = 1;
    private const int TryAgain = 11;
    private const int BrokenPipe = 32;
    private const short Writable = 4;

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
        if (failure is not var (code, message) || code == BrokenPipe && !countsClosedPipe)
            return exitCode;
        // As other programs do when SIGPIPE ends them, so that `| head` prints no error.
        int failed =
            code == BrokenPipe
                ? ExitCodes.SignalBase + Libc.SIGPIPE
                : Output.Fail(
                    ExitCodes.Fatal,
                    $"the output is incomplete, because a write failed: {message}. Redirect it somewhere else."
                );
        return exitCode == ExitCodes.Ok ? failed : exitCode;
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (console is not null)
        {
            WriteToConsole(console, buffer);
            return;
        }

        while (!buffer.IsEmpty && failure is null)
        {
            nint written = Libc.Write(Descriptor, buffer, buffer.Length);
            int error = Marshal.GetLastPInvokeError();
            Libc.PollEntry entry = new() { Descriptor = Descriptor, Wanted = Writable };
            if (written >= 0)
                buffer = buffer[(int)written..];
            else if (error == TryAgain)
                _ = Libc.Poll(ref entry, 1, -1);
            else if (error != Libc.Interrupted)
                failure = (error, Marshal.GetPInvokeErrorMessage(error));
        }
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Flush() { }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    private void WriteToConsole(Stream stream, ReadOnlySpan<byte> buffer)
    {
        try
        {
            if (failure is null)
                stream.Write(buffer);
        }
        catch (IOException e)
        {
            failure = (0, e.Message.TrimEnd('.'));
        }
    }
}
