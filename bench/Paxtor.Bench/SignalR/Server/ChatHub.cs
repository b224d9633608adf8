using Microsoft.AspNetCore.SignalR;

namespace Paxtor.Bench.SignalR;

/// <summary>Passes a client's message on to its group or to everyone, with the time of the send call.</summary>
internal sealed class ChatHub : Hub
{
    public Task Join(string group) => Groups.AddToGroupAsync(Context.ConnectionId, group);

    /// <summary>Shows the members of a group that messages from the caller's instance reach them.</summary>
    public Task Probe(string group, int instance) => Clients.Group(group).SendAsync("Probe", instance);

    /// <summary>Sends to a group, or to everyone if it is null.</summary>
    public Task Post(string? group, int number, int slot, string text) =>
        (group is null ? Clients.All : Clients.Group(group)).SendAsync(
            "Post",
            number,
            slot,
            TimeProvider.System.GetTimestamp(),
            text
        );
}
