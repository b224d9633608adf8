using System.Collections.Concurrent;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>Finds the clients of a group or a user. Any thread can read it, while one at a time changes it.</summary>
internal sealed class ClientIndex
{
    private readonly ConcurrentDictionary<string, ConcurrentDictionary<string, HubClient>> sets = new(
        StringComparer.Ordinal
    );

    /// <summary>The number of names that have clients.</summary>
    public int Count => sets.Count;

    /// <summary>Returns the clients with a name by their connection ids, or null if there are none.</summary>
    public ConcurrentDictionary<string, HubClient>? Find(string name) => sets.GetValueOrDefault(name);

    public void Add(string name, HubClient client)
    {
        ConcurrentDictionary<string, HubClient> set = sets.GetOrAdd(name, static _ =>
            new(concurrencyLevel: 1, capacity: 1, StringComparer.Ordinal)
        );
        set[client.Connection.ConnectionId] = client;
    }

    public void Remove(string name, HubClient client)
    {
        if (Find(name) is { } set && set.TryRemove(client.Connection.ConnectionId, out _) && set.IsEmpty)
            sets.TryRemove(name, out _);
    }
}
