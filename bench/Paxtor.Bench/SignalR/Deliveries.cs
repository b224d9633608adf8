using System.Threading.Channels;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.SignalR;

/// <summary>
/// Limits the messages in flight during one round, and checks that each addressed client receives each of them once, in
/// its sender's order. A message holds a slot of the window until its last recipient has received it.
/// </summary>
internal sealed class Deliveries
{
    private readonly Channel<int> freeSlots = Channel.CreateUnbounded<int>(new() { SingleReader = true });
    private readonly int[,] received = new int[Layout.Clients, Layout.Clients];
    private readonly int[] missing;

    public Deliveries(bool isBroadcast, int window)
    {
        IsBroadcast = isBroadcast;
        missing = new int[window];
        for (int slot = 0; slot < window; slot++)
            freeSlots.Writer.TryWrite(slot);
    }

    /// <summary>Whether the messages go to all clients, rather than to the sender's group.</summary>
    public bool IsBroadcast { get; }

    /// <summary>The times from the hub's send call to each receipt. Null if they are not needed.</summary>
    public Latencies? Latencies { get; init; }

    /// <summary>The number of receipts that the messages in flight still lack.</summary>
    public int Missing => missing.Sum();

    /// <summary>Waits until the window has room, and returns the slot for the next message.</summary>
    public async ValueTask<int> ReserveAsync()
    {
        int slot = await freeSlots.Reader.ReadAsync();
        Volatile.Write(ref missing[slot], IsBroadcast ? Layout.Clients : Layout.GroupSize);
        return slot;
    }

    /// <summary>Waits until all messages are delivered. No message may follow.</summary>
    public async Task DrainAsync()
    {
        for (int i = 0; i < missing.Length; i++)
            await freeSlots.Reader.ReadAsync();
    }

    /// <summary>Counts a receipt. Different clients may call it concurrently.</summary>
    /// <exception cref="InvalidDataException">The client should not have received this message now.</exception>
    public void Add(int client, int number, int slot, long sentAt)
    {
        Latencies?.Add(TimeProvider.System.GetTimestamp() - sentAt);
        int sender = Layout.SenderOf(number);
        if (!IsBroadcast && Layout.GroupOf(sender) != Layout.GroupOf(client))
            throw new InvalidDataException($"Client {client} received message {number} of another group.");
        int expected = sender + (Layout.Clients * received[client, sender]++);
        if (number != expected)
            throw new InvalidDataException($"Client {client} received message {number} instead of {expected}.");
        if (Interlocked.Decrement(ref missing[slot]) == 0)
            freeSlots.Writer.TryWrite(slot);
    }
}
