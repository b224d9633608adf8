namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs the demo of names and singletons. One of three hosts runs a named process, whose count is durable, and a hosted
/// singleton. All hosts call the process. The demo kills that host. Both start again on another one, and the count goes
/// on.
/// </summary>
internal sealed class NameDemo(DemoStage stage) : DemoAct(stage)
{
    private readonly DemoHostHistory history = new();
    private string? victim;
    private long killedAt;

    /// <returns>Whether all checks hold.</returns>
    public async Task<bool> RunAsync()
    {
        Narrator.Plain(string.Empty);
        Narrator.Headline(
            $"Virtual actor and leader election: {DemoSettings.Hosts} hosts, one actor that they all call, "
                + "and one singleton"
        );
        Cluster.StartHosts();
        await UntilAsync(() => history.Ready.Count == DemoSettings.Hosts && history.Singleton.Count > 0)
            .ConfigureAwait(false);
        string host = history.Singleton[0].Host;
        await Cluster.Hosts[host].SendAsync(DemoHost.First).ConfigureAwait(false);
        await UntilAsync(() => history.Process.Count > 0).ConfigureAwait(false);
        Narrator.Say(
            history.Process[0].BegunAt,
            $"{host} runs the actor, token {history.Process[0].Token}, and the singleton, "
                + $"token {history.Singleton[0].Token}"
        );
        foreach (DemoChild child in Cluster.Hosts.Values)
            await child.SendAsync(DemoHost.Call).ConfigureAwait(false);
        await UntilCalledByAsync(Cluster.Hosts.Keys).ConfigureAwait(false);
        long until = MachineClock.Micros + (long)DemoSettings.WitnessTimeout.TotalMicroseconds;
        await UntilAsync(() => history.Witnessed.Contains(host) || MachineClock.Micros > until).ConfigureAwait(false);

        victim = host;
        killedAt = MachineClock.Micros;
        await Cluster.Hosts[host].KillAsync().ConfigureAwait(false);
        await SettleAsync(killedAt).ConfigureAwait(false);
        Narrator.Blow(killedAt, $"{host}, which ran both, was killed after ticket {history.Process[^1].Given}");
        await UntilAsync(() => history.Process.Count > 1 && history.Singleton.Count > 1).ConfigureAwait(false);
        await UntilCalledByAsync(Cluster.Hosts.Keys.Where(h => h != host)).ConfigureAwait(false);
        if (Narrator.IsVerbose && history.FirstAnswerAfter(history.Process[1].BegunAt) is { } answered)
            Narrator.Say(
                answered,
                $"calls resume {DemoChecks.Millis((answered - killedAt) / 1000.0)} after the kill; the new "
                    + $"activation continues at ticket {history.Process[1].First}"
            );
        // The moves that the shutdown causes are checked, but not narrated.
        await StopAsync(Cluster.Hosts.Values.Where(h => h.Name != host), (from, e) => history.Add(from, e))
            .ConfigureAwait(false);
        return Conclude(host);
    }

    private Task UntilCalledByAsync(IEnumerable<string> hosts)
    {
        long token = history.Process[^1].Token;
        return UntilAsync(() => hosts.All(h => history.AnsweredTo(h, token) >= DemoSettings.CallsEachHost));
    }

    protected override void Record(string from, DemoEvent e)
    {
        // The first two runs share a line.
        if (
            history.Add(from, e) is not { } run
            || run == history.Process.FirstOrDefault()
            || run == history.Singleton.FirstOrDefault()
        )
            return;
        string what = e.Kind == DemoEventKind.SingletonBegan ? "the singleton" : "the actor";
        string after = victim is null
            ? string.Empty
            : $"   {DemoChecks.Millis((run.BegunAt - killedAt) / 1000.0)} after {victim} was killed";
        Narrator.Say(run.BegunAt, $"{run.Host} runs {what}, token {run.Token}{after}");
    }

    private bool Conclude(string killed)
    {
        DemoChecks checks = NameDemoChecks.Of(history, killed);
        if (history.Witnessed.Contains(killed))
            checks.Claim(
                Math.Max(history.Process[1].BegunAt, history.Singleton[1].BegunAt) - killedAt
                    < DemoSettings.ShortestExpiry.TotalMicroseconds,
                $"neither had to wait for the session of {killed} to expire"
            );
        Narrator.Report(checks);
        return checks.Holds;
    }
}

/// <summary>Checks the claims of the <see cref="NameDemo"/> against its history.</summary>
internal static class NameDemoChecks
{
    public static DemoChecks Of(DemoHostHistory history, string killed)
    {
        DemoChecks checks = new();
        IReadOnlyCollection<Ticket> tickets = history.Tickets;
        // When the hosts stop, the process moves to the last one, where it may give none.
        List<ServiceRun> counting = history.Process.FindAll(static r => r.Given > 0);
        checks.Claim(OneAtATime(history.Process), "the actor never had two activations at once");
        checks.Claim(OneAtATime(history.Singleton), "the singleton never ran on two hosts at once");
        checks.MinorClaim(
            Grow(history.Process) && Grow(history.Singleton),
            $"their fencing tokens increased: {Tokens(history.Process)} and {Tokens(history.Singleton)}"
        );
        checks.MinorClaim(
            tickets.Select(static t => t.Number).Distinct().Count() == tickets.Count,
            $"no ticket was issued twice: {tickets.Count} replies, {history.Unknown} calls with unknown outcome"
        );
        checks.MinorClaim(
            history.Process[0].First == 1 && history.Process.TrueForAll(static s => s.CountedInOrder),
            "one actor served all hosts: it counted 1, 2, 3, …"
        );
        checks.Claim(CountedOn(counting), $"the count survived the loss of {killed}: tickets {Numbers(counting)}");
        checks.Claim(
            CameBack(history.Process, killed) && CameBack(history.Singleton, killed),
            $"both failed over from {killed} to another host"
        );
        return checks;
    }

    /// <summary>
    /// Whether each process counted on from the one before. The kill may have come after a save and before its report.
    /// </summary>
    private static bool CountedOn(List<ServiceRun> runs) =>
        runs.Zip(runs.Skip(1)).All(static p => p.Second.First - p.First.Given is 1 or 2);

    private static string Numbers(List<ServiceRun> runs) =>
        string.Join(", then ", runs.Select(static r => $"{r.First} to {r.Given}"));

    private static bool OneAtATime(List<ServiceRun> runs) =>
        runs.Zip(runs.Skip(1)).All(static p => p.First.LastAt < p.Second.BegunAt);

    private static bool Grow(List<ServiceRun> runs) =>
        runs.Zip(runs.Skip(1)).All(static p => p.First.Token < p.Second.Token);

    private static bool CameBack(List<ServiceRun> runs, string killed) =>
        runs.Count > 1 && runs[0].Host == killed && runs.Skip(1).All(s => s.Host != killed);

    private static string Tokens(List<ServiceRun> runs) => string.Join(", ", runs.Select(static s => s.Token));
}
