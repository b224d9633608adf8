using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Sessions;

/// <summary>
/// A child process with a socket as its standard input, and with other sockets that it inherits. .NET's
/// <see cref="System.Diagnostics.Process"/> cannot give it sockets. Linux only.
/// </summary>
internal sealed class ChildProcess
{
    private readonly int id;

    private ChildProcess(int id, Socket input)
    {
        this.id = id;
        Input = input;
    }

    /// <summary>The other end of its standard input. The process can also write to it.</summary>
    public Socket Input { get; }

    /// <summary>
    /// Starts a program in a new session. Its output is discarded. Its environment has only the path.
    /// </summary>
    /// <param name="program">The program and its arguments. The program is searched in the path.</param>
    /// <param name="sockets">The sockets that it inherits, as descriptors from 3 on.</param>
    /// <exception cref="Win32Exception">The program cannot be started.</exception>
    public static ChildProcess Start(IReadOnlyList<string> program, IReadOnlyList<SafeHandle> sockets)
    {
        (int near, int far) = ProgramStart.SocketPair();
        Socket input = new(new SafeSocketHandle(near, ownsHandle: true));
        try
        {
            ProgramStart start = new(
                program[0],
                program,
                [$"PATH={Environment.GetEnvironmentVariable("PATH")}", "LC_ALL=C"]
            )
            {
                Descriptors =
                [
                    (far, 0),
                    (ProgramStart.Null, 1),
                    (ProgramStart.Null, 2),
                    .. sockets.Select(static (socket, i) => ((int)socket.DangerousGetHandle(), 3 + i)),
                ],
                // A shell that ignores the end of its children does not learn their exit codes.
                DefaultSignals = ProgramStart.SetOf(Libc.SIGUSR1, Libc.SIGCHLD),
                LeadsSession = true,
            };
            return new ChildProcess(start.Run(), input);
        }
        catch
        {
            input.Dispose();
            throw;
        }
        finally
        {
            _ = Libc.Close(far);
        }
    }

    /// <summary>Waits until the process has ended, and frees its place in the system's list. Call it once.</summary>
    public void Reap() => _ = Libc.WaitForChild(id, out _, 0);

    /// <summary>Kills the process instead of waiting for its end. Call this or <see cref="Reap"/>.</summary>
    public void Kill()
    {
        _ = Libc.Kill(id, Libc.SIGKILL);
        Reap();
    }
}
