using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Paxtor.Foundation.Loop;

namespace Paxtor.Transport;

/// <summary>The socket of a connection during its handshake. Dispose closes it, unless the loop has taken it.</summary>
internal sealed class HandshakeAttempt(Socket socket, TlsPolicy policy) : IDisposable
{
    /// <summary>More than a listener sends before it has agreed on a version, and less than its certificate.</summary>
    private const int AlertBytes = 256;

    private SwitchingStream? raw;
    private Stream? stream;
    private byte[]? binding;
    private bool taken;
    private bool isListener;

    /// <summary>Whether the TLS handshake is between the ClientHello and the check of the peer's certificate.</summary>
    private bool isNegotiating;

    public Socket Socket => socket;

    public Stream Stream => stream ?? throw new InvalidOperationException("The connection is not secured yet.");

    public bool IsSecured => stream is not null;

    /// <summary>Whether the connection is secured with TLS 1.2.</summary>
    public bool UsesTls12 => stream is SslStream { SslProtocol: SslProtocols.Tls12 };

    /// <summary>The certificate of the peer; null without TLS.</summary>
    public X509Certificate2? PeerCertificate => (stream as SslStream)?.RemoteCertificate as X509Certificate2;

    /// <summary>What the peer's certificates have proven; null without TLS.</summary>
    public PeerProof? Proof { get; private set; }

    /// <summary>See <see cref="PeerInfo.Binding"/>.</summary>
    public ReadOnlyMemory<byte> Binding =>
        stream is SslStream { LocalCertificate: { } own, RemoteCertificate: { } peer }
            ? ConnectionBinding.Of(own, peer)
            : binding;

    /// <summary>The reason why this node refused the peer's certificate; null if TLS itself refused it.</summary>
    public string? CertificateProblem { get; private set; }

    /// <summary>The address of the peer.</summary>
    public string? Remote { get; } = SocketSettings.RemoteOf(socket)?.ToString();

    /// <summary>Authenticates as the server: runs the TLS handshake, or proves the secret on loopback.</summary>
    /// <param name="admit">
    /// Called with the server name that the dialer sent, before any cryptography. Returns the identity of this node for
    /// the dialer, and throws if the handshake must end. Null without TLS.
    /// </param>
    /// <param name="proof">Proves the secret without TLS. Null with TLS, or without a secret.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    public Task SecureAsServerAsync(
        Func<string, TlsIdentity>? admit,
        LoopbackProof? proof,
        CancellationToken cancellationToken
    ) =>
        SecureAsync(
            admit is null
                ? null
                : tls =>
                    tls.AuthenticateAsServerAsync(
                        (_, hello, _, _) => ValueTask.FromResult(ServerOptions(admit(hello.ServerName))),
                        state: null,
                        cancellationToken
                    ),
            proof is null ? null : raw => proof.ProveAsListenerAsync(socket, raw, cancellationToken)
        );

    /// <summary>Authenticates as the client: runs the TLS handshake, or proves the secret on loopback.</summary>
    /// <param name="identity">The identity of this node; null without TLS.</param>
    /// <param name="proof">Proves the secret without TLS. Null with TLS, or without a secret.</param>
    /// <param name="target">The name of the other node.</param>
    /// <param name="next">The identities that this node can still try.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    public Task SecureAsClientAsync(
        TlsIdentity? identity,
        LoopbackProof? proof,
        string target,
        IEnumerable<TlsIdentity> next,
        CancellationToken cancellationToken
    ) =>
        SecureAsync(
            identity is null
                ? null
                : tls => tls.AuthenticateAsClientAsync(ClientOptions(identity, target, next), cancellationToken),
            proof is null ? null : raw => proof.ProveAsDialerAsync(socket, raw, cancellationToken)
        );

    private SslServerAuthenticationOptions ServerOptions(TlsIdentity identity)
    {
        isListener = true;
        SslServerAuthenticationOptions options = identity.ServerOptions(
            proven => Proof = proven,
            why => CertificateProblem = why,
            policy
        );
        options.RemoteCertificateValidationCallback = NegotiateUntil(options.RemoteCertificateValidationCallback!);
        return options;
    }

    private SslClientAuthenticationOptions ClientOptions(
        TlsIdentity identity,
        string target,
        IEnumerable<TlsIdentity> next
    )
    {
        SslClientAuthenticationOptions options = identity.ClientOptions(
            target,
            proven => Proof = proven,
            why => CertificateProblem = why,
            next,
            policy
        );
        options.RemoteCertificateValidationCallback = NegotiateUntil(options.RemoteCertificateValidationCallback!);
        return options;
    }

    /// <summary>Sets <see cref="isNegotiating"/>, and returns a check of certificates that clears it.</summary>
    private RemoteCertificateValidationCallback NegotiateUntil(RemoteCertificateValidationCallback verify)
    {
        isNegotiating = true;
        return (sender, certificate, chain, errors) =>
        {
            isNegotiating = false;
            return verify(sender, certificate, chain, errors);
        };
    }

    private async Task SecureAsync(Func<SslStream, Task>? authenticate, Func<Stream, Task<byte[]>>? prove)
    {
        raw = new SwitchingStream(socket);
        if (authenticate is null)
        {
            if (prove is not null)
                binding = await prove(raw).ConfigureAwait(false);
            stream = raw;
            return;
        }

        var tls = new SslStream(raw, leaveInnerStreamOpen: false);
        try
        {
            await authenticate(tls).ConfigureAwait(false);
            TlsPolicy.Check(tls);
            stream = tls;
        }
        // A dialer on .NET 11 rejects the listener's certificate before it shows its own.
        catch (AuthenticationException e) when (isNegotiating && !(isListener && raw.HandshakeBytesSent > AlertBytes))
        {
            throw policy.Explain(e);
        }
        finally
        {
            if (stream is null)
                await tls.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Gives the connection to the loop, as a <see cref="SocketTransport"/>. On the loop.</summary>
    public SocketTransport TakeTransport(EventLoop loop)
    {
        taken = true;
        if (Stream is not SslStream tls)
            return new PlainSocketTransport(socket);
        raw!.MoveTo(loop);
        return new TlsSocketTransport(socket, tls, raw);
    }

    public Task SendAsync(HandshakeMessage message, CancellationToken cancellationToken) =>
        HandshakeStream.WriteAsync(Stream, HandshakeMessage.Encode(message), cancellationToken);

    /// <summary>Prepares a notice on this connection, without sending it.</summary>
    public async Task<NoticeConnection> PrepareAsync(byte[] notice, CancellationToken cancellationToken)
    {
        MemoryStream bytes = raw!.Capture();
        await SendAsync(new(Notice: notice), cancellationToken).ConfigureAwait(false);
        taken = true;
        return new NoticeConnection(socket, Stream, bytes.ToArray());
    }

    /// <summary>Gives the connection to the caller, who must dispose both.</summary>
    public (Socket Socket, Stream Stream) Take()
    {
        taken = true;
        return (socket, Stream);
    }

    public void Dispose()
    {
        if (taken)
            return;
        stream?.Dispose();
        socket.Dispose();
    }
}
