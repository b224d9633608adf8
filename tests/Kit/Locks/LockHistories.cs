using System.Collections.Concurrent;
using Paxtor.Testing.Linearizability;

namespace Paxtor.Tests.Locks;

/// <summary>Makes random requests for some locks, and records what their callers see.</summary>
internal sealed class LockHistories
{
    private static readonly LockMode[] Modes =
    [
        LockMode.Exclusive,
        LockMode.Shared,
        LockMode.Shared,
        LockMode.Upgradeable,
        LockMode.Semaphore(2),
    ];

    private readonly ConcurrentQueue<(LockKey Key, RecordedOperation<LockInput, bool> Operation)> operations = [];
    private long moment;

    /// <summary>Makes some requests, one after the other.</summary>
    public async Task RunAsync(ILocks locks, LockKey[] keys, int seed, int count)
    {
        Random random = new(seed);
        for (int i = 0; i < count; i++)
        {
            LockOptions options = new()
            {
                Mode = Modes[random.Next(Modes.Length)],
                Block = random.Next(4) != 0,
                Timeout = random.Next(5) == 0 ? TimeSpan.FromMilliseconds(random.Next(20)) : null,
            };
            LockKey[] mine =
                options.Mode != LockMode.Upgradeable && random.Next(5) == 0 ? keys : random.GetItems(keys, 1);
            using CancellationTokenSource cancel = new();
            if (random.Next(8) == 0)
                cancel.CancelAfter(random.Next(10));
            long asked = Next();
            try
            {
                LockResult result = await (
                    mine.Length == 1
                        ? locks.LockAsync(mine[0], options, cancel.Token)
                        : locks.LockAllAsync(mine, options, cancel.Token)
                );
                if (result.IsAcquired)
                    await OwnAsync(mine, options.Mode, result.Handle, asked, random);
            }
            catch (Exception e) when (e is TimeoutException or OperationCanceledException)
            {
                // The request had no effect.
            }
        }
    }

    /// <summary>Checks that each lock behaved as one.</summary>
    public void Check()
    {
        foreach (
            IGrouping<LockKey, RecordedOperation<LockInput, bool>> history in operations.GroupBy(
                static o => o.Key,
                static o => o.Operation
            )
        )
        {
            LinearizabilityVerdict verdict = LinearizabilityChecker.Check(new LockModel(), [.. history]);
            Assert.True(
                verdict == LinearizabilityVerdict.Linearizable,
                $"The history of {history.Key} is {verdict}:\n{string.Join('\n', history.OrderBy(static o => o.Invoked))}"
            );
        }
    }

    private async Task OwnAsync(LockKey[] keys, LockMode mode, LockHandle held, long asked, Random random)
    {
        Record(keys, LockAction.Acquire, held, asked, Next(), mode);
        for (int i = random.Next(4); i > 0; i--)
            await Task.Yield();
        if (mode == LockMode.Upgradeable && random.Next(3) > 0)
        {
            asked = Next();
            if (await held.TryUpgradeAsync(TimeSpan.FromMilliseconds(random.Next(20))))
                Record(keys, LockAction.Upgrade, held, asked, Next(), mode);
        }

        // A release that the store has not confirmed in time goes on later.
        Record(keys, LockAction.Release, held, Next(), long.MaxValue, mode);
        await held.DisposeAsync();
    }

    private void Record(LockKey[] keys, LockAction action, LockHandle held, long from, long to, LockMode mode)
    {
        foreach (LockKey key in keys)
            operations.Enqueue((key, new(0, from, to, new LockInput(action, held.Token, mode), true)));
    }

    private long Next() => Interlocked.Increment(ref moment);
}
