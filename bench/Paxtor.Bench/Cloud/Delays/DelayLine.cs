using System.Diagnostics;

namespace Paxtor.Bench.Cloud;

/// <summary>Holds back what arrives on a descriptor for a fixed time, on a thread of its own.</summary>
internal static class DelayLine
{
    private const int Readable = 1;
    private const int FirstInFirstOut = 1;

    /// <param name="file">The descriptor.</param>
    /// <param name="delay">The time, below a second.</param>
    /// <param name="take">Takes what has arrived. Returns null if it was withdrawn.</param>
    /// <param name="pass">Passes it on.</param>
    public static void Start(int file, TimeSpan delay, Func<byte[]?> take, Action<byte[]> pass) =>
        new Thread(() => Run(file, delay, take, pass)) { IsBackground = true }.Start();

    private static void Run(int file, TimeSpan delay, Func<byte[]?> take, Action<byte[]> pass)
    {
        // A network or a disk does not wait for a free core.
        if (Kernel.SetScheduler(0, FirstInFirstOut, 1) < 0)
            Console.Error.WriteLine("Real-time scheduling is not allowed here, so the delays grow with the load.");
        Queue<(long Since, byte[] Item)> held = [];
        int[] poll = [file, Readable];
        while (true)
        {
            TimeSpan left = held.TryPeek(out var next)
                ? delay - Stopwatch.GetElapsedTime(next.Since)
                : TimeSpan.FromMilliseconds(999);
            if (left <= TimeSpan.Zero)
                pass(held.Dequeue().Item);
            else if (Kernel.Poll(poll, 1, [0, (long)left.TotalNanoseconds], 0) <= 0)
                continue;
            else if (((poll[1] >> 16) & Readable) == 0)
                return;
            else if (take() is { } item)
                held.Enqueue((Stopwatch.GetTimestamp(), item));
        }
    }
}
