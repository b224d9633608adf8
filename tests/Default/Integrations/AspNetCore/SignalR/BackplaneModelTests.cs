using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Protocol;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.AspNetCore.SignalR;

namespace Paxtor.AspNetCore.Tests.SignalR;

/// <summary>Three or ten instances must give each client what SignalR's own manager gives it on a single one.</summary>
public sealed class BackplaneModelTests : BackplaneCluster
{
    private static readonly string[] Groups = ["lobby", "Lobby", "größe 🙂", "ada"];
    private static readonly string[] Users = ["ada", "Ada", "bob"];

    private readonly DefaultHubLifetimeManager<Hub> model = new(NullLogger<DefaultHubLifetimeManager<Hub>>.Instance);
    private readonly List<Client> everyone = [];
    private readonly List<Client> connected = [];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, TestOptions.Scale(4, 100))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task RandomCalls_OnAnyInstance_ReachTheSameClientsInTheSameOrder(int seed)
    {
        Random random = new(seed);
        IHost[] hosts = await Task.WhenAll(
            Enumerable
                .Range(1, seed % 4 == 0 ? 10 : 3)
                .Select(i => StartAsync($"web{i}", static s => s.AddMessagePackProtocol()))
        );
        // Until then an instance may not know a later one, which has no clients yet.
        await Task.WhenAll(
            hosts.Select(static host => host.Services.GetRequiredService<Backplane>().WhenJoinedAsync())
        );
        for (int turn = 0; turn < 80; turn++)
        {
            IHost host = Pick(random, hosts);
            await ChangeClientsAsync(random, host);
            for (int call = random.Next(12); call > 0; call--)
            {
                Func<HubLifetimeManager<Hub>, Task> next = NextCall(random, $"m{turn}.{call}");
                await next(HubOf(host)).WaitAsync(Wait.Limit);
                await next(model);
            }

            // Only the messages of one sender have an order.
            await DrainAsync(host);
        }

        Assert.All(everyone, static client => Assert.Equal(client.Expected.Methods, client.Actual.Methods));
        Assert.InRange(everyone.Sum(static client => client.Actual.Methods.Length), 300, int.MaxValue);
        foreach (Client client in connected)
            await DisconnectAsync(client.Actual);
        Assert.All(hosts, static host =>
            Assert.True(host.Services.GetRequiredService<Backplane>().Inbox.ClientsOf(typeof(Hub).ToString()).IsEmpty)
        );
        Assert.Empty(Warnings);
    }

    private static T Pick<T>(Random random, IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    private static string[] Some(Random random, string[] choices) => random.GetItems(choices, random.Next(4));

    private async Task ChangeClientsAsync(Random random, IHost host)
    {
        if (connected.Count > random.Next(6, 30))
        {
            Client leaving = Pick(random, connected);
            connected.Remove(leaving);
            await DisconnectAsync(leaving.Actual);
            await model.OnDisconnectedAsync(leaving.Expected);
            return;
        }

        string id = $"c{everyone.Count}";
        string? user = random.Next(4) == 0 ? null : Pick(random, Users);
        IHubProtocol protocol = random.Next(2) == 0 ? new JsonHubProtocol() : new MessagePackHubProtocol();
        Client client = new(new FakeConnection(id, user, protocol), new FakeConnection(id, user, protocol));
        everyone.Add(client);
        connected.Add(client);
        await ConnectAsync(host, client.Actual);
        await model.OnConnectedAsync(client.Expected);
    }

    private Func<HubLifetimeManager<Hub>, Task> NextCall(Random random, string method)
    {
        string[] allIds = [.. everyone.Select(static client => client.Actual.ConnectionId)];
        (string id, string[] ids) = (Pick(random, allIds), Some(random, allIds));
        (string group, string[] groups) = (Pick(random, Groups), Some(random, Groups));
        (string user, string[] users) = (Pick(random, Users), Some(random, Users));
        return random.Next(14) switch
        {
            0 => hub => hub.SendAllAsync(method, []),
            1 => hub => hub.SendAllExceptAsync(method, [], ids),
            2 => hub => hub.SendConnectionAsync(id, method, []),
            3 => hub => hub.SendConnectionsAsync(ids, method, []),
            4 => hub => hub.SendGroupAsync(group, method, []),
            5 => hub => hub.SendGroupExceptAsync(group, method, [], ids),
            6 => hub => hub.SendGroupsAsync(groups, method, []),
            7 => hub => hub.SendUserAsync(user, method, []),
            8 => hub => hub.SendUsersAsync(users, method, []),
            9 => hub => hub.RemoveFromGroupAsync(id, group),
            _ => hub => hub.AddToGroupAsync(id, group),
        };
    }

    private sealed record Client(FakeConnection Actual, FakeConnection Expected);
}
