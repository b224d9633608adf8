using Paxtor.Foundation.Loop;

namespace Paxtor.Processes;

/// <summary>
/// Makes other nodes hold back one-way messages to processes whose mailboxes fill faster than they are emptied. It
/// notifies these nodes again when there is room.
/// </summary>
/// <remarks>
/// Messages that are on their way when a node is notified still arrive. So the limit of a mailbox should be far above
/// <see cref="High"/>, and <see cref="MailboxBudget"/> has a reserve for them.
/// </remarks>
[OnLoop]
internal sealed class MailboxFlowControl
{
    /// <summary>The number of messages in a mailbox from which senders must wait.</summary>
    private const int High = 32 * 1024;

    private const int Low = High / 4;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    private readonly ProcessRuntime runtime;
    private readonly LoopTimer timer;
    private readonly Dictionary<(NodeLink Link, long Epoch, FlowControlFrame Process), IMailbox?> notified = [];

    public MailboxFlowControl(EventLoop loop, ProcessRuntime runtime)
    {
        this.runtime = runtime;
        timer = loop.CreateTimer(static s => ((MailboxFlowControl)s!).Poll(), this);
    }

    /// <summary>Called when a one-way message was put into a mailbox.</summary>
    public void Delivered(NodeLink link, FlowControlFrame process, IMailbox mailbox, int depth)
    {
        // Mailboxes that are above the limit at other counts are noticed with one of the next messages.
        if ((depth >= High && depth % (High / 16) == 0) || runtime.Budget.IsCrowded(mailbox))
            HoldBack(link, process, mailbox);
        // A sender may give each of many busy processes only one message.
        if (mailbox.Bytes > 0 && runtime.Budget.IsFull)
            HoldBack(link, FlowControlFrame.WholeNode, null);
    }

    public void Close() => timer.Dispose();

    private void HoldBack(NodeLink link, FlowControlFrame process, IMailbox? mailbox)
    {
        if (!notified.TryAdd((link, link.Epoch, process), mailbox))
            return;
        Notify(link, link.Epoch, process, ProcessFrameKind.Busy);
        if (notified.Count == 1)
            timer.Arm(PollInterval);
    }

    private void Poll()
    {
        foreach (((NodeLink link, long epoch, FlowControlFrame process), IMailbox? mailbox) in notified)
        {
            bool isBusy = mailbox is null
                ? runtime.Budget.IsFull
                : mailbox.Waiting > Low || !runtime.Budget.HasRoom(mailbox);
            if (link.Epoch == epoch && isBusy)
                continue;
            notified.Remove((link, epoch, process));
            Notify(link, epoch, process, ProcessFrameKind.Room);
        }

        if (notified.Count > 0)
            timer.Arm(PollInterval);
    }

    private static void Notify(NodeLink link, long epoch, FlowControlFrame process, ProcessFrameKind kind) =>
        link.SendOnConnection((process, kind), static (w, s) => s.process.Write(w, s.kind), epoch);
}
