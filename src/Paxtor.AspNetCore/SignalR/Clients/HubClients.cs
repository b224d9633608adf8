using System.Collections.Concurrent;
using Microsoft.AspNetCore.SignalR;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// The connections of one hub on this instance. Only this instance knows their groups and users. Thread-safe.
/// </summary>
/// <param name="hub">The name of the hub.</param>
/// <param name="drops">Counts what the clients do not get.</param>
internal sealed class HubClients(string hub, DropLog drops)
{
    /// <summary>
    /// Guards changes, so that a connection cannot be added to a group after it has left all of them.
    /// </summary>
    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<string, HubClient> connections = new(StringComparer.Ordinal);
    private readonly ClientIndex groups = new();
    private readonly ClientIndex users = new();

    public ClientResults Results { get; } = new();

    /// <summary>Whether it remembers no connection, group or user.</summary>
    public bool IsEmpty => connections.IsEmpty && groups.Count == 0 && users.Count == 0;

    public HubClient? Find(string connectionId) => connections.GetValueOrDefault(connectionId);

    public HubClient Add(HubConnectionContext connection)
    {
        HubClient client = new(connection, hub, drops);
        lock (gate)
        {
            connections[connection.ConnectionId] = client;
            if (!string.IsNullOrEmpty(client.User))
                users.Add(client.User, client);
        }

        return client;
    }

    public void Remove(HubConnectionContext connection)
    {
        HubClient? client;
        lock (gate)
        {
            if (!connections.TryRemove(connection.ConnectionId, out client))
                return;
            if (!string.IsNullOrEmpty(client.User))
                users.Remove(client.User, client);
            foreach (string group in client.Groups)
                groups.Remove(group, client);
        }

        Results.OnDisconnected(connection.ConnectionId);
    }

    /// <summary>Adds a connection to a group, or removes it. Returns false if this instance does not have it.</summary>
    public bool ChangeGroup(string connectionId, string group, bool removes)
    {
        lock (gate)
        {
            if (Find(connectionId) is not { } client)
                return false;
            if (removes && client.Groups.Remove(group))
                groups.Remove(group, client);
            else if (!removes && client.Groups.Add(group))
                groups.Add(group, client);
            return true;
        }
    }

    /// <summary>
    /// Passes a message to those of its recipients that are connected here, without waiting for them.
    /// </summary>
    public void Deliver(in Recipients recipients, HubPayload payload)
    {
        if (recipients.Audience == Audience.All)
        {
            Post(connections, recipients.Excluded, payload);
            return;
        }

        for (int i = 0; i < recipients.Names.Count; i++)
        {
            if (recipients.Names[i] is not { } name)
                continue;
            if (recipients.Audience == Audience.Connections)
                Find(name)?.Post(payload);
            else if ((recipients.Audience == Audience.Groups ? groups : users).Find(name) is { } clients)
                Post(clients, recipients.Excluded, payload);
        }
    }

    private static void Post(
        ConcurrentDictionary<string, HubClient> clients,
        IReadOnlyList<string?> excluded,
        HubPayload payload
    )
    {
        foreach ((string id, HubClient client) in clients)
        {
            if (excluded.Count == 0 || !excluded.Contains(id))
                client.Post(payload);
        }
    }
}
