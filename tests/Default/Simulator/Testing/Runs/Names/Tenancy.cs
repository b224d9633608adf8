using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// What the tenants of a run share outside of the cluster: who acts in which name. They find it by its id, a start
/// argument.
/// </summary>
internal sealed class Tenancy : IDisposable
{
    private static readonly ConcurrentDictionary<string, Tenancy> All = new();

    private readonly SimulatedCluster cluster;
    private readonly Dictionary<LockKey, (long Token, Pid Pid)> last = [];
    private readonly HashSet<(LockKey Key, Pid Pid)> running = [];
    private readonly HashSet<LockKey> claimed = [];

    /// <summary>For each call that was handled, or whose caller was told that it was not: what has happened.</summary>
    private readonly Dictionary<int, string> outcomes = [];
    private int calls;

    /// <summary>
    /// The handlers that have begun and not returned, with the number of pauses of their nodes before.
    /// </summary>
    private readonly Dictionary<Pid, (LockKey Key, SimulatedLoop Loop, int Pauses)> working = [];

    public Tenancy(string id, SimulatedCluster cluster)
    {
        Id = id;
        this.cluster = cluster;
        All[id] = this;
    }

    public string Id { get; }

    public RunCounts Counts { get; } = new();

    /// <summary>The node on which no tenant starts; null for none.</summary>
    public string? Broken { get; set; }

    /// <summary>Decides how long handlers take. Null in runs in which they return at once.</summary>
    public Random? Slowness { get; init; }

    public static Tenancy Of(string id) => All[id];

    /// <summary>
    /// Whether a name was claimed and its last process does not run. A name that no use has reached need not run.
    /// </summary>
    public bool IsMissing(LockKey key) =>
        claimed.Contains(key)
        && !(last.TryGetValue(key, out (long Token, Pid Pid) holder) && running.Contains((key, holder.Pid)));

    /// <summary>Keeps a handler busy, now and then for longer than any stop waits. It heeds no signal.</summary>
    public async ValueTask WorkAsync(NameTenure tenure, Pid pid)
    {
        if (Slowness is not { } random)
            return;
        SimulatedNode node = cluster[pid.Node];
        working.Add(pid, (tenure.Key, node.Loop!, node.Loop!.Pauses));
        await node.Delay(TimeSpan.FromMilliseconds(random.Next(random.Next(20) == 0 ? 8_000 : 300)));
        working.Remove(pid);
    }

    /// <summary>Forgets the processes of one incarnation of a node, which was killed or has left.</summary>
    public void Forget(string node, long incarnation) =>
        running.RemoveWhere(r => r.Pid.Node == node && r.Pid.Incarnation == incarnation);

    /// <summary>One begins: with a greater token than all before it.</summary>
    /// <exception cref="InvalidOperationException">No tenant starts on this node.</exception>
    public void Begin(NameTenure tenure, Pid pid)
    {
        claimed.Add(tenure.Key);
        foreach ((Pid other, (LockKey key, SimulatedLoop loop, int pauses)) in working)
        {
            // A node that was paused ends when it wakes.
            if (key == tenure.Key && loop.IsAlive && loop.Pauses == pauses)
                Fail($"Two have a name: {pid} begins as {key} while a handler of {other} runs.");
        }

        if (pid.Node == Broken)
        {
            Counts.Add("starts that failed");
            throw new InvalidOperationException($"No tenant starts on {Broken}.");
        }

        Counts.Add("names started");
        if (last.TryGetValue(tenure.Key, out (long Token, Pid Pid) before) && before.Token >= tenure.Token)
            Fail(
                $"Tokens of names do not grow: {pid} has {tenure.Key} with {tenure.Token}, and {before.Pid} had it with {before.Token}."
            );
        last[tenure.Key] = (tenure.Token, pid);
        running.Add((tenure.Key, pid));
        foreach ((LockKey Key, Pid Pid) other in running)
        {
            // It may still be there, asleep or about to be told; acting is what it must not do.
            if (other.Key == tenure.Key && other.Pid != pid)
                Counts.Add("names taken from one that had not ended");
        }
    }

    /// <summary>One handles a message: no other may have been given the name since.</summary>
    public void Act(NameTenure tenure, Pid pid)
    {
        Counts.Add("names used");
        if (last[tenure.Key].Pid != pid)
            Fail($"Two have a name: {pid} acts as {tenure.Key}, which {last[tenure.Key].Pid} has.");
        if (!running.Contains((tenure.Key, pid)))
            Fail($"{pid} acts as {tenure.Key} after its end.");
    }

    /// <summary>Makes a call with a number of its own, and checks what its exception promises.</summary>
    public async ValueTask UseAsync(ITenant tenant)
    {
        int call = ++calls;
        try
        {
            await tenant.UseAsync(call);
        }
        catch (PaxtorException e) when (e is not (CallInterruptedException or CallFaultedException))
        {
            Record(call, $"reported as not handled by a {e.GetType().Name}");
            throw;
        }
    }

    public void Handle(int call, Pid pid) => Record(call, $"handled by {pid}");

    public void End(NameTenure tenure, Pid pid) => running.Remove((tenure.Key, pid));

    /// <summary>
    /// Called when the end of a process is reported. By then its name is released in the store, or goes with its
    /// session.
    /// </summary>
    public void CheckReleased(Pid pid, ExitReason reason)
    {
        if (reason.Kind is ExitKind.NoConnection or ExitKind.NoProcess)
            return;
        Counts.Add("ends told");
        SimulatedNode node = cluster[pid.Node];
        if (node.IsRunning && node.Incarnation == pid.Incarnation && node.NameService!.Host.HoldsClaimOf(pid))
            Fail($"The end of {pid} is told, and its name is not given up.");
    }

    public void Dispose() => All.TryRemove(Id, out _);

    private void Record(int call, string outcome)
    {
        if (!outcomes.TryAdd(call, outcome))
            Fail($"A call has two outcomes: it was {outcomes[call]}, and then {outcome}.");
    }

    private void Fail(string what) => cluster.Simulation.Fail(new SimulationException(what));
}
