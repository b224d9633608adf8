using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.Chains;

/// <summary>Makes the calls of a <see cref="ChainRun"/>, and checks them against its own wait-for graph.</summary>
internal sealed class ChainWorld : IDisposable
{
    public const int Actors = 6;

    private static readonly ConcurrentDictionary<int, ChainWorld> All = new();

    private readonly int seed;
    private readonly Dictionary<long, (int From, int To)> awaited = [];
    private readonly HashSet<long> wereInACycle = [];
    private readonly HashSet<long> handled = [];
    private readonly HashSet<long> broken = [];
    private readonly int[] saved = new int[Actors + 1];
    private long last;

    public ChainWorld(int seed)
    {
        this.seed = seed;
        Random = new Random(seed);
        All[seed] = this;
    }

    public Random Random { get; }

    public RunCounts Counts { get; } = new();

    /// <summary>Whether there are no faults. Then no call may time out.</summary>
    public bool IsCalm { get; set; }

    /// <summary>The first rule that was broken. Exceptions would only reach a caller.</summary>
    public string? Violation { get; private set; }

    public static ChainWorld Of(int seed) => All[seed];

    public void Check(bool holds, string violation) => Violation ??= holds ? null : violation;

    public void OnHandled(long call) =>
        Check(
            handled.Add(call) && !broken.Contains(call),
            $"Call {call} was handled twice, or after it had failed as a cycle."
        );

    public void OnSaved(int actor, int value)
    {
        Check(value > saved[actor], $"Actor {actor} saved {value} after {saved[actor]}.");
        saved[actor] = value;
    }

    public Task BeginAsync(SimulatedNode node)
    {
        long root = ++last;
        PaxtorRequestContext.Set("root", $"{root}");
        int[] route = [.. Enumerable.Range(0, Random.Next(5)).Select(_ => AnyActor() * (Random.Next(5) == 0 ? -1 : 1))];
        return DetachAsync(node.Processes, node.Names, AnyActor(), root, route);
    }

    public async Task PeekAsync(SimulatedNode node)
    {
        int actor = AnyActor();
        int before = saved[actor];
        try
        {
            Check(await Get(node.Processes, node.Names, actor).PeekAsync() >= before, $"A read of {actor} was stale.");
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
        {
            Check(!IsCalm, $"A read failed without a fault: {e.Message}");
        }
    }

    /// <summary>Makes a call that no handler awaits.</summary>
    public async Task DetachAsync(IProcesses processes, INames names, int to, long root, int[] route)
    {
        try
        {
            await CallAsync(processes, names, 0, to, root, route);
        }
        catch (Exception e) when (e is PaxtorException or TimeoutException or ObjectDisposedException)
        {
            Counts.Add("chains that ended in " + e.GetType().Name);
        }
    }

    public async Task CallAsync(IProcesses processes, INames names, int from, int to, long root, int[] route)
    {
        long call = ++last;
        bool wasCalm = IsCalm;
        awaited[call] = (from, to);
        wereInACycle.UnionWith(awaited.Where(a => Leads(a.Value.To, a.Value.From, [])).Select(static a => a.Key));
        try
        {
            await Get(processes, names, to).PassAsync(call, root, route);
        }
        catch (CallCycleException e)
        {
            Counts.Add("cycles broken");
            broken.Add(call);
            Check(wereInACycle.Contains(call), $"Call {call} was in no cycle: {e.Message}");
            Check(!wasCalm || !handled.Contains(call), $"Call {call} failed as a cycle, but was handled.");
            throw;
        }
        catch (Exception e) when (wasCalm && e is not CallFaultedException)
        {
            Check(false, $"Call {call} failed without a fault: {e.Message}");
            throw;
        }
        finally
        {
            awaited.Remove(call);
        }
    }

    /// <summary>Forgets the calls of killed nodes, whose code never goes on.</summary>
    public void ForgetCalls() => awaited.Clear();

    public void Dispose() => All.TryRemove(seed, out _);

    private int AnyActor() => Random.Next(1, Actors + 1);

    private bool Leads(int from, int to, HashSet<int> seen) =>
        from == to || (seen.Add(from) && awaited.Values.Any(a => a.From == from && Leads(a.To, to, seen)));

    private IHop Get(IProcesses processes, INames names, int actor) =>
        processes.Get<IHop>(
            names.Name(
                actor,
                actor % 2 == 0 ? ProcessSpec.For<OpenHop>(seed, actor) : ProcessSpec.For<ClosedHop>(seed, actor)
            )
        );
}
