using Paxtor.PostgreSql;
using Paxtor.Tests.PostgreSql;

namespace Paxtor.Cli.Tests.Commands;

/// <summary>An unset shell variable or a confused option never widens access silently.</summary>
public sealed class SlipTests
{
    [Theory]
    [InlineData(64, "--from is empty", "secret new --role viewer --from ''")]
    [InlineData(64, "--schema public", "postgres script --user public")]
    [InlineData(0, "predefined role", "postgres script --user pg_read_all_data", Traits = ["Run", "Full"])]
    [InlineData(64, "--from is empty", "secret new --role viewer --from $' \\r'", Traits = ["Run", "Full"])]
    [InlineData(64, "--key-prefix", "secret new --role member --from s --key-prefix", Traits = ["Run", "Full"])]
    [InlineData(64, "FILE is empty", "secret new ''", Traits = ["Run", "Full"])]
    [InlineData(64, "--revocation-file is empty", "locks --revocation-file ''", Traits = ["Run", "Full"])]
    public async Task Slip_IsNamed(int code, string message, string line)
    {
        await using SingleNode single = await SingleNode.StartAsync();
        await single.ExpectAsync(code, $"paxtor {line}", message);
    }

    [Fact]
    [Trait("Run", "Full")]
    public async Task Script_ForAUserNamedLikePublic_GrantsOnlyToThatUser()
    {
        Assert.Throws<ArgumentException>("user", static () => PostgreSqlEngineScript.Create(user: "public"));
        using PostgreSqlServer server = new();
        await server.ExecuteAsync("CREATE ROLE stranger");
        foreach (
            string user in (string[])
                ["PUBLIC", "Public", " public", "public ", "\"public\"", "group public", "a, public"]
        )
        {
            await server.ExecuteAsync($"CREATE ROLE \"{user.Replace("\"", "\"\"", StringComparison.Ordinal)}\"");
            await server.ExecuteAsync(PostgreSqlEngineScript.Create(user: user));
            Assert.Equal((4L, 0L), (await TablesOfAsync(user), await TablesOfAsync("stranger")));
        }

        // The changelog's remedy for those who have run such a script.
        await server.ExecuteAsync(
            PostgreSqlEngineScript.Create(user: "PUBLIC").Replace("\"PUBLIC\"", "\"public\"", StringComparison.Ordinal)
        );
        Assert.Equal(4, await TablesOfAsync("stranger"));
        await server.ExecuteAsync(
            """
            REVOKE ALL ON paxtor.paxtor_head, paxtor.paxtor_kv, paxtor.paxtor_leases, paxtor.paxtor_changes FROM PUBLIC;
            REVOKE USAGE ON SCHEMA paxtor FROM PUBLIC;
            """
        );
        Assert.Equal((4L, 0L), (await TablesOfAsync("Public"), await TablesOfAsync("stranger")));

        async Task<long> TablesOfAsync(string user) =>
            (long)
                (
                    await server.ExecuteAsync(
                        "SELECT count(*) FROM pg_class WHERE relnamespace = 'paxtor'::regnamespace AND relkind = 'r' "
                            + $"AND has_table_privilege('{user}', oid, 'SELECT, INSERT, UPDATE, DELETE')"
                    )
                )!;
    }
}
