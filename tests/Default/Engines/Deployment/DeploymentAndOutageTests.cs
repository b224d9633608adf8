using Paxtor.PostgreSql.Tests.Faults;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Tests.Deployment;

/// <summary>
/// Three instances of an application with <c>OnLost=Fence</c> go through a rolling deployment and an outage, each with
/// every kind of work in progress.
/// </summary>
[Trait("Run", "Long")]
public sealed class DeploymentAndOutageTests : IAsyncDisposable
{
    /// <summary>The only fixed wait: it outlasts sessions, and about all of the default retries of EF Core.</summary>
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(60);

    private static readonly string[] Methods = ["token-method", "plain-method"];
    private static readonly string[] Reminders = ["token-reminder", "plain-reminder"];
    private static readonly string[] Jobs = ["token-job", "plain-job"];
    private static readonly string[] OfActors = [.. Methods, .. Reminders];
    private static readonly string[] Elected = [.. Jobs, "singleton"];
    private static readonly string[] Kinds = [.. OfActors, .. Elected];

    private readonly PostgreSqlServer server = new();
    private readonly TempFolder folder = new();
    private readonly int[] ports = OwnPorts.Take(3);
    private readonly List<Instance> all = [];

    /// <summary>In the order in which they have joined the elections, so the first runs the jobs.</summary>
    private readonly List<Instance> running = [];

    private bool areVoters;
    private int keys;

    [Theory]
    [InlineData("PostgreSQL")]
    [InlineData("embedded")]
    public async Task NoProcessAborts_NoFinishedRunIsRepeated_AndAllWorkResumes(string engine)
    {
        areVoters = engine == "embedded";
        await StartAllAsync();
        for (int i = 0; i < 3; i++)
            await ReplaceOldestAsync();

        Assert.Distinct(Everywhere("begun"));

        await OutlastOutageAsync();
        foreach (Instance instance in running)
        {
            instance.Process.Signal(Signals.SIGTERM);
            await instance.MustExitCleanlyAsync();
        }

        // No job, reminder or actor has run before its instance's migration.
        foreach (Instance instance in all)
        {
            string[] early = [.. instance.Events.TakeWhile(static e => e != "migrated")];
            Assert.DoesNotContain(early, static e => e.Split(' ')[0] is "begun" or "located");
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Instance instance in all)
            await instance.DisposeAsync();
        server.Dispose();
        folder.Dispose();
    }

    /// <summary>All start at once on an empty server, and migrate one after the other.</summary>
    private async Task StartAllAsync()
    {
        List<Instance> starting = [Start("n0@localhost"), Start("n1@localhost"), Start("n2@localhost")];
        while (starting.Count > 0)
        {
            await Wait.UntilAsync(() => starting.Exists(IsMigrating));
            Instance next = starting.Find(IsMigrating)!;
            starting.Remove(next);
            await FinishMigrationAsync(next);
        }

        static bool IsMigrating(Instance instance) => instance.Reported("held migration").Length > 0;
    }

    private async Task ReplaceOldestAsync()
    {
        (Instance old, Instance next) = (running[0], running[1]);
        Busy busy = await MakeBusyAsync(old, caller: next);
        running.Remove(old);
        old.Process.Signal(Signals.SIGTERM);

        // The singleton is cancelled at once. Jobs and actors continue only once the shutdown is waiting for them,
        // which for actors shows in the deactivation of the idle ones.
        await next.UntilAsync("finished singleton");
        await old.DoAsync($"open {string.Join(' ', Jobs)}");
        await old.UntilAsync("deactivated");
        await old.DoAsync($"open {string.Join(' ', OfActors)}");
        await old.MustExitCleanlyAsync();

        Assert.All(await Task.WhenAll(busy.Calls), static answer => Assert.Equal("ok", answer));
        Assert.Equal(Runs(old, "begun"), Runs(old, "finished"));

        // A repetition would have come before a job's next run, or would still be pending as a reminder.
        foreach (string kind in Jobs)
            await next.UntilAsync($"finished {kind}");
        foreach (string kind in Reminders)
            Assert.Equal("0", await next.AskAsync($"reminders {kind} {busy.Actors[kind]}"));

        Instance fresh = Start(old.Name);
        await fresh.UntilAsync("held migration");
        await FinishMigrationAsync(fresh);

        static string[] Runs(Instance instance, string what) =>
            [.. instance.Reported(what).Where(static run => KindOf(run) != "singleton").Order()];
    }

    private async Task OutlastOutageAsync()
    {
        Instance owner = running[0];
        Busy busy = await MakeBusyAsync(owner, caller: running[1]);
        // The third voter runs on without a quorum, and the paused ones wake up with expired sessions.
        Instance[] paused = areVoters ? [running[1], running[2]] : [];
        foreach (Instance voter in paused)
            voter.Process.Signal(Signals.SIGSTOP);
        server.Stop();

        // The work now waits in EF Core's retries. Without a token, it outlasts the session.
        await owner.DoAsync($"open {string.Join(' ', Kinds)}");
        await await Task.WhenAny([Task.Delay(Outage), .. running.Select(static i => i.Process.MustRunAsync())]);
        Assert.Equal("Unhealthy", await owner.AskAsync("ready"));
        string[] earlier = Everywhere("begun");
        server.Start();
        foreach (Instance voter in paused)
            voter.Process.Signal(Signals.SIGCONT);

        // Jobs and the singleton finish new runs, and the interrupted reminders are not lost.
        foreach (string kind in Elected)
            await Wait.UntilAsync(() => Everywhere("finished").Except(earlier).Any(run => KindOf(run) == kind), kind);
        foreach (string kind in Reminders)
            await Wait.UntilAsync(() => Everywhere($"finished {kind}").Contains(busy.Actors[kind]), kind);
        foreach (Instance instance in running)
        {
            await Wait.ForAsync(() => instance.AskAsync("ready"), static health => health != "Unhealthy");
            foreach (string kind in OfActors)
            {
                await RunAsync(instance, kind, busy.Actors[kind]);
                await RunAsync(instance, kind, await ActorOnAsync(instance, kind));
            }
        }
    }

    private async Task FinishMigrationAsync(Instance instance)
    {
        // A node without actors would be the first choice for these.
        foreach (Instance other in running)
        {
            foreach (string kind in OfActors)
                await RunAsync(other, kind, NewKey());
        }

        await instance.DoAsync("open migration");
        await instance.UntilAsync("started");
        running.Add(instance);
        foreach (string kind in OfActors)
            await RunAsync(instance, kind, await ActorOnAsync(instance, kind));
    }

    /// <summary>Returns when work of every kind waits at its gate on the instance that runs the jobs.</summary>
    private async Task<Busy> MakeBusyAsync(Instance owner, Instance caller)
    {
        Busy busy = new([], []);
        await owner.DoAsync($"close {string.Join(' ', Kinds)}");
        foreach (string kind in OfActors)
        {
            string key = busy.Actors[kind] = await ActorOnAsync(owner, kind);
            busy.Calls.Add(caller.AskAsync($"start {kind} {key} {key}"));
        }

        foreach (string kind in Kinds)
            await owner.UntilAsync($"held {kind}");
        return busy;
    }

    /// <summary>Activates new actors until one is placed on the instance, and returns its key.</summary>
    private async Task<string> ActorOnAsync(Instance instance, string kind)
    {
        string key = "";
        await Wait.UntilAsync(async () =>
        {
            string node = await instance.AskAsync($"locate {kind} {key = NewKey()}");
            Assert.Contains(node, running.Select(static i => i.Name));
            return node == instance.Name;
        });
        return key;
    }

    /// <summary>Runs an actor's method or reminder to its end.</summary>
    private async Task RunAsync(Instance caller, string kind, string key)
    {
        string id = NewKey();
        await caller.DoAsync($"start {kind} {key} {id}");
        await Wait.UntilAsync(() => Everywhere($"finished {kind}").Contains(id), $"{kind} {id} of the actor {key}");
    }

    private static string KindOf(string run) => run.Split(' ')[0];

    private string[] Everywhere(string words) => [.. all.SelectMany(i => i.Reported(words))];

    private string NewKey() => $"k{++keys}";

    private Instance Start(string name)
    {
        string[] settings =
        [
            $"ConnectionStrings:shop=Host=127.0.0.1;Port={server.Port};Username=postgres;Database=shop",
            "Paxtor:OnLost=Fence",
            // A session survives a stall, but not the outage. Calls and shutdowns wait for the test.
            $"Paxtor:SessionTimeToLive={Outage / 2}",
            $"Paxtor:RequestTimeout={Outage / 6}",
            $"Paxtor:Processes:CallTimeout={Wait.Limit}",
            $"ShutdownTimeoutSeconds={Wait.Limit.TotalSeconds}",
        ];
        string[] engine = areVoters
            ?
            [
                $"Paxtor:Quorum={string.Join(',', ports.Select(static (port, i) => $"n{i}@localhost:{port}"))}",
                $"Paxtor:DataDirectory={folder[name]}",
            ]
            : ["Paxtor:Listen=127.0.0.1:0"];
        all.Add(new Instance(name, [.. settings, .. engine]));
        return all[^1];
    }

    /// <param name="Actors">For each kind, the key of the busy actor, which is also the id of its run.</param>
    /// <param name="Calls">The calls that have started the work.</param>
    private sealed record Busy(Dictionary<string, string> Actors, List<Task<string>> Calls);
}
