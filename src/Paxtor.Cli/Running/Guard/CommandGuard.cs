using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using Paxtor.Cli.Printing;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Unix;
using Paxtor.Locks;
using Paxtor.Sessions;

namespace Paxtor.Cli.Running;

/// <summary>
/// Runs a command below a <see cref="GuardProcess"/>, and keeps that informed of the lock's deadline. If the guard is
/// killed, this process inherits the command's tree and kills it. Linux only.
/// </summary>
internal sealed class CommandGuard : IDisposable
{
    private static readonly TimeProvider Time = BootTimeProvider.Instance;

    /// <summary>
    /// The interval at which renewals are passed on. Until then, the guard keeps an earlier deadline.
    /// </summary>
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan KillAgain = TimeSpan.FromMilliseconds(5);

    /// <summary>How long this program waits for the tree after its node has ended.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly ProcessTree tree = new();
    private readonly GuardChannel? channel;
    private readonly Win32Exception? failure;

    /// <summary>The guard's process id, or 0 once it must not be signalled any more.</summary>
    private int guard;
    private long lostAt = long.MaxValue;
    private (long Terminate, long Kill) sent;
    private bool isSupervising;

    /// <summary>Starts the guard, which waits for the command.</summary>
    public CommandGuard()
    {
        // The guard inherits the mark, so the witness waits for it, and thereby for processes that have cleared theirs.
        WitnessProcess.MarkPrograms();
        try
        {
            (int near, int far) = ProgramStart.SocketPair();
            channel = new GuardChannel(near);
            using GuardChannel other = new(far);
            guard = GuardStart(far).Run();
        }
        catch (Win32Exception e)
        {
            failure = e;
        }
    }

    /// <summary>Runs the command, and completes when its whole tree is gone.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="environment">More variables for it.</param>
    /// <param name="held">The lock, with <see cref="OnLost.FailFast"/>.</param>
    /// <param name="grace">The longest time from the loss of the lock to SIGKILL.</param>
    /// <param name="nodeEnded">
    /// Completes when the node has ended and frees nothing any more. Only then may a process outlast this call.
    /// </param>
    /// <param name="stop">Cancelled when this program must stop, also before the command can get signals.</param>
    /// <returns>The exit code to end with, or <see cref="ChildCommand.Lost"/>.</returns>
    /// <exception cref="OperationCanceledException">
    /// This program had to stop before the command was started.
    /// </exception>
    public async Task<int> RunAsync(
        IReadOnlyList<string> command,
        IReadOnlyDictionary<string, string> environment,
        LockHold held,
        TimeSpan grace,
        Task nodeEnded,
        CancellationToken stop
    )
    {
        stop.ThrowIfCancellationRequested();
        if (failure is not null)
            return NoGuard(command[0], failure.Message);
        if (!PosixSignals.AdoptOrphans() || !ProcessTree.IsVisible)
            Say(
                "this system lacks subreaper support or its own /proc: "
                    + "processes that the command starts may outlive the lock"
            );
        tree.ExcludePresent(except: guard);
        using SignalRelay relay = new(Relay, stop);
        relay.Starting();
        using ITimer updates = Time.CreateTimer(_ => Update(held, grace), null, UpdateInterval, UpdateInterval);
        using CancellationTokenRegistration onLost = held.Lost.UnsafeRegister(_ => Update(held, grace), null);
        lock (gate)
        {
            Update(held, grace);
            channel!.SendCommand(command, new UserProgram(command) { Variables = environment }.AllVariables());
            isSupervising = true;
        }

        Task<int> gone = Task.Factory.StartNew(
            () => Supervise(command[0]),
            CancellationToken.None,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default
        );
        if (await Task.WhenAny(gone, nodeEnded).ConfigureAwait(false) == nodeEnded)
            await Task.WhenAny(gone, Task.Delay(Patience, Time, CancellationToken.None)).ConfigureAwait(false);
        if (gone.IsCompleted)
            return await gone.ConfigureAwait(false);
        Say("the lock was lost, but a process that the command started is still running and cannot be killed");
        return ChildCommand.Lost;
    }

    /// <summary>Ends the guard, unless it still has a process to kill.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            if (isSupervising)
                return;
            EndGuard();
            channel?.Dispose();
        }
    }

    private static ProgramStart GuardStart(int socket)
    {
        // Otherwise a guard that is killed leaves files in the temporary folder.
        const string Diagnostics = "DOTNET_EnableDiagnostics=";
        string[] words = Self.Words;
        return new ProgramStart(
            words[0],
            [GuardProcess.Name, .. words[1..], GuardProcess.Name, socket.ToString(CultureInfo.InvariantCulture)],
            [
                .. UserProgram.Inherited.Where(static v => !v.StartsWith(Diagnostics, StringComparison.Ordinal)),
                Diagnostics + "0",
            ]
        )
        {
            // The socket keeps its number, since any other may be a descriptor that the command must inherit.
            Descriptors = [(socket, socket)],
            BlockedSignals = GuardProcess.Blocked,
            // While it is ignored, the kernel discards exit codes.
            DefaultSignals = ProgramStart.SetOf(Libc.SIGCHLD),
        };
    }

    private static int NoGuard(string program, string reason) =>
        ChildCommand.CannotRun(
            program,
            0,
            $"its guard, a second process of {Environment.ProcessPath}, is missing: {reason}"
        );

    private static void Say(string message) => Console.Error.WriteLine($"paxtor: {message}");

    private void Relay(int signal, bool isForGroup)
    {
        lock (gate)
        {
            if (guard != 0)
                channel!.Send(GuardMessageKind.Signal, signal, isForGroup ? 1 : 0);
        }
    }

    /// <summary>Sends the deadlines if they have changed, and resumes the guard in case it was stopped.</summary>
    private void Update(LockHold held, TimeSpan grace)
    {
        lock (gate)
        {
            if (guard == 0)
                return;
            if (held.Lost.IsCancellationRequested)
                lostAt = Math.Min(lostAt, Time.GetTimestamp());
            long terminate = Math.Min(lostAt, held.Session.Deadline);
            // When the session is lost, the node waits only a little longer than EndsBeginUntil for the handle.
            long kill = Math.Min(terminate + Time.ToTimestamp(grace), held.Session.EndsBeginUntil);
            PosixSignals.Send(guard, Libc.SIGCONT);
            if (sent != (terminate, kill))
                channel!.Send(GuardMessageKind.Deadlines, terminate, kill);
            sent = (terminate, kill);
        }
    }

    /// <summary>Blocks until the tree is gone, and returns the exit code.</summary>
    private int Supervise(string program)
    {
        bool isStarted = false;
        // As the first process of a container, this one also gets orphans that are not the command's.
        int own = guard;
        using (PosixSignalRegistration.Create((PosixSignal)Libc.SIGCHLD, _ => PosixSignals.ReapOrphans(own)))
        {
            while (channel!.TryReceive(out GuardMessage message))
            {
                switch (message.Kind)
                {
                    case GuardMessageKind.Started:
                        isStarted = true;
                        break;
                    case GuardMessageKind.Leftovers:
                        Say(
                            $"'{program}' has exited; terminating the processes that it left running "
                                + $"({message.First}). Start a daemon through a service manager."
                        );
                        break;
                    case GuardMessageKind.Unkillable:
                        Say(
                            $"a process that '{program}' started cannot be killed, possibly because it belongs to "
                                + "another user; waiting for it to exit"
                        );
                        break;
                    case GuardMessageKind.CannotRun:
                        int error = (int)message.First;
                        return Finish(ChildCommand.CannotRun(program, error, Marshal.GetPInvokeErrorMessage(error)));
                    case GuardMessageKind.Gone:
                        return Finish((int)message.First);
                }
            }
        }

        KillOrphanedTree();
        if (!isStarted)
            return Finish(NoGuard(program, "it has exited or was killed"));
        Say($"the guard of '{program}' ({GuardProcess.Name}) was killed; the command was killed too");
        return Finish(ExitCodes.SignalBase + Libc.SIGKILL);
    }

    private void KillOrphanedTree()
    {
        // When the guard is reaped, its children are those of this process.
        lock (gate)
            EndGuard();
        using ManualResetEventSlim never = new();
        while (tree.Kill())
        {
            _ = never.Wait(KillAgain);
            PosixSignals.ReapOrphans(0);
        }
    }

    private int Finish(int code)
    {
        lock (gate)
            isSupervising = false;
        return code;
    }

    private void EndGuard()
    {
        if (guard == 0)
            return;
        PosixSignals.Send(guard, Libc.SIGKILL);
        _ = PosixSignals.Reap(guard, waits: true, out _);
        guard = 0;
    }
}
