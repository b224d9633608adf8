namespace Paxtor.Testing.Tests.Runs.Names;

/// <summary>
/// One simulated run on a slow network: senders on all nodes use names at about the moment at which these are
/// deactivated. Each call and one-way message is handled once and in order, no process stops early, and at the end no
/// node remembers a name.
/// </summary>
internal sealed class IdleRun
{
    private const int Keys = 12;
    private const int SendersOfKey = 2;
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Acting = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan Finishing = TimeSpan.FromSeconds(40);

    private readonly Random random;
    private readonly SimulatedCluster cluster;
    private readonly string id;
    private readonly RunCounts counts = new();

    /// <summary>The last number that was sent, and that was handled, by sender.</summary>
    private readonly int[] sent = new int[Keys * SendersOfKey];
    private readonly int[] handled = new int[Keys * SendersOfKey];

    /// <summary>The time of the last use of each key. Null while it has no process.</summary>
    private readonly TimeSpan?[] usedAt = new TimeSpan?[Keys];
    private bool isOver;

    private IdleRun(int seed, Action<string>? listener)
    {
        random = new Random(seed);
        id = $"idle {seed}";
        Sleeper.Runs[id] = this;
        Simulation simulation = new(seed);
        simulation.Trace.Listener = listener;
        cluster = new SimulatedCluster(
            simulation,
            new SimulatedClusterOptions
            {
                Voters = 3,
                Clients = 2,
                Processes = new ProcessOptions().Add<Sleeper>(static o => o.IdleTimeout = IdleTimeout),
                Network = new NetworkConditions { LatencyMax = TimeSpan.FromMilliseconds(random.Next(1, 60)) },
            }
        );
    }

    private TimeSpan Now => cluster.Simulation.Now;

    /// <summary>Runs one seed.</summary>
    /// <exception cref="SimulationFailure">Something went wrong.</exception>
    public static RunResult Execute(int seed, Action<string>? listener = null)
    {
        IdleRun? run = null;
        try
        {
            run = new IdleRun(seed, listener);
            run.Execute();
            Simulation simulation = run.cluster.Simulation;
            return new RunResult(simulation.TraceHash, simulation.EventCount, simulation.Now, run.counts);
        }
        catch (Exception e)
        {
            throw new SimulationFailure(seed, e, run?.cluster.Simulation, nameof(NameSeedsTests));
        }
        finally
        {
            Sleeper.Runs.TryRemove($"idle {seed}", out _);
        }
    }

    public void Started(int key)
    {
        Check(usedAt[key] is null, $"Two have a name: {key} starts before its last process has stopped.");
        usedAt[key] = Now;
    }

    public void Handled(int key, int sender, int number)
    {
        Check(
            number == handled[sender] + 1,
            $"A message was lost or overtaken: {key} gets {number} after {handled[sender]} from sender {sender}."
        );
        handled[sender] = number;
        usedAt[key] = Now;
    }

    /// <summary>Called when a process begins to stop. Returns how long that takes.</summary>
    public TimeSpan Stopping(int key)
    {
        // The tick that moves the time of uses on comes a moment after it is due.
        Check(Now - usedAt[key] > IdleTimeout * 0.95, $"{key} stops {Now - usedAt[key]} after its last use.");
        return TimeSpan.FromMilliseconds(random.Next(3) == 0 ? random.Next(300) : 0);
    }

    public void Stopped(int key)
    {
        usedAt[key] = null;
        counts.Add("deactivations");
    }

    private void Execute()
    {
        cluster.Start();
        Await(
            () => cluster.Nodes.All(n => n.ProcessRuntime!.Remoting!.Members.Count == cluster.Nodes.Count),
            () => "the nodes do not know each other"
        );
        Task[] work = [.. Enumerable.Range(0, Keys).Select(Begin)];
        cluster.Simulation.RunFor(Acting);
        isOver = true;
        Await(() => work.All(static w => w.IsCompleted), () => "a sender still waits");
        if (Task.WhenAll(work).Exception is { } error)
            throw new SimulationException($"A call or message failed: {error.InnerException!.Message}", error);
        Await(() => sent.SequenceEqual(handled), () => "A message was lost: the last one of a sender");
        Await(() => Left().Length == 0, () => $"names are left: {Left()}");
        if (counts["deactivations"] < 5 * Keys)
            throw new SimulationException($"Too little happened: {counts}.");
    }

    private string Left() =>
        string.Join(
            ", ",
            cluster
                .Nodes.Where(static n =>
                    n.NameService is not { Host.Count: 0, Idle.Count: 0, Cache.Count: 0, Watches.Count: 0 }
                    || n.ProcessRuntime!.Leftovers.Length > 0
                )
                .Select(static n => n.Name)
        );

    /// <summary>Starts the senders of a key. They pause for the same times, or the key would never be idle.</summary>
    private Task Begin(int key)
    {
        int pauses = random.Next();
        return Task.WhenAll(
            Enumerable
                .Range(key * SendersOfKey, SendersOfKey)
                .Select(sender =>
                {
                    SimulatedNode node = cluster.Nodes[random.Next(cluster.Nodes.Count)];
                    Random own = new(random.Next());
                    return node.Run(() => SendAsync(node, key, sender, new Random(pauses), own));
                })
        );
    }

    private async Task SendAsync(SimulatedNode node, int key, int sender, Random pauses, Random own)
    {
        ISleeper sleeper = node.Names.Get<ISleeper>((id, key));
        for (TimeSpan next = Now; !isOver; )
        {
            if (own.Next(4) == 0)
                sleeper = node.Names.Get<ISleeper>((id, key));
            for (int left = own.Next(1, 5); left > 0; left--)
            {
                int number = ++sent[sender];
                counts.Add("calls and messages");
                switch (own.Next(4))
                {
                    case 0:
                        await sleeper.CallAsync(sender, number);
                        break;
                    case 1:
                        await sleeper.SendAsync(sender, number);
                        break;
                    default:
                        sleeper.Note(sender, number);
                        break;
                }

                if (own.Next(2) == 0)
                    await node.Delay(TimeSpan.FromMilliseconds(own.Next(1, 50)));
            }

            next += IdleTimeout + TimeSpan.FromMilliseconds(pauses.Next(1_200));
            await node.Delay(next > Now ? next - Now : TimeSpan.Zero);
        }
    }

    private void Check(bool holds, string what)
    {
        if (!holds)
            cluster.Simulation.Fail(new SimulationException(what));
    }

    private void Await(Func<bool> condition, Func<string> what)
    {
        for (TimeSpan end = Now + Finishing; !condition(); cluster.Simulation.RunFor(IdleTimeout / 4))
        {
            if (Now > end)
                throw new SimulationException($"After {Finishing}: {what()}.");
        }
    }
}
