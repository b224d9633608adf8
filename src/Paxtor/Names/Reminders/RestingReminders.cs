using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;

namespace Paxtor.Names;

/// <summary>
/// Keeps the <see cref="ReminderTurns"/> of names whose process has ended here with a reminder overdue, and starts
/// them again for the next reminder.
/// </summary>
/// <remarks>
/// The key that wakes a name stays at its earliest reminder. While that one fails, <see cref="ReminderWaker"/> does not
/// see when the others are due, and comes only after its pauses. It takes over if this node dies.
/// </remarks>
[OnLoop]
internal sealed class RestingReminders
{
    /// <summary>Longer than any pause, so that a name which is still overdue comes back in time.</summary>
    private static readonly TimeSpan KeptFor = TimeSpan.FromMinutes(1);

    /// <summary>Keeps a process that exits by itself from being started in a tight loop.</summary>
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<LockKey, (ReminderTurns Turns, LoopAutoResetEvent Taken)> resting = [];

    /// <summary>Returns what is known of a name that this node has claimed again; null for nothing.</summary>
    public ReminderTurns? Take(LockKey key)
    {
        if (!resting.Remove(key, out (ReminderTurns Turns, LoopAutoResetEvent Taken) found))
            return null;
        found.Taken.Set();
        return found.Turns;
    }

    /// <summary>Keeps the turns of a name whose process has ended, and starts it again if there is a reason.</summary>
    public void Add(NameHost host, LockKey key, ReminderTurns turns, Wake? wake)
    {
        LoopAutoResetEvent taken = new(host.Loop);
        resting[key] = (turns, taken);
        LoopTasks.Run(host.Loop, KeepAsync(host, key, taken, wake));
    }

    private async ValueTask KeepAsync(NameHost host, LockKey key, LoopAutoResetEvent taken, Wake? wake)
    {
        if (wake is not null && wake.After < KeptFor)
        {
            await taken.WaitAsync(wake.After > ShortestWait ? wake.After : ShortestWait);
            if (IsKept() && host.Find(key) is { IsEnding: true } ending)
                await ending.WaitReleasedAsync();
            if (IsKept() && !host.IsLeaving)
                await StartAsync(host, wake);
        }

        if (IsKept())
            await taken.WaitAsync(KeptFor);
        if (IsKept())
            resting.Remove(key);

        bool IsKept() => resting.GetValueOrDefault(key).Taken == taken;
    }

    private static async ValueTask StartAsync(NameHost host, Wake wake)
    {
        LockKey key = wake.Request.Key;
        try
        {
            // Meanwhile another node may have handled the reminder, or an operator deleted the state or the name.
            TransactionResult read = await wake.Store.CommitAsync(Transaction.Of(Operation.Get(wake.Key)));
            if (
                read.Results[0].First is null
                || host.Find(key) is not null
                || (
                    wake.Request.Restart == NameRestart.Permanent
                    && host.Service.Permanents.Find(key) is not { Spec: not null }
                )
            )
                return;
            await host.StartAsync(
                wake.Request with
                {
                    IsRestart = true,
                    MovesFrom = 0,
                    IsAwaited = false,
                    IsLastResort = false,
                }
            );
        }
        catch (Exception e) when (e is StoreException or PaxtorException or ObjectDisposedException)
        {
            NameLogMessages.LeftToWaker(host.Log, key, e.Message);
        }
    }

    /// <summary>A start for the next reminder.</summary>
    /// <param name="Request">The request that has started the last process.</param>
    /// <param name="After">The time until the reminder is ready.</param>
    /// <param name="Store">The store.</param>
    /// <param name="Key">The key that wakes the name. Nothing is started if it is gone.</param>
    public sealed record Wake(StartNameRequest Request, TimeSpan After, ICoordinationStore Store, StoreKey Key);
}
