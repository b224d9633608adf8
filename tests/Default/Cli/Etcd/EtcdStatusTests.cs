namespace Paxtor.Cli.Tests.Etcd;

/// <summary>
/// Tests <c>paxtor status</c> with a user who is limited to a prefix, on the newest etcd. Some versions deny such a
/// user the status of their members.
/// </summary>
[Trait("Run", "Long")]
public sealed class EtcdStatusTests
{
    [Fact]
    public async Task LimitedUser_SeesAHealthyCluster_AndAWrongPasswordIsNoLostQuorum()
    {
        using EtcdCluster etcd = new(await Fetched.NewestEtcdAsync(), 1, "http", "--bcrypt-cost=4");
        await etcd.AddLimitedUserAsync();
        (int code, string output, string errors) = await StatusAsync("secret");
        Assert.True(code == 0, output + errors);
        Assert.Contains("all 1 voters healthy", output, StringComparison.Ordinal);
        Assert.Equal(
            output.Contains("leader unknown", StringComparison.Ordinal),
            output.Contains("only to root", StringComparison.Ordinal)
        );

        (code, output, errors) = await StatusAsync("wrong");
        Assert.True(code == 77, output + errors);

        async Task<(int, string, string)> StatusAsync(string password)
        {
            await using ChildProcess status = ChildProcess.Start(
                "Paxtor.Cli",
                ["status", "--engine", "etcd", "--endpoints", etcd.Members[0].ClientUrl, "--timeout", "15"],
                start =>
                {
                    start.Environment["PAXTOR_ETCD_PREFIX"] = "app/";
                    start.Environment["PAXTOR_ETCD_USER"] = "app";
                    start.Environment["PAXTOR_ETCD_PASSWORD"] = password;
                }
            );
            return await status.EndAsync();
        }
    }
}
