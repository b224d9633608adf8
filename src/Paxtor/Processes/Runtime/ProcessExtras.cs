using System.Collections.Concurrent;

namespace Paxtor.Processes;

/// <summary>
/// Holds the parts that only some processes need, so that the others pay for one reference. The cell creates each part
/// on first use, under its lock, and never replaces it.
/// </summary>
internal sealed class ProcessExtras
{
    public ProcessTokens Tokens;

    public LinkTable? Links;

    public MonitorTable? Monitors;

    public ProcessResources? Resources;

    public StreamHost? Streams;

    public ProcessEnding? Ending;

    /// <summary>Set before the process begins.</summary>
    public Interleaver? Interleaver;

    /// <summary>The calls from other nodes in the mailbox that have failed, and their cycles.</summary>
    public ConcurrentDictionary<ReplyAddress, string>? Refused;

    /// <summary>
    /// Whether the process has a link, monitor, local name, lock, timer, stream or interleaved call, or another
    /// process monitors it. On the loop, because of the locks.
    /// </summary>
    public bool IsTied => HasOwnTies || Monitors?.HasIncoming == true;

    /// <summary>The same, without the monitors on the process.</summary>
    public bool HasOwnTies => HasResources || Interleaver?.IsEmpty == false;

    /// <summary>The same, without interleaved calls.</summary>
    public bool HasResources =>
        Links?.IsEmpty == false
        || Monitors?.HasOutgoing == true
        || Streams?.IsEmpty == false
        || Resources?.TiesToNode == true;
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
