using static Paxtor.Transport.Tests.TlsPlatforms;

namespace Paxtor.Transport.Tests;

/// <summary>
/// The versions and cipher suites of a node, as the <c>openssl</c> command sees them. It has a valid certificate, so
/// nothing else is a reason to refuse it. The keys are RSA, with which all kinds of key exchange are possible.
/// </summary>
[Trait("Run", "Full")]
public sealed class OpenSslPeerTests : IDisposable
{
    private const string Peer = "z@x";
    private const string Requirement = "TLS 1.2 with ECDHE and either AES-GCM or ChaCha20-Poly1305";

    private readonly TestAuthority authority = new();

    public void Dispose() => authority.Dispose();

    [Theory]
    [InlineData("-tls1_2 -cipher ECDHE-RSA-AES128-GCM-SHA256", true)]
    [InlineData("-tls1_2 -cipher ECDHE-RSA-CHACHA20-POLY1305", true)]
    [InlineData("-tls1_2 -cipher AES128-SHA:ECDHE-RSA-AES256-SHA384:ECDHE-RSA-AES256-GCM-SHA384", true)]
    [InlineData("-min_protocol TLSv1.2", false)]
    public async Task A_client_with_a_strong_suite_joins(string options, bool isTls12)
    {
        await using TestNode node = Start("Linux");
        await using ChildProcess client = await JoinAsync(node, options);
        await node.UntilConnectedAsync(Peer);
        Assert.Equal(isTls12, node.Log.Has("uses TLS 1.2"));
    }

    [Theory]
    [InlineData("Linux", "-tls1_2 -cipher ALL:!ECDHE", "no shared cipher")]
    [InlineData("Linux", "-tls1_2 -cipher ALL:eNULL:!AESGCM:!CHACHA20:@SECLEVEL=0", "no shared cipher")]
    [InlineData("macOS", "-tls1_2 -cipher ALL:!ECDHE", "no shared cipher")]
    [InlineData("macOS", "-tls1_2 -cipher ALL:eNULL:!AESGCM:!CHACHA20:@SECLEVEL=0", "no shared cipher")]
    [InlineData("Linux", "-tls1_1 -cipher ALL:@SECLEVEL=0", "unsupported protocol")]
    [InlineData("Windows 10", "-tls1_2 -cipher ECDHE-RSA-AES256-SHA384", "weak cipher suite")]
    public async Task A_client_with_weak_suites_is_refused(string platform, string options, string cause)
    {
        await using TestNode node = Start(platform);
        await using ChildProcess client = await JoinAsync(node, options);
        await node.Log.UntilAsync(Requirement);
        Assert.True(node.Log.Has(cause), node.Log.ToString());
        Assert.Empty((await client.EndAsync()).Output);
        Assert.Equal(0, await node.RunAsync(static n => n.Connects));
    }

    [Theory]
    [InlineData("Linux", "ECDHE-RSA-AES128-GCM-SHA256", true)]
    [InlineData("Linux", "ALL:!ECDHE", false)]
    [InlineData("Linux", "ALL:eNULL:!AESGCM:!CHACHA20:@SECLEVEL=0", false)]
    [InlineData("Windows 10", "ECDHE-RSA-AES256-SHA384", false)]
    public async Task A_server_gets_a_hello_only_with_a_strong_suite(string platform, string suites, bool isStrong)
    {
        string endpoint = $"127.0.0.1:{OwnPorts.Take()}";
        await using ChildProcess server = OpenSsl(
            $"s_server -accept {endpoint} -Verify 1 -quiet -tls1_2 -cipher {suites}"
        );
        await using TestNode node = Start(platform);
        await node.OpenAsync(Peer, endpoint);
        if (isStrong)
        {
            // The magic number of a hello is a text with a line break.
            await Wait.ForAsync(server.LineAsync, static line => line.EndsWith("PAXTOR", StringComparison.Ordinal));
            return;
        }

        await node.Log.UntilAsync(Requirement);
        await server.KillAsync();
        Assert.Empty(await server.Output.ReadToEndAsync());
    }

    [Fact]
    public async Task A_session_is_not_resumed()
    {
        await using TestNode node = Start("Linux");
        await using ChildProcess client = OpenSsl($"s_client -connect {node.Endpoint} -tls1_2 -reconnect");
        string output = (await client.EndAsync()).Output;
        Assert.Equal(6, output.AsSpan().Count("New, TLSv1.2"));
    }

    [Fact]
    public async Task A_renegotiation_closes_the_connection()
    {
        await using TestNode node = Start("Linux");
        await using ChildProcess client = OpenSsl($"s_client -connect {node.Endpoint} -tls1_2 -brief");
        await client.Input.WriteAsync("R\n");
        await node.Log.UntilAsync("renegotiation");
        Assert.True(node.Log.Has("could not complete the handshake"), node.Log.ToString());
    }

    private TestNode Start(string platform) => NodeOn("b@x", platform, authority.SecurityOf("b@x", rsa: true));

    private ChildProcess OpenSsl(string arguments) =>
        ChildProcess.Start(
            "openssl",
            [.. arguments.Split(' '), "-cert", authority.Issue(Peer, rsa: true), "-CAfile", authority.AuthorityFile]
        );

    /// <summary>Starts a client that sends a hello, and prints only what the node answers.</summary>
    private async Task<ChildProcess> JoinAsync(TestNode node, string options)
    {
        ChildProcess client = OpenSsl($"s_client -connect {node.Endpoint} -quiet {options}");
        try
        {
            await client.Input.BaseStream.WriteAsync(
                HandshakeMessage.Encode(new HandshakeMessage(Hello: RawClient.HelloOf(Peer, node)))
            );
        }
        catch (IOException)
        {
            // It was refused, and has exited already.
        }

        return client;
    }
}
