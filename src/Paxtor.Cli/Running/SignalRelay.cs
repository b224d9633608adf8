using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>Catches the signals that would end this program, so that they can be relayed to its command.</summary>
internal sealed class SignalRelay : IDisposable
{
    private const int LastLinuxSignal = 64;

    private readonly List<PosixSignalRegistration> registrations = [];
    private readonly CancellationTokenRegistration onStop;
    private readonly GroupSignals group = new();
    private volatile bool hasChild;
    private volatile bool relayed;

    /// <param name="relay">
    /// Called on any thread with the signal's number, and with whether the whole process group has got it.
    /// </param>
    /// <param name="stop">Cancelled by a signal that may have come before this object existed.</param>
    public SignalRelay(Action<int, bool> relay, CancellationToken stop)
    {
        Catch(PosixSignal.SIGTERM, Libc.SIGTERM);
        Catch(PosixSignal.SIGHUP, Libc.SIGHUP);
        Catch(PosixSignal.SIGINT, Libc.SIGINT);
        Catch(PosixSignal.SIGQUIT, Libc.SIGQUIT);
        if (OperatingSystem.IsLinux())
        {
            // ABRT, USR1, USR2, ALRM, STKFLT, XCPU, XFSZ, VTALRM, PROF, IO, PWR, SYS. Those of faults are .NET's.
            foreach (int number in (ReadOnlySpan<int>)[6, 10, 12, 14, 16, 24, 25, 26, 27, 29, 30, 31])
                Catch((PosixSignal)number, number);
            // The garbage collector uses the first real-time signal.
            for (int number = Libc.FirstRealTimeSignal() + 1; number <= LastLinuxSignal; number++)
                Catch((PosixSignal)number, number);
        }

        // A signal that this object has seen is not sent twice: it has the latest handlers, and those run first.
        onStop = stop.UnsafeRegister(
            _ =>
            {
                if (!relayed)
                    relay(Libc.SIGTERM, false);
            },
            null
        );

        void Catch(PosixSignal signal, int number) =>
            registrations.Add(PosixSignalRegistration.Create(signal, context =>
                {
                    context.Cancel = true;
                    if (number is Libc.SIGINT or Libc.SIGTERM)
                        relayed = true;
                    bool? isForGroup = hasChild ? group.Take(ProgramStart.SetOf(number)) : false;
                    relay(number, isForGroup ?? (number is Libc.SIGINT or Libc.SIGQUIT && IsInForeground()));
                }));
    }

    /// <summary>Relays the signals that a child has not got itself, and holds them back until it has started.</summary>
    public static SignalRelay To(Task<int> child, CancellationToken stop) =>
        new(
            (signal, isForGroup) =>
            {
                bool isShared = isForGroup && (child.IsCompleted || signal != Libc.SIGTERM);
                _ = child.ContinueWith(id => Send(id.Result, signal, isShared), TaskScheduler.Default);
            },
            stop
        );

    /// <summary>Call it just before the child starts. Until then, every signal is for this process alone.</summary>
    public void Starting()
    {
        _ = group.Take(~0UL);
        hasChild = true;
    }

    /// <summary>Call it when the child has started, which may have missed a SIGTERM for the group.</summary>
    public void Started() => _ = group.Take(ProgramStart.SetOf(Libc.SIGTERM));

    public void Dispose()
    {
        onStop.Dispose();
        registrations.ForEach(static r => r.Dispose());
        group.Dispose();
    }

    private static void Send(int child, int signal, bool isForGroup)
    {
        if (!OperatingSystem.IsWindows() && (!isForGroup || Libc.GroupOf(child) != Libc.OwnGroup()))
            PosixSignals.Send(child, signal);
    }

    /// <summary>Whether standard input or error is a terminal whose keys signal this process.</summary>
    private static bool IsInForeground() =>
        OperatingSystem.IsLinux()
            ? Math.Max(Libc.ForegroundGroup(0), Libc.ForegroundGroup(2)) == Libc.OwnGroup()
            : !(Console.IsInputRedirected && Console.IsErrorRedirected);
}
