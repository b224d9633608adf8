using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.PostgreSql;

/// <summary>The requests of one connection, in order. Each ends within the request time-out.</summary>
[OnLoop]
internal sealed class RequestQueue<T> : IDisposable
    where T : Request
{
    private readonly EventLoop loop;
    private readonly TimeSpan timeout;
    private readonly string timeoutMessage;
    private readonly Func<CallFailure?> readOutage;
    private readonly LoopTimer timer;
    private readonly List<T> requests = [];

    /// <summary>The number of requests that have timed out, but keep their place until their call returns.</summary>
    private int timedOutInFlight;
    private bool isArmed;
    private bool disposed;

    public RequestQueue(EventLoop loop, TimeSpan timeout, string timeoutMessage, Func<CallFailure?> readOutage)
    {
        this.loop = loop;
        this.timeout = timeout;
        this.timeoutMessage = timeoutMessage;
        this.readOutage = readOutage;
        timer = loop.CreateTimer(static s => ((RequestQueue<T>)s!).FailOverdue(), this);
    }

    public int Count => requests.Count;

    /// <summary>The number of requests, from the first on, that the server has.</summary>
    public int InFlight { get; set; }

    private static CallFailure Stopped => new("The node has stopped.", FailureKind.Unknown);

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

    /// <summary>Adds a request that continues an answered one, and has its deadline. None may be in flight.</summary>
    public void AddFirst(T request)
    {
        requests.Insert(0, request);
        if (!isArmed)
            timer.Arm(loop.Time.Until(request.Deadline));
        isArmed = true;
    }

    /// <summary>Removes the first requests. The others that were sent did not run, and wait again.</summary>
    public void RemoveAnswered(int count)
    {
        // A request that has timed out is never sent again, since its caller has moved on.
        requests.RemoveRange(0, Math.Max(count, timedOutInFlight));
        InFlight = 0;
        timedOutInFlight = 0;
        if (Count > 0)
            return;
        timer.Cancel();
        isArmed = false;
    }

    public void FailInFlight(CallFailure failure)
    {
        for (int i = 0; i < InFlight; i++)
            Fail(i, failure);
        RemoveAnswered(InFlight);
    }

    /// <summary>Fails the waiting requests if the server has refused the login, since waiting would not help.</summary>
    public void FailIfDenied()
    {
        CallFailure? outage = readOutage();
        if (InFlight > 0 || outage?.Kind != FailureKind.Denied)
            return;
        InFlight = Count;
        FailInFlight(outage);
    }

    public void Dispose()
    {
        disposed = true;
        timer.Dispose();
        for (int i = 0; i < Count; i++)
            Fail(i, Stopped);
        RemoveAnswered(Count);
    }

    private void Fail(int index, CallFailure failure)
    {
        bool mayHaveRun = index < InFlight && requests[index].Writes;
        requests[index].Fail(failure.ToException(mayHaveRun));
    }

    private void FailOverdue()
    {
        long now = loop.Time.GetTimestamp();
        int end = timedOutInFlight;
        while (end < Count && requests[end].Deadline <= now)
        {
            Fail(end, new CallFailure(readOutage()?.Message ?? timeoutMessage, FailureKind.Unknown));
            end++;
        }

        timedOutInFlight = Math.Min(end, InFlight);
        requests.RemoveRange(timedOutInFlight, end - timedOutInFlight);
        isArmed = timedOutInFlight < Count;
        if (isArmed)
            timer.Arm(loop.Time.Until(requests[timedOutInFlight].Deadline));
    }
}
