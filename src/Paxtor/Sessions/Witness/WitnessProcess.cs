using System.Collections.Concurrent;
using System.ComponentModel;
using System.Globalization;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Paxtor.Foundation;
using Paxtor.Transport;

namespace Paxtor.Sessions;

/// <summary>
/// A child process that sends the crash notices of a node when this process has ended. It runs <c>witness.sh</c>.
/// Thread-safe.
/// </summary>
internal sealed class WitnessProcess : IDisposable
{
    /// <summary>The variable that contains the marks of all processes that have started a program.</summary>
    public const string MarkVariable = "PAXTOR_STARTED_BY";

    /// <summary>
    /// The text by which a witness recognizes the programs that this process has started. They inherit it in their
    /// environment.
    /// </summary>
    public static readonly string Mark = RandomNumberGenerator.GetHexString(16, lowercase: true);

    private static readonly string Script = ReadScript();

    /// <summary>The commands that start the script, the best one first.</summary>
    private static readonly string[][] Commands =
    [
        // The kernel signals the end of this thread to the witness.
        ["setpriv", "--pdeathsig", "USR1", "sh"],
        // Without this program, the witness notices the end when its standard input closes, which is later.
        ["sh"],
    ];

    /// <summary>The index of the first command that may work here.</summary>
    private static int command;

    private readonly Socket input;

    private WitnessProcess(ChildProcess child)
    {
        input = child.Input;
        // A blocking call would fail while another one waits.
        input.Blocking = false;
        Ended = WaitForEndAsync(child);
    }

    /// <summary>Completes when the witness has ended. Does not fail.</summary>
    public Task Ended { get; }

    /// <summary>
    /// Marks the programs that this process starts from now on. While one of them runs, the witness sends nothing.
    /// </summary>
    public static void MarkPrograms()
    {
        // A program of this process also belongs to the processes that have started this one.
        string[] marks = Environment.GetEnvironmentVariable(MarkVariable)?.Split(',') ?? [];
        if (!marks.Contains(Mark))
            Environment.SetEnvironmentVariable(MarkVariable, string.Join(',', marks.TakeLast(7).Append(Mark)));
    }

    /// <summary>Starts a witness, and waits until it watches this process.</summary>
    /// <param name="connections">One or two connections with prepared notices.</param>
    /// <param name="timeToLive">The time after which the lease has expired anyway.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="PlatformNotSupportedException">There can be no witness on this system.</exception>
    /// <exception cref="Win32Exception">The system has no room for another process or descriptor.</exception>
    /// <exception cref="OutOfMemoryException">The system has no room for another thread.</exception>
    public static async Task<WitnessProcess> StartAsync(
        IReadOnlyList<NoticeConnection> connections,
        TimeSpan timeToLive,
        CancellationToken cancellationToken
    )
    {
        for (int i = Volatile.Read(ref command); OperatingSystem.IsLinux() && i < Commands.Length; i++)
        {
            string[] program =
            [
                .. Commands[i],
                "-c",
                Script,
                "paxtor-witness",
                Environment.ProcessId.ToString(CultureInfo.InvariantCulture),
                Math.Ceiling(timeToLive.TotalSeconds).ToString(CultureInfo.InvariantCulture),
                Mark,
            ];
            ChildProcess child;
            try
            {
                child = await WitnessThread
                    .StartAsync(() => ChildProcess.Start(program, [.. connections.Select(static c => c.Handle)]))
                    .ConfigureAwait(false);
            }
            catch (Win32Exception e) when (!IsShortage(e.NativeErrorCode))
            {
                // There is no such program.
                continue;
            }

            if (await IsReadyAsync(child, connections, cancellationToken).ConfigureAwait(false))
            {
                Volatile.Write(ref command, i);
                return new WitnessProcess(child);
            }
        }

        throw new PlatformNotSupportedException(
            "it requires Linux with a shell (sh), grep, and a /proc that shows its own processes"
        );
    }

    /// <summary>Ends the witness. It sends nothing any more.</summary>
    public void Dispose()
    {
        try
        {
            _ = input.Send("\n"u8);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It has ended already.
        }
    }

    /// <summary>Whether there are too many processes or descriptors, or too little memory.</summary>
    private static bool IsShortage(int error) => error is 11 or 12 or 23 or 24;

    /// <summary>Gives the witness the notices, and waits until it has checked that it can watch this process.</summary>
    private static async Task<bool> IsReadyAsync(
        ChildProcess child,
        IReadOnlyList<NoticeConnection> connections,
        CancellationToken cancellationToken
    )
    {
        bool isReady = false;
        try
        {
            string notices = string.Concat(connections.Select(static c => Escape(c.Notice.Span) + "\n"));
            if (connections.Count == 1)
                notices += "\n";
            await child.Input.SendAsync(Encoding.ASCII.GetBytes(notices), cancellationToken).ConfigureAwait(false);
            byte[] reply = new byte[16];
            isReady = await child.Input.ReceiveAsync(reply, cancellationToken).ConfigureAwait(false) > 0;
        }
        catch (SocketException)
        {
            // It has ended.
        }
        finally
        {
            if (!isReady)
            {
                child.Input.Dispose();
                _ = WitnessThread.EndAsync(child.Kill);
            }
        }

        return isReady;
    }

    private async Task WaitForEndAsync(ChildProcess child)
    {
        try
        {
            while (await input.ReceiveAsync(new byte[1]).ConfigureAwait(false) > 0) { }
        }
        catch (SocketException)
        {
            // That is its end.
        }

        input.Dispose();
        await WitnessThread.EndAsync(child.Reap).ConfigureAwait(false);
    }

    /// <summary>Writes bytes in the form of the shell's <c>printf</c>.</summary>
    private static string Escape(ReadOnlySpan<byte> bytes)
    {
        StringBuilder text = new(bytes.Length * 4);
        foreach (byte each in bytes)
            text.Append('\\').Append(Convert.ToString(each, 8).PadLeft(3, '0'));
        return text.ToString();
    }

    private static string ReadScript()
    {
        using StreamReader reader = new(typeof(WitnessProcess).Assembly.GetManifestResourceStream("witness.sh")!);
        return reader.ReadToEnd();
    }

    /// <summary>
    /// The thread that starts all witnesses of this process. The kernel signals the end of the thread that has started
    /// a process, so it must live as long as any witness.
    /// </summary>
    private static class WitnessThread
    {
        private static readonly SharedThread Thread = new("Paxtor witnesses", RunAll);
        private static readonly ConcurrentQueue<Action> Work = [];
        private static int children;

        public static Task<ChildProcess> StartAsync(Func<ChildProcess> start) => RunAsync(added: 1, start);

        public static Task EndAsync(Action end) => RunAsync(added: -1, () =>
            {
                end();
                return true;
            });

        private static Task<T> RunAsync<T>(int added, Func<T> function)
        {
            TaskCompletionSource<T> done = new(TaskCreationOptions.RunContinuationsAsynchronously);
            // If the system has no room for the thread, nothing must stay queued.
            Thread.Wake();
            Work.Enqueue(() =>
            {
                try
                {
                    done.SetResult(function());
                    children += added;
                }
#pragma warning disable CA1031 // The caller gets it.
                catch (Exception e)
#pragma warning restore CA1031
                {
                    done.SetException(e);
                }
            });
            Thread.Wake();
            return done.Task;
        }

        private static int RunAll()
        {
            while (Work.TryDequeue(out Action? next))
                next();
            return children > 0 ? int.MaxValue : Timeout.Infinite;
        }
    }
}
