using System.Diagnostics;
using System.IO.MemoryMappedFiles;
using Paxtor;

namespace Paxtor.Workers;

/// <summary>
/// Threads that write the present time into a file as long as they believe to own a lock. The file outlives the
/// process, so it shows when its last instruction ran.
/// </summary>
internal static unsafe class Stamps
{
    /// <summary>A cache line, so that the threads do not slow each other.</summary>
    private const int Stride = 64;

    /// <summary>Starts the threads, and waits until each has written once.</summary>
    public static void Start(string file, int threads, LockHandle held)
    {
        using CountdownEvent begun = new(threads);
        MemoryMappedFile map = MemoryMappedFile.CreateFromFile(file, FileMode.Create, null, threads * Stride);
        MemoryMappedViewAccessor view = map.CreateViewAccessor();
        byte* first = null;
        view.SafeMemoryMappedViewHandle.AcquirePointer(ref first);
        for (int i = 0; i < threads; i++)
        {
            long* stamp = (long*)(first + (i * Stride));
            new Thread(() =>
            {
                Volatile.Write(ref *stamp, Stopwatch.GetTimestamp());
                begun.Signal();
                while (held.IsHeld)
                    Volatile.Write(ref *stamp, Stopwatch.GetTimestamp());
            })
            {
                IsBackground = true,
            }.Start();
        }

        begun.Wait();
    }
}
