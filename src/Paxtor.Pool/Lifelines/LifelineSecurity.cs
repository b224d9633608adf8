using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Paxtor.Transport;

namespace Paxtor.Pool.Lifelines;

/// <summary>
/// Authenticates the two ends of a lifeline, as the pool's network does: by TLS, or on loopback by a proof of the
/// secret. All calls block.
/// </summary>
/// <param name="security">The pool's secret. Owned by this object.</param>
/// <param name="name">The name of this node.</param>
/// <param name="time">The clock.</param>
internal sealed class LifelineSecurity(TransportSecurity security, string name, TimeProvider time) : IDisposable
{
    /// <summary>
    /// Made by the first thread that needs it: on a worker, the thread that talks to the master. There it takes a
    /// moment, for which the start need not wait.
    /// </summary>
    private readonly Lazy<TlsIdentity> identity = new(() =>
        security.CreateIdentity(name, time) ?? throw new InvalidOperationException("A pool has a secret.")
    );

    /// <summary>Authenticates a connection to the master.</summary>
    /// <param name="socket">The connection. It is not closed with the stream.</param>
    /// <param name="master">The name of the master's node.</param>
    public Stream AsWorker(Socket socket, string master)
    {
        LifelineStream bytes = new(socket, time);
        if (security.LoopbackProof is { } proof)
        {
#pragma warning disable VSTHRD002 // The calls of this stream block.
            proof.ProveAsDialerAsync(socket, bytes, CancellationToken.None).GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
            return bytes;
        }

        SslStream tls = new(bytes);
        try
        {
            tls.AuthenticateAsClient(identity.Value.ClientOptions(master));
            TlsPolicy.Check(tls);
            return tls;
        }
        catch
        {
            tls.Dispose();
            throw;
        }
    }

    /// <summary>Authenticates a connection of a worker.</summary>
    /// <param name="socket">The connection.</param>
    /// <param name="bytes">Its stream.</param>
    /// <param name="begin">
    /// Called before the cryptography of TLS, with whether the worker has shown a valid <see cref="GateToken"/>.
    /// Returns the reason if it must not begin.
    /// </param>
    public Stream AsMaster(Socket socket, LifelineStream bytes, Func<bool, string?> begin)
    {
#pragma warning disable VSTHRD002 // The calls of this stream block.
        if (security.LoopbackProof is { } proof)
        {
            proof.ProveAsListenerAsync(socket, bytes, CancellationToken.None).GetAwaiter().GetResult();
            return bytes;
        }

        SslStream tls = new(bytes);
        try
        {
            tls.AuthenticateAsServerAsync(
                    (_, hello, _, _) =>
                        begin(identity.Value.Token?.TryUse(hello.ServerName) == true) is { } limit
                            ? throw new IOException($"a handshake limit was reached: {limit}")
                            : ValueTask.FromResult(identity.Value.ServerOptions()),
                    state: null,
                    CancellationToken.None
                )
                .GetAwaiter()
                .GetResult();
            TlsPolicy.Check(tls);
            return tls;
        }
#pragma warning restore VSTHRD002
        catch
        {
            tls.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Whether the other end of an authenticated stream may have a name. Without certificates, it is enough that it
    /// knows the secret: with it, it could make itself any certificate.
    /// </summary>
    public bool Names(Stream stream, string node) =>
        stream is not SslStream tls
        || (tls.RemoteCertificate is X509Certificate2 certificate && identity.Value.Names(certificate, node));

    public void Dispose()
    {
        if (identity.IsValueCreated)
            identity.Value.Dispose();
        security.Dispose();
    }
}
