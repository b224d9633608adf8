using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.State;

namespace Paxtor.Names;

/// <summary>
/// A virtual actor that runs, or is about to start, on this node. On the loop, except for members that say otherwise.
/// </summary>
internal class Activation(NameHost host, StartNameRequest request) : SessionResource, IProcessTenure
{
    private TwoStepCancellation? lostSource;
    private ProcessCell? cell;
    private Session? session;
    private StartNameReply? moved;
    private ExpectedMail? expected;
    private volatile bool notifiedLost;
    private volatile bool ended;
    private bool failsFast;
    private bool needsNoForwarder;
    private long usedAt;

    /// <summary>The request that started it. A node that takes the name over starts the same process by it.</summary>
    public StartNameRequest Request { get; set; } = request;

    public LockKey Key => Request.Key;

    /// <inheritdoc/>
    public NamedProcessSpec Spec =>
        Request.IsOfClass && cell!.Kind.Declaration!.Names is var declared && declared.Restart == Request.Restart
            ? NamedProcessSpec.OfClass(Request.Class, Key.Parts[1], declared)
            : Request.ToName();

    /// <inheritdoc/>
    public virtual ActivationState? State => null;

    public NameHost Host => host;

    /// <summary>The fencing token. Set before the process begins. Thread-safe.</summary>
    public long Token { get; private set; }

    /// <summary>The mod revision of its claim.</summary>
    public long Revision { get; private set; }

    /// <summary>
    /// Gives the reply to all callers that wait for the start: the process runs, did not start, or another process has
    /// the name. Null once the process runs, to save memory: a node may have very many names.
    /// </summary>
    public LoopBroadcast<StartNameReply>? Started { get; private set; } = new(host.Loop);

    /// <summary>Completes when this node has released the name. Null while no code waits for that.</summary>
    public LoopBroadcast<bool>? Released { get; private set; }

    /// <summary>Whether the name is claimed for it.</summary>
    public bool IsClaimed => session is not null;

    /// <summary>
    /// Whether the name moves to another node when its process has ended. True for processes that ran when this node
    /// began to leave, and for those that <see cref="NameBalancer"/> or <see cref="NameEvacuation"/> has ended.
    /// </summary>
    public bool MovesAtEnd { get; set; }

    /// <summary>The node to which it moves. Null when any node may take it.</summary>
    public string? MovesTo { get; private set; }

    /// <summary>The version of its stored state, once that is read.</summary>
    public virtual int StateVersion => 0;

    /// <summary>Whether that version is newer than its class on this node.</summary>
    public virtual bool IsStateTooNew => false;

    /// <summary>The process that has the name after it has moved.</summary>
    public Pid? MovedTo
    {
        get => moved?.Pid;
        set => moved = value is { } pid ? new StartNameReply(StartNameOutcome.Running, pid) : null;
    }

    /// <summary>Whether its process is ending and takes no more messages. The name may not be released yet.</summary>
    public bool IsEnding => cell is { Phase: >= ProcessPhase.Exiting };

    /// <inheritdoc cref="ProcessCell.IsFinishing"/>
    public bool IsFinishing => cell is { IsFinishing: true };

    /// <summary>Whether its process has run its last code, and the release of the name has begun.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether its process has got one-way messages from other nodes.</summary>
    public bool GotRemoteMessages { get; set; }

    /// <summary>The messages that the last process of the name has left, until this one gets them.</summary>
    public MailForwarder? Inheritance { get; set; }

    /// <summary>Whether its process waits for messages.</summary>
    public bool IsIdle => cell is { IsIdle: true };

    /// <summary>When its process last ran; see <see cref="IdleDeactivation.UseTime"/>.</summary>
    public long UsedAt => Volatile.Read(ref usedAt);

    public Idleness Idleness { get; set; }

    /// <summary>Whether its process is idle, and nothing ties it to this node.</summary>
    public bool MayDeactivate => Started is null && !IsBusy && !IsOverdue && cell is { IsIdle: true, IsTied: false };

    /// <summary>Whether <see cref="TryDeactivate"/> has ended its process.</summary>
    public bool IsDeactivated { get; private set; }

    public Pid Pid => cell?.Pid ?? default;

    public Session? Session => session;

    /// <inheritdoc/>
    public bool IsHeld => !notifiedLost && session is { IsValid: true };

    /// <summary>Cancelled when the name is lost. Thread-safe.</summary>
    public CancellationToken Lost
    {
        get
        {
            lock (this)
            {
                if (notifiedLost)
                    return new CancellationToken(canceled: true);
                lostSource ??= new TwoStepCancellation();
                return lostSource.Token;
            }
        }
    }

    /// <inheritdoc/>
    public override bool MustEndNode => failsFast && !ended && cell!.MayRunCode;

    /// <inheritdoc/>
    public override bool IsWorking => !ended && cell!.DoesApplicationWork;

    /// <inheritdoc/>
    public bool EndsWithoutCode =>
        failsFast && session is { } owner && host.Loop.Time.GetTimestamp() >= owner.EndsBeginUntil;

    /// <inheritdoc/>
    public void LogEndWithoutCode()
    {
        if (session!.TryLogEnd())
            NameLogMessages.EndedWithoutCode(host.Log, Key);
    }

    /// <summary>Attaches the claimed name to its session. After that, the process may begin.</summary>
    /// <returns>False when the session has ended already.</returns>
    public bool TryAttach(ProcessCell process, Session owner, long revision)
    {
        cell = process;
        session = owner;
        failsFast = host.OnLostOf(Request) == OnLost.FailFast;
        Revision = revision;
        Token = checked(owner.TokenBase + revision);
        if (owner.TryAttach(this))
            return true;
        session = null;
        return false;
    }

    /// <summary>Waits for the messages that follow the name from its last node.</summary>
    [OnLoop]
    public async ValueTask ExpectAsync(ExpectedMail mail)
    {
        expected = mail;
        await mail.WaitAsync();
        expected = null;
    }

    /// <inheritdoc/>
    public PostResult? OnRemoteMessage(string node, ProcessMessage message)
    {
        GotRemoteMessages = true;
        return expected?.Take(node, message);
    }

    /// <summary>Replies to all callers that wait for the start.</summary>
    public virtual void SetStarted(StartNameReply reply)
    {
        Started!.Set(reply);
        Started = null;
    }

    /// <summary>Waits until this node has released the name.</summary>
    [OnLoop]
    public ValueTask<bool> WaitReleasedAsync() => (Released ??= new LoopBroadcast<bool>(host.Loop)).WaitAsync();

    /// <inheritdoc/>
    public override bool MarkLost()
    {
        lock (this)
        {
            notifiedLost = true;
            lostSource?.Mark();
        }

        AskToExit(IProcessTenure.LostReason);
        return lostSource is not null || IsInGrace;
    }

    /// <inheritdoc/>
    public override void RunLostCallbacks()
    {
        if (lostSource is not null)
            host.Runtime.Cancel(lostSource);
        // These are queued too. But Npgsql's callbacks block, and a few dozen would starve the thread pool.
        if (IsInGrace)
            cell?.RunCancelCallbacks();
    }

    private bool IsInGrace => session is { IsLost: true, GraceTicks: > 0 } && MustEndNode;

    /// <summary>Puts a message into the mailbox of the process. False when it accepts no more.</summary>
    public bool TryPost(ProcessMessage message) => cell?.Post(message) == PostResult.Accepted;

    /// <summary>Gives a process that has not begun its first message, before those that it inherits.</summary>
    public void PostFirst(ProcessMessage message) => cell!.Inherit(message, 1);

    /// <summary>
    /// Requests the exit of the process, because its name was lost or removed. It exits whether it traps exits or not.
    /// Thread-safe.
    /// </summary>
    /// <returns>Whether it ends by this call.</returns>
    public bool AskToExit(ExitReason reason) => cell is { } process && process.RequestExit(reason);

    /// <summary>Ends the process, so that its name moves to any other node.</summary>
    /// <param name="isForced">
    /// Whether it ends also if it is not idle, or is tied to this node. Its handler can finish. Calls and messages
    /// that wait in its mailbox go to the next process.
    /// </param>
    /// <returns>Whether it ends.</returns>
    public bool TryMoveAway(bool isForced)
    {
        // Callers wait for a start, and would get an error.
        if (Started is not null || IsEnding)
            return false;
        if (isForced ? !AskToExit(IProcessTenure.MovesReason) : IsBusy || !TryExitIdle(IProcessTenure.MovesReason))
            return false;
        MovesAtEnd = true;
        return true;
    }

    /// <summary>Ends the process if it is idle and not tied to this node. Then the name moves to another one.</summary>
    public bool TryMoveTo(string node)
    {
        if (IsBusy || !TryExitIdle(ExitReason.ShutdownWith($"the actor is moving to {node}")))
            return false;
        MovesTo = node;
        MovesAtEnd = true;
        return true;
    }

    /// <summary>Ends the process after its running handler. Then the name moves to another node.</summary>
    public bool TryForceMoveTo(string node)
    {
        if (!TryMoveAway(isForced: true))
            return false;
        MovesTo = node;
        return true;
    }

    /// <summary>Returns what the predecessor has handed over, once. In the start, or after the exit.</summary>
    public byte[]? TakeHandover()
    {
        byte[]? handed = Request.Handover;
        Request.Handover = null;
        return handed;
    }

    /// <summary>
    /// Moves the name, if it is to move, and gives its next process some bytes. The exiting process calls this last.
    /// </summary>
    /// <returns>False if no node has confirmed it. The name may still move that way.</returns>
    public ValueTask<bool> TryHandOverAsync(byte[] bytes) =>
        new LoopCall<byte[], bool>(host.Loop, HandOverOnLoopAsync, bytes).RunAsync(
            host.Runtime,
            CancellationToken.None
        );

    [OnLoop]
    private async ValueTask<bool> HandOverOnLoopAsync(byte[] bytes)
    {
        Request.Handover = bytes;
        await host.MoveAsync(this, mail: 0);
        Request.Handover = null;
        return MovedTo is not null;
    }

    /// <inheritdoc/>
    public void MarkUsed() => Volatile.Write(ref usedAt, host.Idle.UseTime);

    /// <summary>Ends the process if it is idle, and releases its name.</summary>
    /// <param name="reason">The exit reason.</param>
    /// <param name="despiteMonitors">Whether it ends also while others monitor it.</param>
    /// <param name="keepsForwarder">False if no one-way message can be on its way.</param>
    /// <returns>Whether it ends.</returns>
    public bool TryDeactivate(ExitReason reason, bool despiteMonitors, bool keepsForwarder)
    {
        if (IsBusy || IsOverdue || !cell!.TryExitIdle(reason, despiteMonitors))
            return false;
        (IsDeactivated, needsNoForwarder) = (true, !keepsForwarder);
        return true;
    }

    /// <inheritdoc cref="ProcessTimer.TryRest"/>
    public bool TryRestTimers(TimeSpan pause) => !IsOverdue && ProcessTimer.TryRest(cell!, pause);

    /// <summary>Whether a move would repeat work, although the process may be idle.</summary>
    protected virtual bool IsBusy => false;

    /// <summary>Whether a reminder is past its due time, so that the process would be started again at once.</summary>
    protected virtual bool IsOverdue => false;

    /// <summary>See <see cref="ProcessCell.TryExitIdle"/>.</summary>
    private bool TryExitIdle(ExitReason reason) => cell is { } process && process.TryExitIdle(reason);

    /// <inheritdoc/>
    public ValueTask ReleaseAsync()
    {
        ended = true;
        List<OneWayMessage>? left = null;
        // The others stay, and are rejected after these are passed on.
        if (cell!.TakeUnserved() is { } unserved)
            cell.Inherit(UnservedMessages.Take(unserved, left = [], static m => m.FollowsName), 0);
        return new LoopCall<(Activation Name, List<OneWayMessage>? Left), bool>(
            host.Loop,
            static s => s.Name.ReleaseOnLoopAsync(s.Left is [] ? null : s.Left),
            (this, left)
        ).RunAsync(host.Runtime);
    }

    [OnLoop]
    private async ValueTask<bool> ReleaseOnLoopAsync(List<OneWayMessage>? left)
    {
        HasEnded = true;
        host.Idle.Remove(this);
        // Messages can arrive between the claim and the reading of the state.
        MovesAtEnd |= left is not null && IsStateTooNew;
        MailForwarder? mail = host.Forwarding.Collect(this, cell!, left);
        await host.ReleaseAsync(this, mail);
        if (IsDeactivated)
            host.Idle.OnReleased();
        if (mail is null)
            return true;
        host.Forwarding.Keep(mail, expectsMore: !needsNoForwarder && (cell!.HasRemoteLinks || GotRemoteMessages));
        // Senders go on with the next process once they learn of the end. Without a session they have done so already.
        if (!session!.IsLost)
            await mail.WaitAsync();
        return true;
    }

    /// <inheritdoc/>
    public override string ToString() => $"The actor {Key} (token {Token}, pid {Pid})";
}
