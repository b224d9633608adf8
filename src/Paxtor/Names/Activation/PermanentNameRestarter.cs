using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Names;

/// <summary>
/// Restarts permanent names that have no process. Each node that declares classes watches all permanent names.
/// <see cref="RendezvousHash"/> chooses the member that starts the process.
/// </summary>
/// <remarks>
/// <para>The choice only avoids useless starts: the claim decides which node gets the name. If the chosen member does
/// not start the process, the next one does after a while. If members do not know of one another, both try, and one
/// gets the name.</para>
/// <para>A node on which the last starts of the name failed is chosen last. All nodes notice such a failure, because
/// the claim ends soon. Only the node itself knows of a failure before the claim. Then too, the next member starts the
/// process after a while.</para>
/// </remarks>
[OnLoop]
internal sealed class PermanentNameRestarter
{
    /// <summary>The number of starts that this node runs at the same time.</summary>
    private const int MaxStarting = 128;

    /// <summary>The number of failures in a row from which on the node's health is degraded.</summary>
    private const int FailingFrom = 3;

    /// <summary>The time that each member waits for the member before it to start a name.</summary>
    private static readonly TimeSpan RankPause = TimeSpan.FromSeconds(1.5);

    /// <summary>The pause after a start that was answered. Meanwhile the watch reports the claim.</summary>
    private static readonly TimeSpan AnsweredPause = TimeSpan.FromSeconds(1);

    /// <summary>The shortest time between two checks of the names without a process.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(20);

    private readonly NameService service;
    private readonly Dictionary<LockKey, PermanentName> names = [];
    private readonly LinkedList<PermanentName> waiting = new();
    private readonly Queue<PermanentName> ready = new();
    private readonly LoopTimer checkTimer;
    private readonly StoreMirror mirror;
    private long checkAt = long.MaxValue;
    private int starting;
    private IReadOnlyList<string> failing = [];
    private bool closed;

    public PermanentNameRestarter(NameService service)
    {
        this.service = service;
        checkTimer = Loop.CreateTimer(static s => ((PermanentNameRestarter)s!).Check(), this);
        mirror = new StoreMirror(service.Store, NameKeys.Permanents, service.ForeignRecords, Replace, OnEvents);
    }

    /// <summary>The names whose starts fail again and again, each with the reason. Thread-safe.</summary>
    public IReadOnlyList<string> Failing => Volatile.Read(ref failing);

    /// <summary>The number of names without a process. For tests.</summary>
    public int Waiting => waiting.Count;

    private EventLoop Loop => service.Loop;

    /// <summary>Begins. Needs no quorum. On a node that hosts no names, it does nothing.</summary>
    public void Start()
    {
        if (!service.Runtime.Declarations.HostsNames)
            return;
        service.Members.Observe(() => CheckAfter(CheckInterval));
        mirror.Start();
    }

    /// <summary>Called when the node begins to take work.</summary>
    public void Resume() => CheckAfter(CheckInterval);

    public void Close()
    {
        closed = true;
        mirror.Dispose();
        checkTimer.Dispose();
    }

    /// <summary>Returns what this node knows of a permanent name, or null.</summary>
    public PermanentName? Find(LockKey key) => names.GetValueOrDefault(key);

    private void CheckAfter(TimeSpan span)
    {
        long at = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(span);
        if (closed || at >= checkAt)
            return;
        checkAt = at;
        checkTimer.Arm(span);
    }

    /// <summary>
    /// Checks all names without a process. Starts those that are due on this node, and sets the time of the next check.
    /// </summary>
    private void Check()
    {
        checkAt = long.MaxValue;
        if (closed || !service.Host.TakesWork)
            return;
        long now = Loop.Time.GetTimestamp();
        long next = long.MaxValue;
        foreach (PermanentName name in waiting)
        {
            if (name.IsStarting || service.Versions.Rank(name.Key, name.Spec!.Class, 0, name.FailedOn) is not { } rank)
                continue;
            long due = name.DueAt + (rank * Loop.Time.ToTimestamp(RankPause));
            if (due > now)
            {
                next = Math.Min(next, due);
                continue;
            }

            name.IsStarting = true;
            ready.Enqueue(name);
        }

        PublishFailing();
        if (next != long.MaxValue)
            CheckAfter(Loop.Time.Until(next) + CheckInterval);
        else if (failing.Count > 0)
            CheckAfter(PermanentName.ShortLife);
        StartReady();
    }

    private void StartReady()
    {
        while (starting < MaxStarting && ready.TryDequeue(out PermanentName? name))
        {
            starting++;
            LoopTasks.Run(Loop, StartAsync(name));
        }
    }

    private async ValueTask StartAsync(PermanentName name)
    {
        try
        {
            if (!closed && name.NeedsProcess)
                await StartNeededAsync(name, name.Spec!);
        }
        finally
        {
            starting--;
            name.IsStarting = false;
        }

        if (name.NeedsProcess)
            CheckAfter(CheckInterval);
        StartReady();
    }

    private async ValueTask StartNeededAsync(PermanentName name, SpecRecord spec)
    {
        StartNameRequest request = new()
        {
            Key = name.Key,
            Class = spec.Class,
            Restart = NameRestart.Permanent,
            Arguments = spec.Arguments,
            OnLost = spec.OnLost,
            StartTimeout = spec.StartTimeout,
            Restarts = name.Restarts,
            IsRestart = true,
            IsLastResort = service.Members.KeepsOutNames(service.Node),
        };
        TimeSpan pause = AnsweredPause;
        try
        {
            await service.Host.StartAsync(request);
            name.Problem = null;
        }
        catch (PaxtorException e)
        {
            name.Problem = e.Message;
            if (e is not ProcessStartException)
            {
                // Nothing was claimed, so the watch reports no failure.
                name.Failures++;
                name.RecordFailure(service.Node);
            }
            else if (name.Restarts == request.Restarts)
            {
                name.Unreported++;
            }

            pause = TimeSpan.FromTicks(Math.Max(name.Pause.Ticks, CheckInterval.Ticks));
            if (name.Failures >= FailingFrom)
                NameLogMessages.NotRestarted(service.Log, name.Key, name.Failures, name.Pause, e.Message);
        }

        name.DueAt = Math.Max(name.DueAt, Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(pause));
    }

    /// <summary>Records that a name has no process, and sets the time of its start.</summary>
    /// <param name="name">The name.</param>
    /// <param name="before">The claim of its last process; null when it had none.</param>
    private void RecordUnclaimed(PermanentName name, ClaimRecord? before)
    {
        if (before is not null)
        {
            name.Restarts++;
            name.Unreported = 0;
            if (name.HasLived(Loop.Time))
            {
                name.RecordLife();
            }
            else
            {
                name.Failures++;
                name.RecordFailure(before.Pid.Node);
                if (name.Failures == FailingFrom)
                    NameLogMessages.EndsSoon(service.Log, name.Key, name.Failures, name.Pause);
            }
        }

        name.DueAt = Loop.Time.GetTimestamp() + Loop.Time.ToTimestamp(name.Pause);
    }

    private void PublishFailing()
    {
        List<string> found = [];
        foreach (
            PermanentName name in names
                .Values.Where(static n => n.Failures >= FailingFrom)
                .OrderBy(static n => n.Key.ToString(), StringComparer.Ordinal)
        )
        {
            if (name.Claim is null || !name.HasLived(Loop.Time))
                found.Add(
                    $"{name.Key}: {name.Failures} activations in a row failed or exited shortly after "
                        + $"starting{(name.Problem is { } problem ? $" ({problem})" : "")}"
                );
            else
                name.RecordLife();
        }

        if (found.Count > 0 || failing.Count > 0)
            Volatile.Write(ref failing, found);
    }

    private void OnEvents(IReadOnlyList<WatchEvent> events)
    {
        for (int i = 0; i < events.Count; i++)
        {
            KeyValue item = events[i].Item;
            Record(item.Key, events[i].Kind == WatchEventKind.Delete ? null : item, item.ModRevision);
        }
    }

    private void Replace(IReadOnlyDictionary<StoreKey, KeyValue> read, long revision)
    {
        foreach (PermanentName name in names.Values.ToArray())
        {
            // The revisions of an etcd that was restored from a snapshot begin lower again.
            if (Math.Max(name.SpecRevision, name.ClaimRevision) > revision)
                name.SpecRevision = name.ClaimRevision = 0;
            if (name.Spec is not null && !read.ContainsKey(NameKeys.Spec(name.Key)))
                Record(NameKeys.Spec(name.Key), null, revision);
            if (name.Claim is not null && !read.ContainsKey(NameKeys.PermanentClaim(name.Key)))
                Record(NameKeys.PermanentClaim(name.Key), null, revision);
        }

        foreach (KeyValue item in read.Values)
            Record(item.Key, item, item.ModRevision);

        // A claim without a spec is that of a removed name, even if this node has never seen the spec.
        foreach (PermanentName name in names.Values.Where(static n => n.Spec is null).ToArray())
        {
            if (!read.ContainsKey(NameKeys.Spec(name.Key)))
                Record(NameKeys.Spec(name.Key), null, revision);
        }
    }

    /// <summary>
    /// Records the state of a key at a revision, unless a newer one is known. A page that was read may be newer than
    /// what the watch reports.
    /// </summary>
    private void Record(StoreKey storeKey, KeyValue? item, long revision)
    {
        (NameKeyKind kind, LockKey key) = NameKeys.Read(storeKey);
        if (kind == NameKeyKind.Malformed && item is not null)
            service.ForeignRecords.PassedOver(storeKey, "it is not the key of a virtual actor");
        if (kind is not (NameKeyKind.Spec or NameKeyKind.PermanentClaim))
            return;
        if (!names.TryGetValue(key, out PermanentName? name))
        {
            if (item is null)
                return;
            name = new PermanentName(key);
            names.Add(key, name);
        }

        try
        {
            if (kind == NameKeyKind.Spec)
                RecordSpec(name, item, revision);
            else
                RecordClaim(name, item, revision);
        }
        catch (ForeignValueException e)
        {
            service.ForeignRecords.PassedOver(storeKey, e.InnerException!.Message);
        }

        Place(name);
    }

    private void RecordSpec(PermanentName name, KeyValue? item, long revision)
    {
        if (revision <= name.SpecRevision)
            return;
        name.SpecRevision = revision;
        bool had = name.Spec is not null;
        name.Spec = null;
        name.Spec = item is null ? null : SpecRecord.Decode(item);
        if (name.Spec is null)
            service.Host.EndIfRemoved(name.Key);
        else if (!had && name.Claim is null)
            RecordUnclaimed(name, null);
    }

    private void RecordClaim(PermanentName name, KeyValue? item, long revision)
    {
        if (revision <= name.ClaimRevision)
            return;
        name.ClaimRevision = revision;
        ClaimRecord? before = name.Claim;
        name.Claim = null;
        name.Claim = item is null ? null : ClaimRecord.Decode(item);
        if (name.Claim is { } claim)
        {
            name.ClaimedAt = Loop.Time.GetTimestamp();
            name.Restarts = Math.Max(name.Restarts, claim.Restarts);
        }
        else
        {
            RecordUnclaimed(name, before);
        }
    }

    /// <summary>Adds the name to the list of those without a process, or removes it from the list.</summary>
    private void Place(PermanentName name)
    {
        if (name.NeedsProcess)
        {
            name.Waiting ??= waiting.AddLast(name);
            CheckAfter(CheckInterval);
        }
        else if (name.Waiting is { } place)
        {
            waiting.Remove(place);
            name.Waiting = null;
        }

        if (name is { Spec: null, Claim: null })
            names.Remove(name.Key);
    }
}
