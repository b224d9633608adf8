using Paxtor.Coordination;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.Tests.Fakes;

namespace Paxtor.Tests.Locks;

/// <summary>
/// As <see cref="RandomRun"/>, for all modes of locks, several locks at once, and upgrades.
/// </summary>
internal sealed class RandomModeRun
{
    private const int Nodes = 3;
    private const int ClientsPerNode = 5;

    /// <summary>The number of owners of a semaphore, in all requests for <see cref="Limited"/>.</summary>
    private const int Limit = 2;

    private static readonly LockKey Limited = "limited";
    private static readonly LockKey[] Keys = ["a", "b", "c", Limited];

    private readonly FakeWorld world;
    private readonly Random random;
    private readonly RandomOperator operators;
    private readonly List<RandomOwner> held = [];
    private readonly Dictionary<LockKey, long> lastWriter = [];
    private readonly LockOwnerState[] owners;
    private bool quiet;
    private int busyClients;

    public RandomModeRun(int seed)
    {
        SessionOptions options = new() { TimeToLive = TimeSpan.FromSeconds(4), Margin = TimeSpan.FromSeconds(0.5) };
        world = new FakeWorld(seed, Nodes, options);
        random = world.Simulation.CreateRandom();
        operators = new RandomOperator(world, random);
        owners = [.. world.Nodes.Select(static n => n.NewOwner())];
        world.Simulation.AfterEachEvent = Check;
        foreach (FakeNode node in world.Nodes)
        {
            node.Loop.Clock.SetDrift(random.Next(-25_000, 25_000));
            node.Store.Faults = _ => Choose();
            node.Store.Lateness = () => TimeSpan.FromSeconds(random.NextDouble() * 12);
            node.Watchdog.CallbackTime = () => TimeSpan.FromSeconds(random.NextDouble() * 0.1);
        }
    }

    /// <summary>The number of times that each mode was granted.</summary>
    public Dictionary<string, int> Grants { get; } = [];

    public int Revocations => operators.Releases;

    public void Run(double seconds)
    {
        for (int node = 0; node < Nodes; node++)
        {
            for (int client = 0; client < ClientsPerNode; client++)
                StartClient(node, client);
        }

        world.Simulation.After(Seconds(1), Trouble);
        world.Run(seconds);
        quiet = true;
        foreach (FakeNode node in world.Nodes)
        {
            node.Store.Faults = null;
            node.Store.Connect();
            node.Loop.Resume();
        }

        world.Until(() => busyClients == 0, 60);
        // Late copies of the troubled time still arrive.
        world.Run(20);
        Assert.Empty(world.LockEntries);
        Assert.All(world.Nodes, static n => Assert.Equal(0, n.Service.Acquisitions));
        Assert.All(world.Nodes, static n => Assert.Equal(0, n.Service.Waiting));
        Assert.All(world.Nodes, static n => Assert.Equal(0, n.Service.Views.Count));
        Assert.All(world.Nodes, static n => Assert.Equal(0, n.Service.Slots.Queues));
        Assert.All(world.Nodes, static n => Assert.Empty(n.Service.Tries));
        Assert.All(world.Nodes, static n => Assert.True(n.Service.Leftovers.IsEmpty));
        Assert.All(world.Nodes, static n => Assert.Equal(1, n.Store.OpenWatches));
        Assert.Equal(Nodes, world.Data.All.Count());
    }

    private static TimeSpan Seconds(double seconds) => TimeSpan.FromSeconds(seconds);

    private Fault Choose() =>
        quiet
            ? Fault.None
            : random.Next(40) switch
            {
                0 => Fault.NoQuorum,
                1 => Fault.Dropped,
                2 => Fault.AnswerLost,
                3 => Fault.Late,
                _ => Fault.None,
            };

    private void Trouble()
    {
        if (quiet)
            return;
        FakeNode node = world.Nodes[random.Next(Nodes)];
        switch (random.Next(8))
        {
            case 0:
                node.Store.Disconnect(Seconds(random.NextDouble() * 1.9));
                world.Simulation.After(Seconds(random.NextDouble() * 8), node.Store.Connect);
                break;
            case 1:
                node.Loop.Pause(Seconds(random.NextDouble() * 7));
                break;
            case 2 when node.Sessions.Valid is { } session && world.Data.Leases.Contains(session.Lease):
                if (!node.Loop.IsPaused)
                    node.Loop.RunNow(() => node.Watchdog.Lose(session, SessionLoss.LeaseGone));
                break;
            case 3:
                world.Data.Compacted = world.Data.Revision - random.Next(5);
                break;
            default:
                operators.Release();
                break;
        }

        world.Simulation.After(Seconds(random.NextDouble() * 3), Trouble);
    }

    private void StartClient(int index, int client)
    {
        busyClients++;
        FakeNode node = world.Nodes[index];
        // Two clients of each node share an owner. The others are a new owner each time.
        LockOwnerState? owner = client < 2 ? owners[index] : null;
        world.Simulation.After(Seconds(random.NextDouble()), () =>
            node.Loop.Post(
                static s => LoopTasks.Run(s.node.Loop, s.Item2.ClientAsync(s.node, s.owner)),
                (node, this, owner)
            )
        );
    }

    private async ValueTask ClientAsync(FakeNode node, LockOwnerState? owner)
    {
        LoopAutoResetEvent pause = new(node.Loop);
        while (!quiet)
        {
            LoopLockRequest request = Ask(node, owner);
            if (random.Next(5) == 0)
                CancelLater(node, request);
            try
            {
                LockResult result = await request.Task.ConfigureAwait(false);
                if (result.IsAcquired)
                    await HoldAsync(pause, new RandomOwner(node, (LockHold)result.Handle, request.Options.OnLost))
                        .ConfigureAwait(false);
            }
            catch (Exception e)
                when (e
                        is OperationCanceledException
                            or TimeoutException
                            or QuorumUnavailableException
                            or LockLostException
                    || (owner is not null && e.Message.Contains("would wait for itself", StringComparison.Ordinal))
                )
            {
                // It asks again.
            }

            await pause.WaitAsync(Seconds(random.NextDouble() * 0.3)).ConfigureAwait(false);
        }

        busyClients--;
    }

    private async ValueTask HoldAsync(LoopAutoResetEvent pause, RandomOwner mine)
    {
        LockHold hold = mine.Hold;
        string mode = hold.Keys.Count > 1 ? $"several {hold.Mode}" : hold.Mode.ToString();
        Grants[mode] = Grants.GetValueOrDefault(mode) + 1;
        held.Add(mine);
        if (hold.IsHeld && !hold.Mode.IsShared)
            CheckToken(hold);
        if (random.Next(3) > 0)
            await pause.WaitAsync(Seconds(random.NextDouble() * random.NextDouble() * 2)).ConfigureAwait(false);
        if (hold.IsHeld && hold.Mode == LockMode.Upgradeable && random.Next(3) > 0)
        {
            TimeSpan? timeout = random.Next(3) switch
            {
                0 => null,
                1 => TimeSpan.Zero,
                _ => Seconds(random.NextDouble() * 2),
            };
            Task upgrade = hold.UpgradeAsync(timeout);
            while (!upgrade.IsCompleted)
                await pause.WaitAsync(Seconds(0.01)).ConfigureAwait(false);
            if (upgrade.IsCompletedSuccessfully)
            {
                Grants["upgraded"] = Grants.GetValueOrDefault("upgraded") + 1;
                Assert.True(hold.Mode == LockMode.Exclusive, "An upgraded lock is not exclusive.");
                await pause.WaitAsync(Seconds(random.NextDouble() * 0.5)).ConfigureAwait(false);
            }
            else
                Assert.True(
                    upgrade.Exception!.InnerException is TimeoutException or LockLostException
                        || upgrade.Exception.InnerException!.Message.Contains("in progress", StringComparison.Ordinal),
                    upgrade.Exception.ToString()
                );
        }

        held.Remove(mine);
        await hold.ReleaseAsync().ConfigureAwait(false);
    }

    private LoopLockRequest Ask(FakeNode node, LockOwnerState? owner)
    {
        LockOptions options = new()
        {
            Block = random.Next(4) > 0,
            NoQuorum = (NoQuorum)random.Next(3),
            Timeout = random.Next(4) == 0 ? Seconds(random.NextDouble() * 3) : null,
            OnLost = (OnLost)random.Next(2),
        };
        if (random.Next(6) == 0)
        {
            LockMode mode = random.Next(2) == 0 ? LockMode.Exclusive : LockMode.Shared;
            return node.Request(random.GetItems(Keys[..3], 3), options with { Mode = mode }, owner);
        }

        LockKey key = Keys[random.Next(Keys.Length)];
        LockMode one =
            key == Limited
                ? random.Next(6) == 0
                    ? LockMode.Exclusive
                    : LockMode.Semaphore(Limit)
                : random.Next(6) switch
                {
                    0 => LockMode.Exclusive,
                    1 or 2 => LockMode.Upgradeable,
                    _ => LockMode.Shared,
                };
        return node.Service.Request(owner, key, options with { Mode = one });
    }

    private void CancelLater(FakeNode node, LoopLockRequest request) =>
        world.Simulation.After(Seconds(random.NextDouble() * random.NextDouble() * 2), () =>
            node.Loop.Post(static r => r.Cancel(), request)
        );

    private void CheckToken(LockHold hold)
    {
        foreach (LockKey key in hold.Keys)
        {
            Assert.True(hold.Token >= lastWriter.GetValueOrDefault(key), $"The token of {key} did not grow.");
            lastWriter[key] = hold.Token;
        }
    }

    private void Check()
    {
        foreach (LockKey key in Keys)
        {
            LockHold[] now =
            [
                .. held.Where(h => h.Excludes && h.Hold.Keys.Contains(key))
                    .Select(static h => h.Hold)
                    .DistinctBy(static h => h.Token),
            ];
            bool isAllowed =
                now.Length < 2
                || (
                    now.All(static h => h.Mode != LockMode.Exclusive)
                    && now.Count(static h => h.Mode == LockMode.Upgradeable) < 2
                    && (key != Limited || now.Length <= Limit)
                );
            if (!isAllowed)
                Assert.Fail(
                    $"{key} at {world.Simulation.Now}: {string.Join(", ", now.Select(static h => $"{h.Pid} {h.Mode} {h.Token}"))}"
                );
            KeyValue[] queue = now.Length == 0 ? [] : world.Data.In(LockQueueKeys.QueueOf(key));
            foreach (LockHold hold in now.Where(static h => h.IsHeld))
                Assert.Single(queue, k => k.CreateRevision == hold.Token);
        }
    }
}
