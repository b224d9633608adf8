using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>
/// Voters with disks and TLS, of which two have no TLS 1.3. So every vote is proven with a voter key over TLS 1.2. It
/// uses what differs most between operating systems, and is one of the portable tests.
/// </summary>
[Trait("Run", "Full")]
public sealed class SecuredClusterTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task MixedPlatforms_GrantLocks_AlsoAfterARestartFromDisk(bool certificates)
    {
        ClusterSecret secret = ClusterSecret.New();
        using TestAuthority authority = new();
        await using LoopbackCluster cluster = new() { Secret = certificates ? null : secret.Reveal() };
        PaxtorNode client = await cluster.ClientAsync(
            certificates ? null : secret.Derive(new PeerAccess(AccessRole.Member)).Reveal(),
            options =>
            {
                options.Name = "laptop@x";
                Configure(options, lacksTls13: true);
            }
        );
        long last = 0;
        for (int round = 0; round < 2; round++)
        {
            for (int i = 0; i < 3; i++)
            {
                if (round > 0)
                    await cluster.KillAsync(i);
                await cluster.StartAsync(i, options => Configure(options, lacksTls13: i > 0));
            }

            await using LockHandle held = await client.Locks.AcquireAsync("a", Wait.Limit);
            Assert.True(held.Token > last);
            last = held.Token;
        }

        await cluster.Log.UntilAsync("n1@127.0.0.1 uses TLS 1.2 with n2@127.0.0.1");

        void Configure(PaxtorOptions options, bool lacksTls13)
        {
            options.LacksTls13 = lacksTls13;
            if (!certificates)
                return;
            options.CertificateFile = authority.Issue(options.Name!);
            options.AuthorityFile = authority.AuthorityFile;
        }
    }
}
