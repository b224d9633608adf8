namespace Paxtor.Cli.Tests.Etcd;

/// <summary>Commands that etcd refuses.</summary>
[Trait("Run", "Full")]
public sealed class EtcdDenialTests(EtcdDenialTests.Etcd etcd) : IClassFixture<EtcdDenialTests.Etcd>
{
    [Theory]
    [InlineData("names", "secret", "others/", "access to the prefix 'others/'")]
    [InlineData("locks k", "secret", "others/", "access to the prefix 'others/'")]
    [InlineData("lock k", "wrong", "app/", "refuses the password")]
    [InlineData("status", "wrong", "app/", "refuses the password")]
    public async Task Denial_IsExplained_WithExitCode77(string command, string password, string prefix, string cause)
    {
        string[] arguments =
        [
            .. command.Split(' '),
            .. $"--engine etcd --endpoints {etcd.Members[0].ClientUrl} --etcd-user app --etcd-prefix {prefix}".Split(
                ' '
            ),
            .. command == "lock k" ? ["--no-quorum", "retry", "--", "true"] : Array.Empty<string>(),
            .. command == "status" ? ["--timeout", "120"] : Array.Empty<string>(),
        ];
        await using ChildProcess child = ChildProcess.Start("Paxtor.Cli", arguments, start =>
            start.Environment["PAXTOR_ETCD_PASSWORD"] = password
        );
        (int code, string output, string errors) = await child.EndAsync();
        Assert.True(code == 77, $"{code}: {errors}");
        Assert.Equal("", output);
        Assert.Contains(cause, errors.TrimEnd().Split('\n')[^1], StringComparison.Ordinal);
    }

    public sealed class Etcd() : EtcdCluster(1, "http", "--bcrypt-cost=4"), IAsyncLifetime
    {
        public async ValueTask InitializeAsync() => await AddLimitedUserAsync();

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
