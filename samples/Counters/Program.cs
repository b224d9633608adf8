using System.Globalization;
using Paxtor;

// A counter for each key, of which there is one in the whole cluster, wherever the key is typed. Three nodes, in three
// terminals:
//
//   dotnet run --project samples/Counters -- 1
//   dotnet run --project samples/Counters -- 2
//   dotnet run --project samples/Counters -- 3
//
// Type keys, such as apples, in any of them. Then end the node that counts them by Ctrl+C, which is a crash here, and
// go on typing in the others: when its session has run out, 4 s after its last sign of life, one of them counts on. The
// end of the input (Ctrl+D) leaves in order instead, and nobody waits.

int number = int.Parse(args.ElementAtOrDefault(0) ?? "1", CultureInfo.InvariantCulture);
string[] ports = (args.ElementAtOrDefault(1) ?? "4801,4802,4803").Split(',');
PaxtorOptions options = new()
{
    Name = $"counters{number}@127.0.0.1",
    Quorum = { string.Join(',', ports.Select((port, i) => $"counters{i + 1}@127.0.0.1:{port}")) },
    DataDirectory = Path.Combine(".paxtor", "counters", $"node{number}"),
    SessionTimeToLive = TimeSpan.FromSeconds(4),
};
options.Processes.Add<Counter>(counter => counter.IdleTimeout = TimeSpan.FromMinutes(15));
await using PaxtorNode node = await PaxtorNode.StartAsync(options);
Console.WriteLine($"{node.Name} is ready. Type a key and press Enter.");

while (await Console.In.ReadLineAsync() is { } key)
{
    if (key.Length > 0)
        await CountAsync(key);
}

async Task CountAsync(string key)
{
    // This starts nothing. The first call does, on one node. Later calls go straight there.
    ICounter counter = node.Names.Get<ICounter>(key);
    while (true)
    {
        try
        {
            Count count = await counter.IncrementAsync();
            Console.WriteLine($"{key} = {count.Value}, by {count.By} with token {count.Token}");
            return;
        }
        catch (PaxtorException e)
            when (e is NodeUnreachableException or QuorumUnavailableException or ProcessNotFoundException)
        {
            // Surely not counted: it may be asked again. While the session of its node may be valid, nobody else starts
            // the counter.
            Console.WriteLine($"{key}: waiting. {e.Message}");
            await Task.Delay(TimeSpan.FromMilliseconds(500));
        }
        catch (Exception e) when (e is CallInterruptedException or CallFaultedException or TimeoutException)
        {
            Console.WriteLine($"{key}: outcome unknown, it may have been counted. {e.Message}");
            return;
        }
    }
}

[ProcessContract("counter.v1")]
public interface ICounter
{
    ValueTask<Count> IncrementAsync();
}

/// <summary>A count, the actor that counted, and its token.</summary>
public sealed record Count(long Value, Pid By, long Token);

/// <summary>The counter of one key. The cluster keeps the count, so it outlives the node that counts.</summary>
[Process("counter.v1")]
public sealed class Counter(DurableState<long> count, ProcessContext context, NameTenure tenure) : ICounter
{
    public async ValueTask<Count> IncrementAsync()
    {
        await count.SaveAsync(count.Value + 1);
        return new(count.Value, context.Self, tenure.Token);
    }
}
