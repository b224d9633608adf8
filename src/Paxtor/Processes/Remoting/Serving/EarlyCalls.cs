using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Lets another node send its call to a process that is only reserved, so that the call travels while the process's
/// name is claimed.
/// </summary>
/// <remarks>
/// <para>The call does not come with the request for the start, because a node that has died unnoticed would get it
/// too. Its caller could then neither repeat it elsewhere, nor say that it was not handled.</para>
/// <para>For the same reason, a call waits here only briefly. If the start takes longer, as without a quorum, the call
/// is refused, and its caller waits for the start instead.</para>
/// </remarks>
[OnLoop]
internal sealed class EarlyCalls : IDisposable
{
    /// <summary>The time that must be left of an early call's timeout, so that a refusal arrives before it.</summary>
    public static readonly TimeSpan LeastTimeout = TimeSpan.FromSeconds(1);

    /// <summary>A call is refused at the second tick after its invitation.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly LoopTimer timer;

    // By the number of the process: the calls that were invited since the last tick, and in the period before.
    private Dictionary<long, EarlyCall> young = [];
    private Dictionary<long, EarlyCall> old = [];
    private bool disposed;

    public EarlyCalls(EventLoop loop) => timer = loop.CreateTimer(static s => ((EarlyCalls)s!).OnTick(), this);

    /// <summary>Makes the place for the call that was just invited to a reserved process.</summary>
    public EarlyCall Expect(ProcessCell cell)
    {
        if (young.Count == 0 && old.Count == 0 && !disposed)
            timer.Arm(Tick);
        EarlyCall call = new(cell);
        young.Add(cell.Number, call);
        return call;
    }

    /// <summary>Keeps a call until its process has started. False if the start has ended, or takes too long.</summary>
    public bool TryHold(long number, IServedMessage call) =>
        (young.GetValueOrDefault(number) ?? old.GetValueOrDefault(number))?.TryHold(call) == true;

    /// <summary>Refuses all calls, because this node stops.</summary>
    public void Dispose()
    {
        disposed = true;
        Refuse(old);
        Refuse(young);
        timer.Dispose();
    }

    private void OnTick()
    {
        Refuse(old);
        (young, old) = (old, young);
        if (old.Count > 0)
            timer.Arm(Tick);
    }

    private static void Refuse(Dictionary<long, EarlyCall> calls)
    {
        foreach (EarlyCall call in calls.Values)
            call.Refuse();
        calls.Clear();
    }
}

/// <summary>
/// The place where a call waits for the start of its process. It is either delivered or refused, by whichever thread
/// takes it first. Thread-safe.
/// </summary>
internal sealed class EarlyCall(ProcessCell cell)
{
    private static readonly object Closed = new();

    /// <summary>Null, the call, or <see cref="Closed"/>.</summary>
    private object? held;

    /// <returns>False if it is too late.</returns>
    public bool TryHold(IServedMessage call) => Interlocked.CompareExchange(ref held, call, null) is null;

    /// <summary>Puts the call into the mailbox, behind the messages that the start has sent.</summary>
    public void Deliver()
    {
        if (Take() is { } call && cell.Post(call.Message) is not PostResult.Accepted and var result)
            call.Refuse(result, cell.Pid.ToString());
    }

    /// <summary>Tells the caller that its call is not handled.</summary>
    public void Refuse() => Take()?.Refuse(PostResult.NotFound, cell.Pid.ToString());

    private IServedMessage? Take() => Interlocked.Exchange(ref held, Closed) as IServedMessage;
}
