using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Etcd;

/// <summary>
/// Sends calls to the member that serves, and holds them while none does. A call is sent again if it was not carried
/// out or only reads. Each call completes by its deadline.
/// </summary>
[OnLoop]
internal sealed class EtcdCallDispatcher
{
    /// <summary>The limit of calls that are not completed.</summary>
    public const int MaxCalls = 65_536;

    /// <summary>Allowed on top of the limit of a response, for its header and etcd's framing.</summary>
    private const int AnswerOverheadBytes = 256;

    /// <summary>The pause after a member refused a call because it is overloaded.</summary>
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(50);

    private const string MayHaveHappened = "The request may have been executed, or may be executed later.";

    private readonly EventLoop loop;
    private readonly EndpointSet endpoints;
    private readonly ContinuityGuard guard;
    private readonly StoreLimits limits;
    private readonly long timeout;

    /// <summary>All calls that are not completed, ordered by deadline.</summary>
    private readonly LinkedList<EtcdCall> open = [];

    /// <summary>The calls that wait to be sent.</summary>
    private readonly Queue<EtcdCall> waiting = [];

    private readonly LoopTimer sweepTimer;
    private readonly LoopTimer busyTimer;
    private bool sweeps;
    private bool closed;

    public EtcdCallDispatcher(EventLoop loop, EndpointSet endpoints, ContinuityGuard guard, EtcdSettings settings)
    {
        this.loop = loop;
        this.endpoints = endpoints;
        this.guard = guard;
        limits = settings.Limits;
        timeout = loop.Time.ToTimestamp(settings.RequestTimeout);
        sweepTimer = loop.CreateTimer(static s => ((EtcdCallDispatcher)s!).OnSweep(), this);
        busyTimer = loop.CreateTimer(static s => ((EtcdCallDispatcher)s!).Pump(), this);
    }

    /// <summary>Told of the calls that a full etcd rejects.</summary>
    public required QuotaAlarm Quota { get; init; }

    /// <summary>The deadline of a call that is made now: a timestamp of the loop's clock.</summary>
    public long Deadline => loop.Time.GetTimestamp() + timeout;

    /// <summary>Makes a call.</summary>
    /// <returns>The response, or a refusal that is final.</returns>
    /// <exception cref="NoQuorumException">Nothing happened, or the call only reads.</exception>
    /// <exception cref="PermissionDeniedException">Nothing happened.</exception>
    /// <exception cref="OutcomeUnknownException">The change may have happened, or may still happen.</exception>
    public ValueTask<CallAnswer> CallAsync(string method, byte[] frame, bool writes, long deadline)
    {
        loop.AssertCurrent();
        EtcdCall call = new(this, loop, method, frame, writes, deadline);
        if (closed)
            call.Completion.TrySetException(new NoQuorumException("The store is closed."));
        else if (endpoints.Denials.Total is not null)
            call.Completion.TrySetException(endpoints.Denials.OfRequest());
        else if (open.Count >= MaxCalls)
            call.Completion.TrySetException(
                new NoQuorumException(
                    $"The limit of {MaxCalls} pending requests to etcd has been reached. This request was not sent; "
                        + "try again later."
                )
            );
        else
            Begin(call);
        return call.Completion.Task;
    }

    /// <summary>Sends the waiting calls if a member serves, or ends them if etcd denies all calls.</summary>
    public void Pump()
    {
        while (endpoints.Denials.Total is not null && waiting.TryDequeue(out EtcdCall? denied))
        {
            if (!denied.Completion.IsCompleted)
                Fail(denied, endpoints.Denials.OfRequest());
        }

        while (waiting.Count > 0 && endpoints.Ready is { } endpoint)
        {
            EtcdCall call = waiting.Dequeue();
            if (!call.Completion.IsCompleted)
                Send(call, endpoint);
        }
    }

    /// <summary>Completes a call whose attempt has ended, or sends it again.</summary>
    public void OnReply(EtcdCall call)
    {
        if (call.Completion.IsCompleted)
            return;

        // A member reports the time to live of a lease with its own revision, which may lag.
        if (call.Method != GrpcMethod.LeaseTimeToLive)
            call.Reply = endpoints.Check(call.Endpoint, call.Frame, call.Expected, call.Reply);
        CallVerdict verdict = EtcdErrors.Of(call.Reply);
        switch (verdict)
        {
            case CallVerdict.Refused when call.Reply.Message == "etcdserver: too many requests":
                waiting.Enqueue(call);
                busyTimer.Arm(BusyPause);
                break;
            case CallVerdict.Refused:
                Again(call);
                break;
            case CallVerdict.NotAuthenticated:
                endpoints.ForgetToken(call.Token);
                waiting.Enqueue(call);
                Pump();
                break;
            case CallVerdict.Invalid when call.Reply.Code == GrpcCode.PermissionDenied:
                Fail(call, endpoints.Denials.OfRequest());
                break;
            case CallVerdict.Unknown when QuotaAlarm.IsIn(call.Reply):
                Fail(call, Quota.Rejected(call.Writes));
                break;
            case CallVerdict.Unknown when call.Writes:
                endpoints.Suspect(call.Endpoint, call.Reply.Message);
                Fail(
                    call,
                    new OutcomeUnknownException($"{call.Endpoint.Address}: {call.Reply.Message}. {MayHaveHappened}")
                );
                break;
            case CallVerdict.Unknown:
                Again(call);
                break;
            default:
                if (verdict == CallVerdict.Done)
                    endpoints.Prove(call.Endpoint, call.SentAt);
                open.Remove(call.Node);
                call.Completion.TrySetResult(new CallAnswer(verdict, call.Reply.Body, call.Reply.Message));
                break;
        }
    }

    /// <summary>
    /// Ends all calls with an exception: <see cref="OutcomeUnknownException"/> for changes that were sent,
    /// <see cref="NoQuorumException"/> for the others.
    /// </summary>
    public void Close()
    {
        closed = true;
        sweepTimer.Dispose();
        busyTimer.Dispose();
        while (open.First is { } first)
            Abandon(first.Value, "the store was closed");
        waiting.Clear();
    }

    private void Begin(EtcdCall call)
    {
        LinkedListNode<EtcdCall>? before = open.Last;
        while (before is not null && before.Value.Deadline > call.Deadline)
            before = before.Previous;
        if (before is null)
            open.AddFirst(call.Node);
        else
            open.AddAfter(before, call.Node);
        if (endpoints.Ready is { } endpoint)
            Send(call, endpoint);
        else
            waiting.Enqueue(call);
        if (!sweeps || open.First == call.Node)
            ArmSweep();
    }

    private void Send(EtcdCall call, EtcdEndpoint endpoint) =>
        call.Send(
            endpoint,
            endpoints.Token,
            guard.Expected,
            loop.Time.GetTimestamp(),
            limits.MaxResponseBytes + AnswerOverheadBytes,
            loop
        );

    private void Again(EtcdCall call)
    {
        endpoints.Suspect(call.Endpoint, call.Reply.Message);
        waiting.Enqueue(call);
        Pump();
    }

    private void OnSweep()
    {
        sweeps = false;
        long now = loop.Time.GetTimestamp();
        while (open.First is { } first && first.Value.Deadline <= now)
        {
            EtcdCall call = first.Value;
            if (call.IsOut)
                endpoints.Suspect(call.Endpoint, "it did not respond in time");
            Abandon(call, endpoints.Problem is { Length: > 0 } problem ? problem : "none responded in time");
        }

        ArmSweep();
    }

    private void Abandon(EtcdCall call, string why)
    {
        bool isOut = call.IsOut;
        if (isOut && call.Writes)
            Fail(
                call,
                new OutcomeUnknownException($"{call.Endpoint.Address} did not respond in time. {MayHaveHappened}")
            );
        else
            Fail(
                call,
                new NoQuorumException(
                    guard.IsBlocked ? guard.Problem : $"No etcd member with a quorum is responding: {why}."
                )
            );
        if (isOut)
            call.Cancel();
    }

    private void Fail(EtcdCall call, StoreException error)
    {
        open.Remove(call.Node);
        call.Completion.TrySetException(error);
    }

    private void ArmSweep()
    {
        if (closed || open.First is not { } first)
            return;
        sweeps = true;
        sweepTimer.Arm(loop.Time.Until(first.Value.Deadline));
    }
}

/// <summary>One call, from its start to its completion. Posts itself to the loop when an attempt has ended.</summary>
internal sealed class EtcdCall : LoopItem
{
    private readonly EtcdCallDispatcher dispatcher;

    /// <summary>The attempt under way; null when there is none.</summary>
    private Http2Call? attempt;

    public EtcdCall(
        EtcdCallDispatcher dispatcher,
        EventLoop loop,
        string method,
        byte[] frame,
        bool writes,
        long deadline
    )
    {
        this.dispatcher = dispatcher;
        Method = method;
        Frame = frame;
        Writes = writes;
        Deadline = deadline;
        Completion = new LoopCompletion<CallAnswer>(loop);
        Node = new LinkedListNode<EtcdCall>(this);
    }

    public string Method { get; }

    public byte[] Frame { get; }

    /// <summary>Whether the call may change something. Then it is never sent again once it may have arrived.</summary>
    public bool Writes { get; }

    public long Deadline { get; }

    public LoopCompletion<CallAnswer> Completion { get; }

    /// <summary>The call's place in the dispatcher's list.</summary>
    public LinkedListNode<EtcdCall> Node { get; }

    /// <summary>The member that the last attempt went to.</summary>
    public EtcdEndpoint Endpoint { get; private set; } = null!;

    /// <summary>The timestamp of the last attempt.</summary>
    public long SentAt { get; private set; }

    /// <summary>What was known of etcd when the last attempt was sent.</summary>
    public Expectation Expected { get; private set; }

    /// <summary>The user's token that the last attempt carried.</summary>
    public string? Token { get; private set; }

    /// <summary>Whether an attempt is under way.</summary>
    public bool IsOut => attempt is not null;

    /// <summary>The end of the last attempt.</summary>
    public GrpcReply Reply { get; set; }

    /// <summary>Starts an attempt. On the loop.</summary>
    public void Send(EtcdEndpoint endpoint, string? token, Expectation expected, long now, int maxBytes, EventLoop loop)
    {
        Endpoint = endpoint;
        Token = token;
        Expected = expected;
        SentAt = now;
        attempt = endpoint.Channel.Call(Method, Frame, token, maxBytes, reply =>
        {
            Reply = reply;
            loop.PostInline(this);
        });
    }

    /// <summary>Abandons the attempt under way.</summary>
    public void Cancel() => attempt?.Cancel();

    /// <summary>Hands the ended attempt to the dispatcher. On the loop.</summary>
    public override void Run()
    {
        attempt = null;
        dispatcher.OnReply(this);
    }
}

/// <summary>The response to a call, or a final refusal.</summary>
internal readonly record struct CallAnswer(CallVerdict Verdict, byte[] Body, string Message);
