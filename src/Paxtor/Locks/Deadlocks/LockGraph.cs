namespace Paxtor.Locks;

/// <summary>Finds deadlocks in the queues of locks. It only informs people, and decides nothing.</summary>
/// <remarks>
/// <para>The search lets go on who can. A request gets its lock when no entry stands before it that excludes it. An
/// owner releases its locks when no request of its caller waits any more: neither its own ones, nor those that name it
/// in <see cref="LockQueueEntry.CallerPids"/>. The requests that never get their lock are in a deadlock, or wait for
/// one. A cycle alone is no proof, because any owner of a semaphore can free it.</para>
/// <para>A caller may hold a lock and not await a request that it has begun. Such code can look like a deadlock.</para>
/// </remarks>
internal sealed class LockGraph
{
    private readonly List<Place[]> queues = [];
    private readonly Dictionary<Pid, Owner> owners = [];
    private readonly HashSet<Pid> stuck = [];

    /// <param name="locks">The queues of all locks, which were read at about the same time.</param>
    public LockGraph(IEnumerable<LockQueue> locks)
    {
        foreach (LockQueue queue in locks)
        {
            Place[] places = new Place[queue.Entries.Count];
            for (int i = 0; i < places.Length; i++)
            {
                LockPlace shown = new(queue.Key, queue.Entries[i]);
                places[i] = new Place(shown, OwnerOf(shown.Entry.Pid), places, i);
                places[i].Owner.Places.Add(places[i]);
            }

            queues.Add(places);
        }

        Place[] waiting = [.. queues.SelectMany(static q => q).Where(static p => p.Waits)];
        foreach (Place place in waiting)
        {
            place.Callers =
            [
                place.Owner,
                .. place.Entry.CallerPids.Where(owners.ContainsKey).Select(OwnerOf).Distinct(),
            ];
            foreach (Owner caller in place.Callers)
            {
                caller.Waiting.Add(place);
                caller.WaitingCount++;
            }
        }

        GoOn();
        stuck.UnionWith(waiting.Where(static p => p.Waits).Select(static p => p.Entry.Pid));
        List<LockDeadlock> deadlocks = [];
        foreach (Place place in waiting)
        {
            while (place.Waits)
            {
                deadlocks.Add(Resolve(FindCycle(FindMember(place.Owner))));
                GoOn();
            }
        }

        Deadlocks = deadlocks;
    }

    /// <summary>The deadlocks. Each remains when those before it are resolved.</summary>
    public IReadOnlyList<LockDeadlock> Deadlocks { get; }

    /// <summary>Whether a request of an owner is in a deadlock, or waits for one.</summary>
    public bool IsStuck(Pid pid) => stuck.Contains(pid);

    /// <summary>Finds the locks that the caller of a waiting request holds.</summary>
    public IEnumerable<LockPlace> HeldByCallerOf(LockQueueEntry waiting) =>
        from pid in waiting.CallerPids.Append(waiting.Pid).Distinct()
        where owners.ContainsKey(pid)
        from place in owners[pid].Places
        where place.Entry.IsHolder && place.Entry != waiting
        select place.Shown;

    private Owner OwnerOf(Pid pid)
    {
        if (!owners.TryGetValue(pid, out Owner? owner))
            owners.Add(pid, owner = new Owner());
        return owner;
    }

    /// <summary>Gives locks to all requests that can get them, one after the other.</summary>
    private void GoOn()
    {
        bool goesOn = true;
        while (goesOn)
        {
            goesOn = false;
            foreach (Place[] queue in queues)
            {
                LockQueueScan scan = new();
                foreach (Place place in queue)
                {
                    if (place.Waits && place.IsAdmitted(scan))
                    {
                        place.StopWaiting();
                        goesOn = true;
                    }

                    if (!place.IsGone)
                        place.Pass(ref scan);
                }
            }
        }
    }

    /// <summary>
    /// Follows the requests from an owner that is stuck, until it comes to one again. That owner is in a deadlock.
    /// </summary>
    private static Owner FindMember(Owner owner)
    {
        HashSet<Owner> seen = [];
        while (seen.Add(owner))
            owner = owner.Waiting.First(static p => p.Waits).Blocking().First().Owner;
        return owner;
    }

    /// <summary>Finds a shortest cycle through an owner.</summary>
    private static List<Step> FindCycle(Owner member)
    {
        Dictionary<Owner, Step> reached = [];
        // An exclusive request waits for all entries before it. So up to its index, all entries of the queue are
        // reached. Without that, the time would grow with the square of a queue's length.
        Dictionary<Place[], int> done = [];
        Queue<Owner> next = new([member]);
        while (!reached.ContainsKey(member))
        {
            Owner owner = next.Dequeue();
            foreach (Place waiting in owner.Waiting)
            {
                if (!waiting.Waits || waiting.Index < done.GetValueOrDefault(waiting.Queue))
                    continue;
                foreach (Place blocking in waiting.Blocking())
                {
                    if (reached.TryAdd(blocking.Owner, new Step(owner, waiting, blocking)))
                        next.Enqueue(blocking.Owner);
                }

                if (waiting.Entry.Mode == LockMode.Exclusive)
                    done[waiting.Queue] = waiting.Index;
            }
        }

        List<Step> cycle = [reached[member]];
        while (cycle[^1].From != member)
            cycle.Add(reached[cycle[^1].From]);
        cycle.Reverse();
        return cycle;
    }

    /// <summary>Ends the requests of a deadlock, so that others can show.</summary>
    private static LockDeadlock Resolve(List<Step> cycle)
    {
        LockDeadlock.Member[] members = new LockDeadlock.Member[cycle.Count];
        for (int i = 0; i < members.Length; i++)
        {
            // The entry for which the member before waits.
            Place has = cycle[(i == 0 ? cycle.Count : i) - 1].Blocking;
            members[i] = new LockDeadlock.Member(has.Shown, cycle[i].Waiting.Shown);
            cycle[i].Waiting.StopWaiting();
        }

        return new LockDeadlock(members);
    }

    /// <summary>An owner does not release its locks while a request waits for an entry of another owner.</summary>
    private readonly record struct Step(Owner From, Place Waiting, Place Blocking);

    private sealed class Owner
    {
        public List<Place> Places { get; } = [];

        /// <summary>The requests of its caller. It does not release its locks while one of them waits.</summary>
        public List<Place> Waiting { get; } = [];

        /// <summary>The number of these that still wait.</summary>
        public int WaitingCount { get; set; }
    }

    private sealed class Place(LockPlace shown, Owner owner, Place[] queue, int index)
    {
        public LockPlace Shown => shown;

        public LockQueueEntry Entry => shown.Entry;

        public Owner Owner => owner;

        public Place[] Queue => queue;

        public int Index => index;

        /// <summary>Whether other entries still exclude it.</summary>
        public bool Waits { get; private set; } = !shown.Entry.IsHolder || shown.Entry.IsUpgrading;

        /// <summary>Its owner, and those that its caller holds locks as. Only for entries that wait.</summary>
        public Owner[] Callers { get; set; } = [];

        /// <summary>Whether its owner could release the lock.</summary>
        public bool IsGone => owner.WaitingCount == 0;

        public void StopWaiting()
        {
            Waits = false;
            foreach (Owner caller in Callers)
                caller.WaitingCount--;
        }

        /// <summary>Whether it has its turn if only the entries of the scan stand before it.</summary>
        public bool IsAdmitted(LockQueueScan scan) =>
            Entry.IsUpgrading ? !SharedBeforeUpgrade().Any() : scan.Admits(Entry.Mode, Entry.Token);

        public void Pass(ref LockQueueScan scan) =>
            scan.Pass(Entry.Mode, Entry.IsUpgrading ? UpgradeStage.Waiting : UpgradeStage.None, Entry.UpgradingSince);

        /// <summary>Finds the entries for which this one waits.</summary>
        public IEnumerable<Place> Blocking()
        {
            if (Entry.IsUpgrading)
                return SharedBeforeUpgrade();
            IEnumerable<Place> before = queue.Take(index).Where(static p => !p.IsGone);
            int limit = Entry.Mode.Limit;
            bool isFull = limit > 0 && before.Count(static p => p.Entry.Mode.IsShared) >= limit;
            return before.Where(p =>
            {
                LockQueueScan alone = new();
                p.Pass(ref alone);
                return !IsAdmitted(alone) || (isFull && p.Entry.Mode.IsShared);
            });
        }

        /// <summary>
        /// Finds the shared entries for which an upgrade waits: those that were there when it began. Those behind an
        /// exclusive entry wait for the upgrade themselves.
        /// </summary>
        private IEnumerable<Place> SharedBeforeUpgrade() =>
            queue
                .Where(static p => !p.IsGone)
                .TakeWhile(p =>
                    p.Entry.Token < Entry.UpgradingSince && (p.Index <= index || p.Entry.Mode != LockMode.Exclusive)
                )
                .Where(static p => p.Entry.Mode.IsShared);
    }
}
