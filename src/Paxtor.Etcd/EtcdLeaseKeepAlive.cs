using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd;

/// <summary>Renews leases, and confirms each renewal by a linearizable read.</summary>
/// <remarks>
/// <para>etcd's leader renews leases in its memory. A deposed leader that does not know it yet may confirm a renewal
/// that its successor never hears of. The lease would then end earlier than promised. So a linearizable read follows
/// each renewal. Both responses carry the Raft term of the last entry that the member had applied; that of the
/// keep-alive was read before the renewal. If they are equal, the leader of that term still led after the renewal, and
/// therefore during it. If they differ, the lease is renewed again.</para>
/// <para>A new leader of an older etcd may report that a lease does not exist, because it has not applied the grant
/// yet. So that report counts only when it comes twice, with a linearizable read between.</para>
/// </remarks>
[OnLoop]
internal sealed class EtcdLeaseKeepAlive
{
    private readonly EventLoop loop;
    private readonly EndpointSet endpoints;
    private readonly EtcdCallDispatcher calls;
    private readonly KeepAliveStream stream;
    private readonly byte[] probeFrame;
    private readonly LoopTimer timer;

    /// <summary>The number of keep-alives without a response.</summary>
    private int asking;

    /// <summary>The timestamp by which the first of them needs its response.</summary>
    private long replyDeadline;

    /// <summary>The member that got the last keep-alive.</summary>
    private EtcdEndpoint? lastAsked;

    public EtcdLeaseKeepAlive(
        EventLoop loop,
        EndpointSet endpoints,
        ContinuityGuard guard,
        EtcdCallDispatcher calls,
        LeaseCodec codec,
        byte[] probeFrame
    )
    {
        this.loop = loop;
        this.endpoints = endpoints;
        this.calls = calls;
        this.probeFrame = probeFrame;
        stream = new KeepAliveStream(loop, endpoints, guard, codec);
        timer = loop.CreateTimer(static s => ((EtcdLeaseKeepAlive)s!).OnTimer(), this);
    }

    /// <summary>Renews a lease.</summary>
    /// <exception cref="LeaseNotFoundException">There is no such lease.</exception>
    /// <exception cref="NoQuorumException">The renewal failed or could not be confirmed.</exception>
    public async ValueTask<TimeSpan> KeepAliveAsync(LeaseId lease)
    {
        long deadline = calls.Deadline;
        bool missing = false;
        while (true)
        {
            // The read waits until a member serves. It fails when none does in time.
            if (endpoints.Ready is null)
                await ReadTermAsync(deadline);
            if (await AskAsync(lease, deadline) is not { } answer)
            {
                await ReadTermAsync(deadline);
                continue;
            }

            ulong term = await ReadTermAsync(deadline);
            if (term != answer.Header.Term)
                continue;
            if (answer.TimeToLiveSeconds > 0)
                return TimeSpan.FromSeconds(answer.TimeToLiveSeconds);
            if (missing)
                throw new LeaseNotFoundException(lease);
            missing = true;
        }
    }

    /// <summary>Sends pending keep-alives again if another member serves than before.</summary>
    public void OnReady()
    {
        if (asking > 0 && endpoints.Ready != lastAsked)
            stream.Reset();
    }

    /// <summary>Ends the stream and all pending renewals.</summary>
    public void Close()
    {
        timer.Dispose();
        stream.Reset();
    }

    private async ValueTask<LeaseAnswer?> AskAsync(LeaseId lease, long deadline)
    {
        lastAsked = endpoints.Ready;
        if (asking++ == 0 || deadline < replyDeadline)
        {
            replyDeadline = deadline;
            timer.Arm(loop.Time.Until(deadline));
        }

        try
        {
            return await stream.AskAsync(lease);
        }
        finally
        {
            if (--asking == 0)
                timer.Cancel();
        }
    }

    private void OnTimer()
    {
        // Responses come in the order of the requests. If the first is late, all others are.
        if (lastAsked is { } silent)
            endpoints.Suspect(silent, "it did not respond to a keep-alive in time");
        stream.Reset();
    }

    private async ValueTask<ulong> ReadTermAsync(long deadline)
    {
        CallAnswer answer = await calls.CallAsync(GrpcMethod.Range, probeFrame, writes: false, deadline);
        if (answer.Verdict != CallVerdict.Done)
            throw new NoQuorumException($"etcd did not confirm the renewal of a lease: {answer.Message}.");
        return ResponseHeader.Of(answer.Body).Term;
    }
}

/// <summary>The stream that renews all leases of this store. Responses come in the order of the requests.</summary>
[OnLoop]
internal sealed class KeepAliveStream(EventLoop loop, EndpointSet endpoints, ContinuityGuard guard, LeaseCodec codec)
    : IGrpcStreamHandler
{
    private const int MaxAnswerBytes = 1 << 16;

    private readonly Queue<(LeaseId Lease, LoopCompletion<LeaseAnswer?> Completion)> asked = [];
    private GrpcStream? stream;
    private EtcdEndpoint? endpoint;

    /// <summary>Requests a renewal.</summary>
    /// <returns>The response; null if the stream broke before it came, or no member serves.</returns>
    public ValueTask<LeaseAnswer?> AskAsync(LeaseId lease)
    {
        LoopCompletion<LeaseAnswer?> completion = new(loop);
        if (endpoints.Ready is not { } ready)
        {
            completion.TrySetResult(null);
            return completion.Task;
        }

        if (stream is null || endpoint != ready)
            Open(ready);
        asked.Enqueue((lease, completion));
        stream!.Send(codec.WriteId(lease));
        return completion.Task;
    }

    /// <summary>Closes the stream. Pending keep-alives end with null.</summary>
    public void Reset()
    {
        stream?.Close();
        stream = null;
        while (asked.TryDequeue(out (LeaseId Lease, LoopCompletion<LeaseAnswer?> Completion) one))
            one.Completion.TrySetResult(null);
    }

    public void OnMessage(GrpcStream from, byte[] message)
    {
        LeaseAnswer answer;
        try
        {
            answer = LeaseCodec.Read(message);
        }
        catch (WireFormatException e)
        {
            Broken(e.Message);
            return;
        }

        if (
            !asked.TryPeek(out (LeaseId Lease, LoopCompletion<LeaseAnswer?> Completion) first)
            || first.Lease != answer.Lease
        )
        {
            Broken("it responded to a keep-alive that was not sent");
            return;
        }

        if (guard.Admit(endpoint!.Address, answer.Header))
            asked.Dequeue().Completion.TrySetResult(answer);
        else
            Broken("it belongs to another cluster");
    }

    public void OnEnded(GrpcStream from, GrpcReply reason)
    {
        if (EtcdErrors.Of(reason) == CallVerdict.NotAuthenticated)
            endpoints.ForgetToken(from.Token);

        // Newer versions renew a lease only for a user who may write its keys.
        while (reason.IsDenied && asked.TryDequeue(out (LeaseId Lease, LoopCompletion<LeaseAnswer?> Completion) one))
            one.Completion.TrySetException(endpoints.Denials.OfRequest());
        Broken(reason.Message);
    }

    private void Open(EtcdEndpoint ready)
    {
        Reset();
        endpoint = ready;
        stream = new GrpcStream(loop, ready.Channel, GrpcMethod.LeaseKeepAlive, endpoints.Token, MaxAnswerBytes, this);
    }

    private void Broken(string why)
    {
        EtcdEndpoint? lost = endpoint;
        Reset();
        if (lost is not null)
            endpoints.Suspect(lost, why);
    }
}
