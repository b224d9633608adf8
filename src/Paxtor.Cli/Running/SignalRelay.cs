using System.Runtime.InteropServices;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>Catches the signals that would end this program, so that they can be relayed to its command.</summary>
internal sealed partial class SignalRelay : IDisposable
{
    private const int LastLinuxSignal = 64;

    private readonly List<PosixSignalRegistration> registrations = [];
    private readonly CancellationTokenRegistration onStop;
    private volatile bool relayed;

    /// <param name="relay">
    /// Called on any thread with the signal's number, and with whether it seems to come from the terminal. A terminal
    /// sends Ctrl-C to the whole process group, so a command that runs has got it too.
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
            for (int number = FirstRealTimeSignal() + 1; number <= LastLinuxSignal; number++)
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
                    relay(number, number is Libc.SIGINT or Libc.SIGQUIT && IsInForeground());
                }));
    }

    /// <summary>Relays signals to a child in this process group, and holds them back until it has started.</summary>
    public static SignalRelay To(Task<int> child, CancellationToken stop) =>
        new(
            (signal, isFromTerminal) =>
            {
                if (!isFromTerminal || !child.IsCompleted)
                    _ = child.ContinueWith(id => PosixSignals.Send(id.Result, signal), TaskScheduler.Default);
            },
            stop
        );

    public void Dispose()
    {
        onStop.Dispose();
        registrations.ForEach(static r => r.Dispose());
    }

    /// <summary>Whether standard input is a terminal whose keys signal this process.</summary>
    private static bool IsInForeground() =>
        OperatingSystem.IsLinux() ? ForegroundGroup(0) == Libc.OwnGroup() : !Console.IsInputRedirected;

    [LibraryImport("libc", EntryPoint = "__libc_current_sigrtmin")]
    private static partial int FirstRealTimeSignal();

    [LibraryImport("libc", EntryPoint = "tcgetpgrp")]
    private static partial int ForegroundGroup(int terminal);
}
