using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// Passes the one-way messages that named processes of this node have not handled on to the next processes of their
/// names. Each process that ends with such messages has a <see cref="MailForwarder"/>.
/// </summary>
/// <remarks>
/// Other nodes send to a process until its monitor reports the end. So the forwarder of a process that other nodes know
/// stays for a while, for the messages that are on their way.
/// </remarks>
[OnLoop]
internal sealed class MailForwarding(NameService service)
{
    /// <summary>The most forwarders that stay. Beyond that, the oldest ones are removed early.</summary>
    private const int MaxKept = 65_536;

    private static readonly TimeSpan KeptTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(5);

    /// <summary>By the number of the process.</summary>
    private readonly Dictionary<long, MailForwarder> forwarders = [];

    /// <summary>The forwarders whose processes have released their names, the oldest first.</summary>
    private readonly Queue<(MailForwarder Forwarder, long Since)> kept = [];

    /// <summary>The forwarders that are passing messages on, by name.</summary>
    private readonly Dictionary<LockKey, List<MailForwarder>> busy = [];
    private LoopTimer? timer;

    /// <summary>The number of messages that came for processes that took no more.</summary>
    private long late;

    public NameService Service => service;

    /// <summary>Whether further forwarders can stay for their whole time, also many at once.</summary>
    public bool HasRoom => forwarders.Count < MaxKept / 2;

    private EventLoop Loop => service.Loop;

    /// <summary>Returns the forwarder of a process. Null unless it is named, and ends or has just ended.</summary>
    public MailForwarder? Of(long number) =>
        forwarders.GetValueOrDefault(number)
        ?? (
            service.Runtime.Find(number)?.ClusterName is Activation { IsEnding: true, HasEnded: false } name
                ? Of(name)
                : null
        );

    /// <summary>See <see cref="IClusterNames.Forward"/>.</summary>
    public PostResult Forward(long number, ProcessMessage message, out IMailbox? mailbox)
    {
        // A call waits only if it could overtake messages of its sender.
        MailForwarder? forwarder =
            message is OneWayMessage
            || service.Runtime.Find(number)?.ClusterName is not Activation { GotRemoteMessages: false }
                ? Of(number)
                : forwarders.GetValueOrDefault(number);
        mailbox = forwarder;
        if (forwarder is null)
            return PostResult.NotFound;
        if (message is OneWayMessage)
            late++;
        return forwarder.TryAdd(message, isSent: message is OneWayMessage) ? PostResult.Accepted : PostResult.Full;
    }

    /// <summary>Runs an action when the messages that a process has got so far are passed on.</summary>
    public void WhenForwarded(long number, Action action)
    {
        if (forwarders.GetValueOrDefault(number) is { IsClosed: true } forwarder)
            forwarder.Mark(action);
        else
            action();
    }

    /// <summary>Takes the one-way messages of a process that has ended.</summary>
    /// <returns>Its forwarder. Null when it has no messages and expects none.</returns>
    public MailForwarder? Collect(Activation name, ProcessCell cell, List<OneWayMessage>? left)
    {
        MailForwarder? forwarder =
            left is not null || cell.HasRemoteLinks || name.GotRemoteMessages
                ? Of(name)
                : forwarders.GetValueOrDefault(cell.Number);
        forwarder?.Collect(name, cell, left ?? []);
        return forwarder;
    }

    /// <summary>Keeps a forwarder for late messages, or removes it if no other node knows its process.</summary>
    public void Keep(MailForwarder forwarder, bool expectsMore)
    {
        if (!expectsMore)
        {
            forwarders.Remove(forwarder.Pid.Number);
            return;
        }

        kept.Enqueue((forwarder, Loop.Time.GetTimestamp()));
        if (kept.Count == 1 || kept.Count > MaxKept)
            DropOld();
    }

    public void SetBusy(MailForwarder forwarder, bool isBusy)
    {
        if (!busy.TryGetValue(forwarder.Key, out List<MailForwarder>? all))
            busy.Add(forwarder.Key, all = []);
        if (isBusy)
            all.Add(forwarder);
        else if (all.Remove(forwarder) && all.Count == 0)
            busy.Remove(forwarder.Key);
    }

    /// <summary>Whether <see cref="WaitAsync"/> may have to wait, now or once this node's process has ended.</summary>
    public bool MayHaveMail(LockKey key) => service.Host.Find(key) is not null || busy.ContainsKey(key);

    /// <summary>
    /// Waits until this node may use the process that has a name now: its messages must not overtake those that an
    /// earlier process has left here.
    /// </summary>
    public async ValueTask WaitAsync(LockKey key, Pid next)
    {
        if (service.Host.Find(key) is { IsEnding: true, HasEnded: true } name && name.Pid != next)
            await name.WaitReleasedAsync();
        if (!busy.TryGetValue(key, out List<MailForwarder>? all))
            return;
        foreach (MailForwarder forwarder in all.ToArray())
            await forwarder.WaitAsync();
    }

    /// <summary>
    /// Waits until the one-way messages that are left on a node that stops have reached other nodes, also those that
    /// are still on their way here.
    /// </summary>
    public async ValueTask<bool> DrainAsync(TimeSpan timeout)
    {
        if (kept.Count == 0 && IsIdle)
            return true;
        LoopAutoResetEvent wake = new(Loop);
        long begun = Loop.Time.GetTimestamp();
        long seen = -1;
        int unanswered = 0;
        while (Loop.Time.GetElapsedTime(begun) < timeout && service.Members.All.Any(m => m.Name != service.Node))
        {
            if (IsIdle && unanswered == 0)
            {
                if (seen == late)
                    return true;
                seen = late;
                // A reply comes behind the messages that its node has sent so far.
                foreach (Member member in service.Members.All)
                    LoopTasks.Run(Loop, AskAsync(new Pid(member.Name, member.Incarnation, long.MaxValue)));
            }

            await wake.WaitAsync(Beat);
        }

        return false;

        async ValueTask AskAsync(Pid nobody)
        {
            unanswered++;
            await OffLoopCall<bool>.RunAsync(Loop, service.Runtime.Scheduler, () =>
                NameWatches.RoundTripAsync(service.Runtime, nobody)
            );
            unanswered--;
        }
    }

    /// <summary>Reports what is left as lost, because the node stops.</summary>
    public void Close()
    {
        timer?.Dispose();
        foreach (MailForwarder forwarder in forwarders.Values.Union(busy.Values.SelectMany(static f => f)).ToArray())
            forwarder.Abandon("the node has stopped");
    }

    private bool IsIdle => busy.Count == 0 && service.SendQueues.IsEmpty;

    private MailForwarder Of(Activation name)
    {
        if (!forwarders.TryGetValue(name.Pid.Number, out MailForwarder? forwarder))
            forwarders.Add(name.Pid.Number, forwarder = new MailForwarder(this, name.Pid, name.Request));
        return forwarder;
    }

    private void DropOld()
    {
        while (
            kept.TryPeek(out (MailForwarder Forwarder, long Since) first)
            && (kept.Count > MaxKept || Loop.Time.GetElapsedTime(first.Since) >= KeptTime)
        )
            forwarders.Remove(kept.Dequeue().Forwarder.Pid.Number);
        timer ??= Loop.CreateTimer(static s => ((MailForwarding)s!).DropOld(), this);
        if (kept.Count > 0)
            timer.Arm(KeptTime / 4);
    }
}
