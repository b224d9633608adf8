using System.Collections.Concurrent;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Passes each frame for hubs to the queues of all other instances, and matches answers to requests. Until the node has
/// found those instances, it keeps the frames. Thread-safe.
/// </summary>
internal sealed class BackplaneOutbox(DropLog drops)
{
    private const string UnknownInstances = "the other instances";

    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<long, BackplaneRequest> requests = new();

    /// <summary>The frames from before the first <see cref="SetInstances"/>. Under the lock.</summary>
    private List<(byte[] Frame, BackplaneRequest? Request)> early = [];
    private long earlyBytes;
    private long lastRequest;
    private volatile Instances? instances;

    /// <summary>Whether no frame waits here or for an instance.</summary>
    public bool IsEmpty
    {
        get
        {
            lock (gate)
                return early.Count == 0 && (instances?.Queues ?? []).All(static queue => queue.IsEmpty);
        }
    }

    /// <summary>Creates a request, which must be passed to <see cref="End"/> when its caller no longer waits.</summary>
    public BackplaneRequest Begin()
    {
        BackplaneRequest request = new(Interlocked.Increment(ref lastRequest));
        requests[request.Id] = request;
        return request;
    }

    public void End(BackplaneRequest request) => requests.TryRemove(request.Id, out _);

    /// <summary>Sends a frame to all other instances, without waiting.</summary>
    /// <param name="frame">The frame. It must not change afterwards.</param>
    /// <param name="request">The request that the frame contains, or null.</param>
    public void Send(byte[] frame, BackplaneRequest? request = null)
    {
        BackplaneTelemetry.Sent.Add(1);
        if (instances is not null || !TryKeep(frame, request))
            Send(instances ?? new Instances([], AreAll: false), frame, request);
    }

    /// <param name="queues">Those of the other instances.</param>
    /// <param name="areAll">False if there may be more instances, for which each frame then counts as dropped.</param>
    public void SetInstances(OutboundQueue[] queues, bool areAll)
    {
        Instances known = new(queues, areAll);
        lock (gate)
        {
            foreach ((byte[] frame, BackplaneRequest? request) in early)
                Send(known, frame, request);
            early = [];
            // Last, so that no new frame overtakes them.
            instances = known;
        }
    }

    /// <summary>
    /// Drops what waits, since the node has stopped. Later frames are lost if it had other instances.
    /// </summary>
    public void Close()
    {
        Instances? last = instances;
        SetInstances([], areAll: last is { AreAll: true } && last.Queues.All(static queue => queue.HasStopped));
        foreach (OutboundQueue queue in last?.Queues ?? [])
        {
            queue.OnLost();
            queue.GiveUp();
            OnUnreached(queue);
        }
    }

    public void OnAnswer(OutboundQueue instance, in AnswerFrame answer)
    {
        PayloadProto completion = PayloadProto.Read(answer.Completion);
        InstanceAnswer? found = answer.HasConnection
            ? new InstanceAnswer(completion.Protocol, completion.Content.ToArray(), answer.Error)
            : null;
        requests.GetValueOrDefault(answer.Request)?.OnAnswer(instance, found);
    }

    /// <summary>Called when the requests that were passed to a queue so far will not be answered.</summary>
    public void OnUnreached(OutboundQueue instance)
    {
        foreach ((_, BackplaneRequest request) in requests)
            request.OnUnreached(instance);
    }

    private bool TryKeep(byte[] frame, BackplaneRequest? request)
    {
        lock (gate)
        {
            if (instances is not null || earlyBytes + frame.Length > BackplaneLimits.InstanceBytes)
                return false;
            early.Add((frame, request));
            earlyBytes += frame.Length;
            return true;
        }
    }

    private void Send(Instances to, byte[] frame, BackplaneRequest? request)
    {
        if (!to.AreAll)
            drops.Add(UnknownInstances, DropReason.NotJoined);
        request?.Expect(to.Queues, to.AreAll ? null : UnknownInstances);
        foreach (OutboundQueue queue in to.Queues)
        {
            if (!queue.TrySend(frame))
                request?.OnUnreached(queue);
        }
    }

    private sealed record Instances(OutboundQueue[] Queues, bool AreAll);
}
