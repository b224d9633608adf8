namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs the demo of a quorum that lives on. Workers increment a count under a lock all the time. Meanwhile one voter
/// loses its disk and is replaced, the machine of the leader is lost for good, and then all voters move to new nodes.
/// </summary>
internal sealed class QuorumDemo(DemoStage stage) : CountingAct(stage)
{
    private string? lostLeader;
    private int lost;

    private DemoQuorum Quorum => (DemoQuorum)Cluster.Engine;

    /// <returns>Whether all checks hold.</returns>
    public async Task<bool> RunAsync()
    {
        Narrator.Plain(string.Empty);
        Narrator.Headline($"Replacing every voter while {DemoSettings.Movers} workers keep acquiring the lock");
        await File.WriteAllTextAsync(Cluster.CounterFile, "0", Stop).ConfigureAwait(false);
        DemoChild[] workers = Cluster.StartWorkers(DemoSettings.Movers);
        PaxtorNode observer = await Cluster.StartClientAsync("observer", Stop).ConfigureAwait(false);
        await using (observer.ConfigureAwait(false))
        {
            await WorkAsync().ConfigureAwait(false);
            await LoseDiskAsync(observer).ConfigureAwait(false);
            await LoseLeaderAsync(observer).ConfigureAwait(false);
            await MoveAsync(observer).ConfigureAwait(false);
            await WorkAsync().ConfigureAwait(false);
        }

        await StopAsync(workers, Record).ConfigureAwait(false);
        DemoChecks checks = CheckCount();
        checks.Claim(lost == 0, "no worker lost a lock");
        Narrator.Report(checks);
        double longest = DemoChecks.HandOverMillis(History, afterKill: false)[^1];
        Narrator.Detail($"  longest wait for the next owner: {DemoChecks.Millis(longest)}");
        return checks.Holds;
    }

    private async Task LoseDiskAsync(PaxtorNode observer)
    {
        string leader = await LeaderAsync(observer).ConfigureAwait(false);
        string victim = Quorum.Names.First(n => n != leader);
        await Quorum.KillAsync(victim).ConfigureAwait(false);
        Quorum.LoseDisk(victim);
        Quorum.Restart(victim);
        long at = await SettleAsync(MachineClock.Micros).ConfigureAwait(false);
        Narrator.Blow(at, $"{victim} lost its disk and restarted with an empty one");

        // The leader refuses the command for as long as it has the killed process's connection.
        await UntilWillingAsync(observer, [victim]).ConfigureAwait(false);
        await CommandAsync(["replace", Short(victim)], leader).ConfigureAwait(false);
    }

    private async Task LoseLeaderAsync(PaxtorNode observer)
    {
        string leader = await LeaderAsync(observer).ConfigureAwait(false);
        string next = Quorum.StartSpare();
        await UntilWillingAsync(observer, [next]).ConfigureAwait(false);
        lostLeader = leader;
        await Quorum.KillAsync(leader).ConfigureAwait(false);
        Quorum.LoseDisk(leader);
        long at = await SettleAsync(MachineClock.Micros).ConfigureAwait(false);
        Narrator.Blow(at, $"the leader, {leader}, is permanently lost, along with its disk");
        await CommandAsync(
                ["replace", Short(leader), "--by", Short(next)],
                Quorum.Names.First(n => n != leader && n != next)
            )
            .ConfigureAwait(false);
    }

    private async Task MoveAsync(PaxtorNode observer)
    {
        string[] old = [.. Quorum.Names.Where(n => n != lostLeader)];
        string[] next = [.. Enumerable.Range(0, DemoSettings.Voters).Select(_ => Quorum.StartSpare())];
        await UntilWillingAsync(observer, next).ConfigureAwait(false);
        await CommandAsync(["set", .. next.Select(Short)], old[0]).ConfigureAwait(false);
        foreach (string name in old)
            await Quorum.KillAsync(name).ConfigureAwait(false);
        Quorum.MoveTo(next);
        long at = await SettleAsync(MachineClock.Micros).ConfigureAwait(false);
        Narrator.Say(at, $"{string.Join(", ", old)} were stopped: no original node remains");
    }

    /// <summary>
    /// Runs <c>paxtor quorum</c> on a voter, as an operator does, and reports what the workers did meanwhile.
    /// </summary>
    private async Task CommandAsync(string[] command, string on)
    {
        long begun = await SettleAsync(MachineClock.Micros).ConfigureAwait(false);
        int before = History.Tenures.Count;
        DemoChild child = DemoChild.Start(
            "paxtor quorum",
            ["quorum", .. command, "--data", Quorum.DataOf(on), .. Quorum.WorkerArguments],
            Events,
            mayEnd: true
        );
        await using (child.ConfigureAwait(false))
        {
            await UntilAsync(() => child.HasExited).ConfigureAwait(false);
            await child.WaitForExitAsync(Stop).ConfigureAwait(false);
        }

        long now = await SettleAsync(MachineClock.Micros).ConfigureAwait(false);
        Narrator.Say(
            now,
            $"'paxtor quorum {string.Join(' ', command)}' took {DemoChecks.Millis((now - begun) / 1000.0)}; "
                + $"meanwhile {History.Tenures.Count - before} grants"
        );
    }

    /// <summary>Waits until the quorum knows new nodes, which offer themselves.</summary>
    private async Task UntilWillingAsync(PaxtorNode observer, string[] names)
    {
        while (true)
        {
            QuorumStatus status = await observer.Quorum.GetAsync(Stop).ConfigureAwait(false);
            if (names.All(name => status.Willing.Any(w => w.Name == name)))
                return;
            await NextAsync().ConfigureAwait(false);
        }
    }

    protected override void Record(string from, DemoEvent e)
    {
        base.Record(from, e);
        lost += e.Kind == DemoEventKind.Lost ? 1 : 0;
    }

    private static string Short(string name) => name[..name.IndexOf('@', StringComparison.Ordinal)];
}
