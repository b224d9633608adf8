using Paxtor.Coordination;
using Paxtor.Foundation.Wire;
using Paxtor.Locks;
using Paxtor.Names;
using Paxtor.Processes;
using Paxtor.Sessions;
using Paxtor.Testing;
using Paxtor.Tests.Locks;
using Paxtor.Tests.Names;
using Paxtor.Tests.Processes;

namespace Paxtor.Tests.Node;

/// <summary>
/// Keys and values that another program, or a broken one, wrote where Paxtor keeps its own: they are refused, and harm
/// no node.
/// </summary>
[Collection(AloneCollection.Name)]
public sealed class ForeignRecordTests
{
    private static readonly string[] Prefixes =
    [
        "paxtor/sessions/",
        "paxtor/locks/",
        "paxtor/names/t/",
        "paxtor/names/p/claim/",
        "paxtor/names/p/spec/",
        "paxtor/names/",
    ];

    [Theory]
    [InlineData("paxtor/names/p/spec/")]
    [InlineData("paxtor/names/p/claim/")]
    [InlineData("paxtor/names/t/")]
    [InlineData("paxtor/locks/")]
    public void KeyThatIsNone_HarmsNoNode_AndListingsPassItOver(string prefix)
    {
        SimulatedCluster cluster = Start(1);
        Write(
            cluster,
            [
                (
                    StoreKey.FromText(prefix + "no key, but long enough for one"),
                    new SpecRecord("counter", [], OnLost.FailFast, 1).Encode()
                ),
            ]
        );
        AssertWorks(cluster);
    }

    [Fact]
    public void PermanentNames_MoreThanAnAnswerOfTheStoreHolds_AreRead()
    {
        SimulatedCluster cluster = Start(1);
        byte[] large = new SpecRecord("elsewhere", new byte[30_000], OnLost.FailFast, 1).Encode();
        Write(cluster, [.. Enumerable.Range(0, 200).Select(i => (NameKeys.Spec(i), large))]);
        cluster["c1@sim"].Kill();
        cluster["c1@sim"].Start();
        AssertWorks(cluster);
        Assert.Equal(200, cluster["c1@sim"].NameService!.Permanents.Waiting);
    }

    /// <summary>
    /// Random keys and values, and good ones with bytes changed; then a node that starts finds them all.
    /// </summary>
    [Fact]
    [Trait("Run", "Full")]
    public void RandomRecords_HarmNoNode()
    {
        for (int seed = 1; seed <= 10; seed++)
        {
            SimulatedCluster cluster = Start(seed);
            Random random = new(seed);
            for (int i = 0; i < 20; i++)
                Write(cluster, [.. Enumerable.Range(0, 20).Select(_ => Garbage(random)).DistinctBy(static r => r.Key)]);
            Use(cluster, random);
            AssertWorks(cluster);
            cluster["c1@sim"].Kill();
            cluster["c1@sim"].Start();
            AssertWorks(cluster);
        }
    }

    [Fact]
    [Trait("Run", "Full")]
    public void Records_WithChangedBytes_AreReadOrRefused()
    {
        Random random = new(1);
        Dictionary<string, (int Read, int Refused)> counts = [];
        for (int i = 0; i < 100_000; i++)
        {
            (string kind, byte[] good, Action<byte[]> read) = Codecs[i % Codecs.Length];
            (int done, int refused) = counts.GetValueOrDefault(kind);
            try
            {
                read(Changed(random, good));
                counts[kind] = (done + 1, refused);
            }
            catch (Exception e) when (e is WireFormatException or ForeignValueException)
            {
                counts[kind] = (done, refused + 1);
            }
        }

        Assert.All(counts.Values, static c => Assert.True(c is { Read: > 100, Refused: > 100 }));
    }

    private static (string Kind, byte[] Good, Action<byte[]> Read)[] Codecs { get; } =
    [
        ("session", Session, static b => SessionRecord.Decode(b)),
        ("lock", Entry, static b => LockListing.Entries([Item(b)], 0)),
        ("claim", Claim, static b => ClaimRecord.Decode(Item(b))),
        ("spec", Spec, static b => SpecRecord.Decode(Item(b))),
        (
            "key",
            LockKey.Tuple("order", 42, 1.5m, DateTime.UnixEpoch, new object[] { 'a', true }).Encoded.ToArray(),
            ReadKey
        ),
    ];

    private static byte[] Session =>
        new SessionRecord("x@sim", 7) { Endpoint = "sim:x@sim", Classes = [ClassId.Of("counter")] }.Encode();

    private static byte[] Entry => new LockQueueRecord(new Pid("x@sim", 7, 3), 1, 2).Encode(new ProtoWriter(64));

    private static byte[] Claim => new ClaimRecord(new Pid("x@sim", 7, 3), "counter", 1, 0).Encode();

    private static byte[] Spec => new SpecRecord("counter", [1, 2, 3], OnLost.FailFast, 5_000).Encode();

    private static KeyValue Item(byte[] value) => new(StoreKey.FromText("x"), value, 1, 1, 1, default);

    /// <summary>What passes the check can be shown, and is what its text says.</summary>
    private static void ReadKey(byte[] bytes)
    {
        if (!KeyText.IsKey(bytes))
            throw new WireFormatException("no key");
        Assert.Equal(new LockKey(bytes), LockKey.Parse(new LockKey(bytes).ToString()));
    }

    private static (StoreKey Key, byte[] Value) Garbage(Random random)
    {
        string prefix = Prefixes[random.Next(Prefixes.Length)];
        byte[] key = LockKey.Tuple("order", random.Next(1000)).Encoded.ToArray();
        if (prefix == "paxtor/locks/")
            key = [.. key, .. new byte[16]];
        byte[] value = new[] { Session, Entry, Claim, Spec }[random.Next(4)];
        if (random.Next(2) == 0)
            value = Changed(random, value);
        return (StoreKey.FromText(prefix).Append(random.Next(2) == 0 ? key : Changed(random, key)), value);
    }

    private static byte[] Changed(Random random, byte[] good)
    {
        byte[] bytes = random.Next(8) == 0 ? new byte[random.Next(1, 60)] : [.. good];
        if (bytes.Length != good.Length)
            random.NextBytes(bytes);
        for (int flips = random.Next(4); flips > 0; flips--)
            bytes[random.Next(bytes.Length)] =
                random.Next(2) == 0 ? (byte)random.Next(256) : (byte)(bytes[0] ^ (1 << random.Next(8)));
        return random.Next(8) == 0 ? bytes[..random.Next(1, bytes.Length + 1)] : bytes;
    }

    private static SimulatedCluster Start(int seed)
    {
        SimulatedCluster cluster = new(
            new Simulation(seed),
            new SimulatedClusterOptions
            {
                Voters = 1,
                Clients = 2,
                Processes = new ProcessOptions().Add<Counter>(),
            }
        );
        cluster.Start();
        Assert.True(
            cluster.Simulation.RunUntil(
                () => cluster.Nodes.All(n => n.ProcessRuntime!.Remoting!.Members.Count == cluster.Nodes.Count),
                TimeSpan.FromSeconds(30)
            )
        );
        return cluster;
    }

    private static void Write(SimulatedCluster cluster, (StoreKey Key, byte[] Value)[] records)
    {
        SimulatedNode node = cluster["c2@sim"];
        Run(cluster, node, async () =>
        {
            foreach ((StoreKey key, byte[] value) in records)
                await node.Store!.CommitAsync(Transaction.Of(Operation.Put(key, value)));
        });
    }

    /// <summary>Uses the locks and names among whose records are foreign ones. Whoever does may get an error.</summary>
    private static void Use(SimulatedCluster cluster, Random random)
    {
        SimulatedNode node = cluster["c1@sim"];
        string board = new Board().Id;
        Run(cluster, node, () => Task.WhenAll(
                Enumerable
                    .Range(0, 200)
                    .Select(async _ =>
                    {
                        LockKey key = LockKey.Tuple("order", random.Next(1000));
                        NameRestart restart = random.Next(2) == 0 ? NameRestart.Permanent : NameRestart.Temporary;
                        await TryAsync(async () => await node.Locks.TryAcquireAsync(key));
                        await TryAsync(async () =>
                            await node
                                .Processes.Get<ICounter>(
                                    node.Names.Name(
                                        key,
                                        ProcessSpec.For<Counter>(board, ""),
                                        new NameOptions { Restart = restart }
                                    )
                                )
                                .AddAsync(1)
                        );
                        await TryAsync(async () => await node.Names.IsAliveAsync(key));
                    })
            ));

        static async Task TryAsync(Func<Task> use)
        {
            try
            {
                await use();
            }
            catch (Exception e) when (e is PaxtorException or TimeoutException)
            {
                Assert.NotEmpty(e.Message);
            }
        }
    }

    /// <summary>Every node runs, takes locks and reaches names, and lists what can be listed.</summary>
    private static void AssertWorks(SimulatedCluster cluster)
    {
        cluster.Simulation.RunFor(TimeSpan.FromSeconds(5));
        foreach (SimulatedNode node in cluster.Nodes)
        {
            Run(cluster, node, async () =>
            {
                await using (await node.Locks.AcquireAsync("mine"))
                {
                    Assert.Contains("mine", await LocksAsync(node));
                }

                ProcessRef name = node.Names.Name(
                    "cart",
                    ProcessSpec.For<Counter>(new Board().Id, ""),
                    new NameOptions { Restart = NameRestart.Permanent }
                );
                await node.Processes.Get<ICounter>(name).AddAsync(1);
                List<LockKey> names = [];
                await foreach (NameInfo info in node.Names.ListAsync())
                    names.Add(info.Key);
                Assert.Contains("cart", names);
            });
        }

        Assert.All(cluster.Nodes, static n => Assert.True(n.IsRunning, n.Problem?.ToString()));
    }

    private static async Task<List<LockKey>> LocksAsync(SimulatedNode node)
    {
        List<LockKey> locks = [];
        for (StoreKey? from = LockQueueKeys.All; from is { } start; )
        {
            LockListing.Page page = await LockListing.ReadAsync(node.Store!, start, node.LockService!.ForeignRecords);
            locks.AddRange(page.Queues.Select(static q => q.Key));
            from = page.Next;
        }

        return locks;
    }

    private static void Run(SimulatedCluster cluster, SimulatedNode node, Func<Task> code)
    {
        Task done = node.Run(code);
        Assert.True(
            cluster.Simulation.RunUntil(() => done.IsCompleted, TimeSpan.FromMinutes(2)),
            "It did not end within two minutes."
        );
        Assert.True(done.IsCompletedSuccessfully, done.Exception?.ToString());
    }
}
