using Paxtor.Cli.Running;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Pools;

/// <summary>Terminates a command with its process group, after a timeout or on cancellation.</summary>
internal sealed class GroupStopper : IDisposable
{
    private const int PauseMs = 10;

    /// <summary>How long a command may clean up after SIGTERM, before SIGKILL.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    private readonly object gate = new();
    private readonly int group;
    private readonly ITimer? limit;
    private readonly CancellationTokenRegistration cancelled;
    private ITimer? killer;
    private bool isOver;

    public GroupStopper(int group, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        this.group = group;
        limit = timeout is { } time ? After(time, () => Stop(isTimeUp: true)) : null;
        cancelled = cancellationToken.UnsafeRegister(static s => ((GroupStopper)s!).Stop(isTimeUp: false), this);
    }

    /// <summary>Whether it was stopped because of the timeout.</summary>
    public bool TimedOut { get; private set; }

    /// <summary>Whether it was stopped at all.</summary>
    public bool WasStopped => killer is not null;

    /// <summary>If the command was stopped, waits until the rest of its group has exited or was killed.</summary>
    public void Dispose()
    {
        cancelled.Dispose();
        limit?.Dispose();
        lock (gate)
        {
            while (killer is not null && !isOver && PosixSignals.Exists(-group))
                Monitor.Wait(gate, PauseMs);
            isOver = true;
            killer?.Dispose();
        }
    }

    private static ITimer After(TimeSpan time, Action act) =>
        TimeProvider.System.CreateTimer(_ => act(), null, time, Timeout.InfiniteTimeSpan);

    private void Stop(bool isTimeUp)
    {
        lock (gate)
        {
            if (isOver || killer is not null)
                return;
            TimedOut = isTimeUp;
            killer = After(Grace, Kill);
            PosixSignals.Send(-group, Libc.SIGTERM);
        }
    }

    private void Kill()
    {
        lock (gate)
        {
            if (!isOver)
                PosixSignals.Send(-group, Libc.SIGKILL);
            isOver = true;
        }
    }
}
