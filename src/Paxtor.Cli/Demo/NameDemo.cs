using System.Globalization;

namespace Paxtor.Cli.Demo;

/// <summary>
/// Runs the demo of names and singletons. One of three hosts runs a named process, whose count is durable, and a hosted
/// singleton. All hosts call the process. The demo kills that host. Both start again on another one, and the count goes
/// on.
/// </summary>
internal sealed class NameDemo(Narrator narrator, DemoCluster cluster, EventStream events)
{
    private readonly DemoHostHistory history = new();
    private string? victim;
    private long killedAt;

    /// <returns>Whether all checks hold.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        narrator.Plain(string.Empty);
        narrator.Headline(
            $"Virtual actor and leader election: {DemoSettings.Hosts} hosts, one actor that they all call, "
                + "and one singleton"
        );
        cluster.StartHosts();
        await UntilAsync(
                () => history.Ready.Count == DemoSettings.Hosts && history.Singleton.Count > 0,
                cancellationToken
            )
            .ConfigureAwait(false);
        string host = history.Singleton[0].Host;
        await cluster.Hosts[host].SendAsync(DemoHost.First).ConfigureAwait(false);
        await UntilAsync(() => history.Process.Count > 0, cancellationToken).ConfigureAwait(false);
        narrator.Say(
            history.Process[0].BegunAt,
            $"{host} runs the actor, token {Text(history.Process[0].Token)}, and the singleton, token "
                + Text(history.Singleton[0].Token)
        );
        foreach (DemoChild child in cluster.Hosts.Values)
            await child.SendAsync(DemoHost.Call).ConfigureAwait(false);
        await UntilCalledByAsync(cluster.Hosts.Keys, cancellationToken).ConfigureAwait(false);
        long until = MachineClock.Micros + (long)DemoSettings.WitnessTimeout.TotalMicroseconds;
        await UntilAsync(() => history.Witnessed.Contains(host) || MachineClock.Micros > until, cancellationToken)
            .ConfigureAwait(false);

        victim = host;
        killedAt = MachineClock.Micros;
        await cluster.Hosts[host].KillAsync().ConfigureAwait(false);
        await SettleAsync(cancellationToken).ConfigureAwait(false);
        narrator.Blow(killedAt, $"{host}, which ran both, was killed after ticket {Text(history.Process[^1].Given)}");
        await UntilAsync(() => history.Process.Count > 1 && history.Singleton.Count > 1, cancellationToken)
            .ConfigureAwait(false);
        await UntilCalledByAsync(cluster.Hosts.Keys.Where(h => h != host), cancellationToken).ConfigureAwait(false);
        if (narrator.IsVerbose && history.FirstAnswerAfter(history.Process[1].BegunAt) is { } answered)
            narrator.Say(
                answered,
                $"calls resume {DemoChecks.Millis((answered - killedAt) / 1000.0)} after the kill; the new "
                    + $"activation continues at ticket {Text(history.Process[1].First)}"
            );
        await StopAsync(cancellationToken).ConfigureAwait(false);
        return Conclude(host);
    }

    private Task UntilCalledByAsync(IEnumerable<string> hosts, CancellationToken cancellationToken)
    {
        long token = history.Process[^1].Token;
        return UntilAsync(
            () => hosts.All(h => history.AnsweredTo(h, token) >= DemoSettings.CallsEachHost),
            cancellationToken
        );
    }

    private async Task UntilAsync(Func<bool> condition, CancellationToken cancellationToken)
    {
        while (!condition())
        {
            (DemoChild from, DemoEvent e) = await events.NextAsync(cancellationToken).ConfigureAwait(false);
            Record(from, e);
        }
    }

    /// <summary>
    /// Records all events from before the kill, so that the narrator's line about it is in the right order.
    /// </summary>
    private async Task SettleAsync(CancellationToken cancellationToken)
    {
        while (await events.NextBeforeAsync(killedAt, cancellationToken).ConfigureAwait(false) is var (from, e))
            Record(from, e);
    }

    private void Record(DemoChild from, DemoEvent e)
    {
        // The first two runs share a line.
        if (
            history.Add(from.Name, e) is not { } run
            || run == history.Process.FirstOrDefault()
            || run == history.Singleton.FirstOrDefault()
        )
            return;
        string what = e.Kind == DemoEventKind.SingletonBegan ? "the singleton" : "the actor";
        string after = victim is null
            ? string.Empty
            : $"   {DemoChecks.Millis((run.BegunAt - killedAt) / 1000.0)} after {victim} was killed";
        narrator.Say(
            run.BegunAt,
            $"{run.Host} runs {what}, token {run.Token.ToString(CultureInfo.InvariantCulture)}{after}"
        );
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        DemoChild[] alive = [.. cluster.Hosts.Values.Where(h => h.Name != victim)];
        foreach (DemoChild host in alive)
            await host.SendLastAsync(DemoHost.Stop).ConfigureAwait(false);
        foreach (DemoChild host in alive)
            await host.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        foreach ((DemoChild from, DemoEvent e) in events.Rest())
            history.Add(from.Name, e);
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
        narrator.Report(checks);
        return checks.Holds;
    }

    private static string Text(long number) => number.ToString(CultureInfo.InvariantCulture);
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
