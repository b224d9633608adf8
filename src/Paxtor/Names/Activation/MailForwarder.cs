using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Names;

/// <summary>
/// The queue of what is addressed to a named process that takes no more messages. It passes one-way messages on to the
/// next process of the name, in order and at most once.
/// </summary>
/// <remarks>
/// Calls wait in the same queue, and are rejected when the messages before them are in the next mailbox. Their senders
/// then find the next process themselves, and so cannot overtake their own messages.
/// </remarks>
/// <param name="owner">The forwarders of the node.</param>
/// <param name="pid">The process that has ended.</param>
/// <param name="request">The request that started it.</param>
[OnLoop]
internal sealed class MailForwarder(MailForwarding owner, Pid pid, StartNameRequest request) : IMailbox
{
    /// <summary>The most processes in a row that may end without handling any of the messages.</summary>
    private const int MaxMisses = 3;

    /// <summary>The most times that the next process is looked for.</summary>
    private const int MaxSearches = 100;

    /// <summary>The most messages, and bytes, that are sent to another node in one step.</summary>
    private const int MaxBatch = 256;
    private const int MaxBatchBytes = 1 << 20;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    private Queue<ProcessMessage> queue = [];
    private long bytes;
    private bool isOpen;
    private bool isRunning;

    /// <summary>The next process. Null until it is found.</summary>
    private Pid? next;
    private bool isWatched;
    private int searches;

    /// <summary>The session that had the name. Once it is lost, senders go on with another process.</summary>
    private Session? session;

    /// <summary>The forwarder of the next process, if that has ended on this node. It gets everything.</summary>
    private MailForwarder? onward;

    /// <summary>Whether messages went to another node, which has not confirmed them.</summary>
    private bool isUnconfirmed;

    /// <summary>Why no process gets the messages. Null if one may.</summary>
    private string? refusal;

    public Pid Pid => pid;

    public LockKey Key => request.Key;

    public ref long Bytes => ref bytes;

    public int Waiting => queue.Count;

    /// <summary>Whether the process has run its last code, and the queue has all that it has left.</summary>
    public bool IsClosed { get; private set; }

    public int Messages => queue.Count(static m => m is OneWayMessage);

    /// <summary>The numbers of the methods of those messages.</summary>
    public uint[] Methods =>
        [.. queue.OfType<OneWayMessage>().Select(static m => ClassVersion.NumberOf(m.Method.Id)).Distinct()];

    private NameService Service => owner.Service;

    private ProcessRuntime Runtime => Service.Runtime;

    private EventLoop Loop => Service.Loop;

    private NamedProcessSpec Name =>
        NamedProcessSpec.Sent(Key, request.Class, request.Arguments, request.Restart, NameOptions.Default);

    private string Whom => LostMessages.Describe(request.Class, request.Key);

    /// <returns>False when there is no room.</returns>
    public bool TryAdd(ProcessMessage message, bool isSent)
    {
        if (!Runtime.Budget.TryAdd(this, message, queue.Count, isSent))
            return false;
        Add(message);
        return true;
    }

    /// <summary>Runs an action when all that is in the queue now is passed on.</summary>
    public void Mark(Action action) => Add(new QueueMark(action));

    /// <summary>Waits until all that is in the queue now is passed on.</summary>
    public async ValueTask WaitAsync()
    {
        LoopAutoResetEvent passed = new(Loop);
        Mark(passed.Set);
        // The messages may wait behind a handler of the next process that does not return.
        await passed.WaitAsync(WaitTimeout);
    }

    /// <summary>Puts the messages from the mailbox of the process before those that came later.</summary>
    public void Collect(Activation name, ProcessCell cell, List<OneWayMessage> left)
    {
        IsClosed = true;
        session = name.Session;
        foreach (OneWayMessage message in left)
            Runtime.Budget.Move(cell, this, message);
        if (left.Count > 0)
            queue = new Queue<ProcessMessage>(left.Concat(queue));
        if (ReferenceEquals(cell.ExitReason, NameHost.RemovedReason))
            Abandon("the actor was removed");
        else if (cell.HasFailedStart && !name.MovesAtEnd)
            Abandon($"the actor did not start ({cell.ExitReason})");
        else if (left is [var first, ..] && first.CountMiss() > MaxMisses)
            Abandon(
                $"{MaxMisses} activations in a row exited without handling any of them, the last one with "
                    + $"{cell.ExitReason}"
            );
    }

    /// <summary>Gives the messages to the next process, which is on this node and has not begun.</summary>
    public void GiveTo(ProcessCell cell)
    {
        List<OneWayMessage> given = [.. queue.OfType<OneWayMessage>()];
        queue = new(queue.Where(static m => m is not OneWayMessage));
        next = cell.Pid;
        for (int i = 0; i < given.Count; i++)
        {
            Runtime.Budget.Move(this, cell, given[i]);
            given[i].Next = i + 1 < given.Count ? given[i + 1] : null;
        }

        cell.Inherit(given.FirstOrDefault(), given.Count);
    }

    /// <summary>Begins to pass messages on. Called when the name is released or has moved.</summary>
    public void Open(Pid? movedTo)
    {
        next ??= movedTo;
        isOpen = true;
        Wake();
    }

    /// <summary>Reports the messages as lost, and all that come later.</summary>
    public void Abandon(string reason)
    {
        refusal = reason;
        Drop(reason);
    }

    private void Add(ProcessMessage message)
    {
        queue.Enqueue(message);
        Wake();
    }

    private void Wake()
    {
        if (!isOpen || isRunning || queue.Count == 0)
            return;
        isRunning = true;
        owner.SetBusy(this, true);
        LoopTasks.Run(Loop, RunAsync());
    }

    private async ValueTask RunAsync()
    {
        while (queue.TryPeek(out ProcessMessage? first))
        {
            if (refusal is null && session is { IsLost: true })
            {
                Abandon("its node has lost its session, so they might arrive after newer ones");
            }
            else if (onward is not null)
            {
                Runtime.Budget.Move(this, onward, first);
                onward.Add(queue.Dequeue());
            }
            else if (first is not OneWayMessage message)
            {
                await RejectFirstAsync();
            }
            else if (refusal is not null)
            {
                Runtime.Lost.Add(ProcessLogMessages.Lost, Take<OneWayMessage>().Method, Whom, refusal);
            }
            else if (next is not { } target)
            {
                await FindNextAsync();
            }
            else if (Runtime.IsOfThisNode(target))
            {
                PostFirst(message, target);
            }
            else
            {
                await SendAsync(target);
            }
        }

        isRunning = false;
        queue.TrimExcess();
        owner.SetBusy(this, false);
    }

    private T Take<T>()
        where T : ProcessMessage
    {
        T message = (T)queue.Dequeue();
        Runtime.Budget.Remove(this, message);
        return message;
    }

    private async ValueTask RejectFirstAsync()
    {
        ProcessMessage message = Take<ProcessMessage>();
        if (isUnconfirmed && next is { } target)
        {
            isUnconfirmed = false;
            await OffLoopAsync(() => NameWatches.RoundTripAsync(Runtime, target));
        }

        message.Reject(pid);
    }

    private void PostFirst(OneWayMessage message, Pid target)
    {
        ProcessCell? cell = Runtime.Find(target);
        if (cell?.ClusterName is Activation name)
            name.GotRemoteMessages = true;
        Runtime.Budget.Remove(this, message);
        switch (cell?.Post(message, isSent: true) ?? PostResult.NotFound)
        {
            case PostResult.Accepted:
                queue.Dequeue();
                break;
            case PostResult.NotFound:
                onward = owner.Of(target.Number);
                next = null;
                break;
            case var refused:
                Runtime.Lost.Undelivered(Take<OneWayMessage>().Method, Whom, DeliveryErrors.Of(refused, cell!));
                break;
        }
    }

    private async ValueTask SendAsync(Pid target)
    {
        if (!isWatched)
        {
            // The node of a process passes on late messages only if another node knows the process.
            isWatched = await OffLoopAsync(() => Service.Watches.TryWatchAsync(Name, target));
            if (!isWatched)
                await FindNextAsync();
            return;
        }

        List<OneWayMessage> batch = [];
        long size = 0;
        while (
            batch.Count < MaxBatch
            && size < MaxBatchBytes
            && queue.TryPeek(out ProcessMessage? first)
            && first is OneWayMessage
        )
        {
            size += first.CountedBytes;
            batch.Add(Take<OneWayMessage>());
        }

        isUnconfirmed = true;
        RemoteEndpoint endpoint = (RemoteEndpoint)Runtime.EndpointOf(target, CallOptions.Default);
        List<OneWayMessage> unsent = await OffLoopAsync(() => MailBatch.SendAsync(batch, endpoint, Runtime.Lost, Whom));
        if (unsent.Count == 0)
            return;
        queue = new Queue<ProcessMessage>(unsent.Concat(queue));
        await FindNextAsync();
    }

    private async ValueTask FindNextAsync()
    {
        Pid? failed = next;
        (next, isWatched) = (null, false);
        (Pid? found, string problem) = await NextProcessSearch.FindAsync(Service, request, Methods, pid, failed);
        next = found;
        if (++searches > MaxSearches)
            Abandon($"{MaxSearches} activations in a row exited before receiving any of them");
        else if (found is null)
            Drop(problem);
    }

    /// <summary>Reports the one-way messages in the queue as lost.</summary>
    private void Drop(string reason)
    {
        int count = 0;
        for (int left = queue.Count; left > 0; left--)
        {
            if (queue.Peek() is OneWayMessage)
                count += LostMessages.Counts(Take<OneWayMessage>().Method) ? 1 : 0;
            else
                queue.Enqueue(queue.Dequeue());
        }

        if (count > 0)
            Runtime.Lost.Report(Whom, reason, count);
    }

    private ValueTask<T> OffLoopAsync<T>(Func<ValueTask<T>> code) =>
        OffLoopCall<T>.RunAsync(Loop, Runtime.Scheduler, code);

    private sealed class QueueMark(Action action) : ProcessMessage
    {
        public override void Reject(Pid pid) => action();
    }
}
