using System.Buffers;
using System.Numerics;
using System.Text;
using Paxtor;

namespace NativeWorker;

/// <summary>Uses each feature, and prints the results.</summary>
internal static class Checks
{
    private static readonly JsonPayloadSerializer Serializer = new();

    public static string Json<T>(T value)
    {
        ArrayBufferWriter<byte> bytes = new();
        Serializer.Serialize(bytes, value);
        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    public static async Task OfHostAsync(PaxtorNode node, string url)
    {
        Console.WriteLine($"starts {await Starts.Count.Task}");
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        // A check that trimming has broken is unhealthy. A degraded one may only mean that the machine is busy.
        using HttpResponseMessage health = await http.GetAsync($"{url}/health");
        Console.WriteLine($"health {health.StatusCode}");
        using (StreamReader events = new(await http.GetStreamAsync($"{url}/paxtor/events")))
        {
            HashSet<string> awaited =
            [
                "event: cluster",
                "event: nodes",
                "event: keys",
                "event: events",
                "event: services",
            ];
            while (awaited.Count > 0)
                awaited.Remove(await events.ReadLineAsync() ?? throw new EndOfStreamException());
        }

        // Local arguments are not serialized, and still count towards the limit of the mailboxes.
        Pid pid = await node.Processes.StartAsync(ProcessSpec.For<Sleeper>(Size.Small, null));
        ISleeper sleeper = node.Processes.Get<ISleeper>(pid);
        Task cycle = sleeper.AskAsync(pid);
        await cycle.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Console.WriteLine($"cycle {cycle.Exception?.InnerException?.InnerException?.GetType().Name}");
        Task first = sleeper.SleepAsync([]);
        Console.WriteLine($"peek {await sleeper.PeekAsync(3)} {first.IsCompleted}");
        Task[] calls = [.. Enumerable.Range(0, 8).Select(_ => sleeper.SleepAsync([new string('x', 200_000)]))];
        Sleeper.Awake.SetResult();
        await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Console.WriteLine($"mailbox {calls[^1].Exception?.InnerException?.GetType().Name}");
    }

    public static async Task OfClientAsync(PaxtorNode node, bool isFirst)
    {
        LockKey key = LockKey.From(new Customer("eu", 7, Size.Large, (1, Guid.Empty)));
        await using (LockHandle held = await node.Locks.AcquireAsync(key))
            Console.WriteLine($"lock {held.Key}");

        IShop shop = node.Names.Get<IShop>(key);
        Order order = new("é<", Size.Large, new Basket().Add(new Line("tea")).Add(new Line("jam") { Count = 2 }))
        {
            Weight = double.NaN,
            Shelf = (4, "top"),
            Payment = new Card { Number = "42" },
            Key = ("a", 1),
            Stock = new() { [new Line("tea")] = 3 },
            Flags = new HashSet<int> { 9 },
            Undo = [new Line("first"), new Line("second")],
            Extras = [new Courier(["door"]), BigInteger.Pow(10, 20), Complex.ImaginaryOne, "bag"],
            Gift = new Line("cup"),
        };
        order = order with { Prices = order.Prices.Add("tea", 1.50m) };
        Console.WriteLine($"stored {await shop.ShowAsync()}");
        Console.WriteLine($"before {Json(await shop.SwapAsync(order))}");
        Console.WriteLine($"saved {await shop.ShowAsync()}");
        Console.WriteLine(
            $"stream {string.Join(' ', await shop.ListAsync().Select(static l => l.Item).ToListAsync())}"
        );
        Console.WriteLine(
            $"count {await shop.CountAsync(["a"], Size.Small, [default])} {await shop.CountAsync([], null, []) is null}"
        );
        try
        {
            await shop.SaveHiddenDataAsync();
        }
        catch (CallFaultedException e)
        {
            Console.WriteLine($"refused {e.Fault.Message.Contains("Order.Basket.secret", StringComparison.Ordinal)}");
        }

        Console.WriteLine($"tuple {Json(new Entity()).Contains("Item8", StringComparison.Ordinal)}");
        try
        {
            Json<Entity>(new RushEntity { Fee = 5 });
        }
        catch (ContractException e)
        {
            Console.WriteLine($"refused {e.Message.Contains("is a RushEntity", StringComparison.Ordinal)}");
        }

        ICell<long> cell = node.Names.Get<ICell<long>>((5, Size.Large));
        long next = isFirst ? 1 : 2;
        Console.WriteLine($"cell {await cell.SwapAsync(next)}");
        while (await cell.GetAsync() != next)
            await Task.Yield();
        Console.WriteLine($"fans {(await node.Names.Get<IFans>("ada").AddAsync(shop, new Fan(cell)))[shop]}");
        IPaxtorTopic<Fan> topic = node.Names.GetTopic<Fan>(next);
        IAsyncEnumerable<PaxtorTopicMessage<Fan>> published = await topic.SubscribeAsync();
        await topic.PublishAsync(new Fan(cell));
        Console.WriteLine($"topic {await (await published.FirstAsync()).Value!.Cell.GetAsync() == next}");
        Console.WriteLine($"profile {await node.Names.Get<IProfile>("ada").TouchAsync()}");
        Console.WriteLine($"lines {(await node.Names.Get<ILines>("ada").RaiseAsync()).Single()}");

        string host = (await node.Names.LookupAsync<IShop>(key))!.Value.Node;
        ISupervisor tree = node.Processes.Get<ISupervisor>(ProcessRef.Named("tree", host));
        await tree.StartChildAsync(ChildSpec.Of("second", ProcessSpec.For<Sleeper>(Size.Small, 8)));
        foreach (ChildInfo child in await tree.GetChildrenAsync())
            Console.WriteLine($"child {await node.Processes.Get<ISleeper>(child.Pid!.Value).DescribeAsync()}");
    }
}
