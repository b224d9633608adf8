using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// The one-way messages that follow a name from its last node. The new process begins with them, although other senders
/// find it as soon as the claim has moved.
/// </summary>
/// <param name="loop">The node's loop.</param>
/// <param name="cell">The new process, which has not begun.</param>
/// <param name="from">The last node of the name.</param>
/// <param name="count">The number of messages that it has announced.</param>
[OnLoop]
internal sealed class ExpectedMail(EventLoop loop, ProcessCell cell, string from, int count)
{
    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(50);

    private readonly LoopAutoResetEvent complete = new(loop);
    private ProcessMessage? first;
    private ProcessMessage? last;
    private int arrived;
    private int kept;
    private long lastAt = loop.Time.GetTimestamp();

    /// <returns>Null when the message is not one of those.</returns>
    public PostResult? Take(string node, ProcessMessage message)
    {
        if (node != from || arrived == count)
            return null;
        lastAt = loop.Time.GetTimestamp();
        if (++arrived == count)
            complete.Set();
        if (!cell.Runtime.Budget.TryAdd(cell, message, kept, isSent: true))
            return PostResult.Full;
        kept++;
        last = last is null ? first = message : last.Next = message;
        return PostResult.Accepted;
    }

    /// <summary>Waits for the messages, and puts them at the front of the mailbox.</summary>
    public async ValueTask WaitAsync()
    {
        // The other node may have died.
        TimeSpan patience = loop.Timeouts.PeerReply;
        // A process that must exit has to begin for that, in time for the end of its session.
        while (arrived < count && cell.Phase == ProcessPhase.Starting && loop.Time.GetElapsedTime(lastAt) < patience)
            await complete.WaitAsync(Beat);
        arrived = count;
        cell.Inherit(first, kept);
    }
}
