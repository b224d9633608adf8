using System.Runtime.Versioning;
using Paxtor.Node;
using Paxtor.Transport;

namespace Paxtor.Tests.Node;

/// <summary>What a running node does with its files of secrets.</summary>
[UnsupportedOSPlatform("windows")]
[NeedsLinux("file modes")]
public sealed class NodeCredentialsTests : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(1);
    private static readonly string First = ClusterSecret.New().Reveal();
    private static readonly string Second = ClusterSecret.New().Reveal();

    private readonly TempFolder folder = new();
    private readonly List<TransportSecurity> used = [];
    private readonly TestLog log = new();

    private string SecretFile => folder["paxtor.secret"];

    public void Dispose() => folder.Dispose();

    [Fact]
    public void Change_IsUsed_OnceTwoReadsAgree()
    {
        NodeCredentials credentials = Start(First);
        Assert.Equal(Interval, Poll(credentials));
        Write($"{First}\n{Second}");
        Assert.Equal(Soon, Poll(credentials));
        Assert.Empty(used);
        Assert.Equal(Interval, Poll(credentials));
        Assert.Equal(2, Assert.Single(used).Accepted.Count);
        Assert.Same(used[0], credentials.Now);
        Poll(credentials);
        Assert.Single(used);
    }

    /// <summary>The first line alone would be a valid file, and close the connections of the second secret.</summary>
    [Fact]
    public void HalfWrittenFile_ChangesNothing()
    {
        NodeCredentials credentials = Start($"{First}\n{Second}");
        foreach (string part in (string[])["", First[..9], First, $"{First}\n{Second[..9]}"])
        {
            Write(part);
            Assert.Equal(Soon, Poll(credentials));
        }

        Write($"{First}\n{Second}");
        Poll(credentials);
        Assert.Equal(Interval, Poll(credentials));
        Assert.Empty(used);
        Assert.Empty(log.Lines);
    }

    [Fact]
    public void UnusableFile_IsAProblem_UntilItIsCorrected()
    {
        NodeCredentials credentials = Start(First);
        File.Delete(SecretFile);
        Settle(credentials);
        Assert.Contains(SecretFile, credentials.ProblemAt(DateTimeOffset.UtcNow), StringComparison.Ordinal);

        // The mode is no part of the text.
        Write(Second);
        File.SetUnixFileMode(SecretFile, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        Settle(credentials);
        Settle(credentials);
        Assert.Contains("Run: chmod", credentials.ProblemAt(DateTimeOffset.UtcNow), StringComparison.Ordinal);
        Assert.Equal(2, log.Entries.Count);
        Assert.All(log.Lines, static l => Assert.Contains("its previous credentials", l, StringComparison.Ordinal));
        Assert.Empty(used);
        File.SetUnixFileMode(SecretFile, UnixFileMode.UserRead);
        Settle(credentials);
        Assert.Null(credentials.ProblemAt(DateTimeOffset.UtcNow));
        Assert.Single(used);
    }

    [Fact]
    public void AnotherRole_NeedsARestart()
    {
        NodeCredentials credentials = Start(First);
        Write(ClusterSecret.Parse(First).Derive(new PeerAccess(AccessRole.Member)).Reveal());
        Settle(credentials);
        Assert.Contains("restart the node", credentials.ProblemAt(DateTimeOffset.UtcNow), StringComparison.Ordinal);
        Assert.Equal(AccessRole.Operator, credentials.Now.Access.Role);
    }

    [Fact]
    public async Task OwnCertificate_Revoked_IsReported_AndRefusedAtTheNextStart()
    {
        using TestAuthority authority = new();
        string own = authority.Issue("a@localhost");
        authority.Revoke(authority.Issue("b@localhost"));
        await using (PaxtorNode node = await StartAsync())
        {
            authority.Revoke(own);
            await Wait.UntilAsync(() =>
                log.Lines.Any(static l => l.Contains("has reloaded", StringComparison.Ordinal))
            );
            Assert.Contains("was revoked", node.Status.Problem, StringComparison.Ordinal);
            Assert.Contains("was revoked", node.SecurityProblem, StringComparison.Ordinal);
            await Wait.UntilAsync(() => log.Lines.Any(static l => l.Contains("was revoked", StringComparison.Ordinal)));
        }

        Exception error = await Assert.ThrowsAsync<PaxtorConfigurationException>(StartAsync);
        Assert.Contains("was revoked", error.Message, StringComparison.Ordinal);

        Task<PaxtorNode> StartAsync() =>
            PaxtorNode.StartAsync(
                new PaxtorOptions
                {
                    Name = "a@localhost",
                    Quorum = { PaxtorOptions.SingleQuorum },
                    Durability = DurabilityMode.Memory,
                    CertificateFile = own,
                    AuthorityFile = authority.AuthorityFile,
                    RevocationFile = authority.RevocationFile,
                    CredentialInterval = TimeSpan.FromMilliseconds(10),
                }.Patient(),
                log
            );
    }

    private NodeCredentials Start(string text)
    {
        Write(text);
        return new NodeCredentials(new SecuritySetting(new PaxtorOptions { SecretFile = SecretFile }), Interval);
    }

    private TimeSpan Poll(NodeCredentials credentials) => credentials.Poll(used.Add, log);

    private void Settle(NodeCredentials credentials)
    {
        Poll(credentials);
        Poll(credentials);
    }

    private void Write(string text)
    {
        File.WriteAllText(SecretFile, text);
        File.SetUnixFileMode(SecretFile, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }
}
