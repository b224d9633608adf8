using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Paxtor.Transport.Tests;

/// <summary>Members come and go while strangers flood a node. A place that is held is not given back by time.</summary>
[Trait("Run", "Full")]
public sealed class FloodTests
{
    private static TcpNetworkOptions WithFewPlaces(TcpNetworkOptions options) =>
        options with
        {
            MaxPendingHandshakes = 40,
            MaxPendingHandshakesPerAddress = 15,
            HandshakeTimeout = TimeSpan.FromHours(1),
        };

    [Fact]
    public async Task Members_with_the_secret_come_and_go_during_a_flood()
    {
        using TransportSecurity secret = TransportSecurity.FromSecret(ClusterSecret.New());
        await MembersComeAndGoAsync(_ => secret);
    }

    [Fact]
    public async Task Members_with_certificates_of_the_operator_come_and_go_during_a_flood()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("x");
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        using TransportSecurity security = TransportSecurity.FromCertificates(certificate, [certificate]);
        await MembersComeAndGoAsync(_ => security);
    }

    [Fact]
    public async Task Members_without_security_come_and_go_during_a_flood() =>
        await MembersComeAndGoAsync(_ => TransportSecurity.None);

    private static async Task MembersComeAndGoAsync(Func<string, TransportSecurity> securityOf)
    {
        await using var voter = new TestNode("v@x", WithFewPlaces, securityOf("v@x"));
        await using var flood = new Flood(voter.Port, enough: 200);
        await flood.Filled.WaitAsync(Wait.Limit);
        for (int i = 0; i < TestOptions.Scale(3, 10); i++)
        {
            await using var member = new TestNode($"m{i}@x", security: securityOf($"m{i}@x"));
            await member.OpenAsync(voter);
            await member.UntilConnectedAsync("v@x");
        }

        Assert.InRange(voter.Network.PendingHandshakes, 0, 40);
        await voter.Log.UntilAsync("MaxPendingHandshakes");
    }
}
