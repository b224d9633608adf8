using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;

namespace Paxtor.Etcd;

/// <summary>Chooses the member of etcd that serves this node, and knows whether there is a quorum.</summary>
/// <remarks>
/// <para>One member serves all requests. Linearizable responses prove that it reaches a quorum: those to ordinary calls
/// or, without any, to a probe. When it fails or responds slowly, all members are probed at once, and the first that
/// responds serves. Later the leader takes over, once it has responded to a probe too.</para>
/// <para>A proof counts from the sending of its request, since the quorum existed at some time after that.</para>
/// <para>At the start, no member serves until each has responded or failed. Otherwise two nodes that list the same two
/// clusters could each take a lock in the one that responded first.</para>
/// </remarks>
[OnLoop]
internal sealed partial class EndpointSet : IDisposable
{
    /// <summary>The interval at which the state is checked.</summary>
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The age of the last proof at which a new probe is sent.</summary>
    private static readonly TimeSpan ProbeAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>The age of a pending probe at which the other members are probed as well.</summary>
    private static readonly TimeSpan SlowAfter = TimeSpan.FromMilliseconds(400);

    /// <summary>The interval at which the members are asked whether they lead.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private const int ProbeAnswerBytes = 1 << 16;

    private readonly EventLoop loop;
    private readonly EtcdEndpoint[] endpoints;
    private readonly EtcdLogin login;
    private readonly byte[] probeFrame;
    private readonly TransactionReader reader;
    private readonly ContinuityGuard guard;
    private readonly QuorumObservers observers;
    private readonly ILogger logger;
    private readonly LoopTimer timer;
    private readonly ProxyCheck proxies;
    private EtcdEndpoint? current;

    /// <summary>Whether the current member has failed since its last proof.</summary>
    private bool suspect;

    /// <summary>The last member that responded to a probe, and when that was sent.</summary>
    private (EtcdEndpoint Endpoint, long SentAt)? responder;

    private string loggedProblem = "";
    private long lastProof;
    private long lastPoll = long.MinValue / 2;
    private bool disposed;

    public EndpointSet(
        EventLoop loop,
        EtcdSettings settings,
        byte[] probeFrame,
        TransactionReader reader,
        ContinuityGuard guard,
        QuorumObservers observers,
        ILogger logger
    )
    {
        this.loop = loop;
        login = new EtcdLogin(loop, settings.User, guard, logger, OnLoginEnded);
        Denials = new EtcdDenials(loop, settings, logger);
        this.probeFrame = probeFrame;
        this.reader = reader;
        this.guard = guard;
        this.observers = observers;
        this.logger = logger;
        lastProof = loop.Time.GetTimestamp();
        endpoints =
        [
            .. settings.Endpoints.Select(address => new EtcdEndpoint(address, () =>
                new GrpcChannel(address, settings.Tls, loop.Timeouts.EtcdProbe)
            )),
        ];
        proxies = new ProxyCheck(loop, new WatchCodec(new KeySpace(settings.Prefix), reader));
        timer = loop.CreateTimer(static s => ((EndpointSet)s!).OnTick(), this);
    }

    /// <summary>The member that serves. Null while none is known to have a quorum, or etcd denies all.</summary>
    public EtcdEndpoint? Ready => Denials.Total is null ? Serving : null;

    public EtcdDenials Denials { get; }

    /// <summary>The addresses in the settings, with the connections to them and their last failures.</summary>
    public (Uri Address, GrpcChannel Channel, string Failure)[] Connections =>
        Array.ConvertAll(endpoints, e =>
            (e.Address, e.Channel, e.Failure.Length > 0 ? e.Failure : Denials.Total ?? "")
        );

    /// <summary>The user's token, which is sent with each call; null without a user.</summary>
    public string? Token => login.Token;

    /// <summary>The reasons why members do not serve, for messages; empty if none has failed.</summary>
    public string Problem =>
        guard.IsBlocked
            ? guard.Problem
            : string.Join(
                "; ",
                endpoints.Where(static e => e.Failure.Length > 0).Select(static e => $"{e.Address}: {e.Failure}")
            );

    /// <summary>Called when a member begins to serve, also when it is the same one again.</summary>
    public Action? OnReady { get; set; }

    /// <summary>Called when etcd has denied a probe.</summary>
    public Action? OnDenied { get; set; }

    private EtcdEndpoint? Serving => suspect || guard.IsSplit ? null : current;

    /// <summary>Begins to probe the members.</summary>
    public void Start()
    {
        ProbeAll();
        timer.Arm(TickInterval);
    }

    /// <summary>Checks a linearizable response with the <see cref="ContinuityGuard"/>.</summary>
    /// <param name="endpoint">The member that has responded.</param>
    /// <param name="frame">The request.</param>
    /// <param name="expected">What was known when the request was sent.</param>
    /// <param name="reply">The reply.</param>
    /// <returns>The same reply, or a broken one if it must not be used.</returns>
    public GrpcReply Check(EtcdEndpoint endpoint, byte[] frame, Expectation expected, GrpcReply reply)
    {
        if (!reply.IsOk)
            return reply;
        TokenKeys? keys;
        try
        {
            keys = frame == probeFrame ? TokenKeys.Of(reader.Read(TokenKeys.Read, reply.Body)) : null;
        }
        catch (Exception e) when (e is WireFormatException or InvalidDataException)
        {
            return GrpcReply.Broken($"its response is malformed: {e.Message}", sent: true);
        }

        return
            guard.Admit(endpoint.Address, ResponseHeader.Of(reply.Body), expected)
            && (keys is null || guard.Admit(keys, expected))
            ? reply
            : GrpcReply.Broken("its response is inconsistent with the history that this node has seen", sent: true);
    }

    /// <summary>Records that a member gave a linearizable response.</summary>
    public void Prove(EtcdEndpoint endpoint, long sentAt)
    {
        endpoint.Failure = "";

        // A quorum is of no use without a session. Without proofs the probes go on, and notice the remedy.
        if (guard.IsBlocked)
            return;
        lastProof = Math.Max(lastProof, sentAt);
        if (loop.Time.GetTimestamp() - lastProof >= loop.Time.ToTimestamp(loop.Timeouts.EtcdSilence))
            return;
        if (!observers.HasQuorum)
        {
            loggedProblem = "";
            LogQuorum(logger, endpoint.Address);
            observers.Set(true);
        }
    }

    /// <summary>
    /// Records that a call failed. The member serves no more until it has responded to a probe; all are probed.
    /// </summary>
    public void Suspect(EtcdEndpoint endpoint, string why)
    {
        // This node closes a connection because of a failure, which is the one to report.
        if (why != Http2Connection.WasClosed || string.IsNullOrEmpty(endpoint.Failure))
            endpoint.Failure = why;
        if (endpoint != current || suspect || disposed)
            return;
        suspect = true;
        ProbeAll();
    }

    /// <summary>Drops a token that was refused, so that the next probe asks for a new one.</summary>
    public void ForgetToken(string? refused)
    {
        if (login.Forget(refused) && current is not null)
            Suspect(current, "the user's auth token was rejected");
    }

    public void Dispose()
    {
        disposed = true;
        timer.Dispose();
        login.Dispose();
        current = null;
        foreach (EtcdEndpoint endpoint in endpoints)
        {
            endpoint.Probe?.Cancel();
            endpoint.Reconnect();
        }
    }

    /// <summary>Frees the connections' threads, even if the loop has failed. Thread-safe.</summary>
    public void Disconnect()
    {
        foreach (EtcdEndpoint endpoint in endpoints)
            endpoint.Channel.Dispose();
    }

    private void OnTick()
    {
        long now = loop.Time.GetTimestamp();
        if (observers.HasQuorum && now - lastProof >= loop.Time.ToTimestamp(loop.Timeouts.EtcdSilence))
        {
            LogQuorumGone(logger, Problem);
            suspect = true;
            observers.Set(false);
        }
        else if (
            !observers.HasQuorum
            && !guard.IsBlocked
            && now - lastProof >= loop.Time.ToTimestamp(loop.Timeouts.EtcdSilence)
            && Problem != loggedProblem
        )
        {
            loggedProblem = Problem;
            LogNoQuorum(logger, loggedProblem);
        }

        long abandonAfter = loop.Time.ToTimestamp(loop.Timeouts.EtcdProbe);
        foreach (EtcdEndpoint endpoint in endpoints)
        {
            if (endpoint.Probe is { } probe && now - probe.SentAt >= abandonAfter)
            {
                // The connection may be dead although the member is not.
                probe.Cancel();
                endpoint.Probe = null;
                endpoint.Reconnect();
                if (endpoint.Silence == Silence.AnswersWithoutToken)
                    login.Forget(probe.AuthToken);
                endpoint.Silence = Silence.TimedOut;
                OnProbeFailed(endpoint, "it did not respond in time");
            }
        }

        if (Ready is not null)
            PollForLeader(now);
        if (Serving is not { } serving)
            ProbeAll();
        else if (serving.Probe is { } pending && now - pending.SentAt >= loop.Time.ToTimestamp(SlowAfter))
            Suspect(serving, "it is responding slowly");
        else if (serving.Probe is null && now - lastProof >= loop.Time.ToTimestamp(ProbeAfter))
            Send(serving);
        if (!disposed)
            timer.Arm(TickInterval);
    }

    private void ProbeAll()
    {
        foreach (EtcdEndpoint endpoint in endpoints)
        {
            if (endpoint.Probe is null)
                Send(endpoint);
        }
    }

    private void Send(EtcdEndpoint endpoint)
    {
        Probe probe = new(loop.Time.GetTimestamp(), guard.Expected)
        {
            AuthToken = endpoint.Silence == Silence.TimedOut ? null : Token,
        };
        endpoint.Probe = probe;
        _ = CallAsync(endpoint, probe, probe.AuthToken);
    }

#pragma warning disable LOOP001 // It continues on the connection's thread, and posts the reply to the loop.
    private async Task CallAsync(EtcdEndpoint endpoint, Probe probe, string? usedToken)
    {
        Task<GrpcReply> call = endpoint.Channel.CallAsync(
            GrpcMethod.Range,
            probeFrame,
            usedToken,
            ProbeAnswerBytes,
            probe.Token
        );
        if (!endpoint.IsMember)
            call = proxies.RunAsync(endpoint, call, usedToken, probe.Token);
        GrpcReply reply = await call.ConfigureAwait(false);
        loop.Post(
            static s =>
            {
                s.Probe.Dispose();
                s.Set.OnReply(s.Endpoint, s.Probe, s.Token, s.Reply);
            },
            (Set: this, Endpoint: endpoint, Probe: probe, Token: usedToken, Reply: reply)
        );
    }
#pragma warning restore LOOP001

    private void OnReply(EtcdEndpoint endpoint, Probe probe, string? usedToken, GrpcReply reply)
    {
        if (disposed || endpoint.Probe != probe)
            return;
        endpoint.Probe = null;
        reply = Check(endpoint, probeFrame, probe.Expected, reply);

        // etcd checks the token and the permission only after it has reached the quorum.
        bool isRejected = EtcdErrors.Of(reply) == CallVerdict.NotAuthenticated;
        if (!reply.IsOk && !isRejected && !(reply.End == GrpcEnd.Status && reply.Code == GrpcCode.PermissionDenied))
        {
            OnProbeFailed(endpoint, reply.Message);
            return;
        }

        bool lackedToken = endpoint.Silence == Silence.TimedOut && Token is not null;
        endpoint.Silence = lackedToken ? Silence.AnswersWithoutToken : Silence.None;
        if (isRejected)
            login.Forget(usedToken);
        if (login.IsNeeded)
        {
            login.TryAt(endpoint);
            if (!login.IsRefused)
            {
                Suspect(endpoint, "the user has not logged in yet");
                return;
            }
        }
        else if (usedToken != Token)
        {
            Send(endpoint);
            return;
        }

        suspect |= Denials.Total is not null;
        Denials.OnProbe(reply, login.IsRefused);
        if (Denials.Total is not null)
            OnDenied?.Invoke();
        else if (!endpoint.IsKnown && !endpoint.DeniesStatus)
            _ = AskStatusAsync(endpoint, Token);
        responder = (endpoint, probe.SentAt);
        endpoint.Failure = "";
        if (current is null)
            Settle(endpoint);
        else
            Serve(endpoint, probe.SentAt);
    }

    /// <summary>Records that a member has responded or failed at the start. When all have, one serves.</summary>
    private void Settle(EtcdEndpoint endpoint)
    {
        endpoint.IsSettled = true;
        if (current is null && responder is { } responded && Array.TrueForAll(endpoints, static e => e.IsSettled))
            Serve(responded.Endpoint, responded.SentAt);
    }

    private void Serve(EtcdEndpoint endpoint, long provenAt)
    {
        Prove(endpoint, provenAt);
        bool wanted = endpoint.IsWanted;
        endpoint.IsWanted = false;
        if (Serving is not null && !wanted)
            return;
        if (current != endpoint)
            LogUses(logger, endpoint.Address);
        current = endpoint;
        suspect = false;
        if (Denials.Total is null)
            OnReady?.Invoke();
    }

    private void OnLoginEnded(EtcdEndpoint endpoint, string? failure)
    {
        // A login shows the member's cluster, even if that member goes on to reject another one's token.
        endpoint.IsSettled |= failure is null;
        endpoint.Failure = failure ?? "";
        if (failure is null || login.IsRefused)
            ProbeAll();
    }

    private void OnProbeFailed(EtcdEndpoint endpoint, string why)
    {
        Settle(endpoint);
        Suspect(endpoint, why);
    }

    /// <summary>Asks the members whether they lead. A change that is sent to the leader needs one hop less.</summary>
    private void PollForLeader(long now)
    {
        if (now - lastPoll < loop.Time.ToTimestamp(PollInterval) || endpoints.Length < 2)
            return;
        lastPoll = now;
        foreach (EtcdEndpoint endpoint in endpoints.Where(static e => !e.DeniesStatus))
            _ = AskStatusAsync(endpoint, Token);
    }

#pragma warning disable LOOP001 // It continues on the connection's thread, and posts the reply to the loop.
    private async Task AskStatusAsync(EtcdEndpoint endpoint, string? usedToken)
    {
        using CancellationTokenSource timeout = new(loop.Timeouts.EtcdProbe, TimeProvider.System);
        GrpcChannel channel = endpoint.Channel;
        GrpcReply reply = await channel
            .CallAsync(GrpcMethod.Status, MaintenanceCodec.Empty, usedToken, ProbeAnswerBytes, timeout.Token)
            .ConfigureAwait(false);
        if (reply.IsOk)
            loop.Post(
                static s => s.Set.OnStatus(s.Endpoint, s.Status),
                (Set: this, Endpoint: endpoint, Status: MaintenanceCodec.ReadStatus(reply.Body))
            );
        if (!reply.IsDenied)
            return;
        loop.Post(static e => e.DeniesStatus = true, endpoint);
        loop.Post(
            static s => s.Set.OnStatus(s.Endpoint, new EtcdMemberStatus(default, s.Version, Leader: 0)),
            (Set: this, Endpoint: endpoint, Version: await VersionPage.ReadAsync(channel).ConfigureAwait(false))
        );
    }
#pragma warning restore LOOP001

    private void OnStatus(EtcdEndpoint endpoint, EtcdMemberStatus status)
    {
        if (disposed || !guard.Admit(endpoint.Address, status.Header))
            return;
        if (!endpoint.IsKnown)
        {
            endpoint.IsKnown = true;
            if (ServerVersion.IsRecommended(status.Version))
                LogVersion(logger, endpoint.Address, status.Version);
            else
                LogOldVersion(logger, endpoint.Address, status.Version, ServerVersion.Recommended);
        }

        if (status.Leader == 0 || status.Leader != status.Header.Member || Ready is null || current == endpoint)
            return;
        endpoint.IsWanted = true;
        if (endpoint.Probe is null)
            Send(endpoint);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "etcd has a quorum: {Endpoint} responded.")]
    private static partial void LogQuorum(ILogger logger, Uri endpoint);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "etcd has lost its quorum, or this node cannot reach any of its members. {Problem}"
    )]
    private static partial void LogQuorumGone(ILogger logger, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No etcd member with a quorum is responding. {Problem}")]
    private static partial void LogNoQuorum(ILogger logger, string problem);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Requests are now sent to {Endpoint}.")]
    private static partial void LogUses(ILogger logger, Uri endpoint);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Endpoint} runs etcd {Version}.")]
    private static partial void LogVersion(ILogger logger, Uri endpoint, string version);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Endpoint} runs etcd {Version}. Upgrade it to {Recommended}: in rare cases, older versions expire "
            + "leases early or lose watch events."
    )]
    private static partial void LogOldVersion(ILogger logger, Uri endpoint, string version, string recommended);
}

/// <summary>One member of the etcd cluster: its address, the connections to it, and its state.</summary>
[OnLoop]
internal sealed class EtcdEndpoint(Uri address, Func<GrpcChannel> connect)
{
    private GrpcChannel? channel;

    public Uri Address => address;

    /// <summary>The connections to the member.</summary>
    public GrpcChannel Channel => channel ??= connect();

    /// <summary>The pending probe, or null.</summary>
    public Probe? Probe { get; set; }

    /// <summary>The reason why the last call or probe failed; empty after a success.</summary>
    public string Failure { get; set; } = "";

    public Silence Silence { get; set; }

    /// <summary>Whether a probe of the member has ended.</summary>
    public bool IsSettled { get; set; }

    /// <summary>Whether the member's version is known.</summary>
    public bool IsKnown { get; set; }

    /// <summary>Whether only root may ask for the member's status. Then it is not polled.</summary>
    public bool DeniesStatus { get; set; }

    /// <summary>Whether it has passed the <see cref="ProxyCheck"/>.</summary>
    public bool IsMember { get; set; }

    /// <summary>Whether the member leads. Then it serves as soon as it has responded to a probe.</summary>
    public bool IsWanted { get; set; }

    /// <summary>
    /// Drops the connections; calls on them go on until they are abandoned. The next call opens new ones.
    /// </summary>
    public void Reconnect()
    {
        channel?.Dispose();
        channel = null;
    }
}

/// <summary>Tells a member that is silent from one that holds back only the requests with the user's token.</summary>
/// <remarks>
/// A member waits until it has applied the log entry that has issued a token. A restore starts the log anew, so the
/// member neither accepts nor rejects an older token. Logins are too expensive to make one after every outage.
/// </remarks>
internal enum Silence
{
    None,

    /// <summary>The last probe has timed out. The next one carries no token.</summary>
    TimedOut,

    /// <summary>The member has responded to that one. If it is silent again with the token, that is replaced.</summary>
    AnswersWithoutToken,
}

/// <summary>A linearizable read that shows whether a member has a quorum.</summary>
internal sealed class Probe(long sentAt, Expectation expected) : IDisposable
{
    private readonly CancellationTokenSource cancellation = new();

    /// <summary>The timestamp at which it was sent.</summary>
    public long SentAt => sentAt;

    public Expectation Expected => expected;

    /// <summary>The user's token that it carries, or null.</summary>
    public string? AuthToken { get; init; }

    public CancellationToken Token => cancellation.Token;

    public void Cancel() => cancellation.Cancel();

    public void Dispose() => cancellation.Dispose();
}

/// <summary>The versions of etcd that are recommended.</summary>
internal static class ServerVersion
{
    public const string Recommended = "3.5.28, 3.6.9 or later";

    /// <summary>
    /// Whether a version such as <c>3.5.28</c> is recommended. One that cannot be parsed counts as newer.
    /// </summary>
    public static bool IsRecommended(string version)
    {
        string number = version.Split('-', '+')[0];
        if (!Version.TryParse(number, out Version? parsed) || parsed.Build < 0)
            return true;
        return (parsed.Major, parsed.Minor) switch
        {
            (< 3, _) => false,
            (3, < 5) => false,
            (3, 5) => parsed.Build >= 28,
            (3, 6) => parsed.Build >= 9,
            _ => true,
        };
    }
}
