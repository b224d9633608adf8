using Paxtor.Bench.Nodes;
using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.SignalR;

/// <summary>Drives the instances of one backplane through their clients, which send in turn.</summary>
/// <param name="name">The backplane, for messages.</param>
/// <param name="instances">The processes that run a <see cref="HubServer"/>.</param>
/// <param name="broker">The process between them, if there is one. Its processor time counts too.</param>
internal sealed class ChatSystem(string name, ChildProcess[] instances, ChildProcess? broker = null) : IAsyncDisposable
{
    /// <summary>So large that it does not delay the messages at a fixed rate.</summary>
    private const int PacedWindow = 1_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeProvider Clock = TimeProvider.System;
    private readonly ChatClient[] clients =
    [
        .. Enumerable.Range(0, Layout.Clients).Select(static i => new ChatClient(i)),
    ];
    private Task<Task> firstFailure = null!;

    private TimeSpan ServerTime =>
        instances.Aggregate(broker?.OwnProcessorTime ?? default, static (sum, p) => sum + p.OwnProcessorTime);

    /// <summary>Connects the clients, and waits until all instances reach each of them.</summary>
    public async Task ConnectAsync()
    {
        using CancellationTokenSource limit = new(Patience, Clock);
        string[] hubs = await Task.WhenAll(instances.Select(static p => p.ReadAsync())).WaitAsync(limit.Token);
        for (int i = 0; i < clients.Length; i++)
            await clients[i].ConnectAsync(new Uri(hubs[Layout.InstanceOf(i)]), limit.Token);
        firstFailure = Task.WhenAny(clients.Select(static c => c.ReceiveAsync()));
        while (clients.Count(static c => !c.IsReached) is > 0 and var count)
        {
            if (limit.IsCancellationRequested)
                throw new TimeoutException($"{name}: {count} clients do not receive messages from all instances.");
            foreach (ChatClient client in clients)
                await client.ProbeAsync();
            await WatchAsync(Task.Delay(TimeSpan.FromMilliseconds(250), Clock));
        }
    }

    /// <summary>Keeps a window of messages in flight. The time runs until the last of them is delivered.</summary>
    public async Task<Throughput> SaturateAsync(bool isBroadcast, int window, TimeSpan time)
    {
        Deliveries deliveries = new(isBroadcast, window);
        (TimeSpan servers, TimeSpan own) = (ServerTime, Environment.CpuUsage.TotalTime);
        long begun = Clock.GetTimestamp();
        int count = await RunAsync(deliveries, TimeSpan.Zero, time);
        return new Throughput(
            count / Clock.GetElapsedTime(begun).TotalSeconds,
            (ServerTime - servers).TotalMicroseconds / count,
            (Environment.CpuUsage.TotalTime - own).TotalMicroseconds / count
        );
    }

    /// <summary>Sends a fixed number of messages a second, and returns the latencies of all receipts.</summary>
    public async Task<Latencies> PaceAsync(bool isBroadcast, int rate, TimeSpan time)
    {
        Deliveries deliveries = new(isBroadcast, PacedWindow) { Latencies = new() };
        await RunAsync(deliveries, TimeSpan.FromSeconds(1.0 / rate), time);
        return deliveries.Latencies;
    }

    public async ValueTask DisposeAsync()
    {
        // All at once, or the remaining ones would log the loss of the first.
        foreach (ChildProcess instance in instances)
            instance.Kill();
        foreach (ChildProcess instance in instances)
            await instance.DisposeAsync();
        foreach (ChatClient client in clients)
            client.Dispose();
    }

    /// <summary>Returns the number of messages, once all are delivered.</summary>
    private async Task<int> RunAsync(Deliveries deliveries, TimeSpan interval, TimeSpan time)
    {
        foreach (ChatClient client in clients)
            client.Deliveries = deliveries;
        Task<int> sending = SendAsync(deliveries, interval, time);
        try
        {
            await WatchAsync(sending.WaitAsync(time + Patience, Clock));
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"{name}: {deliveries.Missing} deliveries did not arrive within {Patience}.");
        }

        return await sending;
    }

    private async Task<int> SendAsync(Deliveries deliveries, TimeSpan interval, TimeSpan time)
    {
        long begun = Clock.GetTimestamp();
        int number = 0;
        do
        {
            while (interval * number - Clock.GetElapsedTime(begun) is { Ticks: > 0 } early)
                await Task.Delay(TimeSpan.FromMilliseconds(Math.Ceiling(early.TotalMilliseconds)), Clock);
            int slot = await deliveries.ReserveAsync();
            await clients[Layout.SenderOf(number)].PostAsync(deliveries.IsBroadcast, number, slot);
            number++;
        } while (Clock.GetElapsedTime(begun) < time);
        await deliveries.DrainAsync();
        return number;
    }

    /// <summary>Waits for a task, unless a client fails first.</summary>
    private async Task WatchAsync(Task work)
    {
        await Task.WhenAny(work, firstFailure);
        if (firstFailure.IsCompleted && (await firstFailure).Exception?.InnerException is { } cause)
            throw new InvalidOperationException($"{name}: {cause.Message}", cause);
        await work;
    }

    /// <summary>The messages a second, and the processor time per message on each side, in microseconds.</summary>
    public sealed record Throughput(double Rate, double ServerCost, double ClientCost);
}
