using System.Runtime.CompilerServices;
using Paxtor.Processes;

namespace Paxtor.Names;

/// <summary>
/// The endpoint of a name. Once the process is found, calls go straight to it. If the process had ended or moved before
/// it handled a call, the call goes to the process that has the name then.
/// </summary>
/// <remarks>
/// A call is not sent again after a time-out, nor if its process ended while it may have been handling the call. The
/// caller gets those exceptions. The sender of a one-way message does not learn whether it arrived. So the node
/// monitors the process (<see cref="NameWatches"/>). Once it has ended, the next message looks the name up again.
/// Messages that have already left are passed on by the node of that process (<see cref="MailForwarding"/>).
/// </remarks>
internal sealed class NamedEndpoint(
    ProcessRuntime runtime,
    NameService names,
    NamedProcessSpec spec,
    CallOptions options
) : ProcessEndpoint
{
    /// <summary>The most processes in a row that may end before a one-way message reaches one.</summary>
    private const int MaxEnded = 10_000;

    private readonly long timeoutStamps = runtime.Sweeper.ToStamps(options.Timeout);
    private volatile ResolvedName? known;

    public ProcessRuntime Runtime => runtime;

    public ClusterVersions Versions => names.Versions;

    public string Class => spec.Class;

    /// <summary>The name, for the log.</summary>
    public string Whom => LostMessages.Describe(spec.Class, spec.Key);

    internal override ProxyAddress? Address => new(runtime) { Spec = spec };

    public override ValueTask<TResult> CallAsync<TContract, TRequest, TResult>(
        in TRequest request,
        CancellationToken cancellationToken
    )
    {
        if (DirectTarget is not { } resolved || !resolved.Has<TContract>(TRequest.Method))
            return FindAndCallAsync<TContract, TRequest, TResult>(request, null, null, 0, cancellationToken);
        if (resolved.Cell is { } cell)
            return LocalCalls.CallAsync<TContract, TRequest, TResult>(
                runtime,
                cell,
                request,
                timeoutStamps,
                options.Source,
                cancellationToken,
                resolved
            );
        if (resolved.Remote is { } remote)
            return remote.CallAsync<TContract, TRequest, TResult>(
                request,
                new ResendableCall<TContract, TRequest, TResult>(this, resolved, request),
                cancellationToken
            );
        Forget(resolved);
        return FindAndCallAsync<TContract, TRequest, TResult>(request, resolved, null, 0, cancellationToken);
    }

    public override ValueTask CallAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        if (DirectTarget is not { } resolved || !resolved.Has<TContract>(TRequest.Method))
            return Nothing.IgnoreAsync(
                FindAndCallAsync<TContract, TRequest, Nothing>(request, null, null, 0, cancellationToken)
            );
        if (resolved.Cell is { } cell)
            return LocalCalls.CallAsync<TContract, TRequest>(
                runtime,
                cell,
                request,
                timeoutStamps,
                options.Source,
                cancellationToken,
                resolved
            );
        if (resolved.Remote is { } remote)
            return remote.CallAsync<TContract, TRequest>(
                request,
                new ResendableCall<TContract, TRequest, Nothing>(this, resolved, request),
                cancellationToken
            );
        Forget(resolved);
        return Nothing.IgnoreAsync(
            FindAndCallAsync<TContract, TRequest, Nothing>(request, resolved, null, 0, cancellationToken)
        );
    }

    public override ValueTask SendAsync<TContract, TRequest>(in TRequest request, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled(cancellationToken);
        ResolvedName? resolved = DirectTarget is { } last && last.Has<TContract>(TRequest.Method) ? last : null;
        if (resolved?.TryUseWatch() == true)
            return SendThereAsync<TContract, TRequest>(resolved, request, cancellationToken);
        return
            resolved?.Cell is { } cell
            && LocalCalls.TrySendAsync<TContract, TRequest>(
                runtime,
                cell,
                request,
                byName: true,
                options.Timeout,
                cancellationToken,
                out ValueTask sent
            )
            ? sent
            : FindAndSendAsync<TContract, TRequest>(request, cancellationToken);
    }

    public override void Send<TContract, TRequest>(in TRequest request)
    {
        ResolvedName? resolved = DirectTarget is { } last && last.Has<TContract>(TRequest.Method) ? last : null;
        if (resolved?.TryUseWatch() == true)
        {
            resolved.Remote!.Send<TContract, TRequest>(request, byName: true);
            OnSent(resolved);
        }
        else if (
            resolved?.Cell is not { } cell
            || !LocalCalls.Send<TContract, TRequest>(runtime, cell, request, byName: true)
        )
        {
            names.SendQueues.Add(spec, new QueuedMessage<TContract, TRequest>(this, spec, request));
        }
    }

    /// <summary>Sends a message to a process of another node that is monitored.</summary>
    private ValueTask SendThereAsync<TContract, TRequest>(
        ResolvedName resolved,
        in TRequest request,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        ValueTask sent = resolved.Remote!.SendAsync<TContract, TRequest>(request, byName: true, cancellationToken);
        if (!sent.IsCompletedSuccessfully)
            return FollowAsync(sent, resolved);
        OnSent(resolved);
        return sent;
    }

    private async ValueTask FollowAsync(ValueTask sent, ResolvedName resolved)
    {
        await sent.ConfigureAwait(OwnContext.IsCurrent);
        OnSent(resolved);
    }

    /// <summary>Keeps later messages behind one that left when its process had just ended.</summary>
    private void OnSent(ResolvedName resolved)
    {
        if (resolved.Watch!.IsOver)
            names.Watches.Settle(spec.Key, resolved.Pid);
    }

    public override IAsyncEnumerable<TItem> StreamAsync<TContract, TRequest, TItem>(
        in TRequest request,
        CancellationToken cancellationToken
    ) => StreamFoundAsync<TContract, TRequest, TItem>(request, cancellationToken);

    /// <summary>
    /// The process to which calls go directly. Null when it must be found first, or when messages wait that must not be
    /// overtaken.
    /// </summary>
    private ResolvedName? DirectTarget =>
        names.SendQueues.IsBusy(spec) || names.Watches.IsSettling(spec.Key) ? null : Last;

    /// <summary>
    /// The last known process of the name. Null when its node has lost its session: then the name is free, although the
    /// connection to a dead node may still seem open.
    /// </summary>
    private ResolvedName? Last
    {
        get
        {
            ResolvedName? last = known ?? (names.Cache.Find(spec) is { } pid ? Resolve(pid) : null);
            if (last is not { HasLostName: true })
                return last;
            Forget(last);
            return null;
        }
    }

    private ResolvedName Resolve(Pid pid)
    {
        ResolvedName? last = known;
        if (last is null || last.Pid != pid)
            known = last = new ResolvedName(this, pid, names.Members.OwnerOf(pid), runtime.Find(pid), options);
        return last;
    }

    /// <summary>Forgets a process that has ended or cannot be reached.</summary>
    public void Forget(ResolvedName resolved)
    {
        // A process that has refused an early call may have started since.
        if (resolved.Unfinished is null)
            Drop(resolved);
    }

    private void Drop(ResolvedName resolved)
    {
        names.Cache.Drop(spec, resolved.Pid);
        if (ReferenceEquals(known, resolved))
            known = null;
    }

    // The awaits continue on the caller's context, if there is one. The simulator's context keeps them on the loop.

    /// <summary>
    /// Finds the process and calls it. Repeats that while the call was certainly not handled, until the call's
    /// time-out.
    /// </summary>
    /// <param name="request">The arguments.</param>
    /// <param name="dead">The process that did not handle the call; null for none.</param>
    /// <param name="unreachable">The exception, if that process cannot be reached.</param>
    /// <param name="begun">The timestamp from which its time-out counts; 0 for now.</param>
    /// <param name="cancellationToken">The caller's.</param>
    private async ValueTask<TResult> FindAndCallAsync<TContract, TRequest, TResult>(
        TRequest request,
        ResolvedName? dead,
        NodeUnreachableException? unreachable,
        long begun,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
    {
        if (begun == 0)
            begun = runtime.Scheduler.CallTime.GetTimestamp();
        ResolvedName? found = null;
        using UnsentCall? unsent = UnsentCall.Count(runtime.Budget, spec, MessageSize.Of(request));
        if (dead is null && names.SendQueues.IsBusy(spec))
        {
            await WaitForTurnAsync(TRequest.Method, begun, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
            found = Last is { } last && last.Has<TContract>(TRequest.Method) ? last : null;
        }

        // Large arguments are not sent on the chance that the name is free.
        bool callsEarly = dead is null && unsent is null && names.Cache.Find(spec) is null;
        while (true)
        {
            ResolvedName resolved = found
                ?? await FindAsync(TRequest.Method, dead, unreachable, Left(begun), cancellationToken, callsEarly)
                    .ConfigureAwait(OwnContext.IsCurrent);
            (found, callsEarly) = (null, false);
            await names.Watches.SettledAsync(spec.Key).ConfigureAwait(OwnContext.IsCurrent);
            // From here on, a mailbox or a connection counts it.
            unsent?.Dispose();
            try
            {
                return await Bounded(resolved, begun)
                    .CallAsync<TContract, TRequest, TResult>(request, cancellationToken)
                    .ConfigureAwait(OwnContext.IsCurrent);
            }
            catch (PaxtorException e) when (e is ProcessNotFoundException or NodeUnreachableException)
            {
                Forget(resolved);
                (dead, unreachable) = (resolved, e as NodeUnreachableException);
            }
            catch (CallInterruptedException)
            {
                Drop(resolved);
                throw;
            }
            catch (TimeoutException e)
            {
                // That one names only the time that was left.
                throw CallErrors.WithCycle(
                    CallErrors.NoReply(
                        TRequest.Method,
                        CallErrors.Whom(resolved.Pid, spec.Key),
                        options.Timeout,
                        options.Source
                    ),
                    e.InnerException
                );
            }
        }
    }

    /// <summary>Repeats a call that was certainly not handled, and completes it with the result.</summary>
    /// <param name="call">The call.</param>
    /// <param name="request">Its arguments.</param>
    /// <param name="dead">The process that did not handle it.</param>
    /// <param name="unreachable">The exception, if that process cannot be reached.</param>
    /// <param name="trace">The caller's trace, or null.</param>
    public void CallAgain<TContract, TRequest, TResult>(
        PendingReply<TResult> call,
        TRequest request,
        ResolvedName dead,
        NodeUnreachableException? unreachable,
        MessageTrace? trace
    )
        where TContract : class
        where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
    {
        Forget(dead);
        new Relay<TResult>(call, AgainAsync()).Start();

        async ValueTask<TResult> AgainAsync()
        {
            trace?.Resume();
            CallOrigin.Current = call.Origin;
            return await FindAndCallAsync<TContract, TRequest, TResult>(
                    request,
                    dead,
                    unreachable,
                    call.SeenAt,
                    call.Cancellation
                )
                .ConfigureAwait(OwnContext.IsCurrent);
        }
    }

    private async ValueTask FindAndSendAsync<TContract, TRequest>(TRequest request, CancellationToken cancellationToken)
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        QueuedMessage<TContract, TRequest> message = new(this, spec, request);
        ValueTask sent = message.Begin(cancellationToken);
        names.SendQueues.Add(spec, message);
        await sent.ConfigureAwait(OwnContext.IsCurrent);
        // A fast sender may find the send queue busy every time, and must be slowed down all the same.
        if (known?.Cell is { } cell && runtime.Budget.IsCrowded(cell))
            await runtime
                .Budget.WaitForRoomAsync(cell, options.Timeout, cancellationToken)
                .ConfigureAwait(OwnContext.IsCurrent);
    }

    /// <summary>
    /// Finds the process of the name and sends it a message. Called for one message of a name at a time, in the order
    /// of sending.
    /// </summary>
    /// <param name="request">The arguments.</param>
    /// <param name="begun">The timestamp from which its time-out counts.</param>
    /// <param name="cancellationToken">The sender's.</param>
    public async ValueTask DeliverAsync<TContract, TRequest>(
        TRequest request,
        long begun,
        CancellationToken cancellationToken
    )
        where TContract : class
        where TRequest : struct, ISendRequest<TRequest, TContract>
    {
        ResolvedName? dead = null;
        NodeUnreachableException? unreachable = null;
        for (int ended = 0; ended < MaxEnded; ended++)
        {
            ResolvedName resolved =
                Last is { } last && !ReferenceEquals(last, dead) && last.Has<TContract>(TRequest.Method)
                    ? last
                    : await FindAsync(TRequest.Method, dead, unreachable, Left(begun), cancellationToken)
                        .ConfigureAwait(OwnContext.IsCurrent);
            await names.Watches.SettledAsync(spec.Key).ConfigureAwait(OwnContext.IsCurrent);
            if (
                resolved.Cell is { } cell
                && LocalCalls.Send<TContract, TRequest>(runtime, cell, request, byName: true, isSent: true)
            )
                return;
            try
            {
                if (
                    resolved.Remote is not null
                    && await WatchAsync(resolved, cancellationToken).ConfigureAwait(OwnContext.IsCurrent)
                )
                {
                    await SendThereAsync<TContract, TRequest>(resolved, request, cancellationToken)
                        .ConfigureAwait(OwnContext.IsCurrent);
                    return;
                }

                // After the loss of a connection the process may still run. So the lookup may return the same process.
                dead = resolved.Watch?.Reason?.Kind == ExitKind.NoConnection ? null : resolved;
                unreachable = null;
                Forget(resolved);
                // A process that exits after each message ends again and again while it works off earlier ones.
                if (dead is not null)
                    begun = runtime.Scheduler.CallTime.GetTimestamp();
            }
            catch (NodeUnreachableException e)
            {
                Forget(resolved);
                (dead, unreachable) = (resolved, e);
            }
        }

        throw new ProcessNotFoundException(
            $"{MaxEnded:N0} activations of the actor {spec} in a row exited before receiving the message."
        );
    }

    private async IAsyncEnumerable<TItem> StreamFoundAsync<TContract, TRequest, TItem>(
        TRequest request,
        CancellationToken cancellationToken,
        [EnumeratorCancellation] CancellationToken ending = default
    )
        where TContract : class
        where TRequest : struct, IStreamRequest<TRequest, TContract, TItem>
    {
        long begun = runtime.Scheduler.CallTime.GetTimestamp();
        using CancellationTokenSource? both =
            cancellationToken.CanBeCanceled && ending.CanBeCanceled && ending != cancellationToken
                ? CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, ending)
                : null;
        CancellationToken either = both?.Token ?? (ending.CanBeCanceled ? ending : cancellationToken);
        if (names.SendQueues.IsBusy(spec))
            await WaitForTurnAsync(TRequest.Method, begun, either).ConfigureAwait(OwnContext.IsCurrent);
        ResolvedName? dead = null;
        NodeUnreachableException? unreachable = null;
        while (true)
        {
            ResolvedName resolved =
                DirectTarget is { } last && !ReferenceEquals(last, dead) && last.Has<TContract>(TRequest.Method)
                    ? last
                    : await FindAsync(TRequest.Method, dead, unreachable, Left(begun), either)
                        .ConfigureAwait(OwnContext.IsCurrent);
            await names.Watches.SettledAsync(spec.Key).ConfigureAwait(OwnContext.IsCurrent);
            IAsyncEnumerator<TItem> items = resolved
                .Endpoint.StreamAsync<TContract, TRequest, TItem>(request, either)
                .GetAsyncEnumerator(either);
            await using (items.ConfigureAwait(OwnContext.IsCurrent))
            {
                bool any;
                try
                {
                    any = await items.MoveNextAsync().ConfigureAwait(OwnContext.IsCurrent);
                }
                catch (PaxtorException e) when (e is ProcessNotFoundException or NodeUnreachableException)
                {
                    Forget(resolved);
                    (dead, unreachable) = (resolved, e as NodeUnreachableException);
                    continue;
                }

                for (; any; any = await items.MoveNextAsync().ConfigureAwait(OwnContext.IsCurrent))
                    yield return items.Current;
                yield break;
            }
        }
    }

    private async ValueTask<ResolvedName> FindAsync(
        ContractMethod method,
        ResolvedName? dead,
        NodeUnreachableException? unreachable,
        TimeSpan timeout,
        CancellationToken cancellationToken,
        bool callsEarly = false
    )
    {
        try
        {
            // A process that has refused an early call may still start.
            bool mayStart = dead?.Unfinished is not null && unreachable is null;
            NameLookup lookup = new(spec)
            {
                Method = method,
                NotPid = dead is null || mayStart ? default : dead.Pid,
                Unreachable = unreachable,
                CallsEarly = callsEarly,
                Resumes = dead?.Unfinished,
            };
            Pid pid = await names.FindAsync(lookup, timeout, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
            return lookup.Unfinished is { } unfinished
                ? new ResolvedName(this, pid, null, null, options) { Unfinished = unfinished }
                : Resolve(pid);
        }
        catch (ProcessNotFoundException e) when (options.Timeout > TimeSpan.Zero)
        {
            throw NotActivated(method, e);
        }
    }

    /// <summary>Waits until the one-way messages that were sent before a call or stream are delivered.</summary>
    private async ValueTask WaitForTurnAsync(ContractMethod method, long begun, CancellationToken cancellationToken)
    {
        QueuedCallTurn turn = new(spec);
        ValueTask come = turn.Begin(runtime.Sweeper, Left(begun), cancellationToken);
        names.SendQueues.Add(spec, turn);
        try
        {
            await come.ConfigureAwait(OwnContext.IsCurrent);
        }
        catch (ProcessNotFoundException e)
        {
            throw NotActivated(method, e);
        }
    }

    private ProcessNotFoundException NotActivated(ContractMethod method, ProcessNotFoundException error) =>
        new(
            $"{error.Message} {method} waits for an activation for up to "
                + $"{CallErrors.Limit(options.Timeout, options.Source)}."
        );

    /// <summary>Makes the endpoint of a process of this name.</summary>
    public ProcessEndpoint EndpointOf(ResolvedName resolved, CallOptions with)
    {
        ProcessEndpoint endpoint = runtime.EndpointOf(resolved.Pid, with);
        if (endpoint is RemoteEndpoint { Target: var target })
            (target.Spec, target.IsReserved) = (spec, resolved.Unfinished is not null);
        return endpoint;
    }

    /// <summary>
    /// Returns the endpoint for a call that began before its process was found. Its time-out is what is left of the
    /// call's time.
    /// </summary>
    private ProcessEndpoint Bounded(ResolvedName resolved, long begun) =>
        options.Timeout < TimeSpan.Zero
            ? resolved.Endpoint
            : EndpointOf(resolved, options with { Timeout = Left(begun) });

    /// <summary>
    /// Returns the time that is left for a call. At least 1 ms, so that a result that is known at once still arrives.
    /// </summary>
    private TimeSpan Left(long begun)
    {
        if (options.Timeout < TimeSpan.Zero)
            return options.Timeout;
        TimeSpan left = options.Timeout - runtime.Scheduler.CallTime.GetElapsedTime(begun);
        return left > TimeSpan.FromMilliseconds(1) ? left : TimeSpan.FromMilliseconds(1);
    }

    /// <summary>
    /// Ensures that the end of a process on another node will be noticed, and that the process runs. A name can move
    /// without notice as long as no node monitors its process.
    /// </summary>
    /// <returns>False when the process has ended.</returns>
    private async ValueTask<bool> WatchAsync(ResolvedName resolved, CancellationToken cancellationToken)
    {
        while (!resolved.TryUseWatch())
        {
            NameWatch watch = resolved.Watch = names.Watches.Of(spec, resolved.Pid);
            if (watch.Reason is not null)
                return false;
            // The monitor arrives before the question.
            if (
                !watch.IsConfirmed
                && !await runtime
                    .Remoting.IsAliveAsync(resolved.Pid, takesLeaving: true, cancellationToken)
                    .ConfigureAwait(OwnContext.IsCurrent)
            )
                return false;
            watch.IsConfirmed = true;
        }

        return true;
    }
}

/// <summary>The process that a name was resolved to, and the endpoint for calls to it.</summary>
/// <param name="owner">The endpoint of the name.</param>
/// <param name="pid">The process.</param>
/// <param name="member">The node of the process. Null when it is not known as a member.</param>
/// <param name="cell">
/// The process itself, if it is on this node and had not ended. Calls go to it directly, and are redirected when it has
/// ended meanwhile.
/// </param>
/// <param name="options">The options of calls.</param>
internal sealed class ResolvedName(NamedEndpoint owner, Pid pid, Member? member, ProcessCell? cell, CallOptions options)
    : CallRedirect
{
    private readonly bool isRemote = !owner.Runtime.IsOfThisNode(pid);
    private bool hasContract;
    private ProcessEndpoint? endpoint;

    public Pid Pid => pid;

    public ProcessCell? Cell => cell;

    /// <summary>
    /// The resolution to resume, if the process is only reserved. Then this object serves one early call.
    /// </summary>
    public NameResolution? Unfinished { get; init; }

    /// <summary>The endpoint of the process. Made when it is first used: most first calls need another one.</summary>
    public ProcessEndpoint Endpoint => endpoint ??= owner.EndpointOf(this, options);

    /// <summary>The endpoint, if the process is on another node.</summary>
    public RemoteEndpoint? Remote => isRemote ? Endpoint as RemoteEndpoint : null;

    /// <summary>Whether the process is on another node, and that node has no session any more.</summary>
    public bool HasLostName => isRemote && member is not { HasLeft: false };

    /// <summary>The monitor of the process, if it is on another node; null before the first one-way message.</summary>
    public volatile NameWatch? Watch;

    /// <summary>Whether the class of the process has a method of the endpoint's contract, as far as is known.</summary>
    public bool Has<TContract>(ContractMethod method)
        where TContract : class =>
        hasContract
        || (
            isRemote
                ? ClusterVersions.Has<TContract>(member?.VersionOf(owner.Class), method, ref hasContract)
                : hasContract = cell?.Target is TContract || !owner.Versions.LacksHere(owner.Class, typeof(TContract))
        );

    /// <summary>Whether the process is on another node and runs, as far as its monitor has reported.</summary>
    public bool TryUseWatch() => Watch?.TryUse() == true;

    /// <inheritdoc/>
    public override void Take<TContract, TRequest, TResult>(
        LocalCall<TContract, TRequest, TResult> call,
        TRequest request
    ) => owner.CallAgain<TContract, TRequest, TResult>(call, request, this, null, call.Trace);
}

/// <summary>A one-way message that waits until the process of its name is found.</summary>
/// <param name="owner">The endpoint by which it was sent.</param>
/// <param name="spec">The name.</param>
/// <param name="request">The arguments.</param>
internal sealed class QueuedMessage<TContract, TRequest>(NamedEndpoint owner, NamedProcessSpec spec, TRequest request)
    : QueuedSend(spec)
    where TContract : class
    where TRequest : struct, ISendRequest<TRequest, TContract>
{
    private readonly long begunAt = owner.Runtime.Scheduler.CallTime.GetTimestamp();
    private readonly MessageTrace? trace = MessageTrace.Capture();
    private bool isAwaited;
    private bool hasFailed;

    public override int Size => MessageTrace.SizeWith(MessageSize.Of(request), trace);

    /// <summary>Begins a send that the sender awaits. Completes when the message is sent.</summary>
    public ValueTask Begin(CancellationToken cancellationToken)
    {
        isAwaited = true;
        return BeginUntimed(owner.Runtime, cancellationToken);
    }

    public override async ValueTask<bool> DeliverAsync(long progressAt)
    {
        // It was cancelled meanwhile.
        if (isAwaited && !IsWaiting)
            return false;
        trace?.Resume();
        CallOrigin.Current = Origin;
        try
        {
            await owner
                .DeliverAsync<TContract, TRequest>(
                    request,
                    Math.Max(begunAt, progressAt),
                    isAwaited ? Cancellation : CancellationToken.None
                )
                .ConfigureAwait(OwnContext.IsCurrent);
            TrySetResult(true);
            return true;
        }
#pragma warning disable CA1031 // The sender gets it. It is logged if the sender does not wait.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Fail(e);
            return false;
        }
    }

    public override void Fail(Exception error)
    {
        if (isAwaited)
            TrySetException(error);
        else if (!Interlocked.Exchange(ref hasFailed, true))
            owner.Runtime.Lost.Undelivered(TRequest.Method, owner.Whom, error);
    }
}

/// <summary>
/// A call through a name to another node. It is kept until its reply arrives, so that it can be sent again if it was
/// certainly not handled.
/// </summary>
/// <param name="owner">The endpoint of the name.</param>
/// <param name="resolved">The process that it goes to.</param>
/// <param name="request">The arguments.</param>
internal sealed class ResendableCall<TContract, TRequest, TResult>(
    NamedEndpoint owner,
    ResolvedName resolved,
    TRequest request
) : RemoteCallRedirect<TResult>, IThreadPoolWorkItem
    where TContract : class
    where TRequest : struct, ICallRequest<TRequest, TContract, TResult>
{
    private readonly MessageTrace? trace = MessageTrace.Capture();
    private PendingReply<TResult>? call;
    private NodeUnreachableException? unreachable;

    /// <inheritdoc/>
    public override bool TryTake(PendingReply<TResult> call, Exception error)
    {
        // The process may have handled it, so this call ends. The next call looks the name up again.
        if (error is CallInterruptedException)
            owner.Forget(resolved);
        if (error is not (ProcessNotFoundException or NodeUnreachableException))
            return false;
        unreachable = error as NodeUnreachableException;
        this.call = call;
        owner.Runtime.Scheduler.Queue(this);
        return true;
    }

    public void Execute() =>
        owner.CallAgain<TContract, TRequest, TResult>(call!, request, resolved, unreachable, trace);
}
