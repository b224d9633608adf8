namespace Paxtor.Pool.Code;

/// <summary>
/// Chooses the sizes of the items of one stream, so that the stream fills a link but queues little in front of it.
/// </summary>
/// <remarks>
/// In an ssh tunnel, the replies to a worker's lifeline wait behind all that is in flight, and the worker exits if they
/// are late. A stream has a fixed number of items in flight. So the next item is requested when the item one window
/// earlier has arrived, and the time between the two is the round trip plus the queue. Each item is sized from that
/// earlier one.
/// </remarks>
internal sealed class PieceSizes(TimeProvider time)
{
    private const int Least = 256;

    /// <summary>A window of these fills 100 Mbit/s at a round trip of 150 ms.</summary>
    private const int Most = 128 * 1024;

    private const double MostGrowth = 4;

    // Items may queue for twice the fastest round trip, within these bounds. A stream needs one round trip, because it
    // gets half a window at once. Longer queues overflow routers, and TCP then stalls for seconds.
    private const double LeastQueueSeconds = 0.2;
    private const double MostQueueSeconds = 0.6;

    /// <summary>
    /// A stream that begins late takes the queue of the others for its round trip, and would add to it.
    /// </summary>
    private const double MostSeconds = 2;

    private readonly (int Size, long SentAt)[] window = new (int, long)[Processes.StreamProducer.Window];
    private double fastest = double.MaxValue;
    private int next;

    /// <summary>Returns the size of the next item. Call it when the stream asks for that item.</summary>
    public int Next()
    {
        (int size, long sentAt) = window[next];
        if (size > 0)
        {
            double took = time.GetElapsedTime(sentAt).TotalSeconds;
            fastest = Math.Min(fastest, took);
            double allowed = fastest + Math.Clamp(2 * fastest, LeastQueueSeconds, MostQueueSeconds);
            size = (int)(size * Math.Min(Math.Min(allowed, MostSeconds) / took, MostGrowth));
        }

        size = Math.Clamp(size, Least, Most);
        window[next] = (size, time.GetTimestamp());
        next = (next + 1) % window.Length;
        return size;
    }
}
