using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>
/// Finds the process of a name for this node, or has it started: it chooses a node and sends it a
/// <see cref="StartNameRequest"/>. Lookups of one name at the same time share one resolution.
/// </summary>
/// <remarks>
/// It usually asks no quorum itself. The chosen node claims the name in one transaction. If a process has the name
/// already, the same transaction returns that process. If its node lacks the method of a lookup, that node is asked to
/// move it (<see cref="MethodMoves"/>). The first caller does not wait for the reply: it gets the process that the node
/// has reserved, and comes back only if its <see cref="EarlyCall"/> is refused.
/// </remarks>
[OnLoop]
internal sealed class NameResolver(NameService service)
{
    /// <summary>
    /// The time that a node has for its reply, besides the start itself, before another node is asked.
    /// </summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<(LockKey Key, string Class, NameRestart? Restart), NameResolution> open = [];
    private readonly MissingVersions missing = new(service);

    private EventLoop Loop => service.Loop;

    private ClusterVersions Versions => service.Versions;

    /// <summary>Returns the time that a node has for its reply, from the time limit of the start.</summary>
    public static TimeSpan ReplyTimeoutOf(TimeSpan startTimeout) =>
        startTimeout < TimeSpan.Zero ? startTimeout : startTimeout + ReplyTimeout;

    public void Submit(NameLookup lookup)
    {
        Loop.AssertCurrent();
        if (lookup.Status == PendingReplyStatus.Free)
            throw new InvalidOperationException("A lookup was submitted for which no caller waits.");
        if (TryAnswerAtOnce(lookup))
            return;
        if (!service.Store.HasQuorum)
            lookup.SetProblem(NoQuorum(lookup.Spec));
        var key = (lookup.Spec.Key, lookup.Spec.Class, lookup.Spec.Restart);
        if (open.TryGetValue(key, out NameResolution? resolution))
        {
            resolution.Lookups.Add(lookup);
            if (lookup.NotPid == default)
                resolution.Joined?.Set();
            return;
        }

        resolution = lookup.Resumes ?? new NameResolution(lookup);
        resolution.Lookups.Add(lookup);
        open.Add(key, resolution);
        LoopTasks.Run(Loop, RunAsync(key, resolution));
    }

    /// <summary>
    /// Ends a lookup with what became known after its caller looked: the error of the resolution that it resumes, or a
    /// process in the cache.
    /// </summary>
    private bool TryAnswerAtOnce(NameLookup lookup)
    {
        if (lookup.Resumes?.Failure is { } failure)
        {
            lookup.TrySetException(failure.Copy());
            return true;
        }

        return (lookup.CallsEarly || lookup.Resumes is not null)
            && service.Cache.Find(lookup.Spec) is { } pid
            && service.Members.OwnerOf(pid) is { HasLeft: false } owner
            && !Lacks(owner, lookup.Spec, lookup.Method)
            && !lookup.Answer(pid, service.Node);
    }

    private async ValueTask RunAsync((LockKey Key, string Class, NameRestart? Restart) key, NameResolution resolution)
    {
        RetryBackoff backoff = new(Loop.Random);
        while (resolution.IsWanted)
        {
            resolution.Method = resolution.Lookups[0].Method;
            try
            {
                if (await ChooseAsync(resolution) is { } node)
                {
                    if (await AskAsync(resolution, node))
                        continue;
                }
                else
                {
                    // All nodes were asked. Begin again.
                    service.Claims.ThrowIfDenied();
                    resolution.Tried.Clear();
                }
            }
#pragma warning disable CA1031 // The callers that wait get it.
            catch (Exception e)
#pragma warning restore CA1031
            {
                resolution.Fail(
                    e as PaxtorException
                        ?? new ContractException($"The actor {key.Key} could not be found: {e.Message}", e)
                );
            }

            if (!resolution.IsWanted)
                break;
            await PauseAsync(resolution, backoff.Next());
        }

        open.Remove(key);
    }

    /// <summary>
    /// Waits for a while. The wait ends early if the name is free, as the session of its node has ended.
    /// </summary>
    private async ValueTask PauseAsync(NameResolution resolution, TimeSpan pause)
    {
        LoopAutoResetEvent wake = new(Loop);
        CancellationToken left = resolution.Owner?.Left ?? CancellationToken.None;
        resolution.Owner = null;
        CancellationTokenRegistration registration = left.UnsafeRegister(
            static w => ((LoopAutoResetEvent)w!).Set(),
            wake
        );
        await wake.WaitAsync(pause);
        registration.Unregister();
    }

    /// <returns>Whether to go on without a pause.</returns>
    private async ValueTask<bool> AskAsync(NameResolution resolution, string node)
    {
        NamedProcessSpec spec = resolution.First.Spec;
        ContractMethod? method = resolution.Method;
        Member? member = service.Members.Find(node);
        bool isKnown = Versions.Of(member, spec.Class) is not null;
        StartNameRequest request = new()
        {
            Method = isKnown && method is not null ? ClassVersion.NumberOf(method.Id) : 0,
            MovesTo = node == resolution.Owner?.Name && Lacks(member, spec, method) ? resolution.Chosen : null,
            TakesLeaving = true,
            Chain = resolution.Lookups.Find(static l => l.Chain is not null)?.Chain,
            Stays = spec.Options.Stays,
            Key = spec.Key,
            Class = spec.Class,
            Restart = spec.Restart ?? NameRestart.Temporary,
            IsAsDeclared = spec.Restart is null,
            // Not if it is asked only because it had the name, or because the placement rule accepts no other.
            IsLastResort =
                node != resolution.Owner?.Name && !resolution.RuleInsists && service.Members.KeepsOutNames(node),
            IdleTimeout = spec.IdleTimeout,
            Arguments = resolution.First.Arguments,
            OnLost = spec.Options.ChosenOnLost,
            StartTimeout = spec.Options.StartTimeout,
        };
        resolution.Tried.Add(node);
        resolution.Refusers?.Remove(node);
        StartNameReply reply;
        TimeSpan timeout = ReplyTimeoutOf(request.StartTimeout);
        try
        {
            service.HostedCounts.Asked(node);
            Action<Pid>? onReserved =
                resolution.First.TakesReserved && !service.Host.Forwarding.MayHaveMail(spec.Key)
                    ? resolution.OnReserved
                    : null;
            reply =
                node == service.Node
                    ? await service.Moves.StartAsync(request)
                    : await service.RequestStartAsync(node, request, timeout, onReserved);
        }
        catch (Exception e)
            when (e
                    is NodeUnreachableException
                        or ProcessNotFoundException
                        or CallInterruptedException
                        or TimeoutException
            )
        {
            service.HostedCounts.RecordFailure(node, spec.Class);
            SetProblem(resolution, e);
            // It is unknown whether the process has started there. The next node finds out, unless one has just said
            // that this node has the name.
            if (resolution.Owner is not { HasLeft: false } owner || owner.Name != node)
                return true;
            resolution.Tried.Clear();
            return false;
        }
        catch (PaxtorException)
        {
            // The start itself failed. The callers that wait get this exception.
            service.HostedCounts.RecordFailure(node, spec.Class);
            throw;
        }

        service.HostedCounts.Record(node, spec.Class, reply);
        switch (reply.Outcome)
        {
            case StartNameOutcome.Running when reply.IsLeaving:
                resolution.Lookups.RemoveAll(l =>
                    l.Method is not null && !Lacks(member, l.Spec, l.Method) && !l.Answer(reply.Pid, node)
                );
                (resolution.Owner, resolution.Prefer) = (member, node);
                // The others ask again, instead of waiting there, so that a call back can still join.
                if (resolution.IsWanted)
                    await (resolution.Joined ??= new(Loop)).WaitAsync(
                        Backoff.FromSeconds(0.001, 0.1).Delay(resolution.Polls++)
                    );
                resolution.Tried.Clear();
                return true;
            case StartNameOutcome.Running:
                await service.Host.Forwarding.WaitAsync(spec.Key, reply.Pid);
                SettleIfMoved(spec, method, reply.Pid);
                service.CacheExpiry.Add(
                    spec.Key,
                    service.Cache.Set(spec, Shared(reply.Pid)),
                    reply.IdleTimeout ?? service.Idle.TimeoutOf(request)
                );
                Answer(resolution, reply.Pid, node);
                // Lookups that still wait know that this process has ended, or that its node cannot be reached or lacks
                // their method. Its node replies when it has released the name.
                resolution.Owner = reply.Pid.Node == node ? null : service.Members.OwnerOf(reply.Pid);
                resolution.Prefer = resolution.Owner?.Name;
                resolution.Tried.Clear();
                return resolution.Owner is not null;
            case StartNameOutcome.Conflict:
                resolution.Fail(new NameConflictException(reply.Text));
                return true;
            case StartNameOutcome.NoQuorum:
                resolution.SetProblem(service.Idle.Room.ErrorIfFull(spec) ?? NoQuorum(spec));
                return false;
            case StartNameOutcome.UnusableState:
                resolution.SetProblem(new ContractException(reply.Text));
                if (reply.StateVersion > resolution.State.Version)
                    resolution.State = (reply.StateVersion, reply.Text);
                return true;
            case StartNameOutcome.LacksMethod when method is not null:
                if (reply.Text.Length > 0)
                    resolution.Fail(method, VersionErrors.CannotMove(spec, method, node, reply.Text));
                else
                    resolution.SetProblem(VersionErrors.NotMoved(spec, method, node));
                resolution.Tried.Clear();
                return reply.Text.Length > 0;
            case StartNameOutcome.Leaving when reply.Text.Length == 0:
                (resolution.Refusers ??= []).Add(node);
                return true;
            default:
                if (reply.Text.Length > 0)
                    resolution.SetProblem(new AccessDeniedException(reply.Text));
                return true;
        }
    }

    private bool Lacks(Member? member, NamedProcessSpec spec, ContractMethod? method) =>
        member is not null && Versions.Lacks(member, spec.Class, method);

    /// <summary>Gives a process to the lookups, except those for which its node is first asked to move it.</summary>
    private void Answer(NameResolution resolution, Pid pid, string from)
    {
        resolution.Early?.RecordFound();
        resolution.Early = null;
        Member? owner = service.Members.OwnerOf(pid);
        for (int i = resolution.Lookups.Count - 1; i >= 0; i--)
        {
            NameLookup lookup = resolution.Lookups[i];
            bool mayMove =
                Lacks(owner, lookup.Spec, lookup.Method)
                && Versions.Of(owner, lookup.Spec.Class) is not null
                && !(from == pid.Node && lookup.Method == resolution.Method);
            if (!mayMove && !lookup.Answer(pid, from))
                resolution.Lookups.RemoveAt(i);
        }
    }

    /// <summary>
    /// Keeps what this node sends to a process that has moved for a method behind what it has sent to the last one.
    /// Its monitor may not have reported the end yet.
    /// </summary>
    private void SettleIfMoved(NamedProcessSpec spec, ContractMethod? method, Pid next)
    {
        if (
            service.Cache.Find(spec) is { } last
            && last != next
            && last.Node != service.Node
            && Lacks(service.Members.OwnerOf(last), spec, method)
        )
            service.Watches.Settle(spec.Key, last);
    }

    /// <summary>
    /// Records a problem. Without a quorum, the problem is always that: nodes that cannot be reached are only its
    /// cause.
    /// </summary>
    private void SetProblem(NameResolution resolution, Exception problem) =>
        resolution.SetProblem(service.Store.HasQuorum ? problem : NoQuorum(resolution.First.Spec));

    private QuorumUnavailableException NoQuorum(NamedProcessSpec spec) =>
        StoreObstacle.Error(
            service.Store,
            $"There is no quorum to start or find the actor {spec}. It was not started, and has handled nothing.",
            $"The actor {spec} was not started, and has handled nothing."
        );

    /// <summary>
    /// Returns the same pid with the member list's string of the node name. The string of a reply would stay in memory
    /// once for each name.
    /// </summary>
    private Pid Shared(Pid pid) =>
        service.Members.Find(pid.Node) is { } member ? Pid.OfChecked(member.Name, pid.Incarnation, pid.Number) : pid;

    /// <summary>Chooses the next node to ask; null when all were asked.</summary>
    private async ValueTask<string?> ChooseAsync(NameResolution resolution)
    {
        if (resolution.Prefer is { } preferred)
        {
            resolution.Prefer = null;
            return preferred;
        }

        // The rule of a lookup that has given up must not hold up the others.
        NamedProcessSpec spec = resolution.Lookups[0].Spec;
        resolution.RuleInsists = false;
        // A rule may insist on its own node, also for a hosted service that calls while the host starts or stops.
        bool offersOwn = spec.Options.Placement is not null && !service.Host.KeepsOut && !service.Starvation.IsStarved;
        List<NameCandidate> candidates = service.HostedCounts.Candidates(
            spec.Class,
            resolution.Tried,
            m => IsCapable(m, resolution),
            offersOwn
        );
        if (candidates.Count == 0)
        {
            // The start fails here, with an error that names the missing service.
            if (resolution.Tried.Count == 0 && IsDeclaredOnlyWithoutServices(spec.Class))
                return service.Node;
            if (resolution.Tried.Count == 0)
                OnNoCandidate(resolution);
            return null;
        }

        if (spec.Options.Placement is null)
            return resolution.Chosen = service.HostedCounts.Choose(candidates, spec.Class).Member.Name;
        string chosen = await ChooseByRuleAsync(resolution, candidates);
        if (!resolution.Tried.Contains(chosen))
            return resolution.Chosen = chosen;
        // That node has refused without reading the claim, so the process may be running elsewhere.
        return await FindUntriedOwnerAsync(resolution);
    }

    private async ValueTask<string?> FindUntriedOwnerAsync(NameResolution resolution)
    {
        try
        {
            if (await service.Claims.LookUpAsync(resolution.First.Spec.Key) is not { } found)
                return null;
            string? owner = service.Members.OwnerOf(found.Claim.Pid)?.Name;
            return owner is null || resolution.Tried.Contains(owner) ? null : owner;
        }
        catch (NoQuorumException)
        {
            resolution.SetProblem(NoQuorum(resolution.First.Spec));
            return null;
        }
    }

    private bool IsCapable(Member member, NameResolution resolution) =>
        !Lacks(member, resolution.First.Spec, resolution.Method)
        && Versions.Reads(member, resolution.First.Spec.Class, resolution.State.Version);

    /// <summary>
    /// Applies the placement rule. If it accepts no candidate, it is also offered the nodes that take no new names for
    /// now: such a node may have the name already, or take it once its host has started.
    /// </summary>
    private async ValueTask<string> ChooseByRuleAsync(NameResolution resolution, List<NameCandidate> candidates)
    {
        NamedProcessSpec spec = resolution.Lookups[0].Spec;
        try
        {
            return await RunRuleAsync(spec, candidates);
        }
        catch (ContractException rejection)
        {
            List<NameCandidate> all = service
                .Members.Hosts.Where(m => m.Declares(spec.Class) && IsCapable(m, resolution))
                .Where(m => !resolution.Tried.Contains(m.Name) || resolution.Refusers?.Contains(m.Name) == true)
                .Select(m => new NameCandidate(m.Public, service.HostedCounts.Of(m.Name)))
                .ToList();
            if (all.TrueForAll(a => candidates.Exists(c => c.Member.Name == a.Member.Name)))
                throw;

            string node = await RunRuleAsync(spec, all);
            resolution.RuleInsists = true;
            string problem =
                $"The placement rule of the actor {spec} insists on the node {node}, which is starting, stopping, "
                + "drained or overloaded. Call again later, or let the rule fall back to another candidate.";
            SetProblem(resolution, new ContractException(problem, rejection.InnerException));
            return node;
        }
    }

    private async ValueTask<string> RunRuleAsync(NamedProcessSpec spec, List<NameCandidate> candidates)
    {
        NameCandidate chosen;
        try
        {
            chosen = await OffLoopCall<NameCandidate>.RunAsync(Loop, service.Runtime.Scheduler, () =>
                new(spec.Options.Placement!(candidates))
            );
        }
#pragma warning disable CA1031 // The callers that use the name get what the application's rule throws.
        catch (Exception e)
#pragma warning restore CA1031
        {
            throw new ContractException(
                $"The placement rule of the actor {spec} threw an exception: {FaultInfo.MessageOf(e)}",
                e
            );
        }

        return candidates.Contains(chosen)
            ? chosen.Member.Name
            : throw new ContractException(
                $"The placement rule of the actor {spec} chose a node that is not one of the candidates."
            );
    }

    private bool IsDeclaredOnlyWithoutServices(string className) =>
        service.Runtime.Declarations.Find(className) is { LacksServices: true }
        && service.Members.Find(service.Node) is not null
        && !service.Members.All.Any(m => m.Declares(className));

    /// <summary>Records why no node can be asked. Fails the lookups if all nodes have the wrong version.</summary>
    private void OnNoCandidate(NameResolution resolution)
    {
        (NamedProcessSpec spec, ContractMethod? method) = (resolution.First.Spec, resolution.Method);
        Member[] hosts = [.. service.Members.All.Where(m => m.Declares(spec.Class))];
        if (hosts.Length == 0)
        {
            SetProblem(resolution, NoCandidate(spec));
            return;
        }

        string[] nodes = [.. hosts.Select(static m => m.Name)];
        ContractException error = hosts.All(m => Lacks(m, spec, method))
            ? VersionErrors.NoMethod(spec, method!, nodes)
            : VersionErrors.NoReader(spec, method, nodes, resolution.State.Problem);
        if (missing.IsCertain(spec.Class, method, resolution.State.Version))
            resolution.Fail(method, error);
        else
            SetProblem(resolution, error);
    }

    /// <summary>Makes the exception that says why no node can start the process of a name.</summary>
    private PaxtorException NoCandidate(NamedProcessSpec spec)
    {
        if (!service.Members.IsLoaded)
            return NoQuorum(spec);

        // A node is a member, also in its own list, only when it has a session.
        ProcessDeclarations own = service.Runtime.Declarations;
        if (own.HostsNames && own.Find(spec.Class) is not null)
            return StoreObstacle.Error(
                service.Store,
                "This node has no session yet, and no other node in the cluster declares the actor class "
                    + $"'{spec.Class}'. Nothing was started or sent for the actor {spec}.",
                $"This node has no session. Nothing was started or sent for the actor {spec}."
            );

        bool isTopic = spec.Class == TopicActor.Class;
        if (own.TakesNoWork && own.Find(spec.Class) is not null)
            return new ContractException(
                "Paxtor:TakesWork is false on this node, and no other node can run the "
                    + $"{(isTopic ? "topic" : "actor")} {spec}. Start a node that registers it and takes work, or "
                    + "remove the setting."
            );

        string problem = isTopic
            ? "No node in the cluster hosts topics: start one that calls AddPaxtorTopic with hostsTopics: true."
            : $"No node in the cluster declares the actor class '{spec.Class}' (services.AddProcess<…>() or "
                + "PaxtorOptions.Processes) and has the services that its constructor needs.";
        return new ContractException($"{problem} Nodes on which Paxtor:TakesWork is false do not count.");
    }
}
