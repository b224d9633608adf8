using System.Globalization;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs the demo of a quorum that lives on. Workers increment a count under a lock all the time. Meanwhile one voter
/// loses its disk and is replaced, the machine of the leader is lost for good, and then all voters move to new nodes.
/// </summary>
internal sealed class QuorumDemo(Narrator narrator, DemoCluster cluster, EventStream events)
{
    private readonly DemoLockHistory history = new();
    private string? lostLeader;
    private int lost;

    private DemoQuorum Quorum => (DemoQuorum)cluster.Engine;

    /// <returns>Whether all checks hold.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        narrator.Plain(string.Empty);
        narrator.Headline($"Replacing every voter while {DemoSettings.Movers} workers keep acquiring the lock");
        await File.WriteAllTextAsync(cluster.CounterFile, "0", cancellationToken).ConfigureAwait(false);
        string[] workers = cluster.StartWorkers(DemoSettings.Movers);
        PaxtorNode observer = await cluster.StartClientAsync("observer", cancellationToken).ConfigureAwait(false);
        await using (observer.ConfigureAwait(false))
        {
            await UntilWrittenAsync(DemoSettings.IncrementsEachAct, cancellationToken).ConfigureAwait(false);
            await LoseDiskAsync(observer, cancellationToken).ConfigureAwait(false);
            await LoseLeaderAsync(observer, cancellationToken).ConfigureAwait(false);
            await MoveAsync(observer, cancellationToken).ConfigureAwait(false);
            await UntilWrittenAsync(history.Written + DemoSettings.IncrementsEachAct, cancellationToken)
                .ConfigureAwait(false);
        }

        await StopAsync(workers, cancellationToken).ConfigureAwait(false);
        return Conclude(
            long.Parse(
                await File.ReadAllTextAsync(cluster.CounterFile, CancellationToken.None).ConfigureAwait(false),
                CultureInfo.InvariantCulture
            )
        );
    }

    private async Task LoseDiskAsync(PaxtorNode observer, CancellationToken cancellationToken)
    {
        string leader = await LeaderAsync(observer, cancellationToken).ConfigureAwait(false);
        string victim = Quorum.Names.First(n => n != leader);
        await Quorum.KillAsync(victim).ConfigureAwait(false);
        Quorum.LoseDisk(victim);
        Quorum.Restart(victim);
        long at = await SettleAsync(cancellationToken).ConfigureAwait(false);
        narrator.Blow(at, $"{victim} lost its disk and restarted with an empty one");
        await CommandAsync(["replace", Short(victim)], leader, cancellationToken).ConfigureAwait(false);
    }

    private async Task LoseLeaderAsync(PaxtorNode observer, CancellationToken cancellationToken)
    {
        string leader = await LeaderAsync(observer, cancellationToken).ConfigureAwait(false);
        string next = Quorum.StartSpare();
        await UntilWillingAsync(observer, [next], cancellationToken).ConfigureAwait(false);
        lostLeader = leader;
        await Quorum.KillAsync(leader).ConfigureAwait(false);
        Quorum.LoseDisk(leader);
        long at = await SettleAsync(cancellationToken).ConfigureAwait(false);
        narrator.Blow(at, $"the leader, {leader}, is permanently lost, along with its disk");
        await CommandAsync(
                ["replace", Short(leader), "--by", Short(next)],
                Quorum.Names.First(n => n != leader && n != next),
                cancellationToken
            )
            .ConfigureAwait(false);
    }

    private async Task MoveAsync(PaxtorNode observer, CancellationToken cancellationToken)
    {
        string[] old = [.. Quorum.Names.Where(n => n != lostLeader)];
        string[] next = [.. Enumerable.Range(0, DemoSettings.Voters).Select(_ => Quorum.StartSpare())];
        await UntilWillingAsync(observer, next, cancellationToken).ConfigureAwait(false);
        await CommandAsync(["set", .. next.Select(Short)], old[0], cancellationToken).ConfigureAwait(false);
        foreach (string name in old)
            await Quorum.KillAsync(name).ConfigureAwait(false);
        Quorum.MoveTo(next);
        long at = await SettleAsync(cancellationToken).ConfigureAwait(false);
        narrator.Say(at, $"{string.Join(", ", old)} were stopped: no original node remains");
    }

    /// <summary>
    /// Runs <c>paxtor quorum</c> on a voter, as an operator does, and reports what the workers did meanwhile.
    /// </summary>
    private async Task CommandAsync(string[] command, string on, CancellationToken cancellationToken)
    {
        long begun = await SettleAsync(cancellationToken).ConfigureAwait(false);
        int before = history.Tenures.Count;
        DemoChild child = DemoChild.Start(
            "paxtor quorum",
            ["quorum", .. command, "--data", Quorum.DataOf(on), .. Quorum.WorkerArguments],
            events,
            mayEnd: true
        );
        await using (child.ConfigureAwait(false))
        {
            while (!child.HasExited)
                await NextAsync(cancellationToken).ConfigureAwait(false);
            await child.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        }

        long now = await SettleAsync(cancellationToken).ConfigureAwait(false);
        narrator.Say(
            now,
            $"'paxtor quorum {string.Join(' ', command)}' took {DemoChecks.Millis((now - begun) / 1000.0)}; "
                + $"meanwhile {history.Tenures.Count - before} grants"
        );
    }

    /// <summary>Records all events up to now, and returns that time, so that the next line is in order.</summary>
    private async Task<long> SettleAsync(CancellationToken cancellationToken)
    {
        long now = MachineClock.Micros;
        while (await events.NextBeforeAsync(now, cancellationToken).ConfigureAwait(false) is var (from, e))
            Record(from, e);
        return now;
    }

    /// <summary>Waits until the quorum knows new nodes, which offer themselves.</summary>
    private async Task UntilWillingAsync(PaxtorNode observer, string[] names, CancellationToken cancellationToken)
    {
        while (true)
        {
            QuorumStatus status = await observer.Quorum.GetAsync(cancellationToken).ConfigureAwait(false);
            if (names.All(name => status.Willing.Any(w => w.Name == name)))
                return;
            await NextAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<string> LeaderAsync(PaxtorNode observer, CancellationToken cancellationToken)
    {
        while (observer.Status is not { HasQuorum: true, Leader.Length: > 0 })
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, cancellationToken)
                .ConfigureAwait(false);
        return observer.Status.Leader!;
    }

    private async Task UntilWrittenAsync(int count, CancellationToken cancellationToken)
    {
        while (history.Written < count)
            await NextAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task NextAsync(CancellationToken cancellationToken)
    {
        (DemoChild from, DemoEvent e) = await events.NextAsync(cancellationToken).ConfigureAwait(false);
        Record(from, e);
    }

    private void Record(DemoChild from, DemoEvent e)
    {
        if (history.Add(from.Name, e) is { } tenure)
            narrator.HandOver(tenure, history.Before(tenure));
        lost += e.Kind == DemoEventKind.Lost ? 1 : 0;
    }

    private async Task StopAsync(string[] workers, CancellationToken cancellationToken)
    {
        foreach (string worker in workers)
            await cluster.Workers[worker].SendLastAsync("stop").ConfigureAwait(false);
        foreach (string worker in workers)
            await cluster.Workers[worker].WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        foreach ((DemoChild from, DemoEvent e) in events.Rest())
            Record(from, e);
    }

    private bool Conclude(long countInFile)
    {
        DemoChecks checks = DemoChecks.Of(history, countInFile);
        checks.Claim(lost == 0, "no worker lost a lock");
        narrator.Report(checks);
        narrator.Detail(
            $"  longest wait for the next owner: {DemoChecks.Millis(DemoChecks.HandOverMillis(history, afterKill: false)[^1])}"
        );
        return checks.Holds;
    }

    private static string Short(string name) => name[..name.IndexOf('@', StringComparison.Ordinal)];
}
