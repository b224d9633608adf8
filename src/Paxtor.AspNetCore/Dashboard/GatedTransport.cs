using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Paxtor.Transport;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>
/// Puts Kestrel's connections through a <see cref="HandshakeGate"/>. Kestrel's own limit would refuse the browser, and
/// like middleware it runs later than the accept, when a burst has already used up the descriptors.
/// </summary>
internal sealed class GatedTransport(SocketTransportFactory sockets, ILogger<GatedTransport> log, TimeProvider time)
    : IConnectionListenerFactory
{
    private const int MaxStrangers = 256;

    /// <summary>Exempts the connection of a request that has the key.</summary>
    public static void Admit(HttpContext context) => context.Features.Get<Admission>()!.Leave();

    public async ValueTask<IConnectionListener> BindAsync(
        EndPoint endpoint,
        CancellationToken cancellationToken = default
    ) =>
        new Gated(
            await sockets.BindAsync(endpoint, cancellationToken).ConfigureAwait(false),
            new(MaxStrangers, MaxStrangers, new(log, "The dashboard", time), time) { CountsFailures = false }
        );

    private sealed record Admission(Action Leave);

    private sealed class Gated(IConnectionListener inner, HandshakeGate gate) : IConnectionListener
    {
        public EndPoint EndPoint => inner.EndPoint;

        public async ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken = default)
        {
            if (await inner.AcceptAsync(cancellationToken).ConfigureAwait(false) is not { } connection)
                return null;
            HandshakePlace place = gate.Enter(connection.Features.Get<IConnectionSocketFeature>()!.Socket);
            connection.Features.Set(new Admission(() => gate.Leave(place)));
            connection.ConnectionClosed.Register(() => gate.Leave(place));
            return connection;
        }

        public ValueTask UnbindAsync(CancellationToken cancellationToken = default) =>
            inner.UnbindAsync(cancellationToken);

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
