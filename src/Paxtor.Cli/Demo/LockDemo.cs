namespace Paxtor.Cli.Demo;

/// <summary>
/// Five workers increment a count in one file under one lock, which three durable voters keep. The demo kills the owner
/// of the lock, then the leader, and checks its claims (<see cref="DemoChecks"/>).
/// </summary>
internal sealed class LockDemo(DemoStage stage) : CountingAct(stage)
{
    /// <summary>The workers whose end others will learn at once.</summary>
    private readonly HashSet<string> witnessed = new(StringComparer.Ordinal);
    private string killed = "";
    private string outage = "";
    private bool isStalled;

    /// <summary>Returns once the lock works, so that no observer starts before there is a quorum.</summary>
    public async Task StartAsync()
    {
        Narrator.Headline(
            $"Paxtor: {Cluster.Engine.Headline}, {DemoSettings.Workers} worker processes, one distributed lock, "
                + "one shared file"
        );
        await Cluster.Engine.StartAsync(Stop).ConfigureAwait(false);
        Cluster.StartWorkers(DemoSettings.Workers);
        Narrator.ShowNextGrants(3);
        await WorkAsync(increments: 1).ConfigureAwait(false);
    }

    /// <returns>Whether all checks hold.</returns>
    public async Task<bool> RunAsync()
    {
        PaxtorNode observer = await Cluster.StartClientAsync("demo", Stop).ConfigureAwait(false);
        await using (observer.ConfigureAwait(false))
        {
            await WorkAsync().ConfigureAwait(false);

            await KillOwnerAsync().ConfigureAwait(false);
            Narrator.ShowNextGrants(1);
            await WorkAsync().ConfigureAwait(false);

            if (Cluster.Engine.Names.Count > 0)
                await KillLeaderAsync(Cluster.Engine, observer).ConfigureAwait(false);
            await StopAsync(Cluster.Workers.Values.Where(w => w.Name != killed), Record).ConfigureAwait(false);
        }

        return Conclude();
    }

    private async Task KillLeaderAsync(DemoEngine servers, PaxtorNode observer)
    {
        string leader = await LeaderAsync(observer).ConfigureAwait(false);
        long at = MachineClock.Micros;
        await servers.KillAsync(leader).ConfigureAwait(false);
        await SettleAsync(at).ConfigureAwait(false);
        bool elects = servers.Names.Count > 1;
        Narrator.Blow(at, elects ? $"the leader, {leader}, was killed" : $"{leader} was killed");
        outage = elects ? " (includes the leader failover)" : " (includes the server's recovery)";
        if (elects)
        {
            string next = await LeaderAsync(observer, except: leader).ConfigureAwait(false);
            await SayAsync($"{next} is the new leader", grants: 1).ConfigureAwait(false);
        }

        servers.Restart(leader);
        await SayAsync($"{leader} was restarted with its data", grants: elects ? 0 : 1).ConfigureAwait(false);

        async Task SayAsync(string text, int grants)
        {
            Narrator.Say(await SettleAsync(MachineClock.Micros).ConfigureAwait(false), text);
            Narrator.ShowNextGrants(grants);
            await WorkAsync().ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Makes the present owner stay in the middle of its update, and kills it there, so that the count stays exact.
    /// </summary>
    private async Task KillOwnerAsync()
    {
        // On other engines, only nodes that listen could learn it, and the workers do not.
        TimeSpan patience = Cluster.Engine is DemoQuorum ? DemoSettings.WitnessTimeout : TimeSpan.Zero;
        long until = MachineClock.Micros + (long)patience.TotalMicroseconds;
        while (
            History.Open.Count == 0 || (!witnessed.Contains(History.Open.First().Worker) && MachineClock.Micros < until)
        )
            await NextAsync().ConfigureAwait(false);
        string victim = History.Open.First().Worker;
        await Cluster.Workers[victim].SendAsync("stall").ConfigureAwait(false);
        await UntilAsync(() => isStalled).ConfigureAwait(false);

        killed = victim;
        long at = MachineClock.Micros;
        await Cluster.Workers[victim].KillAsync().ConfigureAwait(false);
        History.Killed(victim, at);
        string wait = witnessed.Contains(victim)
            ? "etcd, Consul and ZooKeeper would wait 7 to 10 s"
            : "the others wait until its session expires";
        Narrator.Blow(at, $"{victim} was killed holding the lock; {wait}");
    }

    protected override void Record(string from, DemoEvent e)
    {
        base.Record(from, e);
        isStalled |= e.Kind == DemoEventKind.Stalled;
        if (e.Kind == DemoEventKind.Witnessed)
            witnessed.Add(from);
        else if (e.Kind == DemoEventKind.Lost)
            Narrator.Blow(e.At, $"{from} was notified that it lost the lock");
    }

    private bool Conclude()
    {
        DemoChecks checks = CheckCount();
        double[] released = DemoChecks.HandOverMillis(History, afterKill: false);
        double[] afterKill = DemoChecks.HandOverMillis(History, afterKill: true);
        checks.MinorClaim(afterKill.Length > 0, "another worker took over from the killed owner");
        if (witnessed.Contains(killed))
            checks.MinorClaim(
                afterKill.All(static t => t < DemoSettings.ShortestExpiry.TotalMilliseconds),
                "the next owner did not have to wait for the session to expire"
            );
        Narrator.Report(checks);
        if (released.Length > 0)
            Narrator.Plain(
                $"  {released.Length} handovers: median "
                    + $"{DemoChecks.Millis(released[released.Length / 2])}, max {DemoChecks.Millis(released[^1])}"
                    + outage
            );
        if (afterKill.Length > 0)
            Narrator.Detail(
                $"  failover after the owner was killed: {string.Join(", ", afterKill.Select(DemoChecks.Millis))}"
            );
        return checks.Holds;
    }
}
