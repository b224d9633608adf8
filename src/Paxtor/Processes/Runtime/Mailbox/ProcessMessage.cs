namespace Paxtor.Processes;

/// <summary>
/// A message in the mailbox of a process. It is in at most one mailbox, and the process runs one message at a time.
/// </summary>
internal abstract class ProcessMessage
{
    /// <summary>The message before this one in the mailbox. Used only by the mailbox.</summary>
    internal ProcessMessage? Next;

    /// <summary>
    /// The number of messages since the mailbox was last empty, this one included. -1 for the sentinels of mailboxes
    /// that accept no messages.
    /// </summary>
    internal int Depth;

    /// <summary>The bytes that the message has in the <see cref="MailboxBudget"/> while it waits.</summary>
    internal int CountedBytes;

    /// <summary>The estimated memory of the message, in bytes. 0 for messages of the runtime.</summary>
    public virtual int Size => 0;

    /// <summary>Whether the limit of the mailbox applies. It does not apply to messages of the runtime.</summary>
    public virtual bool IsLimited => true;

    /// <summary>
    /// Handles the message, in the process's turn. Must not throw. An exception of the application becomes the reply,
    /// or ends the process by <see cref="ProcessCell.Fault"/>.
    /// </summary>
    /// <param name="cell">The process.</param>
    /// <returns>
    /// True when the message was handled. False when the task of the handler is pending. Then
    /// <see cref="ProcessCell.Park"/> was called last, and neither the message nor the cell may be used until
    /// <see cref="Resume"/>.
    /// </returns>
    public virtual bool Run(ProcessCell cell) => throw new InvalidOperationException($"{GetType().Name} never runs.");

    /// <summary>Continues when the task of the handler has completed. In the process's turn.</summary>
    /// <param name="cell">The process.</param>
    /// <returns>See <see cref="Run"/>.</returns>
    public virtual bool Resume(ProcessCell cell) =>
        throw new InvalidOperationException($"{GetType().Name} never waits.");

    /// <summary>Called when the process has ended without running this message.</summary>
    /// <param name="pid">The process.</param>
    public virtual void Reject(Pid pid) => throw new InvalidOperationException($"{GetType().Name} is never rejected.");
}

/// <summary>A message that is a call with a reply.</summary>
internal interface ICallMessage
{
    ContractMethod Method { get; }

    /// <summary>What flows from the caller. Null for nothing.</summary>
    MessageTrace? Trace { get; }
}

/// <summary>The result of putting a message into a mailbox.</summary>
internal enum PostResult
{
    /// <summary>The message is in the mailbox. It will be run or rejected.</summary>
    Accepted,

    /// <summary>The process does not exist or is exiting. The message was not changed.</summary>
    NotFound,

    /// <summary>The mailbox is full. The message was not changed.</summary>
    Full,

    /// <summary>The process is a body, which handles no messages. The message was not changed.</summary>
    Unsupported,
}

/// <summary>Marks a state of a mailbox in its list of messages.</summary>
internal sealed class MailboxSentinel : ProcessMessage
{
    /// <summary>A thread runs the process, or its handler is pending. New messages are put on top.</summary>
    public static readonly MailboxSentinel Running = new(0);

    /// <summary>The process is exiting or has ended.</summary>
    public static readonly MailboxSentinel Closed = new(-1);

    /// <summary>The process is a body, which handles no messages.</summary>
    public static readonly MailboxSentinel Unsupported = new(-1);

    private MailboxSentinel(int depth) => Depth = depth;
}
