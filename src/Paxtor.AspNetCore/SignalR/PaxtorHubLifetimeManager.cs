using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Paxtor.Hosting;

namespace Paxtor.AspNetCore.SignalR;

/// <summary>
/// Takes the place of SignalR's lifetime manager. It serves the connections of this instance itself, and passes on what
/// may concern those of others. Thread-safe.
/// </summary>
/// <remarks>
/// As with Redis, a send that does not wait ignores its token, which in a hub is often cancelled.
/// </remarks>
internal sealed class PaxtorHubLifetimeManager<THub> : HubLifetimeManager<THub>
    where THub : Hub
{
    private readonly Backplane backplane;
    private readonly HubClients clients;
    private readonly RemoteClients remote;

    /// <summary>The client whose hub method is running.</summary>
    private readonly AsyncLocal<HubClient?> caller = new();

    public PaxtorHubLifetimeManager(
        IServiceProvider services,
        IHubProtocolResolver resolver,
        IOptions<HubOptions> allHubs,
        IOptions<HubOptions<THub>> thisHub
    )
    {
        BackplaneRegistration registration = services.GetRequiredService<BackplaneRegistration>();
        if (!services.GetServices<NodeRegistration>().Any(node => node.Name == registration.Cluster))
            throw registration.Need.Error();

        // The full name of a generic hub would contain assembly versions, which differ during an update.
        string hub = typeof(THub).ToString();
        string[] supported = [.. thisHub.Value.SupportedProtocols ?? allHubs.Value.SupportedProtocols ?? []];
        IHubProtocol[] protocols =
        [
            .. supported.Select(name => resolver.GetProtocol(name, supported)).OfType<IHubProtocol>().Distinct(),
        ];
        backplane = services.GetRequiredService<Backplane>();
        clients = backplane.Inbox.ClientsOf(hub);
        remote = new RemoteClients(backplane, BackplaneInbox.IdOf(hub), protocols);
    }

    /// <summary>
    /// On an instance that has just started, the hub gets the connection once the others send their messages here.
    /// </summary>
    public override Task OnConnectedAsync(HubConnectionContext connection)
    {
        // This method is not async, so the value stays in SignalR's loop for the connection, which calls the hub.
        caller.Value = clients.Add(connection);
        return backplane.WhenJoinedAsync();
    }

    public override Task OnDisconnectedAsync(HubConnectionContext connection)
    {
        clients.Remove(connection);
        return Task.CompletedTask;
    }

    public override Task SendAllAsync(
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => SendAsync(new Recipients(Audience.All, [], []), methodName, args);

    public override Task SendAllExceptAsync(
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default
    ) => SendAsync(new Recipients(Audience.All, [], excludedConnectionIds ?? []), methodName, args);

    /// <summary>
    /// A send to a connection of this instance waits for room in its buffer, as it does without a backplane.
    /// </summary>
    public override Task SendConnectionAsync(
        string connectionId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        if (clients.Find(connectionId) is not { } client)
            return SendAsync(new Recipients(Audience.Connections, [connectionId], []), methodName, args);
        HubPayload payload = HubPayload.Of(client.Connection.Protocol, new InvocationMessage(methodName, args));
        return client.WriteAsync(payload).WaitAsync(cancellationToken);
    }

    public override Task SendConnectionsAsync(
        IReadOnlyList<string> connectionIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(connectionIds);
        return SendAsync(new Recipients(Audience.Connections, Distinct(connectionIds), []), methodName, args);
    }

    public override Task SendGroupAsync(
        string groupName,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => SendGroupExceptAsync(groupName, methodName, args, [], cancellationToken);

    public override Task SendGroupExceptAsync(
        string groupName,
        string methodName,
        object?[] args,
        IReadOnlyList<string> excludedConnectionIds,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(groupName);
        return SendAsync(new Recipients(Audience.Groups, [groupName], excludedConnectionIds ?? []), methodName, args);
    }

    /// <summary>A client gets the message once for each of its groups, as it does without a backplane.</summary>
    public override Task SendGroupsAsync(
        IReadOnlyList<string> groupNames,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(groupNames);
        return SendAsync(new Recipients(Audience.Groups, groupNames, []), methodName, args);
    }

    public override Task SendUserAsync(
        string userId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    ) => SendAsync(new Recipients(Audience.Users, [userId], []), methodName, args);

    public override Task SendUsersAsync(
        IReadOnlyList<string> userIds,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(userIds);
        return SendAsync(new Recipients(Audience.Users, Distinct(userIds), []), methodName, args);
    }

    public override Task AddToGroupAsync(
        string connectionId,
        string groupName,
        CancellationToken cancellationToken = default
    ) => ChangeGroupAsync(connectionId, groupName, removes: false, cancellationToken);

    public override Task RemoveFromGroupAsync(
        string connectionId,
        string groupName,
        CancellationToken cancellationToken = default
    ) => ChangeGroupAsync(connectionId, groupName, removes: true, cancellationToken);

    public override async Task<T> InvokeConnectionAsync<T>(
        string connectionId,
        string methodName,
        object?[] args,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        string id = backplane.NewInvocationId();
        InvocationMessage invocation = new(id, methodName, args);
        Task<CompletionMessage?> answer = clients.Find(connectionId) is { } client
            ? clients.Results.InvokeAsync(client, id, typeof(T), HubPayload.Of(client.Connection.Protocol, invocation))
            : InvokeRemotelyAsync(connectionId, invocation, typeof(T));
        using CancellationTokenRegistration cancelled = cancellationToken.UnsafeRegister(
            _ => clients.Results.Cancel(id),
            null
        );
        CompletionMessage completion = await answer.ConfigureAwait(false)
            ?? throw new IOException($"Connection '{connectionId}' disconnected.");
        return completion.HasResult ? (T)completion.Result! : throw new HubException(completion.Error);
    }

    public override Task SetConnectionResultAsync(string connectionId, CompletionMessage result)
    {
        clients.Results.Complete(connectionId, result);
        return Task.CompletedTask;
    }

    public override bool TryGetReturnType(string invocationId, [NotNullWhen(true)] out Type? type)
    {
        type = clients.Results.TypeOf(invocationId);
        return type is not null;
    }

    private static string[] Distinct(IReadOnlyList<string> names) => [.. names.Distinct(StringComparer.Ordinal)];

    private Task SendAsync(in Recipients recipients, string methodName, object?[] args)
    {
        byte[] frame = remote.WriteSend(recipients, new InvocationMessage(methodName, args), out HubPayload payload);
        Task sent = backplane.SendAsync(frame);
        clients.Deliver(recipients, payload);
        // Unless its connection is busy, the caller then gets the message before the method's result or an abort.
        caller.Value?.Flush();
        return sent;
    }

    private Task ChangeGroupAsync(
        string connectionId,
        string groupName,
        bool removes,
        CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(connectionId);
        ArgumentNullException.ThrowIfNull(groupName);
        return clients.ChangeGroup(connectionId, groupName, removes)
            ? Task.CompletedTask
            : remote.ChangeGroupAsync(connectionId, groupName, removes, cancellationToken);
    }

    private async Task<CompletionMessage?> InvokeRemotelyAsync(
        string connectionId,
        InvocationMessage invocation,
        Type type
    )
    {
        string id = invocation.InvocationId!;
        Task<CompletionMessage?> endedHere = clients.Results.ExpectAsync(connectionId, id, type);
        try
        {
            return await remote.InvokeAsync(connectionId, invocation, type, endedHere).ConfigureAwait(false)
                ?? await endedHere.ConfigureAwait(false);
        }
        finally
        {
            clients.Results.Cancel(id);
        }
    }
}
