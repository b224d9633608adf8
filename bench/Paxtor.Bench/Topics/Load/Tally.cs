using System.Collections.Concurrent;

namespace Paxtor.Bench.Topics;

/// <summary>Checks that one subscriber receives the messages 1, 2, 3 and so on.</summary>
internal sealed class Tally
{
    private static readonly ConcurrentQueue<Tally> All = new();
    private static string? failure;
    private volatile int last;

    public Tally() => All.Enqueue(this);

    /// <summary>Returns how many subscribers of this process have received all messages up to a number.</summary>
    /// <exception cref="InvalidOperationException">A subscriber has failed.</exception>
    public static int CountAt(int number) =>
        Volatile.Read(ref failure) is { } reason
            ? throw new InvalidOperationException(reason)
            : All.Count(tally => tally.last >= number);

    /// <summary>Does not throw, since the measured systems catch the exceptions of subscribers.</summary>
    public static void Fail(string reason) => Interlocked.CompareExchange(ref failure, reason, null);

    public void Add(int number)
    {
        if (number == last + 1)
            last = number;
        else
            Fail($"A subscriber received message {number} after {last}.");
    }
}
