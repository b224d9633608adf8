using System.ComponentModel;
using Paxtor.Foundation.Unix;

namespace Paxtor.Cli.Running;

/// <summary>
/// Tells a signal for the process group, such as Ctrl+C, from one for this process alone, which the kernel does not. An
/// idle <c>cat</c> in the group blocks all signals, so <c>/proc</c> lists those that it has got. Thread-safe.
/// </summary>
internal sealed class GroupSignals : IDisposable
{
    /// <summary>A signal is forgotten after two of these: one for <c>cat</c> alone must not hide a later one.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly Lock gate = new();
    private readonly ITimer timer;
    private (int Id, int Input)? cat = Start();
    private ulong recent;
    private ulong older;

    public GroupSignals() => timer = TimeProvider.System.CreateTimer(_ => Age(), null, Interval, Interval);

    /// <summary>Whether the group has just got any of these signals. Forgets them. Null without <c>cat</c>.</summary>
    public bool? Take(ulong set)
    {
        lock (gate)
        {
            ulong seen = older | (recent |= Collect());
            (recent, older) = (recent & ~set, older & ~set);
            return cat is null ? null : (seen & set) != 0;
        }
    }

    public void Dispose()
    {
        timer.Dispose();
        lock (gate)
            Replace(null);
    }

    private static (int, int)? Start()
    {
        if (!ProcessTree.IsVisible)
            return null;
        (int near, int far) = ProgramStart.SocketPair();
        try
        {
            return (
                new ProgramStart("cat", ["cat"], []) { Descriptors = [(far, 0)], BlockedSignals = ~0UL }.Run(),
                near
            );
        }
        catch (Win32Exception)
        {
            _ = Libc.Close(near);
            return null; // as in a distroless image
        }
        finally
        {
            _ = Libc.Close(far);
        }
    }

    private void Age()
    {
        lock (gate)
            (older, recent) = (recent, Collect());
    }

    /// <summary>Returns the new signals. They stay pending, so only another <c>cat</c> can show the next.</summary>
    private ulong Collect()
    {
        ulong? pending = Pending();
        if (pending != 0)
            pending |= Replace((pending & ProgramStart.SetOf(Libc.SIGKILL)) == 0 ? Start() : null);
        return pending ?? 0;
    }

    /// <returns>The signals of the last one, including those that arrived while the next one started.</returns>
    private ulong Replace((int, int)? next)
    {
        ulong pending = Pending() ?? 0;
        if (cat is var (id, input))
        {
            // If it was reaped with the orphans, its id may be another process's.
            if (PosixSignals.Reap(id, waits: false, out _) == 0 && Libc.Kill(id, Libc.SIGKILL) == 0)
                _ = PosixSignals.Reap(id, waits: true, out _);
            _ = Libc.Close(input);
        }

        cat = next;
        return pending;
    }

    private ulong? Pending() => cat is var (id, _) ? ProcessStat.PendingSignals(id) : null;
}
