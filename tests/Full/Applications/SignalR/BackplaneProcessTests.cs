using Microsoft.AspNetCore.SignalR.Client;
using static Paxtor.SignalR.Tests.Listener;

namespace Paxtor.SignalR.Tests;

/// <summary>
/// Real clients on three processes, which are killed, frozen, restarted and cut off from their database.
/// </summary>
public sealed class BackplaneProcessTests
{
    /// <summary>An instance that is gone then stays a member, while the other timeouts keep their defaults.</summary>
    private static readonly string[] LongSessions = ["--Paxtor:SessionTimeToLive=00:05:00"];

    [Theory]
    [InlineData("embedded")]
    [InlineData("postgres")]
    [InlineData("etcd")]
    public async Task OnEachEngine_MessagesGroupsResultsAndATool_ReachOtherInstances(string engine)
    {
        await using HubInstances instances = await HubInstances.StartAsync(engine, HubInstances.Patient);
        await using Listener a = await ConnectAsync(instances, 0);
        await using Listener b = await ConnectAsync(instances, 1);
        await using Listener c = await ConnectAsync(instances, 2);
        await TalkAsync([a, b, c]);

        await a.Connection.InvokeAsync("Invite", b.Id, "private");
        await c.SayAsync("private");
        await TalkAsync([a, b, c]);
        Assert.Equal([1, 2, 3], b.HeardFrom(c.Id));
        Assert.Equal([1, 3], a.HeardFrom(c.Id));

        Assert.Equal(14, await a.Connection.InvokeAsync<int>("Ask", b.Id, 7));
        Assert.Equal(16, await b.Connection.InvokeAsync<int>("Ask", c.Id, 8));

        await instances.AnnounceAsync("tool");
        await Wait.UntilAsync(() => new[] { a, b, c }.All(static listener => listener.HeardFrom("tool") is [1]));
        Assert.Equal(0, instances.CountInLog("warn: Paxtor.SignalR"));
    }

    [Fact]
    public async Task AKilledInstance_CostsOnlyItsOwnClients()
    {
        await using HubInstances instances = await HubInstances.StartAsync("embedded", HubInstances.Patient);
        await using Listener a = await ConnectAsync(instances, 0);
        await using Listener b = await ConnectAsync(instances, 1);
        await using Listener victim = await ConnectAsync(instances, 2);
        await TalkAsync([a, b, victim]);

        await TalkDuringAsync([a, b], instances.StopAsync(2, Signals.SIGKILL));
        await TalkDuringAsync([a, b], instances.StartAsync(2));

        await using Listener back = await ConnectAsync(instances, 2);
        await TalkAsync([a, b, back]);
        AssertNothingMissed(a, b);
    }

    [Fact]
    public async Task AFrozenInstance_CostsOnlyItsOwnClients_ShowsInHealth_AndReturns()
    {
        await using HubInstances instances = await HubInstances.StartAsync("postgres", LongSessions);
        await using Listener a = await ConnectAsync(instances, 0);
        await using Listener b = await ConnectAsync(instances, 1);
        await using Listener frozen = await ConnectAsync(instances, 2);
        await TalkUntilHeardAsync([a, b, frozen]);
        await using Listener c = await ConnectAsync(instances, 0);
        await using Listener d = await ConnectAsync(instances, 1);

        instances[2].Signal(Signals.SIGSTOP);

        // More than the sockets and the backplane can hold for it, since each message is serialized twice.
        for (int i = 0; i < 20; i++)
            await c.Connection.InvokeAsync("Say", "empty", "flood", i, 1 << 20).WaitAsync(Wait.Limit);
        await c.Connection.InvokeAsync("Invite", d.Id, "private");
        Assert.Equal(2, await c.Connection.InvokeAsync<int>("Ask", d.Id, 1));
        Task<string> degraded = instances.UntilHealthAsync(0, "Degraded: SignalR messages do not reach web2");
        await TalkDuringAsync([c, d], degraded);
        Assert.Matches(@"web2@127\.0\.0\.1 at 127\.0\.0\.1:\d+", await degraded);
        await TalkDuringAsync([c, d], Wait.UntilAsync(() => instances.CountInLog("There is no connection to") > 0));

        instances[2].Signal(Signals.SIGCONT);

        await TalkDuringAsync(
            [c, d],
            Task.WhenAll(HubInstances.All.Select(i => instances.UntilHealthAsync(i, "Healthy")))
        );
        await TalkUntilHeardAsync([c, d, frozen]);
        AssertNothingMissed(c, d);
        int[] heard = frozen.HeardFrom(c.Id);
        Assert.Equal(heard.Distinct().Order(), heard);
        Assert.InRange(heard.Length, 1, c.Said - 1);
    }

    [Theory]
    [InlineData("embedded")]
    [InlineData("postgres")]
    public async Task ARollingRestart_LosesNothingForConnectedClients(string engine)
    {
        await using HubInstances instances = await HubInstances.StartAsync(engine, HubInstances.Patient);
        foreach (int restarted in HubInstances.All)
        {
            await using Listener a = await ConnectAsync(instances, (restarted + 1) % 3);
            await using Listener b = await ConnectAsync(instances, (restarted + 2) % 3);
            await using Listener leaving = await ConnectAsync(instances, restarted);
            await TalkAsync([a, b, leaving]);

            Task<int> stopped = instances.StopAsync(restarted, Signals.SIGTERM);
            await TalkDuringAsync([a, b], stopped);
            Assert.Equal(0, await stopped);
            await TalkDuringAsync([a, b], instances.StartAsync(restarted));

            // The first line after it has connected must arrive, in each direction.
            await using Listener back = await ConnectAsync(instances, restarted);
            await TalkAsync([a, b, back]);
            AssertNothingMissed(a, b);
            await instances.UntilHealthAsync(restarted, "Healthy");
        }

        Assert.Equal(0, instances.CountInLog("warn: Paxtor.SignalR"));
    }

    [Fact]
    public async Task ADatabaseOutage_ThatEndsAllSessions_LosesNothing()
    {
        await using HubInstances instances = await HubInstances.StartAsync("postgres");
        await using (Listener x = await ConnectAsync(instances, 0))
        await using (Listener y = await ConnectAsync(instances, 1))
        await using (Listener z = await ConnectAsync(instances, 2))
            await TalkUntilHeardAsync([x, y, z]);
        await using Listener a = await ConnectAsync(instances, 0);
        await using Listener b = await ConnectAsync(instances, 1);

        instances.Database!.Kill();

        await TalkDuringAsync(
            [a, b],
            Wait.UntilAsync(
                () => instances.CountInLog("Its lock owners and virtual actors are notified") >= 3,
                () => instances.Log
            )
        );
        await using Listener c = await ConnectAsync(instances, 2);
        await TalkAsync([a, b, c]);
        await a.Connection.InvokeAsync("Invite", c.Id, "private");
        Assert.Equal(2, await b.Connection.InvokeAsync<int>("Ask", c.Id, 1));
        await TalkDuringAsync([a, b, c], Task.Run(instances.Database.Start));
        await TalkDuringAsync(
            [a, b, c],
            Task.WhenAll(HubInstances.All.Select(i => instances.UntilHealthAsync(i, "Healthy")))
        );
        AssertNothingMissed(a, b);
        Assert.Equal(Enumerable.Range(1, c.Said), a.HeardFrom(c.Id));
    }

    private static async Task TalkDuringAsync(Listener[] listeners, Task change)
    {
        await Wait.UntilAsync(async () =>
        {
            bool isOver = change.IsCompleted;
            await TalkAsync(listeners);
            return isOver;
        });
        await change;
    }

    /// <summary>For instances that are still connecting, and have no time to wait for each other.</summary>
    private static async Task TalkUntilHeardAsync(Listener[] listeners)
    {
        int[] before = Array.ConvertAll(listeners, static listener => listener.Said);
        await Wait.UntilAsync(async () =>
        {
            await Task.WhenAll(listeners.Select(static listener => listener.SayAsync("lobby")));
            return listeners.All(one =>
                listeners.Zip(before).All(sender => one.HeardFrom(sender.First.Id).LastOrDefault() > sender.Second)
            );
        });
        await TalkAsync(listeners);
    }
}
