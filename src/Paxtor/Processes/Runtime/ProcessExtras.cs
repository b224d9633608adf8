using System.Collections.Concurrent;
using Paxtor.Locks;
using Paxtor.Sessions;

namespace Paxtor.Processes;

/// <summary>
/// The state of a process that only some processes need, or that it needs only when it ends. Guarded by the cell's
/// lock, except for fields that are used only in the turn.
/// </summary>
internal sealed class ProcessExtras
{
    /// <summary>The process that started this one with a link. Set before it begins.</summary>
    public Pid? Parent;

    /// <summary>The exit reason. Set once, together with the phase.</summary>
    public ExitReason? Reason;

    /// <summary>The exception that ended it, for the log.</summary>
    public Exception? Error;

    /// <summary>The messages that were in the mailbox when it was closed, the newest first.</summary>
    public ProcessMessage? Unserved;

    /// <summary>The start that has failed and has no reply yet. Used only in the turn.</summary>
    public ClassStart? FailedStart;

    public TwoStepCancellation? Stopping;

    /// <summary>The token of the running handler, if it takes one.</summary>
    public HandlerToken? Handler;

    /// <summary>See <see cref="ProcessCell.MessageToken"/>. Its one use lasts as long as the process.</summary>
    public HandlerToken? Messages;

    /// <summary>Whether the process asked to exit before anything else cancelled that token. Thread-safe.</summary>
    public volatile bool HasChosenExit;

    /// <summary>The token of <see cref="IProcessStop"/>.</summary>
    public TwoStepCancellation Cleanup => field ??= new();

    /// <summary>The tokens of all handlers.</summary>
    public HandlerToken[] Tokens =>
        Handler is null && Messages is null && Interleaver is null
            ? []
            : [.. (Interleaver?.Tokens ?? []).Prepend(Handler).Append(Messages).OfType<HandlerToken>()];

    public HandlerToken OpenMessageToken(ProcessRuntime runtime)
    {
        if (Messages is null)
        {
            Messages = new HandlerToken(runtime);
            Messages.Begin();
        }

        return Messages;
    }

    public bool TrapsExits;

    public Dictionary<Pid, LinkState>? Links;

    /// <summary>The number of linked starts on other nodes that have no reply yet.</summary>
    public int LinkedStarts;

    /// <summary>
    /// The exits of processes that one of these starts may have started. Null for a process that has removed the link.
    /// </summary>
    public Dictionary<Pid, ExitReason?>? EarlyExits;

    /// <summary>The exits through links that are in the mailbox: the newest for each linked process.</summary>
    public Dictionary<Pid, ExitMessage>? PendingExits;

    public Dictionary<long, OutgoingMonitor>? OutgoingMonitors;

    /// <summary>The monitors on this process.</summary>
    public Dictionary<IncomingMonitorKey, IncomingMonitor>? IncomingMonitors;

    public List<string>? Names;

    /// <inheritdoc cref="ProcessCell.IsFinishing"/>
    public volatile bool IsFinishing;

    /// <summary>Whether the cleanup of a virtual actor has begun in time. Thread-safe.</summary>
    public volatile bool RunsEndCode;

    /// <summary>Whether the cleanup is over, or was skipped. Thread-safe.</summary>
    public volatile bool HasRunEndCode;

    /// <summary>The owner of the process's locks. Null until it uses locks.</summary>
    public LockOwnerState? Owner;

    /// <summary>
    /// Whether the process can acquire no more locks. Set when its end releases them, or has found none.
    /// </summary>
    public bool AreLocksClosed;

    public ILocks? Locks;

    public IProcesses? Processes;

    public HashSet<ProcessTimer>? Timers;

    /// <summary>The scope of the injected services. Used only in the turn.</summary>
    public IAsyncDisposable? Scope;

    public IServiceProvider? Services;

    public StreamHost? Streams;

    /// <summary>Set before the process begins.</summary>
    public Interleaver? Interleaver;

    /// <summary>The calls from other nodes in the mailbox that have failed, and their cycles.</summary>
    public ConcurrentDictionary<ReplyAddress, string>? Refused;

    /// <summary>
    /// Whether the process has a link, monitor, local name, lock, timer, stream or interleaved call, or another
    /// process monitors it. On the loop, because of the locks.
    /// </summary>
    public bool IsTied => HasOwnTies || IncomingMonitors is { Count: > 0 };

    /// <summary>The same, without the monitors on the process.</summary>
    public bool HasOwnTies => HasResources || Interleaver is { IsEmpty: false };

    /// <summary>The same, without interleaved calls.</summary>
    public bool HasResources =>
        LinkedStarts > 0
        || Links is { Count: > 0 }
        || OutgoingMonitors is { Count: > 0 }
        || Names is { Count: > 0 }
        || Timers?.Any(static t => t.KeepsAlive) == true
        || Streams is { IsEmpty: false }
        || Owner is { IsEmpty: false };
}

/// <summary>The phases of a process. They only advance.</summary>
internal enum ProcessPhase
{
    /// <summary>The process was made. Its mailbox accepts messages, but none is run.</summary>
    Starting,

    /// <summary>The process handles messages.</summary>
    Running,

    /// <summary>
    /// The process accepts no more messages. The running handler returns, and then locks and name are released.
    /// </summary>
    Exiting,

    /// <summary>
    /// The locks and the name are released. The process gets no new links or monitors. Its existing ones are notified
    /// after this phase has begun.
    /// </summary>
    Dead,
}
