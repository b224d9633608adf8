using Microsoft.Extensions.Logging;
using Paxtor.Etcd.Wire;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;

namespace Paxtor.Etcd;

/// <summary>Gets the user's token.</summary>
/// <remarks>
/// A login costs a member about 100 ms of processor time for bcrypt, even if the client stops waiting, and the nodes of
/// a cluster often log in at the same moment. So a node sends one login at a time, to a member that has just responded,
/// waits long for it, and pauses before the next.
/// </remarks>
/// <param name="loop">The loop.</param>
/// <param name="user">The user, or null.</param>
/// <param name="guard">Checks the cluster of each response.</param>
/// <param name="logger">The log.</param>
/// <param name="onEnded">Called after a login with its member, and with the reason if it has failed.</param>
[OnLoop]
internal sealed partial class EtcdLogin(
    EventLoop loop,
    EtcdUser? user,
    ContinuityGuard guard,
    ILogger logger,
    Action<EtcdEndpoint, string?> onEnded
) : IDisposable
{
    private const int AnswerBytes = 1 << 16;

    /// <summary>The time-out of a login.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    /// <summary>
    /// How long a first login may take once its connection has been replaced. That connection may be dead, but more
    /// often its member is busy with the logins of others. It doubles.
    /// </summary>
    private static readonly TimeSpan FirstDoubt = TimeSpan.FromSeconds(20);

    /// <summary>The pauses after logins that have failed.</summary>
    private static readonly Backoff Retry = Backoff.FromSeconds(1, 30);

    /// <summary>The time between logins that succeed, while each token is rejected at once.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(1);

    private Attempt? pending;

    private long notBefore = long.MinValue;
    private long lastSuccess = long.MinValue / 2;
    private int failures;

    /// <summary>The password that etcd refused last. Another one is tried without a pause.</summary>
    private string? refusedPassword;

    /// <summary>Whether etcd reported that its authentication is off.</summary>
    private bool isUnwanted;

    private bool disposed;

    /// <summary>The token to send with each call, or null.</summary>
    public string? Token { get; private set; }

    /// <summary>Whether calls must wait for a login.</summary>
    public bool IsNeeded => user is not null && Token is null && !isUnwanted;

    /// <summary>Whether etcd has refused the password, and has accepted none since.</summary>
    public bool IsRefused => refusedPassword is not null;

    /// <summary>Logs in at a member that has just responded, unless a login is pending or it is too early.</summary>
    public void TryAt(EtcdEndpoint endpoint)
    {
        long now = loop.Time.GetTimestamp();
        if (pending is { } login)
        {
            bool isLost;
            if (login.Endpoint == endpoint)
            {
                pending = login with { HeardAt = now };
                isLost = endpoint.Channel != login.Channel && HasPassed(FirstDoubt, login.SentAt);
            }
            else
            {
                isLost = HasPassed(loop.Timeouts.EtcdLoginSilence, login.HeardAt);
            }

            if (isLost)
                login.Cancellation.Cancel();
        }
        else if (now >= notBefore || IsRefused)
        {
            CancellationTokenSource cancellation = new(Timeout, TimeProvider.System);
            (GrpcChannel channel, string? skipped) = (endpoint.Channel, now < notBefore ? refusedPassword : null);
            pending = new Attempt(endpoint, channel, now, now, cancellation);
            // The password may be in a slow file, and the pool may be starved.
            _ = Task.Factory.StartNew(
                () => SendAsync(channel, skipped, cancellation.Token),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }
    }

    /// <summary>Drops a token that etcd has rejected.</summary>
    /// <returns>False if there is a newer token already.</returns>
    public bool Forget(string? rejected)
    {
        if (Token != rejected && Token is not null)
            return false;
        (Token, isUnwanted) = (null, false);
        return true;
    }

    public void Dispose()
    {
        disposed = true;
        pending?.Cancellation.Cancel();
    }

    /// <summary>Whether a time limit has passed, which doubles with each failed login.</summary>
    private bool HasPassed(TimeSpan first, long since) =>
        loop.Time.GetElapsedTime(since) >= new Backoff(first, Timeout).Delay(failures);

#pragma warning disable LOOP001 // It runs off the loop, and posts the reply to the loop.
    /// <summary>Reads the password, and sends it unless it is the one to skip.</summary>
    private async Task SendAsync(GrpcChannel channel, string? skipped, CancellationToken cancellationToken)
    {
        string password = user!.ReadPassword();
        GrpcReply? reply = null;
        if (password != skipped)
        {
            byte[] frame = MaintenanceCodec.WriteAuthenticate(user.Name, password);
            reply = await channel
                .CallAsync(GrpcMethod.Authenticate, frame, null, AnswerBytes, cancellationToken)
                .ConfigureAwait(false);
        }

        loop.Post(static s => s.Login.OnEnded(s.Password, s.Reply), (Login: this, Password: password, Reply: reply));
    }
#pragma warning restore LOOP001

    private void OnEnded(string password, GrpcReply? sent)
    {
        pending!.Cancellation.Dispose();
        EtcdEndpoint endpoint = pending.Endpoint;
        pending = null;
        if (disposed || sent is not { } reply)
            return;
        if (reply.IsOk && !guard.Admit(endpoint.Address, ResponseHeader.Of(reply.Body)))
            reply = GrpcReply.Broken("it belongs to another cluster", sent: true);
        long now = loop.Time.GetTimestamp();
        if (reply.IsOk || reply.Message == "etcdserver: authentication is not enabled")
        {
            Token = reply.IsOk ? MaintenanceCodec.ReadToken(reply.Body) : null;
            (isUnwanted, refusedPassword, failures) = (!reply.IsOk, null, 0);
            // One rejected token may be replaced at once, so that the session survives it.
            notBefore = lastSuccess + loop.Time.ToTimestamp(Backoff.Jitter(Pace * 2, loop.Random));
            lastSuccess = now;
            onEnded(endpoint, null);
            return;
        }

        // If the member has refused before it checked the password, the next one can be asked at once.
        if (EtcdErrors.Of(reply) != CallVerdict.Refused)
        {
            TimeSpan pause = Backoff.Jitter(Retry.Delay(failures++), loop.Random);
            notBefore = now + loop.Time.ToTimestamp(pause);
            // The code covers a wrong name or password, and a user without a password.
            bool isWrong =
                reply.Code == GrpcCode.InvalidArgument
                || reply.Message.Contains("no password user", StringComparison.Ordinal);
            refusedPassword = isWrong ? password : null;
            LogFailed(logger, user!.Name, endpoint.Address, reply.Message, pause.TotalSeconds);
        }

        onEnded(endpoint, $"the login failed: {reply.Message}");
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The login of the etcd user '{User}' at {Endpoint} failed: {Reason}. Next try in {Seconds:F1} s."
    )]
    private static partial void LogFailed(ILogger logger, string user, Uri endpoint, string reason, double seconds);

    /// <summary>A pending login. <c>HeardAt</c> is when its member last responded to a probe.</summary>
    private sealed record Attempt(
        EtcdEndpoint Endpoint,
        GrpcChannel Channel,
        long SentAt,
        long HeardAt,
        CancellationTokenSource Cancellation
    );
}

/// <summary>A user of etcd.</summary>
/// <param name="Name">The name.</param>
/// <param name="ReadPassword">Returns the present password. It may read a file.</param>
internal sealed record EtcdUser(string Name, Func<string> ReadPassword);
