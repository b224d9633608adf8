using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Wire;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>Connects this node to every other instance of its backplane.</summary>
/// <remarks>
/// The member list only finds instances. One that is connected stays an instance even without a session, so neither an
/// outage of the store nor the expiry of all sessions afterwards interrupts the messages.
/// </remarks>
/// <param name="name">The name of the backplane.</param>
/// <param name="remoting">The node's links.</param>
/// <param name="outbox">Is told the instances, and their answers.</param>
/// <param name="inbox">Gets their frames for hubs.</param>
/// <param name="drops">Counts what does not reach them.</param>
/// <param name="joined">Completed when all instances send their messages here, or have had their time.</param>
/// <param name="log">The log.</param>
[OnLoop]
internal sealed class InstanceMesh(
    string name,
    Remoting remoting,
    BackplaneOutbox outbox,
    BackplaneInbox inbox,
    DropLog drops,
    TaskCompletionSource joined,
    ILogger log
) : IBackplaneHandler
{
    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    private readonly OrderedDictionary<NodeLink, OtherInstance> instances = [];
    private readonly List<LoopAutoResetEvent> waiters = [];
    private volatile string? problem;

    /// <summary>The time since the start, in ticks.</summary>
    private TimeSpan age;

    /// <summary>
    /// Whether the member list has shown this node's own session, and so all earlier ones. A later instance connects to
    /// this one before it serves clients.
    /// </summary>
    private bool knowsAll;

    /// <summary>Why messages do not reach an instance, or null. Thread-safe.</summary>
    public string? Problem => problem;

    private EventLoop Loop => remoting.Loop;

    private bool IsPatienceOver => age > Loop.Timeouts.BackplaneConnection;

    public void OnConnected(NodeLink link) =>
        link.SendOnConnection(FrameWriter.Write(new JoinFrame(name), static (w, join) => join.Write(w)), link.Epoch);

    public void OnLost(NodeLink link, bool hasStopped)
    {
        if (!instances.TryGetValue(link, out OtherInstance? instance) || instance.Inbound is null)
            return;
        instance.OnLost(hasStopped);
        // Later, since the link is still closing the old connection.
        Loop.Post(static mesh => mesh.Refresh(), this);
    }

    public void OnUnreachable(NodeLink link, string reason)
    {
        instances.GetValueOrDefault(link)?.OnUnreachable(reason);
        OnChanged();
    }

    public void OnFrame(NodeLink link, ReadOnlySpan<byte> frame)
    {
        if (frame.IsEmpty)
            throw new WireFormatException("a frame of the SignalR backplane is empty");
        BackplaneFrameKind kind = (BackplaneFrameKind)frame[0];
        if (kind == BackplaneFrameKind.Join)
        {
            OnJoin(link, JoinFrame.Read(frame[1..]));
            return;
        }

        if (instances.GetValueOrDefault(link) is not { Inbound: { } inbound } instance)
            throw new WireFormatException("a frame of the SignalR backplane arrived before the sender had joined it");
        switch (kind)
        {
            case BackplaneFrameKind.Ack:
                instance.OnAck(AckFrame.Read(frame[1..]));
                OnChanged();
                break;
            case BackplaneFrameKind.Answer:
                outbox.OnAnswer(instance.Outbound, AnswerFrame.Read(frame[1..]));
                break;
            case BackplaneFrameKind.AckRequest or >= BackplaneFrameKind.Send:
                inbox.Add(inbound, frame);
                break;
            default:
                // A kind of a newer version that needs no confirmation.
                break;
        }
    }

    /// <summary>Adds and removes instances after a change of the members or the connections.</summary>
    public void Refresh()
    {
        if (remoting.IsClosed)
            return;
        foreach (Member member in remoting.Members.All.Where(IsOfBackplane))
        {
            if (member.Name == remoting.Runtime.Node)
            {
                knowsAll |= member.Incarnation == remoting.Runtime.Incarnation;
                continue;
            }

            OtherInstance instance = FindOrAdd(remoting.LinkTo(member.Name), member.Incarnation);
            instance.Outbound.Recipient = $"{member.Name} at {member.Endpoint ?? "an unknown address"}";
            instance.Connect();
        }

        foreach (OtherInstance gone in instances.Values.Where(IsGone).ToArray())
        {
            gone.OnGone();
            instances.Remove(gone.Link);
        }

        if (knowsAll || IsPatienceOver)
            outbox.SetInstances([.. instances.Values.Select(static instance => instance.Outbound)], knowsAll);
        OnChanged();
    }

    public void OnTick()
    {
        if (remoting.IsClosed)
            return;
        bool wasPatient = !IsPatienceOver;
        age += Tick;
        if (wasPatient && IsPatienceOver)
            Refresh();
        foreach (OtherInstance instance in instances.Values)
            instance.OnTick(Tick, Loop.Timeouts.BackplaneConnection);
        OnChanged();
    }

    /// <summary>Waits until the node has joined, if it has frames to send. For its shutdown.</summary>
    public ValueTask FinishJoiningAsync() => WaitAsync(() => joined.Task.IsCompleted || outbox.IsEmpty);

    /// <summary>Waits until all frames are confirmed or dropped. For the node's shutdown.</summary>
    public ValueTask FlushAsync() =>
        WaitAsync(() =>
        {
            foreach (OtherInstance instance in instances.Values)
                instance.Outbound.RequestAck();
            return instances.Values.All(static instance => instance.Outbound.IsEmpty);
        });

    private void OnJoin(NodeLink link, JoinFrame join)
    {
        if (join.Backplane != name)
            return;
        OtherInstance instance = FindOrAdd(link, link.Incarnation);
        if (instance.Inbound is not null)
            throw new WireFormatException("it has joined the SignalR backplane twice");
        instance.OnJoined();
        // In this turn, before the ack leaves: the instance then serves clients, who must get all further messages.
        Refresh();
    }

    /// <summary>An instance that has shut down is kept while it is a member, so that it is not dialed again.</summary>
    private OtherInstance FindOrAdd(NodeLink link, long incarnation)
    {
        if (
            !instances.TryGetValue(link, out OtherInstance? instance)
            || (instance.Outbound.HasStopped && instance.Incarnation != incarnation)
        )
            instances[link] = instance = new OtherInstance(link, outbox, drops, log);
        return instance;
    }

    private bool IsOfBackplane(Member? member) => member?.Backplane == name;

    private bool IsGone(OtherInstance instance) =>
        instance.Inbound is null && !IsOfBackplane(remoting.Members.Find(instance.Link.Name));

    private void OnChanged()
    {
        problem = instances
            .Values.Select(static instance => instance.Problem)
            .FirstOrDefault(static p => p is not null);
        if (IsPatienceOver || (knowsAll && instances.Values.All(static instance => instance.IsSettled)))
            joined.TrySetResult();
        waiters.ForEach(static waiter => waiter.Set());
    }

    private async ValueTask WaitAsync(Func<bool> isDone)
    {
        long start = Loop.Time.GetTimestamp();
        LoopAutoResetEvent changed = new(Loop);
        waiters.Add(changed);
        while (!isDone())
        {
            TimeSpan left = Loop.Timeouts.Handover - Loop.Time.GetElapsedTime(start);
            if (left <= TimeSpan.Zero)
                return;
            await changed.WaitAsync(left);
        }
    }
}
