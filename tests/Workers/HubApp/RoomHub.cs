using Microsoft.AspNetCore.SignalR;

namespace HubApp;

public interface IListener
{
    Task Line(string sender, int number, string padding);

    Task<int> Twice(int number);
}

/// <summary>It knows nothing of the backplane.</summary>
public sealed class RoomHub : Hub<IListener>
{
    public override Task OnConnectedAsync() => Groups.AddToGroupAsync(Context.ConnectionId, "lobby");

    public Task Say(string group, string sender, int number, int paddingChars) =>
        Clients.Group(group).Line(sender, number, new string('x', paddingChars));

    public Task Invite(string connection, string group) => Groups.AddToGroupAsync(connection, group);

    public Task<int> Ask(string connection, int number) => Clients.Client(connection).Twice(number);

    public string GetId() => Context.ConnectionId;
}
