using System.Buffers.Binary;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Paxtor.Foundation.Wire;

namespace Paxtor.Transport;

/// <summary>
/// Authenticates new connections, and agrees with the peer which connection of the two nodes is used. It runs on the
/// thread pool, so strangers do not load the loop. The loop only gives its verdict.
/// </summary>
internal sealed class Handshaker(
    PeerTable table,
    TcpNetworkOptions options,
    TlsIdentities identities,
    HandshakeGate gate,
    NoticeWaiters notices,
    TransportLogMessages log,
    TimeProvider time,
    CancellationToken stopping
)
{
    private readonly KeepAlive keepAlive = new(options, log);

    /// <summary>Handles an incoming connection. Logs its own failures.</summary>
    public async Task AcceptAsync(HandshakePlace place)
    {
        using var timeout = new CancellationTokenSource(options.HandshakeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        using var attempt = new HandshakeAttempt(place.Socket, options.Tls);
        try
        {
            SocketSettings.Apply(place.Socket, keepAlive);
            await attempt
                .SecureAsServerAsync(
                    identities.All.Count == 0 ? null : serverName => Admit(place, serverName),
                    options.Security.LoopbackProof,
                    either.Token
                )
                .ConfigureAwait(false);
            await AgreeAsAcceptorAsync(attempt, place, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HandshakeFailedException || TlsSocketTransport.IsBreak(e))
        {
            if (stopping.IsCancellationRequested || place.Kind == PlaceKind.Lost)
                return;
            Report(place.Remote?.ToString() ?? "?", e, attempt.CertificateProblem);
            await TryRefuseAsync(attempt, e, either.Token).ConfigureAwait(false);
        }
    }

    /// <summary>Dials a peer. Logs its own failures, and posts the attempt to the loop at its end.</summary>
    public async Task DialAsync(DialAttempt dial)
    {
        try
        {
            IReadOnlyList<TlsIdentity> all = identities.All;
            int tried = 0;
            while (await TryDialAsync(dial, all, tried).ConfigureAwait(false))
                tried++;
        }
        finally
        {
            table.Loop.Post(dial);
        }
    }

    /// <summary>Dials a node for a notice, beside the connection of the two nodes.</summary>
    /// <param name="name">The name of the other node.</param>
    /// <param name="endpoint">Its endpoint.</param>
    /// <param name="notice">The notice.</param>
    /// <param name="cancellationToken">Ends the attempt.</param>
    /// <exception cref="TransportException">There is no connection. The message says why.</exception>
    public async Task<NoticeConnection> PrepareNoticeAsync(
        string name,
        Endpoint endpoint,
        byte[] notice,
        CancellationToken cancellationToken
    )
    {
        using var timeout = new CancellationTokenSource(options.HandshakeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        IReadOnlyList<TlsIdentity> all = identities.All;
        for (int tried = 0; ; tried++)
        {
            bool isSecured = false;
            try
            {
                using var attempt = new HandshakeAttempt(
                    await Connector
                        .ConnectAsync(endpoint, all.Count == 0, options.HandshakeTimeout, time, either.Token)
                        .ConfigureAwait(false),
                    options.Tls
                );
                await SecureAsDialerAsync(attempt, name, all.Skip(tried), either.Token).ConfigureAwait(false);
                isSecured = true;
                Hello hello = PeerTable.HelloTo(name, default, options) with { IsForNotice = true };
                await attempt.SendAsync(new(Hello: hello), either.Token).ConfigureAwait(false);
                await ReadHelloAsync(attempt, name, either.Token).ConfigureAwait(false);
                return await attempt.PrepareAsync(notice, either.Token).ConfigureAwait(false);
            }
            catch (Exception e) when (e is HandshakeFailedException || TlsSocketTransport.IsBreak(e))
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (isSecured || e is OperationCanceledException || tried + 1 >= all.Count)
                    throw new TransportException(
                        $"'{name}' cannot wait for a notice of '{options.LocalName}': {e.Message}",
                        e
                    );
            }
        }
    }

    /// <summary>Dials a peer with one secret.</summary>
    /// <param name="dial">The attempt.</param>
    /// <param name="all">The identities of this node. None without TLS.</param>
    /// <param name="tried">The number of identities that the peer has refused.</param>
    /// <returns>Whether the peer may accept the next identity.</returns>
    private async Task<bool> TryDialAsync(DialAttempt dial, IReadOnlyList<TlsIdentity> all, int tried)
    {
        Socket socket;
        try
        {
            socket = await Connector
                .ConnectAsync(dial.Endpoint, all.Count == 0, options.HandshakeTimeout, time, dial.Cancelled)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            if (!dial.Cancelled.IsCancellationRequested)
            {
                dial.Failure = e is OperationCanceledException ? "no response" : e.Message;
                log.DialFailed(dial.Peer.Name, $"{dial.Endpoint.Host}:{dial.Endpoint.Port}", e);
            }

            return false;
        }

        using var timeout = new CancellationTokenSource(options.HandshakeTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, dial.Cancelled);
        using var attempt = new HandshakeAttempt(socket, options.Tls);
        try
        {
            gate.Remember(HandshakeGate.KeyOf(SocketSettings.RemoteOf(socket)));
            await SecureAsDialerAsync(attempt, dial.Peer.Name, all.Skip(tried), either.Token).ConfigureAwait(false);
            await AgreeAsDialerAsync(attempt, dial, either.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is HandshakeFailedException || TlsSocketTransport.IsBreak(e))
        {
            if (dial.Cancelled.IsCancellationRequested)
                return false;
            if (!attempt.IsSecured && e is not OperationCanceledException && tried + 1 < all.Count)
                return true;
            // There is another connection to the peer, or one is being made. That is not a failure.
            if (e is not HandshakeFailedException { Refusal.Code: RefusalCode.Duplicate })
                dial.Failure =
                    e is OperationCanceledException
                        ? $"the handshake timed out after {options.HandshakeTimeout.TotalSeconds} s"
                        : e.Message;
            dial.IsUnanswered = e is OperationCanceledException;
            Report($"{dial.Peer.Name} at {dial.Endpoint.Host}:{dial.Endpoint.Port}", e, attempt.CertificateProblem);
            await TryRefuseAsync(attempt, e, either.Token).ConfigureAwait(false);
        }

        return false;
    }

    /// <summary>Authenticates with the first of the identities that the peer has not refused.</summary>
    private Task SecureAsDialerAsync(
        HandshakeAttempt attempt,
        string peer,
        IEnumerable<TlsIdentity> untried,
        CancellationToken cancellationToken
    )
    {
        SocketSettings.Apply(attempt.Socket, keepAlive);
        LoopbackProof? proof = options.Security.LoopbackProof;
        return attempt.SecureAsClientAsync(untried.FirstOrDefault(), proof, peer, untried.Skip(1), cancellationToken);
    }

    /// <summary>Chooses the identity for a dialer, or refuses the dialer before any cryptography.</summary>
    private TlsIdentity Admit(HandshakePlace place, string serverName)
    {
        if (identities.Answer(serverName, out bool isMember) is not { } identity)
            throw new HandshakeFailedException(
                new Refusal(RefusalCode.OtherSecret, "it uses a different one of this node's secrets"),
                byPeer: false
            );
        ThrowIfReached(gate.TryBeginTls(place, isMember));
        return identity;
    }

    private void ThrowIfReached(string? limit)
    {
        if (limit is not null)
            throw new HandshakeFailedException(
                new Refusal(RefusalCode.TooManyPeers, $"'{options.LocalName}' has reached a handshake limit: {limit}"),
                byPeer: false
            );
    }

    private async Task AgreeAsAcceptorAsync(
        HandshakeAttempt attempt,
        HandshakePlace place,
        CancellationToken cancellationToken
    )
    {
        Hello hello = await ReadHelloAsync(attempt, dialed: null, cancellationToken).ConfigureAwait(false);
        ThrowIfReached(gate.TryProve(place));
        Hello ours = PeerTable.HelloTo(string.Empty, default, options);
        if (hello.IsForNotice)
        {
            await AskAsync(new HandshakeCandidate(table, hello, takeTransport: null, decision: 0, preface: null))
                .ConfigureAwait(false);
            await attempt.SendAsync(new(Hello: ours), cancellationToken).ConfigureAwait(false);
            notices.Begin(attempt, hello);
            return;
        }

        bool isRenewal = hello.Renewal != 0;
        ulong renewal = isRenewal
            ? hello.Renewal
            : BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        if (!isRenewal && PeerTable.IsArbiter(options.LocalName, hello.Node))
        {
            // The hello is sent together with the decision. The arbiter need not report a lost connection, because it
            // decides.
            byte[] preface = HandshakeMessage.Encode(new HandshakeMessage(Hello: ours with { Renewal = renewal }));
            await AskAsync(
                    new HandshakeCandidate(table, hello, attempt.TakeTransport, decision: 0, preface)
                    {
                        Renewal = renewal,
                    }
                )
                .ConfigureAwait(false);
            return;
        }

        var inquiry = new HandshakeCandidate(table, hello, takeTransport: null, decision: 0, preface: null)
        {
            IsRenewal = isRenewal,
            Renewal = renewal,
        };
        await AskAsync(inquiry).ConfigureAwait(false);
        ours = PeerTable.HelloTo(string.Empty, inquiry.Lost, options) with { Renewal = renewal };
        await attempt.SendAsync(new(Hello: ours), cancellationToken).ConfigureAwait(false);
        ulong decision = isRenewal ? 0 : await ReadDecisionAsync(attempt, cancellationToken).ConfigureAwait(false);
        await AskAsync(
                new HandshakeCandidate(table, hello, attempt.TakeTransport, decision, preface: null)
                {
                    IsRenewal = isRenewal,
                    Inquiry = inquiry,
                    Renewal = renewal,
                }
            )
            .ConfigureAwait(false);
    }

    private async Task AgreeAsDialerAsync(
        HandshakeAttempt attempt,
        DialAttempt dial,
        CancellationToken cancellationToken
    )
    {
        await attempt.SendAsync(new(Hello: dial.Hello), cancellationToken).ConfigureAwait(false);
        Hello hello = await ReadHelloAsync(attempt, dial.Peer.Name, cancellationToken).ConfigureAwait(false);
        bool isRenewal = dial.Hello.Renewal != 0;
        ulong decision =
            isRenewal || PeerTable.IsArbiter(options.LocalName, hello.Node)
                ? 0
                : await ReadDecisionAsync(attempt, cancellationToken).ConfigureAwait(false);
        await AskAsync(
                new HandshakeCandidate(table, hello, attempt.TakeTransport, decision, preface: null)
                {
                    IsRenewal = isRenewal,
                    IsDialed = true,
                    Renewal = isRenewal ? dial.Hello.Renewal : hello.Renewal,
                }
            )
            .ConfigureAwait(false);
    }

    private async Task<Hello> ReadHelloAsync(
        HandshakeAttempt attempt,
        string? dialed,
        CancellationToken cancellationToken
    )
    {
        HandshakeMessage message = await ReadAsync(attempt, cancellationToken).ConfigureAwait(false);
        Hello said = message.Hello ?? throw HandshakeStream.Malformed("it did not start with a hello");
        X509Certificate2? shown = attempt.PeerCertificate;
        Hello hello = said with
        {
            Peer = new PeerInfo(said.Incarnation, Math.Min(said.MaxFrameBytes, options.MaxFrameBytes))
            {
                Access = attempt.Proof?.Access ?? PeerAccess.Full,
                Proof = attempt.Proof,
                Remote = attempt.Remote,
                Binding = attempt.Binding,
                CertificateExpires =
                    options.Security.Expires is null || shown is null ? null : new DateTimeOffset(shown.NotAfter),
                KeyHash = shown is null ? null : Convert.ToHexString(SHA256.HashData(shown.GetPublicKey())),
            },
        };
        Refusal? refusal = HelloCheck.Check(
            hello,
            dialed,
            attempt.PeerCertificate,
            identities.All.FirstOrDefault(),
            options
        );
        if (refusal is not null)
            throw new HandshakeFailedException(refusal, byPeer: false);
        if (attempt.UsesTls12)
            log.UsesTls12(hello.Node);
        return hello;
    }

    private static async Task<ulong> ReadDecisionAsync(HandshakeAttempt attempt, CancellationToken cancellationToken)
    {
        HandshakeMessage message = await ReadAsync(attempt, cancellationToken).ConfigureAwait(false);
        return message.Decision?.Number
            ?? throw HandshakeStream.Malformed("it sent another message instead of the expected decision");
    }

    private static async Task<HandshakeMessage> ReadAsync(HandshakeAttempt attempt, CancellationToken cancellationToken)
    {
        HandshakeMessage message = await HandshakeStream
            .ReadAsync(attempt.Stream, cancellationToken)
            .ConfigureAwait(false);
        return message.Refusal is { } refusal ? throw new HandshakeFailedException(refusal, byPeer: true) : message;
    }

    private async Task AskAsync(HandshakeCandidate candidate)
    {
        switch (await candidate.AskAsync(stopping).ConfigureAwait(false))
        {
            case HandshakeVerdict.Refused:
                throw new HandshakeFailedException(candidate.Refusal!, byPeer: false);
            case HandshakeVerdict.Abandoned:
                throw new OperationCanceledException();
            case HandshakeVerdict.Attached or HandshakeVerdict.Proceed:
                break;
            default:
                throw new InvalidOperationException("The loop gave a verdict that is none.");
        }
    }

    private void Report(string remote, Exception failure, string? certificateProblem)
    {
        if (failure is HandshakeFailedException { Refusal.Code: RefusalCode.Duplicate or RefusalCode.OtherSecret })
            return;
        TransportMetrics.HandshakeFailures.Add(1);
        switch (failure)
        {
            case HandshakeFailedException { ByPeer: true } refused:
                log.RefusedByPeer(remote, refused.Message);
                break;
            case HandshakeFailedException refused:
                log.Refused(remote, refused.Message);
                break;
            case TlsMismatchException:
                log.HandshakeFailed(remote, failure.Message);
                break;
            case AuthenticationException when certificateProblem is not null:
                log.HandshakeFailed(remote, certificateProblem);
                break;
            case AuthenticationException:
                log.HandshakeFailed(
                    remote,
                    $"TLS failed ({failure.Message}); check that both nodes have the same secret, or certificates from "
                        + "the same CA"
                );
                break;
            case OperationCanceledException:
                log.HandshakeFailed(remote, $"it timed out after {options.HandshakeTimeout.TotalSeconds} s");
                break;
            case EndOfStreamException:
                log.HandshakeFailed(remote, "the peer closed the connection");
                break;
            default:
                log.HandshakeFailed(
                    remote,
                    failure.InnerException is { } inner ? $"{failure.Message} ({inner.Message})" : failure.Message
                );
                break;
        }
    }

    /// <summary>Sends a node the reason of its refusal. Only to nodes that have passed TLS.</summary>
    private static async Task TryRefuseAsync(
        HandshakeAttempt attempt,
        Exception failure,
        CancellationToken cancellationToken
    )
    {
        if (
            failure
                is not HandshakeFailedException { ByPeer: false, Refusal: { Code: not RefusalCode.Malformed } refusal }
            || !attempt.IsSecured
        )
            return;
        try
        {
            await attempt.SendAsync(new(Refusal: refusal), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (TlsSocketTransport.IsBreak(e))
        {
            // The connection is already closed. The reason is in the log of this node.
        }
    }
}

/// <summary>Reads and writes messages of the handshake. It never reads beyond the end of a message.</summary>
internal static class HandshakeStream
{
    public static async Task<HandshakeMessage> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        byte[] header = new byte[FrameFormat.HeaderBytes];
        await stream.ReadExactlyAsync(header, cancellationToken).ConfigureAwait(false);
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        if (header[0] == 0x16 && header[1] == 0x03)
            throw Malformed("it uses TLS, but this node has neither a secret nor certificates");
        if (length is 0 or > FrameFormat.MaxHandshakeBytes)
            throw Malformed("it does not use the Paxtor protocol");
        byte[] body = new byte[length];
        await stream.ReadExactlyAsync(body, cancellationToken).ConfigureAwait(false);
        try
        {
            return HandshakeMessage.Decode(body);
        }
        catch (WireFormatException e)
        {
            throw Malformed("its handshake is malformed: " + e.Message);
        }
    }

    public static async Task WriteAsync(Stream stream, byte[] frames, CancellationToken cancellationToken)
    {
        await stream.WriteAsync(frames, cancellationToken).ConfigureAwait(false);
        await stream.FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    public static HandshakeFailedException Malformed(string text) =>
        new(new Refusal(RefusalCode.Malformed, text), byPeer: false);
}

/// <summary>Checks the hello of a peer, before this node uses it.</summary>
internal static class HelloCheck
{
    /// <summary>Returns the refusal, or null if the hello is accepted.</summary>
    /// <param name="hello">The hello of the peer.</param>
    /// <param name="dialed">The name that this node has dialed; null if the peer has dialed.</param>
    /// <param name="certificate">The certificate of the peer; null without TLS.</param>
    /// <param name="identity">This node's side of TLS; null without TLS.</param>
    /// <param name="options">The settings of this node.</param>
    public static Refusal? Check(
        Hello hello,
        string? dialed,
        X509Certificate2? certificate,
        TlsIdentity? identity,
        TcpNetworkOptions options
    )
    {
        if (hello.Magic != Hello.ExpectedMagic)
            return new Refusal(RefusalCode.Malformed, "it does not use the Paxtor protocol");
        if (!NodeProtocol.Accepts(hello.Protocol))
            return new Refusal(
                RefusalCode.Version,
                NodeProtocol.Mismatch(
                    NodeName.IsValid(hello.Node) ? hello.Node : "?",
                    hello.Protocol,
                    options.LocalName
                )
            );
        if (
            !NodeName.IsValidCluster(hello.Cluster)
            || !NodeName.IsValid(hello.Node)
            || hello.Incarnation == 0
            || hello.MaxFrameBytes < 1024
        )
            return new Refusal(RefusalCode.Malformed, "its names, incarnation or frame limit are invalid");
        if (hello.Cluster != options.ClusterName)
            return new Refusal(
                RefusalCode.Cluster,
                $"'{hello.Node}' belongs to the cluster '{hello.Cluster}', and '{options.LocalName}' to '{options.ClusterName}'"
            );
        if (hello.Node == options.LocalName)
        {
            return new Refusal(
                RefusalCode.Name,
                hello.Incarnation == options.Incarnation
                    ? $"'{hello.Node}' connected to itself: the endpoint of another node points to it"
                    : $"another node uses this node's name '{hello.Node}'"
            );
        }

        if (dialed is not null && hello.Node != dialed)
            return new Refusal(RefusalCode.Name, $"expected '{dialed}', but '{hello.Node}' responded");
        if (dialed is null && hello.Target != options.LocalName)
            return new Refusal(
                RefusalCode.Name,
                $"'{hello.Node}' expects '{(NodeName.IsValid(hello.Target) ? hello.Target : "?")}' at the endpoint of "
                    + $"'{options.LocalName}'"
            );
        if (identity is not null && (certificate is null || !identity.Names(certificate, hello.Node)))
            return new Refusal(RefusalCode.Name, $"its certificate does not name '{hello.Node}'");
        if (
            certificate is not null
            && options.OperatorNames.Contains(hello.Node)
            && !CertificateNames.HasExact(certificate, hello.Node)
        )
            return new Refusal(
                RefusalCode.Name,
                $"'{hello.Node}' is a voter, but its certificate names only the host: {ExactNameRemedy(hello.Node)}"
            );
        if (hello.Peer.Access.Role != AccessRole.Operator && options.OperatorNames.Contains(hello.Node))
            return new Refusal(
                RefusalCode.Name,
                $"'{hello.Node}' is the name of a voter, and needs the credential of an operator, not of a {hello.Peer.Access}"
            );
        return null;
    }

    /// <summary>
    /// Returns what the certificate of a voter needs. With only the host, each node on that host could pretend to be
    /// the voter.
    /// </summary>
    public static string ExactNameRemedy(string node) =>
        $"its subject alternative names need the URI 'paxtor:{node}' or the e-mail name '{node}'";
}
