using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.SignalR.Tests;

/// <summary>A .NET client in the lobby of HubApp. It numbers its lines, and notes the numbers that it gets.</summary>
internal sealed class Listener : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, ConcurrentQueue<int>> heard = [];

    private Listener(HubConnection connection)
    {
        Connection = connection;
        connection.On<string, int, string>("Line", (sender, number, _) =>
            heard.GetOrAdd(sender, static _ => []).Enqueue(number)
        );
        connection.On<int, int>("Twice", static number => 2 * number);
    }

    public HubConnection Connection { get; }

    /// <summary>Its connection id, which is also its name as a sender.</summary>
    public string Id { get; private set; } = "";

    /// <summary>The number of its last line.</summary>
    public int Said { get; private set; }

    /// <summary>Connects, and waits until it is in the lobby. The second instance gets MessagePack clients.</summary>
    public static async Task<Listener> ConnectAsync(HubInstances instances, int instance)
    {
        IHubConnectionBuilder builder = new HubConnectionBuilder()
            .WithUrl($"{instances.UrlOf(instance)}/hub")
            .WithServerTimeout(Wait.Limit);
        Listener listener = new((instance == 1 ? builder.AddMessagePackProtocol() : builder).Build());
        listener.Connection.HandshakeTimeout = Wait.Limit;
        await listener.Connection.StartAsync();
        listener.Id = await listener.Connection.InvokeAsync<string>("GetId");
        return listener;
    }

    /// <summary>Each says a line, and waits until all have heard it.</summary>
    public static async Task TalkAsync(IReadOnlyList<Listener> listeners)
    {
        await Task.WhenAll(listeners.Select(listener => listener.SayAsync("lobby")));
        await Wait.UntilAsync(() => listeners.All(one => listeners.All(one.HasHeardLastOf)));
    }

    public static void AssertNothingMissed(params Listener[] listeners)
    {
        foreach (Listener sender in listeners)
            Assert.All(listeners, one => Assert.Equal(Enumerable.Range(1, sender.Said), one.HeardFrom(sender.Id)));
    }

    public int[] HeardFrom(string sender) => [.. heard.GetValueOrDefault(sender) ?? []];

    public bool HasHeardLastOf(Listener sender) => HeardFrom(sender.Id) is [.., int last] && last == sender.Said;

    public Task SayAsync(string group) => Connection.InvokeAsync("Say", group, Id, ++Said, 0).WaitAsync(Wait.Limit);

    public ValueTask DisposeAsync() => Connection.DisposeAsync();
}
