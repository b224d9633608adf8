using System.ComponentModel;
using System.Globalization;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// The process between <c>paxtor lock</c> (the wrapper) and its command. It is the subreaper of the command's tree, and
/// kills the tree when the wrapper exits or the deadline passes that the wrapper has sent last. So it needs nothing of
/// a wrapper that is dead or stopped. It exits only when it has no child, which proves that the tree is gone.
/// </summary>
/// <remarks>
/// It has one thread of its own and writes no output, which could block. It uses neither <c>Console</c> nor
/// <c>Process</c>: they make .NET handle signals and reap children. Times are nanoseconds of CLOCK_BOOTTIME.
/// <para>A scan of <c>/proc</c> could not prove that the tree is gone, and a shell cannot become a subreaper. That is
/// why the guard is a second instance of this .NET program.</para>
/// </remarks>
internal sealed class GuardProcess(GuardChannel channel)
{
    /// <summary>
    /// Its first argument, and its name in the process list. Without "paxtor" in it, <c>pkill -9 paxtor</c> does not
    /// kill the guard together with the wrapper.
    /// </summary>
    public const string Name = "lock-guard";

    private const long Second = 1_000_000_000;
    private const long Never = long.MaxValue;

    /// <summary>
    /// The time in which processes that outlive the command may exit by themselves, such as the one behind
    /// <c>exec &gt; &gt;(gzip &gt; log)</c>.
    /// </summary>
    private const long LeftoverPause = Second;

    /// <summary>The time from SIGTERM to SIGKILL for such processes, while the lock is held.</summary>
    private const long LeftoverGrace = 5 * Second;

    private const int SetName = 15;
    private const int SetDescriptorFlags = 2;
    private const int CloseOnExec = 1;

    /// <summary>All signals but those of faults, of the C library and of the garbage collector.</summary>
    public static readonly ulong Blocked = ~ProgramStart.SetOf(4, 5, 6, 7, 8, 11, 32, 33, 34, 35);

    private readonly GuardAlarm alarm = new();
    private readonly ProcessTree tree = new();
    private readonly List<int> earlySignals = [];
    private readonly int wrappersGroup = Libc.OwnGroup();
    private string[] arguments = [];
    private string[] environment = [];
    private ulong missed;
    private int command;
    private int? exitCode;
    private long lostAt = Never;
    private long killAt = Never;
    private long exitedAt = Never;
    private bool isLost;
    private bool isTerminated;
    private bool isUnkillable;
    private bool isWrapperGone;

    private static long Now => BootTimeProvider.Instance.GetTimestamp();

    /// <summary>Runs the guard. <see cref="CommandGuard"/> starts it with signals blocked.</summary>
    /// <param name="descriptor">The number of its socket.</param>
    public static int Run(string descriptor)
    {
        if (
            !OperatingSystem.IsLinux()
            || !int.TryParse(descriptor, CultureInfo.InvariantCulture, out int socket)
            || Libc.ControlFile(socket, SetDescriptorFlags, CloseOnExec) != 0
        )
            return ExitCodes.Usage;
        _ = Libc.ControlProcess(SetName, Name, 0, 0, 0);
        // The wrapper warns if the system has no subreapers.
        _ = PosixSignals.AdoptOrphans();
        using GuardChannel channel = new(socket);
        GuardProcess guard = new(channel);
        if (guard.TryStart())
            guard.Supervise();
        return ExitCodes.Ok;
    }

    /// <summary>Waits for the command, and starts it if the lock is still held.</summary>
    private bool TryStart()
    {
        for (Receive(); arguments.Length == 0 && !isWrapperGone; Receive())
            alarm.Wait(channel.Descriptor);
        alarm.Set(lostAt);
        if (Now >= lostAt || isWrapperGone)
        {
            channel.Send(GuardMessageKind.Gone, ChildCommand.Lost);
            return false;
        }

        try
        {
            command = StartInWrappersGroup();
        }
        catch (Win32Exception e)
        {
            channel.Send(GuardMessageKind.CannotRun, e.NativeErrorCode);
            return false;
        }

        channel.Send(GuardMessageKind.Started);
        foreach (int signal in earlySignals)
            PosixSignals.Send(command, signal);
        missed &= ~ProgramStart.SetOf([.. earlySignals]);
        return true;
    }

    /// <summary>
    /// Starts the command in the wrapper's process group, where it can use the terminal. The guard leaves that group,
    /// so that neither Ctrl-Z nor SIGKILL for the group reaches it.
    /// </summary>
    /// <remarks>
    /// The guard leaves by starting a session. In another group of the same session, even for a moment, it would keep
    /// an orphaned group (cron, <c>ssh -t</c>) from being one: the exit of a quick command would then make the kernel
    /// send SIGHUP to that group, if any of its processes is stopped.
    /// </remarks>
    private int StartInWrappersGroup()
    {
        int id = new UserProgram(arguments) { Starting = NoteMissed }.Start(environment);
        _ = Libc.NewSession();
        // The command has got these too, except in the instant of its creation. SIGTERM had better arrive twice.
        _ = PosixSignals.TakePending(Blocked & ~ProgramStart.SetOf(Libc.SIGTERM));
        return id;
    }

    private void Supervise()
    {
        while (true)
        {
            Receive();
            isLost |= Now >= lostAt;
            if (!Reap())
                break;
            alarm.Set(Enforce());
            alarm.Wait(isWrapperGone ? -1 : channel.Descriptor);
        }

        channel.Send(GuardMessageKind.Gone, exitCode ?? ExitCodes.Failed);
    }

    /// <summary>Handles all messages that have arrived.</summary>
    private void Receive()
    {
        while (!isWrapperGone && PosixSignals.IsReadable(channel.Descriptor))
        {
            if (channel.TryReceive(out GuardMessage message) && Handle(message))
                continue;
            // As if the session expired now. The witness sends no crash notice while this process lives.
            isWrapperGone = true;
            long early = Math.Max(0, lostAt - Now);
            (lostAt, killAt) = (lostAt - early, killAt - early);
        }
    }

    /// <returns>False if the wrapper has exited in the middle of the message.</returns>
    private bool Handle(GuardMessage message)
    {
        switch (message.Kind)
        {
            case GuardMessageKind.Start:
                return channel.TryReceiveCommand(message, out arguments, out environment);
            case GuardMessageKind.Deadlines when isLost:
                killAt = Math.Min(killAt, message.Second);
                break;
            case GuardMessageKind.Deadlines:
                (lostAt, killAt) = (message.First, message.Second);
                break;
            case GuardMessageKind.Signal when command == 0:
                earlySignals.Add((int)message.First);
                break;
            case GuardMessageKind.Signal when TakeMissed((int)message.First) || message.Second == 0:
                if (exitCode is null)
                    PosixSignals.Send(command, (int)message.First);
                else
                    _ = tree.Signal((int)message.First);
                break;
        }

        return true;
    }

    /// <summary>
    /// Whether the command may lack a signal for the group: it has left the group, as <c>timeout</c> does, or the guard
    /// has the signal too, which then preceded the command or went to single processes, as with <c>pkill -P</c>.
    /// </summary>
    private bool TakeMissed(int signal)
    {
        NoteMissed();
        ulong bit = missed & ProgramStart.SetOf(signal);
        missed &= ~bit;
        return bit != 0 || (exitCode is null && Libc.GroupOf(command) != wrappersGroup);
    }

    private void NoteMissed() => missed |= PosixSignals.TakePending(Blocked);

    /// <summary>Reaps the children that have exited, and returns whether any is left.</summary>
    private bool Reap()
    {
        int id;
        while ((id = PosixSignals.Reap(-1, waits: false, out int code)) > 0)
        {
            if (id == command && exitCode is null)
                (exitCode, exitedAt) = (isLost ? ChildCommand.Lost : code, Now);
        }

        return id == 0;
    }

    /// <summary>Sends the signals that are due, and returns the time at which to look again.</summary>
    private long Enforce()
    {
        long terminate = exitCode is null ? lostAt : Math.Min(lostAt, exitedAt + LeftoverPause);
        long kill = exitCode is null ? killAt : Math.Min(killAt, exitedAt + LeftoverPause + LeftoverGrace);
        long now = Now;
        if (now >= kill)
        {
            if (exitCode is null)
                PosixSignals.Send(command, Libc.SIGKILL);
            _ = tree.Kill();
            if (!isUnkillable && now - kill > LeftoverGrace)
            {
                isUnkillable = true;
                channel.Send(GuardMessageKind.Unkillable);
            }

            return now + (isUnkillable ? Second : Second / 200);
        }

        if (!isTerminated && now >= terminate)
        {
            isTerminated = true;
            int count = tree.Signal(Libc.SIGTERM);
            if (count == 0 && exitCode is null)
                PosixSignals.Send(command, Libc.SIGTERM);
            if (count > 0 && !isLost)
                channel.Send(GuardMessageKind.Leftovers, count);
        }

        return isTerminated ? kill : terminate;
    }
}
