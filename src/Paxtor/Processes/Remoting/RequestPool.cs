namespace Paxtor.Processes;

/// <summary>
/// Keeps unused call objects of one result type, each with its slot in the request table. Thread-safe.
/// </summary>
/// <remarks>
/// There is a stripe for each processor, so that threads rarely compete. The simulator, whose runs must repeat, uses no
/// pool, because the order of its objects depends on earlier runs.
/// </remarks>
/// <typeparam name="T">The type of the result.</typeparam>
internal sealed class RequestPool<T>
{
    private const int StripeSize = 256;

    private readonly Remoting remoting;
    private readonly Stripe[] stripes;

    public RequestPool(Remoting remoting)
    {
        this.remoting = remoting;
        int count = remoting.Sweeper.Scheduler.IsDeterministic ? 0 : Environment.ProcessorCount;
        stripes = [.. Enumerable.Range(0, count).Select(static _ => new Stripe())];
    }

    public RemoteCall<T> Rent()
    {
        // Also checks the stripes of other processors. A call often ends on another processor, so one stripe fills
        // while another empties.
        for (int i = 0, here = Thread.GetCurrentProcessorId(); i < stripes.Length; i++)
        {
            Stripe stripe = stripes[(here + i) % stripes.Length];
            lock (stripe.Gate)
            {
                if (stripe.Count > 0)
                    return stripe.Calls[--stripe.Count]!;
            }
        }

        return new RemoteCall<T>(remoting, this);
    }

    /// <returns>False when the pool is full.</returns>
    public bool TryReturn(RemoteCall<T> call)
    {
        if (stripes.Length == 0)
            return false;
        Stripe stripe = stripes[Thread.GetCurrentProcessorId() % stripes.Length];
        lock (stripe.Gate)
        {
            if (stripe.Count == StripeSize)
                return false;
            stripe.Calls[stripe.Count++] = call;
            return true;
        }
    }

    private sealed class Stripe
    {
        public readonly Lock Gate = new();
        public readonly RemoteCall<T>?[] Calls = new RemoteCall<T>?[StripeSize];
        public int Count;
    }
}
