using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Coordination;
using Paxtor.Etcd.Tests.Servers;

namespace Paxtor.Etcd.Tests.Security;

/// <summary>Tests certificates from an intermediate authority, and their renewal.</summary>
[Trait("Run", "Full")]
public sealed class ChainTests(ChainTests.Etcd etcd) : IClassFixture<ChainTests.Etcd>
{
    private Certificates Files => etcd.Certificates;

    [Theory]
    [InlineData("authority")]
    [InlineData("intermediate")]
    [InlineData("stranger", "intermediate")]
    [InlineData("intermediate", "authority")]
    public async Task AnyAuthorityOfTheChain_IsEnough(params string[] trusted)
    {
        await using StoreHost host = new();
        await ReadAsync(host, await host.ConnectAsync(Options(Files.Bundle(trusted), "chained")));
    }

    [Theory]
    [InlineData("forged")]
    [InlineData("stranger")]
    [InlineData("sibling")]
    [InlineData("client")]
    public async Task AuthorityThatHasNotSigned_IsRefused(string trusted)
    {
        await using StoreHost host = new();
        await UntilProblemAsync(host, Options(Files.File(trusted), "chained"), "does not lead to a valid authority");
    }

    [Theory]
    [InlineData("forged", "chained", 0, "NotSignatureValid|PartialChain")]
    [InlineData("intermediate", "chained", 25, "NotTimeValid")]
    [InlineData("intermediate", "signed by chained", 0, "InvalidBasicConstraints|PartialChain")]
    public void FlawBelowAnIntermediate_IsRefused(string trusted, string presented, int daysLater, string flaw)
    {
        using X509Certificate2 leaf = X509Certificate2.CreateFromPemFile(
            Files.File("chained"),
            Files.KeyFile("chained")
        );
        using ECDsa key = leaf.GetECDsaPrivateKey()!;
        using X509Certificate2 below = new CertificateRequest("CN=below", key, HashAlgorithmName.SHA256).Create(
            leaf.SubjectName,
            X509SignatureGenerator.CreateForECDsa(key),
            leaf.NotBefore,
            leaf.NotAfter,
            [1]
        );
        SslClientAuthenticationOptions options = new EtcdTls(
            new EtcdOptions { AuthorityFile = Files.File(trusted) },
            NullLogger.Instance
        ).OptionsFor(new Uri("https://etcd"));
        using X509Chain chain = new() { ChainPolicy = options.CertificateChainPolicy! };
        chain.ChainPolicy.VerificationTime = TimeProvider.System.GetLocalNow().DateTime.AddDays(daysLater);
        chain.ChainPolicy.ExtraStore.Add(leaf);
        Assert.False(chain.Build(presented == "chained" ? leaf : below));
        AuthenticationException error = Assert.Throws<AuthenticationException>(() =>
            options.RemoteCertificateValidationCallback!(
                this,
                null,
                chain,
                SslPolicyErrors.RemoteCertificateChainErrors
            )
        );
        Assert.Matches(flaw, error.Message);
    }

    [Fact]
    public async Task MemberUnderAnotherName_IsRefused()
    {
        await using StoreHost host = new();
        EtcdOptions options = Options(Files.File("intermediate"), "chained");
        options.Endpoints[0] = options.Endpoints[0].Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        await UntilProblemAsync(host, options, "is not valid for its address");
    }

    [Fact]
    public async Task RenewedFiles_AreUsedByTheNextConnection()
    {
        using TempFolder folder = new();
        EtcdOptions options = etcd.Cluster.Options();
        (options.AuthorityFile, options.CertificateFile, options.CertificateKeyFile) = (
            folder["ca"],
            folder["crt"],
            folder["key"]
        );
        File.Copy(Files.File("stranger"), folder["ca"]);
        File.Copy(Files.File("other"), folder["crt"]);
        File.Copy(Files.KeyFile("other"), folder["key"]);
        await using StoreHost host = new();
        EtcdStore store = await UntilProblemAsync(host, options, "does not lead to a valid authority");

        File.Copy(Files.File("authority"), folder["ca"], overwrite: true);
        File.Copy(Files.File("chained"), folder["crt"], overwrite: true);
        File.Copy(Files.KeyFile("chained"), folder["key"], overwrite: true);
        await host.OnLoop(() => host.UntilQuorum(store, true));
        await ReadAsync(host, store);
    }

    [Fact]
    public void CertificateThatIsNewerThanItsKey_IsNotUsedYet()
    {
        using TempFolder folder = new();
        File.Copy(Files.File("client"), folder["crt"]);
        File.Copy(Files.KeyFile("client"), folder["key"]);
        TestLog log = new();
        EtcdTls tls = new(new EtcdOptions { CertificateFile = folder["crt"], CertificateKeyFile = folder["key"] }, log);

        File.Copy(Files.File("chained"), folder["crt"], overwrite: true);
        Assert.Equal(["CN=client", "CN=client"], [Subject(), Subject()]);
        Assert.Equal(1, log.CountOf("keeps the previous client certificate"));
        File.Copy(Files.KeyFile("chained"), folder["key"], overwrite: true);
        Assert.Equal("CN=chained", Subject());

        string Subject() => tls.OptionsFor(new Uri("https://etcd")).ClientCertificateContext!.TargetCertificate.Subject;
    }

    private static Task ReadAsync(StoreHost host, EtcdStore store) =>
        host.OnLoop(async () =>
            Assert.Empty(
                (await store.CommitAsync(Transaction.Of(Operation.Get(StoreKey.FromText("a"))))).Results[0].Items
            )
        );

    private static async Task<EtcdStore> UntilProblemAsync(StoreHost host, EtcdOptions options, string cause)
    {
        EtcdStore store = await host.MakeAsync(options, TestOptions.RequestTimeout);
        await Wait.ForAsync(
            async () =>
            {
                string problem = "";
                await host.OnLoop(() => Task.FromResult(problem = store.Problem));
                return problem;
            },
            problem => problem.Contains(cause, StringComparison.Ordinal)
        );
        return store;
    }

    private EtcdOptions Options(string authorityFile, string certificate)
    {
        EtcdOptions options = etcd.Cluster.Options();
        options.AuthorityFile = authorityFile;
        options.CertificateFile = Files.File(certificate);
        options.CertificateKeyFile = Files.KeyFile(certificate);
        return options;
    }

    /// <summary>A member whose certificate is from the intermediate authority, and who trusts only the root.</summary>
    public sealed class Etcd : IDisposable
    {
        public Etcd() =>
            Cluster = new EtcdCluster(
                1,
                "https",
                $"--cert-file={Certificates.File("chained-server")}",
                $"--key-file={Certificates.KeyFile("chained-server")}",
                $"--trusted-ca-file={Certificates.File("authority")}",
                "--client-cert-auth"
            );

        public Certificates Certificates { get; } = new();

        public EtcdCluster Cluster { get; }

        public void Dispose()
        {
            Cluster.Dispose();
            Certificates.Dispose();
        }
    }
}
