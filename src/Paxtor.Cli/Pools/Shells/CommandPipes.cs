using System.ComponentModel;
using System.Runtime.InteropServices;
using Paxtor.Cli.Files;
using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>
/// The standard streams of one run of a command. They are pipes, because a command that opens <c>/dev/stdout</c> would
/// empty a file, and a command that cannot write to a full disk may still exit with 0. Not thread-safe.
/// </summary>
internal sealed class CommandPipes : IDisposable
{
    private const int CheckMs = 100;

    /// <summary>
    /// How long the output of processes counts that outlive the command, as behind <c>&gt;(sort)</c>.
    /// </summary>
    private static readonly TimeSpan Leftovers = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The ends of this process, by the number of the stream. A closed one has a negative descriptor.
    /// </summary>
    private readonly Libc.PollEntry[] own =
    [
        new() { Descriptor = -1 },
        new() { Descriptor = -1 },
        new() { Descriptor = -1 },
    ];
    private readonly List<(int From, int To)> others = [];

    /// <summary>Opens the pipes.</summary>
    /// <param name="hasInput">Whether the command gets standard input.</param>
    /// <param name="hasOutput">Whether its output is read. Otherwise it shares that of this process.</param>
    /// <returns>The command's descriptors.</returns>
    public (int From, int To)[] Open(bool hasInput, bool hasOutput)
    {
        if (hasInput)
        {
            (Descriptor read, Descriptor write) = Descriptor.Pipe();
            Add(0, write, read, Descriptor.Writable);
            write.StopBlocking();
        }

        for (int stream = 1; hasOutput && stream <= 2; stream++)
        {
            (Descriptor read, Descriptor write) = Descriptor.Pipe();
            Add(stream, read, write, Descriptor.Readable);
        }

        return hasInput ? [.. others] : [(ProgramStart.Null, 0), .. others];
    }

    /// <summary>Feeds a command and reads it until it has exited.</summary>
    /// <param name="id">The command's process, which is reaped.</param>
    /// <param name="input">Its standard input.</param>
    /// <param name="output">Takes its output.</param>
    /// <param name="buffer">A buffer for that.</param>
    /// <returns>Its exit code.</returns>
    public int Serve(int id, IEnumerable<ReadOnlyMemory<byte>> input, ICommandOutput output, byte[] buffer)
    {
        CloseOthers();
        TimeProvider time = TimeProvider.System;
        using IEnumerator<ReadOnlyMemory<byte>> pieces = input.GetEnumerator();
        ReadOnlyMemory<byte> rest = default;
        int? code = null;
        long checkedAt = time.GetTimestamp();
        try
        {
            while (own[0].Descriptor >= 0 || own[1].Descriptor >= 0 || own[2].Descriptor >= 0)
            {
                if (code is not null && time.GetElapsedTime(checkedAt) > Leftovers)
                {
                    Abandon(output, buffer);
                    break;
                }

                if (Libc.Poll(ref own[0], 3, CheckMs) > 0)
                {
                    if (own[0].Result != 0)
                        Feed(pieces, ref rest);
                    Drain(output, buffer);
                }

                if (code is null && time.GetElapsedTime(checkedAt).TotalMilliseconds >= CheckMs)
                    (code, checkedAt) = (UserProgram.TryWait(id, out int exited) ? exited : null, time.GetTimestamp());
            }
        }
        catch
        {
            PosixSignals.Send(-id, Libc.SIGKILL);
            _ = code ?? UserProgram.Wait(id);
            throw;
        }

        return code ?? UserProgram.Wait(id);
    }

    public void Dispose()
    {
        CloseOthers();
        for (int stream = 0; stream < own.Length; stream++)
            Close(stream);
    }

    private void Add(int stream, Descriptor near, Descriptor far, short wanted)
    {
        own[stream] = new Libc.PollEntry { Descriptor = near.Number, Wanted = wanted };
        others.Add((far.Number, stream));
    }

    private void Feed(IEnumerator<ReadOnlyMemory<byte>> pieces, ref ReadOnlyMemory<byte> rest)
    {
        if (rest.IsEmpty && pieces.MoveNext())
            rest = pieces.Current;
        else if (rest.IsEmpty)
            Close(0);
        else if (Libc.Write(own[0].Descriptor, rest.Span, rest.Length) is >= 0 and var count)
            rest = rest[(int)count..];
        // The command does not want the rest.
        else if (Marshal.GetLastPInvokeError() is not (Descriptor.TryAgain or Libc.Interrupted))
            Close(0);
    }

    private void Drain(ICommandOutput output, byte[] buffer)
    {
        for (int stream = 1; stream <= 2; stream++)
        {
            if (own[stream].Result == 0)
                continue;
            int count =
                (own[stream].Result & Descriptor.Readable) == 0
                    ? 0
                    : new Descriptor(own[stream].Descriptor, "a command's output").Read(buffer);
            if (count > 0)
                output.Write(isError: stream == 2, buffer.AsSpan(0, count));
            else
                Close(stream);
        }
    }

    /// <summary>Takes what the pipes hold, and leaves them to a reader, so that SIGPIPE kills no daemon.</summary>
    private void Abandon(ICommandOutput output, byte[] buffer)
    {
        const int LargestPipe = 1 << 20;
        Close(0);
        for (int read = 0; read < LargestPipe && Libc.Poll(ref own[0], 3, 0) > 0; read += buffer.Length)
            Drain(output, buffer);
        (int, int)[] pipes =
        [
            .. Enumerable.Range(1, 2).Select(s => (Math.Max(own[s].Descriptor, ProgramStart.Null), s + 2)),
        ];
        try
        {
            _ = UserProgram.Wait(
                new UserProgram(["/bin/sh", "-c", "cat <&3 4<&- & cat <&4 3<&- &"])
                {
                    Descriptors = [(ProgramStart.Null, 0), (ProgramStart.Null, 1), (ProgramStart.Null, 2), .. pipes],
                    LeadsSession = true,
                }.Start()
            );
        }
        catch (Win32Exception e)
        {
            output.Write(
                isError: true,
                ByteText.ToBytes($"paxtor: background processes lose their output: {e.Message}\n")
            );
        }
    }

    private void Close(int stream)
    {
        if (own[stream].Descriptor >= 0)
            _ = Libc.Close(own[stream].Descriptor);
        own[stream] = new Libc.PollEntry { Descriptor = -1 };
    }

    private void CloseOthers()
    {
        others.ForEach(static pipe => _ = Libc.Close(pipe.From));
        others.Clear();
    }
}
