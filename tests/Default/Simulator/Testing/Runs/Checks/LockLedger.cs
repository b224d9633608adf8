using System.Runtime.InteropServices;
using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Testing.Linearizability;

namespace Paxtor.Testing.Tests.Runs.Checks;

/// <summary>
/// All grants of all locks, as they reach their owners. Tokens grow from each exclusive owner to the next, and all that
/// own in between have tokens in between. While clocks keep the bound, only owners that may hold a lock together
/// believe that they hold it.
/// </summary>
internal sealed class LockLedger(Simulation simulation, bool clocksKeepBound)
{
    private readonly Dictionary<string, KeyState> keys = new(StringComparer.Ordinal);
    private readonly Dictionary<StoreKey, KeyValue> entries = [];
    private readonly List<LockTenant> present = [];

    /// <summary>How often a lock was granted.</summary>
    public int Grants { get; private set; }

    /// <summary>
    /// Nodes that hold a lock now, each as often as it holds one: where a fault is most likely to do harm.
    /// </summary>
    public IEnumerable<SimulatedNode> Holders =>
        keys.Values.SelectMany(static k => k.Handles).Where(static h => h.IsHeld).Select(static h => h.Node);

    /// <summary>
    /// Checks a change of the store: the entry of an owner stays in the queue while the owner holds the lock. What
    /// removes it earlier is a late release of an earlier ownership, or a lease that ended too early.
    /// </summary>
    public void Changed(WatchEvent change)
    {
        if (!change.Item.Key.Span.StartsWith(LockQueueKeys.All.Span))
            return;
        if (change.Kind == WatchEventKind.Put)
        {
            entries[change.Item.Key] = change.Item;
            return;
        }

        if (!entries.Remove(change.Item.Key, out KeyValue? entry) || !clocksKeepBound)
            return;
        foreach ((string key, KeyState state) in keys)
        {
            foreach (Hold hold in state.Handles)
            {
                if ((hold.Handle.Token & (WellKnownKeys.TokenBaseStep - 1)) == entry.CreateRevision && hold.IsHeld)
                    throw new SimulationException(
                        $"The place of {hold.Handle.Pid} in the queue of {key} was removed while {hold.Node.Name} holds the lock by it, with token {hold.Handle.Token}."
                    );
            }
        }
    }

    /// <summary>Returns all entries of queues in their order, a line for each.</summary>
    public string Describe() =>
        string.Join(
            '\n',
            entries
                .Values.OrderBy(static e => (LockQueueKeys.LockOf(e.Key).ToString(), e.CreateRevision))
                .Select(static e =>
                    $"{LockQueueKeys.LockOf(e.Key)}: {e.CreateRevision}, changed at {e.ModRevision}: {LockQueueRecord.Decode(e)}"
                )
        );

    /// <summary>The store was put back to an earlier state without any queue entry.</summary>
    public void StoreRestored() => entries.Clear();

    /// <summary>A lock was granted.</summary>
    /// <returns>Whether it is a new ownership, and not another hold of an owner that has it.</returns>
    public bool Granted(string key, SimulatedNode node, LockHandle handle)
    {
        if (!keys.TryGetValue(key, out KeyState? state))
            keys.Add(key, state = new KeyState());
        if (handle.Token <= 0)
            throw new SimulationException($"A lock on {key} was granted with token {handle.Token}.");
        bool reentrant = state.Handles.Exists(h => h.Handle.Token == handle.Token && h.Handle.Pid == handle.Pid);
        if (!reentrant)
        {
            if (handle.Token <= (handle.Mode == LockMode.Exclusive ? state.Token : state.ExclusiveToken))
                throw new SimulationException(
                    $"The tokens of {key} do not grow: {handle.Token} of {handle.Pid} ({handle.Mode}) came after {state.Token}, and {state.ExclusiveToken} of an exclusive owner."
                );
            Grants++;
            state.Token = Math.Max(state.Token, handle.Token);
        }

        state.Handles.Add(new Hold(node, node.Loop!, handle));
        Became(key, state, handle);
        return !reentrant;
    }

    /// <summary>An upgradeable lock became exclusive.</summary>
    public void Upgraded(string key, LockHandle handle) => Became(key, keys[key], handle);

    /// <summary>Called by an owner while it believes it holds the lock.</summary>
    public void CheckOwners(string key, LockHandle handle)
    {
        if (handle.IsHeld)
            CheckOwners(key, keys[key]);
    }

    public void Ended(string key, LockHandle handle) =>
        keys[key].Handles.RemoveAll(h => ReferenceEquals(h.Handle, handle));

    private void Became(string key, KeyState state, LockHandle handle)
    {
        if (handle.Mode == LockMode.Exclusive)
            state.ExclusiveToken = Math.Max(state.ExclusiveToken, handle.Token);
        CheckOwners(key, state);
    }

    private void CheckOwners(string key, KeyState state)
    {
        state.Handles.RemoveAll(static h => !h.Loop.IsAlive);
        if (!clocksKeepBound)
            return;
        present.Clear();
        foreach (Hold hold in state.Handles)
        {
            if (hold.IsHeld && !present.Exists(t => t.Token == hold.Handle.Token))
                present.Add(new LockTenant(hold.Handle.Token, hold.Handle.Mode));
        }

        present.Sort(static (a, b) => a.Token.CompareTo(b.Token));
        if (LockState.Explain(CollectionsMarshal.AsSpan(present)) is { } broken)
            throw new SimulationException(
                $"{broken} of {key} at {simulation.Now}: {string.Join("; ", state.Handles.Where(static h => h.IsHeld).Select(static h => $"{h.Handle.Pid} on {h.Node.Name} with token {h.Handle.Token}, {h.Handle.Mode}"))}."
            );
    }

    private sealed record Hold(SimulatedNode Node, SimulatedLoop Loop, LockHandle Handle)
    {
        public bool IsHeld => Loop.IsAlive && Handle.IsHeld;
    }

    private sealed class KeyState
    {
        public List<Hold> Handles { get; } = [];

        /// <summary>The greatest token so far.</summary>
        public long Token { get; set; }

        /// <summary>The greatest token of an exclusive owner so far.</summary>
        public long ExclusiveToken { get; set; }
    }
}
