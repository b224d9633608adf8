using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>The requests of one connection, in order. Each ends within the request time-out. On the loop.</summary>
/// <typeparam name="T">The kind of request.</typeparam>
internal sealed class RequestQueue<T> : IDisposable
    where T : Request
{
    private readonly EventLoop loop;
    private readonly Lane lane;
    private readonly TimeSpan timeout;
    private readonly LoopTimer timer;
    private readonly List<T> requests = [];

    /// <summary>The requests before this index have timed out, and the server still has them.</summary>
    private int expired;
    private bool isArmed;
    private bool disposed;

    public RequestQueue(EventLoop loop, Lane lane, TimeSpan timeout)
    {
        this.loop = loop;
        this.lane = lane;
        this.timeout = timeout;
        timer = loop.CreateTimer(static s => ((RequestQueue<T>)s!).Expire(), this);
    }

    public int Count => requests.Count;

    /// <summary>The number of requests, from the first on, that the server has.</summary>
    public int Sent { get; set; }

    private static Failure Stopped => new("The node has stopped.", FailureKind.Unknown);

    public T this[int index] => requests[index];

    public void Add(T request)
    {
        if (disposed)
        {
            request.Fail(Stopped.ToException(mayHaveRun: false));
            return;
        }

        request.Deadline = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(timeout);
        requests.Add(request);
        if (!isArmed)
            timer.Arm(timeout);
        isArmed = true;
    }

    /// <summary>Removes the first requests. The others that were sent did not run, and wait again.</summary>
    public void Answered(int count)
    {
        requests.RemoveRange(0, Math.Max(count, expired));
        Sent = expired = 0;
    }

    public void FailSent(Failure failure)
    {
        for (int i = 0; i < Sent; i++)
            requests[i].Fail(failure.ToException(requests[i].Writes));
        Answered(Sent);
    }

    /// <summary>Fails the waiting requests if the server has refused the login, since waiting would not help.</summary>
    public void FailIfDenied()
    {
        if (Sent > 0 || lane.Outage is not { Kind: FailureKind.Denied } denial)
            return;
        Sent = Count;
        FailSent(denial);
    }

    public void Dispose()
    {
        disposed = true;
        timer.Dispose();
        for (int i = 0; i < Count; i++)
            requests[i].Fail(Stopped.ToException(i < Sent && requests[i].Writes));
        Answered(Count);
    }

    private void Expire()
    {
        long now = loop.Time.GetTimestamp();
        int end = expired;
        for (; end < Count && requests[end].Deadline <= now; end++)
        {
            Failure failure = new(lane.Outage?.Message ?? lane.Silence, FailureKind.Unknown);
            requests[end].Fail(failure.ToException(end < Sent && requests[end].Writes));
        }

        expired = Math.Min(end, Sent);
        requests.RemoveRange(expired, end - expired);
        isArmed = expired < Count;
        if (isArmed)
            timer.Arm(loop.Time.Until(requests[expired].Deadline));
    }
}
