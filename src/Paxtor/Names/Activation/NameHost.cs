using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.State;
using Paxtor.Transport;

namespace Paxtor.Names;

/// <summary>
/// The named processes of this node. It reserves a process, claims its name, starts it, and releases the name when the
/// process has ended.
/// </summary>
/// <remarks>
/// The process is reserved before the claim, because the claim contains its pid. It begins only after the claim. Nodes
/// that read the claim can send to the pid at once: messages that arrive before the process has started wait in its
/// mailbox.
/// </remarks>
[OnLoop]
internal sealed class NameHost(NameService service, NameClaims claims)
{
    public static readonly ExitReason RemovedReason = ExitReason.ShutdownWith("the actor was removed");

    private readonly Dictionary<LockKey, Activation> hosted = [];
    private readonly NameHandover handover = new(service);
    private bool leaving;

    public EventLoop Loop { get; } = service.Loop;

    public ProcessRuntime Runtime { get; } = service.Runtime;

    public ILogger Log { get; } = service.Log;

    /// <summary>The rights of this node, by its own credential.</summary>
    public PeerAccess Access { get; set; } = PeerAccess.Full;

    /// <summary>The number of names that this node has.</summary>
    public int Count => hosted.Count;

    /// <summary>The names that this node has.</summary>
    public IEnumerable<Activation> All => hosted.Values;

    /// <summary>Whether this node leaves. Then it starts no more processes.</summary>
    public bool IsLeaving => leaving;

    /// <summary>Begins to leave: starts no more processes, and hands each name over when its process ends.</summary>
    public void Leave()
    {
        Loop.AssertCurrent();
        leaving = true;
        foreach (Activation name in hosted.Values)
            name.MovesAtEnd |= !name.IsEnding;
    }

    public NameService Service => service;

    /// <summary>Passes on the one-way messages that processes leave.</summary>
    public MailForwarding Forwarding { get; } = new(service);

    public IdleDeactivation Idle { get; } = service.Idle;

    /// <summary>Whether names must be on other nodes, if one of them takes them.</summary>
    public bool KeepsOut { get; set; }

    /// <summary>
    /// False while the application starts or stops. Then no reminder is delivered, and a process starts only for this
    /// node's own callers, since a hosted service may need it, or for a move that brings messages along.
    /// </summary>
    public bool TakesWork { get; set; } = true;

    /// <summary>The reminders of the names on this node.</summary>
    public ReminderTimer Reminders { get; } = new(service.Loop);

    /// <summary>The metrics of this node's names.</summary>
    public NameMetrics Metrics { get; } = new();

    public Activation? Find(LockKey key) => hosted.GetValueOrDefault(key);

    /// <summary>Returns the choice of an actor, or else this node's, from which its class may opt out.</summary>
    public OnLost OnLostOf(StartNameRequest request)
    {
        if (request.OnLost is { } chosen)
            return chosen;
        if (service.DefaultOnLost == OnLost.FailFast)
            return OnLost.FailFast;
        return Runtime.Declarations.Find(request.Class)?.Names.ChosenOnLost ?? OnLost.Fence;
    }

    /// <summary>Whether a name is claimed for a process and not released. For tests.</summary>
    public bool HoldsClaimOf(Pid pid) => hosted.Values.Any(h => h.IsClaimed && h.Pid == pid);

    /// <summary>Ends the process of a permanent name on this node, if the name was removed after its claim.</summary>
    public void EndIfRemoved(LockKey key)
    {
        if (
            hosted.TryGetValue(key, out Activation? name)
            && name.Request.Restart == NameRestart.Permanent
            && service.Permanents.Find(key) is { Spec: null } known
            && known.SpecRevision >= name.Revision
        )
            name.AskToExit(RemovedReason);
    }

    /// <summary>Ensures that a name has a process. Starts it here, unless the name has one elsewhere.</summary>
    /// <param name="request">The name, and what to start.</param>
    /// <param name="from">The node that asks. Null for this one.</param>
    /// <param name="earlyCaller">The request, if its sender can send an <see cref="EarlyCall"/>.</param>
    /// <exception cref="ProcessStartException">The process did not start, and the name is released.</exception>
    /// <exception cref="ContractException">This node cannot start such a process.</exception>
    public async ValueTask<StartNameReply> StartAsync(
        StartNameRequest request,
        string? from = null,
        ReplyAddress? earlyCaller = null
    )
    {
        Loop.AssertCurrent();
        if (request.IsAsDeclared && Runtime.Declarations.Find(request.Class) is { Names: { } declared })
            request = request with
            {
                IsAsDeclared = false,
                Restart = declared.Restart,
                // A permanent name stores this, so FailFast would outlive a change of the class's options.
                OnLost = declared.OnLost == OnLost.Fence ? OnLost.Fence : null,
                StartTimeout = declared.StartTimeout,
            };
        while (true)
        {
            if (hosted.TryGetValue(request.Key, out Activation? here))
            {
                if (!here.IsEnding)
                {
                    if (request.Conflict(here.Request.Class, here.Request.Restart) is { } conflict)
                        return Conflict(conflict);
                    if (here.Started is not { } waiters)
                        return new StartNameReply(StartNameOutcome.Running, here.Pid, Names: Count);
                    StartNameReply shared = await waiters.WaitAsync();
                    // Another start may have found only the claim that this move takes over.
                    if (request.MovesFrom == 0 || here.IsClaimed)
                        return shared;
                    continue;
                }

                // The method for which the exit waits may be waiting for this caller.
                if (
                    request.TakesLeaving
                    && here.IsFinishing
                    && request.Conflict(here.Request.Class, here.Request.Restart) is null
                )
                    return new(StartNameOutcome.Running, here.Pid, Names: Count) { IsLeaving = true };
                await here.WaitReleasedAsync();
                if (here.MovedTo is { } pid && request.Conflict(here.Request.Class, here.Request.Restart) is null)
                    return new StartNameReply(StartNameOutcome.Running, pid, Names: Count);
                continue;
            }

            if (Refuses(request, from))
                return new StartNameReply(StartNameOutcome.Leaving, Names: Count);
            // The class is declared here, but this node may not have the name. So the caller asks another node.
            if (Access.KeyPrefixes is not null && KeyAccess.Refuse(Access, Runtime.Node, request.Key) is { } denial)
                return new StartNameReply(StartNameOutcome.Leaving, Text: denial, Names: Count);
            Activation added = Make(request);
            hosted.Add(request.Key, added);
            LoopBroadcast<StartNameReply> started = added.Started!;
            // The reply to a move comes before the process has started.
            if (request.MovesFrom != 0)
                LoopTasks.Run(Loop, RunAsync(added, from));
            else
                await RunAsync(added, earlyCaller: earlyCaller);
            StartNameReply reply = await started.WaitAsync();
            if (reply.Outcome != StartNameOutcome.UnusableState || !added.IsStateTooNew)
                return reply;
            // The next node that is asked must not find this claim.
            if (request.MovesFrom == 0 && Find(request.Key) == added)
                await added.WaitReleasedAsync();
            return reply with { StateVersion = added.StateVersion };
        }
    }

    /// <summary>
    /// Releases the name of a process that has ended. If the name moves, it is first handed over to another node. If
    /// one-way messages are left, it goes straight to a new process.
    /// </summary>
    public async ValueTask ReleaseAsync(Activation name, MailForwarder? mail)
    {
        bool isLeftEmpty = name is StatefulActivation stateful && await stateful.CloseAsync();
        bool isRestarted = mail is { Messages: > 0 } && await TryRestartAsync(name, mail);
        if (!isRestarted)
            await MoveAsync(name, mail?.Messages ?? 0);

        // If the claim has moved although no node confirmed it, it has another revision. Then this release does not
        // remove it.
        Metrics.Released();
        if (name.MovedTo is not null)
            Metrics.Moved();
        else if (!isRestarted)
            await ReleaseClaimAsync(name, isLeftEmpty ? StateKeys.OfName(name.Key) : null);
        name.Session!.Detach(name);
        Forget(name);
        mail?.Open(name.MovedTo);
    }

    /// <summary>Hands a name over to another node, if it is to move and has not done so.</summary>
    public async ValueTask MoveAsync(Activation name, int mail)
    {
        if (name.MovesAtEnd && name.MovedTo is null && !name.Session!.IsLost)
            name.MovedTo = await handover.MoveAsync(name, mail);
    }

    private bool Refuses(StartNameRequest request, string? from)
    {
        // It lists no classes, but the caller may still see those of an earlier node with the same name.
        if (Runtime.Declarations.TakesNoWork)
            return true;
        if (KeepsOut && !request.IsLastResort)
            return true;
        bool isOwn = from is null;
        // On the last node, a handler that is finishing has no other place for the actors that it calls.
        if (leaving)
            return !(isOwn && !request.IsRestart && Runtime.ServesRunningWork);
        return !TakesWork && !isOwn && request.Mail == 0;
    }

    private async ValueTask ReleaseClaimAsync(Activation name, StoreKey? record)
    {
        if (!name.IsDeactivated || !await Idle.Releases.TryReleaseAsync(name, record))
            await claims.ReleaseAsync(name.Key, name.Request.Restart, name.Session!, name.Revision, record);
    }

    /// <summary>
    /// Starts the next process of a name on this node, with the messages that the last one has left at the front of its
    /// mailbox. The claim moves in one transaction, so no other process can get later messages first.
    /// </summary>
    /// <returns>Whether the next process has the messages.</returns>
    private async ValueTask<bool> TryRestartAsync(Activation name, MailForwarder mail)
    {
        name.MovesAtEnd |= leaving || (KeepsOut && !name.Request.IsLastResort);
        if (name.MovesAtEnd || name.Session!.IsLost)
            return false;
        Activation next = Make(
            name.Request with
            {
                MovesFrom = name.Revision,
                IsAwaited = false,
                IsRestart = true,
                Restarts = name.Request.Restart == NameRestart.Permanent ? name.Request.Restarts + 1 : 0,
            }
        );
        next.Inheritance = mail;
        next.GotRemoteMessages = name.GotRemoteMessages;
        hosted[name.Key] = next;
        LoopBroadcast<StartNameReply> started = next.Started!;
        LoopTasks.Run(Loop, RunAsync(next));
        try
        {
            await started.WaitAsync();
        }
        catch (PaxtorException e)
        {
            NameLogMessages.NotMoved(Log, name.Key, Runtime.Node, e.Message);
        }

        if (next.Inheritance is null)
            return true;
        hosted.TryAdd(name.Key, name);
        name.MovesAtEnd |= leaving;
        return false;
    }

    public StartNameReply Taken(StartNameRequest request, ClaimRecord claim, NameRestart restart) =>
        request.Conflict(claim.Class, restart) is { } conflict
            ? Conflict(conflict)
            : new StartNameReply(StartNameOutcome.Running, claim.Pid, Names: Count);

    private Activation Make(StartNameRequest request)
    {
        // The string of the declaration is in memory anyway. The string of the frame would stay as long as the name.
        ProcessDeclaration? declaration = Runtime.Declarations.Find(request.Class);
        request.Class = declaration?.Name ?? request.Class;
        return declaration is { Info.HasRecord: true }
            ? new StatefulActivation(this, request, declaration)
            : new Activation(this, request);
    }

    private async ValueTask RunAsync(Activation name, string? from = null, ReplyAddress? earlyCaller = null)
    {
        try
        {
            StartNameReply? other = await ClaimAndStartAsync(name, from, earlyCaller);
            if (other is null)
            {
                Metrics.Started();
                Idle.Add(name);
                name.SetStarted(new StartNameReply(StartNameOutcome.Running, name.Pid, Names: Count));
            }
            else
            {
                name.Started!.Set(other);
            }
        }
        catch (NoQuorumException)
        {
            name.Started!.Set(new StartNameReply(StartNameOutcome.NoQuorum, Names: Count));
        }
        catch (Exception e)
            when (e is ObjectDisposedException || (leaving && e is ProcessStartException or ContractException))
        {
            name.Started!.Set(new StartNameReply(StartNameOutcome.Leaving, Names: Count));
        }
#pragma warning disable CA1031 // The callers that wait get it.
        catch (Exception e)
#pragma warning restore CA1031
        {
            if (name.IsClaimed)
                Metrics.StartFailed();
            name.Started!.Fail(Describe(name, e));
        }

        // A name that is claimed is released when its process ends.
        if (!name.IsClaimed)
            Forget(name);
    }

    /// <returns>Null when the process runs, else the reply that says why it does not.</returns>
    private async ValueTask<StartNameReply?> ClaimAndStartAsync(
        Activation name,
        string? from,
        ReplyAddress? earlyCaller
    )
    {
        if (await service.Evacuation.AdmitAsync(name) is { } reply)
            return reply;
        // The request is used again for later processes of the name.
        (int mail, name.Request.Mail) = (name.Request.Mail, 0);
        (CallContext? chain, name.Request.Chain, name.Request.TakesLeaving) = (name.Request.Chain, null, false);
        long specRevision = 0;
        if (
            name.Request.Restart == NameRestart.Permanent
            && service.Permanents.Find(name.Key) is { Spec: { } first } seen
        )
            (specRevision, name.Request) = (
                seen.SpecRevision,
                name.Request.Conflict(first.Class, NameRestart.Permanent) is null
                    ? name.Request.With(first, seen.Restarts)
                    : name.Request
            );
        while (true)
        {
            StartNameRequest request = name.Request;
            (ProcessCell cell, ClassStart begin) = await ReserveAsync(request);
            begin.EarlyCall = earlyCaller?.Invite(cell);
            earlyCaller = null;
            begin.Chain = chain;
            ClaimRecord claim = new(
                cell.Pid,
                request.Class,
                Loop.Time.GetUtcNow().ToUnixTimeMilliseconds(),
                request.Restarts
            );
            long deadline = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(Loop.Timeouts.QuorumReply);
            bool mayCreate = request is { Restart: NameRestart.Permanent, MovesFrom: 0, NeedsSpec: false };
            ClaimResult result = await claims.ClaimAsync(
                request.Key,
                request.Restart,
                claim,
                mayCreate ? request.ToSpec() : null,
                specRevision,
                request.MovesFrom,
                name is StatefulActivation { Reads: var reads } ? reads : [],
                deadline,
                () => (!leaving || Runtime.ServesRunningWork) && cell.Phase == ProcessPhase.Starting
            );
            if (result.Outcome == ClaimOutcome.Claimed && name.TryAttach(cell, result.Session!, result.Revision))
            {
                Metrics.Claimed();
                NameLogMessages.Claimed(Log, request.Key, cell.Pid, name.Token);
                cell.TakeClusterName(name);
                // The watch may have reported a removal before the result of the claim came.
                EndIfRemoved(request.Key);
                if (name is StatefulActivation stateful && stateful.Read(claims.Store, result.Read) is { } problem)
                {
                    begin.Drop(cell);
                    return new StartNameReply(StartNameOutcome.UnusableState, Text: problem, Names: Count);
                }

                name.Inheritance?.GiveTo(cell);
                name.Inheritance = null;
                if (request is { MovesFrom: not 0, IsAwaited: false })
                    name.Started!.Set(new StartNameReply(StartNameOutcome.Running, cell.Pid, Names: Count));
                if (mail > 0 && from is not null)
                    await name.ExpectAsync(new ExpectedMail(Loop, cell, from, mail));
                try
                {
#pragma warning disable LOOP001 // MakeProcess gave the start this loop, so it completes here.
                    await begin.Launch(cell, request.StartTimeout, CancellationToken.None);
#pragma warning restore LOOP001
                }
                catch (ProcessStartException) when (name is StatefulActivation { Problem: { } cannotStart })
                {
                    return new StartNameReply(StartNameOutcome.UnusableState, Text: cannotStart, Names: Count);
                }

                return null;
            }

            begin.Drop(cell);
            switch (result.Outcome)
            {
                case ClaimOutcome.Taken:
                    return Taken(request, result.Claim!, result.Restart);
                case ClaimOutcome.OtherSpec
                    when result.Spec is { } other && request.Conflict(other.Class, NameRestart.Permanent) is { } misuse:
                    return Conflict(misuse);
                case ClaimOutcome.NothingToMove:
                case ClaimOutcome.OtherSpec when result.Spec is null && (request.IsRestart || request.NeedsSpec):
                    return new StartNameReply(StartNameOutcome.Removed, Names: Count);
                case ClaimOutcome.OtherSpec:
                    // The first use of the name has decided what it starts.
                    specRevision = result.Revision;
                    if (result.Spec is { } known)
                        name.Request = request.With(known, 0);
                    break;
                default:
                    return new StartNameReply(
                        leaving ? StartNameOutcome.Leaving : StartNameOutcome.NoQuorum,
                        Names: Count
                    );
            }
        }
    }

    /// <summary>Reads the start arguments, and makes the process, which does not begin yet.</summary>
    private ValueTask<(ProcessCell Cell, ClassStart Begin)> ReserveAsync(StartNameRequest request) =>
        request.Arguments.Length <= LoopDecodableTypes.MostBytes
        && Runtime.Declarations.Find(request.Class) is { Info.IsLoopDecodable: true }
            ? new(MakeProcess(request))
            : ReserveOffLoopAsync(request);

    /// <summary>Does the same elsewhere: reading the arguments may run code of the application, or take long.</summary>
    private ValueTask<(ProcessCell Cell, ClassStart Begin)> ReserveOffLoopAsync(StartNameRequest request) =>
        OffLoopCall<(ProcessCell, ClassStart)>.RunAsync(Loop, Runtime.Scheduler, () => new(MakeProcess(request)));

    private (ProcessCell Cell, ClassStart Begin) MakeProcess(StartNameRequest request) =>
        Runtime.Reserve(Runtime.Declarations.ReadSpec(request.Class, request.Arguments, request.Key), Loop);

    private StartNameReply Conflict(string text)
    {
        Metrics.Conflicted();
        return new StartNameReply(StartNameOutcome.Conflict, Text: text, Names: Count);
    }

    private static PaxtorException Describe(Activation name, Exception error) =>
        error switch
        {
            PaxtorException known => known,
            PermissionDeniedException => new AccessDeniedException(error.Message),
            TimeoutException => new ProcessStartException(
                FaultInfo.MessageOf(error),
                ExitReason.ShutdownWith("the start was abandoned"),
                error
            ),
            _ => new ContractException(
                $"{name.Request.Class} cannot be started with the arguments of the actor {name.Key}: "
                    + FaultInfo.MessageOf(error),
                error
            ),
        };

    private void Forget(Activation name)
    {
        if (ReferenceEquals(Find(name.Key), name))
            hosted.Remove(name.Key);
        name.Released?.Set(true);
    }
}
