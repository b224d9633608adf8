using System.Text;
using Microsoft.Win32.SafeHandles;
using Paxtor.Pool.Platform;

namespace Paxtor.Pool.Output;

/// <summary>
/// Shows what the programs of a worker's jobs print, and what native code prints. They write to the standard output and
/// error of the worker's process, which are files. New text there is sent to the output of the jobs that run. If no job
/// runs, or the jobs have several outputs, it goes to the worker's output file.
/// </summary>
internal sealed class ProgramOutput
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// After so long without a job, the next one first looks for text that is not its own. Doing that between all short
    /// jobs would double their system calls.
    /// </summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(1);

    private readonly Lock gate = new();

    /// <summary>Held while text is read and sent, so that it stays in order.</summary>
    private readonly Lock reading = new();

    /// <summary>The outputs of the jobs that run, by member and number, and the number of these jobs.</summary>
    private readonly Dictionary<(string Node, long Number), (JobOutput Output, int Jobs)> running = [];

    private readonly PrintedText[] texts;
    private readonly ITimer timer;

    /// <summary>The time stamp at which the last job ended.</summary>
    private long endedAt;

    /// <summary>Whether a thread may have read text that it has not sent yet.</summary>
    private volatile bool isSending;

    private volatile bool isStopped;

    private ProgramOutput(PrintedText[] texts)
    {
        this.texts = texts;
        timer = TimeProvider.System.CreateTimer(_ => Watch(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        timer.Change(Every, Timeout.InfiniteTimeSpan);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Save();
        AppDomain.CurrentDomain.UnhandledException += (_, _) => Save();
    }

    /// <summary>Null on nodes that are not workers. What programs print there goes to the output of the node.</summary>
    public static ProgramOutput? OfThisProcess { get; private set; }

    /// <summary>
    /// Begins on a worker, whose standard error is its output file. Standard output becomes a file without a name.
    /// </summary>
    public static void Install()
    {
        // Posix passes file offsets as 64 bits.
        if (!OperatingSystem.IsWindows() && !(OperatingSystem.IsLinux() && Environment.Is64BitProcess))
            return;
        try
        {
            string path = Path.Combine(UserHome.Cache(), "paxtor", Path.GetRandomFileName());
            OfThisProcess = new ProgramOutput(Open(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or PoolException)
        {
            WorkerStreams.WriteError($"The output of programs started by jobs stays in this file: {e.Message}\n");
        }
    }

    /// <summary>Redirects standard output to a temporary file, and opens both files.</summary>
    private static PrintedText[] Open(string path)
    {
        if (OperatingSystem.IsWindows())
        {
            using FileStream stream = new(
                path,
                FileMode.CreateNew,
                FileAccess.ReadWrite,
                FileShare.Read,
                bufferSize: 0,
                FileOptions.DeleteOnClose
            );
            WindowsStreams.Redirect(1, stream);
            return [new(path, isError: false), new(WorkerStreams.OutputFile!, isError: true)];
        }

        using (SafeFileHandle file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite))
        {
            Posix.OutputTo(file);
            File.Delete(path);
        }

        return [new("/proc/self/fd/1", isError: false), new("/proc/self/fd/2", isError: true)];
    }

    /// <summary>
    /// Writes text to this node's own output: on a worker, its output file. It is not sent to the output of jobs.
    /// </summary>
    public static void WriteToNode(string text, bool isError = true)
    {
        if (OfThisProcess is { } own)
            own.texts[1].Append(text);
        else
            (isError ? RealConsole.Error : RealConsole.Out).Write(text);
    }

    /// <summary>Records that a job begins.</summary>
    public void Begin(JobOutput output)
    {
        bool wasIdle;
        lock (gate)
            wasIdle = running.Count == 0 && TimeProvider.System.GetElapsedTime(endedAt) > Pause;
        if (wasIdle)
            Send();
        lock (gate)
        {
            // It stays the same while jobs have it, so that each of them awaits the text of all.
            (JobOutput? first, int jobs) = running.GetValueOrDefault((output.Node, output.Number));
            running[(output.Node, output.Number)] = (first ?? output, jobs + 1);
        }
    }

    /// <summary>Records that a job has ended. Returns when all that its programs have printed was shown.</summary>
    public async ValueTask EndAsync(JobOutput output)
    {
        Send();
        JobOutput shown;
        lock (gate)
        {
            (shown, int jobs) = running[(output.Node, output.Number)];
            if (jobs == 1)
                running.Remove((output.Node, output.Number));
            else
                running[(output.Node, output.Number)] = (shown, jobs - 1);
            if (running.Count == 0)
                endedAt = TimeProvider.System.GetTimestamp();
        }

        // Another job with this output may have been the one that sent the text.
        if (!ReferenceEquals(shown, output))
            await shown.FlushAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Writes what was not sent yet to the output file, because the process exits. Gives up if another thread waits
    /// for the reader of a job's output.
    /// </summary>
    public void Save()
    {
        if (!reading.TryEnter(Every))
            return;
        try
        {
            MoveTo(null);
        }
        finally
        {
            reading.Exit();
        }
    }

    /// <summary>Sends nothing more to jobs, because the worker's own last words follow. Never blocks.</summary>
    public void Stop() => isStopped = true;

    private void Watch()
    {
        Send();
        timer.Change(Every, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Sends what was printed since the last call.</summary>
    public void Send()
    {
        // In this order. Otherwise a job could print or end before the text of its program that the timer has read.
        if (!texts.Any(static t => t.HasMore) && !isSending)
            return;
        lock (reading)
        {
            isSending = true;
            JobOutput? output;
            lock (gate)
                output = running.Count == 1 ? running.Values.First().Output : null;
            MoveTo(output);
            isSending = false;
        }
    }

    /// <param name="output">The output of jobs. Null for the output file, where standard error is already.</param>
    private void MoveTo(JobOutput? output)
    {
        foreach (PrintedText text in texts)
        {
            while (text.Read() is { Length: > 0 } more)
            {
                if (output is not null && !isStopped)
                    output.Write(text.IsError, more);
                else if (!text.IsError)
                    WriteToNode(new string(more));
            }
        }
    }
}

/// <summary>The text that this process and the programs of its jobs append to a file.</summary>
internal sealed class PrintedText
{
    /// <summary>
    /// After so many bytes were read, their space on the disk is freed. Windows frees it at the exit.
    /// </summary>
    private const int FreeEvery = 1 << 20;

    private readonly byte[] bytes = new byte[16 * 1024];
    private readonly char[] chars = new char[(16 * 1024) + 1];
    private readonly Decoder decoder = Encoding.UTF8.GetDecoder();
    private readonly SafeFileHandle file;

    /// <summary>Where the node's own text stands, which is not read. Also the lock for it.</summary>
    private readonly Queue<(long Start, long End)> own = new();
    private long position;
    private long freedTo;

    /// <param name="path">The file. What it contains now is not read.</param>
    /// <param name="isError">Whether it is standard error, and not standard output.</param>
    public PrintedText(string path, bool isError)
    {
        IsError = isError;
        FileAccess access = OperatingSystem.IsWindows() ? FileAccess.Read : FileAccess.ReadWrite;
        file = File.OpenHandle(path, access: access, share: FileShare.ReadWrite | FileShare.Delete);
        position = RandomAccess.GetLength(file);
    }

    public bool IsError { get; }

    public bool HasMore => RandomAccess.GetLength(file) != Volatile.Read(ref position);

    /// <summary>Writes text that <see cref="Read"/> leaves out.</summary>
    public void Append(string text)
    {
        byte[] more = Encoding.UTF8.GetBytes(text);
        lock (own)
            own.Enqueue(
                OperatingSystem.IsWindows() ? WindowsStreams.AppendError(file, more) : Posix.AppendTo(file, more)
            );
    }

    /// <summary>Reads the next text. Empty if there is none.</summary>
    public ReadOnlySpan<char> Read()
    {
        while (
            Next() is > 0 and var length
            && RandomAccess.Read(file, bytes.AsSpan(0, length), position) is > 0 and var count
        )
        {
            Volatile.Write(ref position, position + count);
            // The file of standard output has no name, so no other process reads it.
            if (!IsError && OperatingSystem.IsLinux() && position - freedTo > FreeEvery)
            {
                Posix.FreeSpace(file, position);
                freedTo = position;
            }

            int made = decoder.GetChars(bytes.AsSpan(0, count), chars, flush: false);
            // There is none yet if only a part of a character was written.
            if (made > 0)
                return chars.AsSpan(0, made);
        }

        return default;
    }

    /// <summary>Skips the node's own text, and returns how many bytes can be read then.</summary>
    private int Next()
    {
        lock (own)
        {
            long end = RandomAccess.GetLength(file);
            // A program that writes to /dev/stdout opens the file again, and truncates it.
            if (end < position)
            {
                Volatile.Write(ref position, freedTo = 0);
                while (own.TryPeek(out (long Start, long End) lost) && lost.End > end)
                    own.Dequeue();
            }

            while (own.TryPeek(out (long Start, long End) text))
            {
                if (text.Start > position)
                {
                    end = text.Start;
                    break;
                }

                Volatile.Write(ref position, text.End);
                own.Dequeue();
            }

            return (int)Math.Clamp(end - position, 0, bytes.Length);
        }
    }
}
