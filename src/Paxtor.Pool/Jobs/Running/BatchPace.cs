namespace Paxtor.Pool.Jobs;

/// <summary>
/// Notices when the jobs that maps have sent ahead wait too long, because jobs have become slower. See
/// <see cref="MapSlots"/>.
/// </summary>
/// <param name="time">The clock.</param>
internal sealed class BatchPace(TimeProvider time)
{
    /// <summary>The time over which the pace of the jobs is measured.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMilliseconds(250);

    /// <summary>The most work that may wait, in windows. It is twice what a map means to send ahead.</summary>
    private const int WindowsAhead = 4;

    private long finishedSince = time.GetTimestamp();
    private int finished;

    /// <summary>Counts a job that has finished. Thread-safe.</summary>
    public void Finished() => Interlocked.Increment(ref finished);

    /// <summary>
    /// Whether the batched jobs would wait too long at the pace of the last window. Call it from one thread, several
    /// times in each <see cref="Window"/>.
    /// </summary>
    /// <param name="waiting">The number of batched jobs that wait here.</param>
    public bool IsTooSlow(int waiting)
    {
        if (waiting > 0 && time.GetElapsedTime(finishedSince) < Window)
            return false;
        finishedSince = time.GetTimestamp();
        return waiting > WindowsAhead * Interlocked.Exchange(ref finished, 0);
    }
}
