using System.Globalization;
using System.Text.RegularExpressions;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;

namespace Paxtor.Etcd.Tests.Security;

/// <summary>Counts the logins that members have to check. Each member has one processor.</summary>
public sealed class LoginTests
{
    [Fact]
    public Task EachNode_LogsInOnce_AtOneMember() => LogInAsync(members: 2, nodes: 3, cost: 4);

    [Fact]
    [Trait("Run", "Long")]
    public Task FortyNodes_WithRealPasswordHashes_LogInOnceEach() => LogInAsync(members: 1, nodes: 40, cost: 10);

    private static async Task LogInAsync(int members, int nodes, int cost)
    {
        using EtcdCluster etcd = new(members, "http", $"--bcrypt-cost={cost}");
        await etcd.AddLimitedUserAsync();
        int before = await CountLoginsAsync(etcd);
        EtcdOptions options = etcd.Options("app/");
        (options.UserName, options.Password) = ("app", "secret");
        await using StoreHost host = new();
        EtcdStore[] stores = await Task.WhenAll(Enumerable.Range(0, nodes).Select(_ => host.ConnectAsync(options)));
        foreach (EtcdStore store in stores)
            await host.OnLoop(async () =>
                await store.CommitAsync(Transaction.Of(Operation.Get(StoreKey.FromText("a"))))
            );
        Assert.Equal(nodes, await CountLoginsAsync(etcd) - before);
    }

    private static async Task<int> CountLoginsAsync(EtcdCluster etcd)
    {
        using HttpClient http = new();
        int logins = 0;
        foreach (EtcdMember member in etcd.Members)
        {
            string metrics = await http.GetStringAsync(new Uri($"{member.ClientUrl}/metrics"));
            Match line = Regex.Match(metrics, """grpc_server_started_total\{grpc_method="Authenticate"[^}]*\} (\d+)""");
            logins += int.Parse(line.Groups[1].Value, CultureInfo.InvariantCulture);
        }

        return logins;
    }
}
