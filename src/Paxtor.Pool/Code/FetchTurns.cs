namespace Paxtor.Pool.Code;

/// <summary>
/// Lets one worker of a host fetch an application while the others wait. Each worker has its own instance. The turn is
/// a file lock, which the system releases if its holder is killed.
/// </summary>
/// <remarks>
/// The holder changes the length of the file while bytes arrive. If it stops doing so, because it is paused or its
/// master is, the others compete for the next file, so that again only one of them fetches.
/// </remarks>
/// <param name="directory">The application's directory in the cache.</param>
/// <param name="time">The clock.</param>
internal sealed class FetchTurns(string directory, TimeProvider time)
{
    /// <summary>The time without progress after which a holder is passed over.</summary>
    public static readonly TimeSpan Stall = TimeSpan.FromSeconds(30);

    private int number;
    private long seenLength = -1;
    private long seenAt;

    /// <summary>Takes the turn. Null while another worker has it and makes progress.</summary>
    public Turn? TryTake()
    {
        while (true)
        {
            string path = Path.Combine(directory, $".turn{number}");
            if (new CodeCacheLock(path).TryTake() is { } held)
                return new Turn(held, time);
            long length = new FileInfo(path).Length;
            if (length != seenLength)
                (seenLength, seenAt) = (length, time.GetTimestamp());
            if (time.GetElapsedTime(seenAt) < Stall)
                return null;
            (number, seenLength) = (number + 1, -1);
        }
    }

    /// <summary>The right to fetch. Dispose of it to pass it on.</summary>
    internal sealed class Turn(FileStream held, TimeProvider time) : IDisposable
    {
        private const int Lengths = 256;
        private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
        private long? shownAt;

        /// <summary>Shows the waiting workers that bytes have arrived.</summary>
        public void Advance()
        {
            if (shownAt is { } last && time.GetElapsedTime(last) < Interval)
                return;
            shownAt = time.GetTimestamp();
            held.SetLength((held.Length + 1) % Lengths);
        }

        public void Dispose() => held.Dispose();
    }
}
