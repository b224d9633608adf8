using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Processes;
using Paxtor.Sessions;

namespace Paxtor.Names;

/// <summary>
/// Hands all names of this node over to others for its maintenance, and keeps new ones out until it restarts or takes
/// names again. While the thread pool is starved, or the application starts or stops, it only keeps new ones out.
/// </summary>
/// <remarks>
/// <para>The session's record tells the other nodes. They ask this one for a name only as a last resort: when no other
/// node declares the class, or may have the name, or can read its state. Such names stay.</para>
/// <para>Idle processes end first, which interrupts nothing. A process that does not become idle, or is tied to this
/// node, is made to exit after a while, as when the node leaves.</para>
/// </remarks>
[OnLoop]
internal sealed class NameEvacuation(NameService service, SessionManager sessions)
{
    /// <summary>The time that a process has to become idle.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The time after which the handler of a process is cancelled.</summary>
    private static readonly TimeSpan HandlerTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Beat = TimeSpan.FromMilliseconds(50);

    private static readonly ExitReason LateReason = ExitReason.ShutdownWith(
        "its handler took too long for the actor to be moved"
    );

    /// <summary>The number of names that move at the same time.</summary>
    private const int MaxMoving = 256;

    /// <summary>The names that did not move at once, each with the timestamp of the first try.</summary>
    private readonly Dictionary<Activation, long> late = [];

    /// <summary>The names whose processes end so that they can move.</summary>
    private readonly HashSet<Activation> moving = [];

    /// <summary>The hosts that take names. Null until this maintenance has met another host that does not.</summary>
    private string[]? openHosts;
    private bool isMoving;

    /// <summary>The number of names that have moved since the last command.</summary>
    public int Moved { get; private set; }

    private EventLoop Loop => service.Loop;

    private bool IsOn => service.Host.KeepsOut;

    /// <summary>Tells the other nodes whether this one keeps out names.</summary>
    public void Publish()
    {
        bool cannotWork = service.Starvation.IsStarved || !service.Host.TakesWork;
        bool keepsOut = IsOn || (cannotWork && service.Runtime.Declarations.HostsNames);
        sessions.Record = sessions.Record with { KeepsOutNames = keepsOut };
    }

    /// <summary>
    /// Waits for the thread pool before a name is claimed, since only a process that has run can release its claim.
    /// </summary>
    /// <returns>Null if the name may start here. Otherwise its process elsewhere, or a refusal.</returns>
    public async ValueTask<StartNameReply?> AdmitAsync(Activation name)
    {
        StartNameRequest request = name.Request;
        // These messages have no other mailbox to wait in.
        if (name.Inheritance is not null || request is { IsLastResort: true, Mail: > 0 })
            return null;
        // As the last resort it waits, until another node joins or recovers. But a caller asks all hosts in turn, again
        // and again, and one that keeps out names may be healthy.
        bool HasOthers() => service.Members.Hosts.Any(m => m.Name != service.Node && m.Declares(request.Class));
        IReadOnlyCollection<Member>? tried = request.IsLastResort ? service.Members.Hosts : null;
        long begun = Loop.Time.GetTimestamp();
        bool GivesUp() =>
            (service.Members.Hosts != tried && IsElsewhere(request.Class, request.Method, 0))
            || (!request.IsRestart && Loop.Time.GetElapsedTime(begun) >= Beat && HasOthers())
            || (request.StartTimeout >= TimeSpan.Zero && Loop.Time.GetElapsedTime(begun) >= request.StartTimeout);
        if (await service.Starvation.ProbeAsync(static () => true))
            return null;
        if (request.MovesFrom == 0 && await service.Claims.LookUpAsync(request.Key) is { } found)
            return service.Host.Taken(request, found.Claim, found.Restart);
        bool responds = await service.Starvation.ProbeAsync(GivesUp);
        return responds ? null : new StartNameReply(StartNameOutcome.Leaving, Names: service.Host.Count);
    }

    /// <summary>Resumes the hand-over when a host that kept out names takes them again, or is replaced.</summary>
    public void OnMembersChanged()
    {
        if (!IsOn || (openHosts is null && !service.Members.Hosts.Any(m => m.KeepsOutNames && m.Name != service.Node)))
            return;
        string[]? before = openHosts;
        openHosts = [.. service.Members.Hosts.Where(static m => !m.KeepsOutNames).Select(static m => m.Name)];
        if (before is not null && service.Host.Count > 0 && openHosts.Except(before).Any())
            Begin();
    }

    /// <summary>Begins to hand the names over, or looks again for names that can move now.</summary>
    public void Begin()
    {
        Loop.AssertCurrent();
        if (!IsOn)
            NameLogMessages.KeepsOut(service.Log, service.Host.Count);
        service.Host.KeepsOut = true;
        Publish();
        OnMembersChanged();
        foreach (Activation name in service.Host.All)
            name.Request.IsLastResort = false;
        if (isMoving)
            return;
        isMoving = true;
        Moved = 0;
        LoopTasks.Run(Loop, MoveAsync());
    }

    /// <summary>Takes names again.</summary>
    public void End()
    {
        Loop.AssertCurrent();
        if (!IsOn)
            return;
        (service.Host.KeepsOut, openHosts) = (false, null);
        Publish();
        NameLogMessages.TakesAgain(service.Log);
    }

    /// <summary>Waits until no name is left that can move.</summary>
    /// <returns>False when the time has passed.</returns>
    public async ValueTask<bool> WaitAsync(TimeSpan timeout)
    {
        LoopAutoResetEvent timer = new(Loop);
        long begunAt = Loop.Time.GetTimestamp();
        while (isMoving && Loop.Time.GetElapsedTime(begunAt) < timeout)
            await timer.WaitAsync(Beat);
        return !isMoving;
    }

    /// <summary>Returns which names stay, as a sentence. Empty when there are none.</summary>
    public string DescribeRest()
    {
        string[] classes =
        [
            .. service.Host.All.Select(static n => n.Request.Class).Distinct().Order(StringComparer.Ordinal),
        ];
        return !IsOn || classes.Length == 0
            ? ""
            : $"{service.Host.Count} actors remain on {service.Node}, because no other node accepts them: "
                + $"{string.Join(", ", classes)}.";
    }

    private async ValueTask MoveAsync()
    {
        LoopAutoResetEvent timer = new(Loop);
        while (IsOn && !service.Host.IsLeaving && TryMoveSome())
            await timer.WaitAsync(Beat);
        late.Clear();
        isMoving = false;
    }

    /// <returns>Whether names are left that can move, or are moving.</returns>
    private bool TryMoveSome()
    {
        Dictionary<(string, uint, int), bool> known = [];
        foreach (Activation name in moving)
            CancelIfLate(name);
        bool isLeft = false;
        foreach (Activation name in service.Host.All)
        {
            // The other nodes have refused this name, or would. It would only come back.
            if (name.Request.IsLastResort || !IsElsewhere(name, known))
                continue;
            isLeft = true;
            if (name.IsEnding)
            {
                CancelIfLate(name);
            }
            else if (moving.Count == MaxMoving)
            {
                // A node may have a million names. To look at all of them at each beat would hold up its loop.
                break;
            }
            else if (name.TryMoveAway(isForced: IsLate(name, IdleTimeout)))
            {
                moving.Add(name);
                LoopTasks.Run(Loop, FollowAsync(name));
            }
        }

        // A name that has just left the host is not counted yet.
        return isLeft || moving.Count > 0;
    }

    private void CancelIfLate(Activation name)
    {
        if (IsLate(name, HandlerTimeout))
            name.AskToExit(LateReason);
    }

    private bool IsLate(Activation name, TimeSpan timeout)
    {
        if (late.TryGetValue(name, out long since))
            return Loop.Time.GetElapsedTime(since) >= timeout;
        late.Add(name, Loop.Time.GetTimestamp());
        return false;
    }

    private async ValueTask FollowAsync(Activation name)
    {
        await name.WaitReleasedAsync();
        late.Remove(name);
        moving.Remove(name);
        if (name.MovedTo is not null)
            Moved++;
    }

    /// <summary>Whether another node takes the class of a name, has its method and can read its state.</summary>
    private bool IsElsewhere(Activation name, Dictionary<(string, uint, int), bool> known)
    {
        var need = (name.Request.Class, name.Request.Method, name.StateVersion);
        if (!known.TryGetValue(need, out bool isElsewhere))
            known.Add(need, isElsewhere = IsElsewhere(need.Class, need.Method, need.StateVersion));
        return isElsewhere;
    }

    private bool IsElsewhere(string className, uint method, int stateVersion) =>
        service.Members.Hosts.Any(m =>
            m.Name != service.Node
            && !m.KeepsOutNames
            && m.Declares(className)
            && !service.Versions.Lacks(m, className, method)
            && service.Versions.Reads(m, className, stateVersion)
        );
}
