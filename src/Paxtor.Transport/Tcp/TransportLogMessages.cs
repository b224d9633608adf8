using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;

namespace Paxtor.Transport;

/// <summary>The log messages of the transport. Each kind that strangers can cause has a limited rate.</summary>
internal sealed partial class TransportLogMessages(ILogger logger, string node, TimeProvider time)
{
    private readonly LogLimiter refused = new(time);
    private readonly LogLimiter refusedByPeer = new(time);
    private readonly LogLimiter failed = new(time);
    private readonly LogLimiter capped = new(time);
    private readonly LogLimiter dial = new(time);
    private readonly LogLimiter unresolved = new(time, TimeSpan.FromMinutes(5));
    private readonly LogLimiter dropped = new(time);
    private readonly LogLimiter accept = new(time);
    private readonly LogLimiter tooLarge = new(time);
    private readonly LogLimiter connection = new(time);
    private readonly LogLimiter tls12 = new(time);
    private readonly LogLimiter defect = new(time);

    public void Refused(string remote, string reason)
    {
        if (MayLog(refused, LogLevel.Warning))
            LogRefused(node, remote, reason);
    }

    public void RefusedByPeer(string remote, string reason)
    {
        if (MayLog(refusedByPeer, LogLevel.Warning))
            LogRefusedByPeer(node, remote, reason);
    }

    public void HandshakeFailed(string remote, string reason)
    {
        if (MayLog(failed, LogLevel.Warning))
            LogHandshakeFailed(node, remote, reason);
    }

    public void TooManyHandshakes(EndPoint? remote, string limit)
    {
        if (MayLog(capped, LogLevel.Warning))
            LogTooManyHandshakes(node, remote?.ToString() ?? "?", limit);
    }

    /// <summary>
    /// Logs a peer that does not answer at level Debug, because it may not be running. A name that does not resolve is
    /// a Warning, because a setting may be wrong.
    /// </summary>
    public void DialFailed(string peer, string endpoint, Exception error)
    {
        if (
            error is SocketException
            {
                SocketErrorCode: SocketError.HostNotFound
                    or SocketError.NoData
                    or SocketError.TryAgain
                    or SocketError.NoRecovery
            }
        )
        {
            if (MayLog(unresolved, LogLevel.Warning))
                LogUnresolved(node, peer, endpoint, error.Message);
        }
        else if (MayLog(dial, LogLevel.Debug))
        {
            LogDialFailed(node, peer, endpoint, error.Message);
        }
    }

    public void Dropped(string peer, string reason)
    {
        if (MayLog(dropped, LogLevel.Warning))
            LogDropped(node, peer, reason);
    }

    public void AcceptFailed(string reason)
    {
        if (MayLog(accept, LogLevel.Error))
            LogAcceptFailed(node, reason);
    }

    public void FrameTooLarge(string peer, int bytes, int limit)
    {
        if (MayLog(tooLarge, LogLevel.Error))
            LogFrameTooLarge(node, peer, bytes, limit);
    }

    public void Connected(string peer, string remote)
    {
        if (MayLog(connection, LogLevel.Information))
            LogConnected(node, peer, remote);
    }

    public void UsesTls12(string peer)
    {
        if (MayLog(tls12, LogLevel.Information))
            LogUsesTls12(node, peer);
    }

    public void Lost(string peer, string reason)
    {
        if (MayLog(connection, LogLevel.Information))
            LogLost(node, peer, reason);
    }

    public void Defect(Exception exception)
    {
        if (MayLog(defect, LogLevel.Error))
            LogDefect(exception, node);
    }

    /// <summary>
    /// Whether a line may be logged now. First logs how many lines were held back, at the same level.
    /// </summary>
    private bool MayLog(LogLimiter limiter, LogLevel level)
    {
        if (!logger.IsEnabled(level) || !limiter.TryTake(out int suppressed))
            return false;
        if (suppressed > 0)
            LogSuppressed(level, node, suppressed);
        return true;
    }

    public void Listening(string endpoint) => LogListening(node, endpoint);

    public void NoKeepAlive(string options) => LogNoKeepAlive(node, options);

    [LoggerMessage(
        20,
        LogLevel.Information,
        "{Node} cannot set the socket options {Options} on this system. Its pings still detect dead peers."
    )]
    private partial void LogNoKeepAlive(string node, string options);

    [LoggerMessage(1, LogLevel.Information, "{Node} is listening on {Endpoint}")]
    private partial void LogListening(string node, string endpoint);

    [LoggerMessage(2, LogLevel.Information, "{Node} is connected to {Peer} ({Remote})")]
    private partial void LogConnected(string node, string peer, string remote);

    [LoggerMessage(3, LogLevel.Information, "{Node} lost its connection to {Peer}: {Reason}")]
    private partial void LogLost(string node, string peer, string reason);

    [LoggerMessage(4, LogLevel.Warning, "{Node} rejected {Remote}: {Reason}")]
    private partial void LogRefused(string node, string remote, string reason);

    [LoggerMessage(5, LogLevel.Warning, "{Node} was rejected by {Remote}: {Reason}")]
    private partial void LogRefusedByPeer(string node, string remote, string reason);

    [LoggerMessage(6, LogLevel.Warning, "{Node} could not complete the handshake with {Remote}: {Reason}")]
    private partial void LogHandshakeFailed(string node, string remote, string reason);

    [LoggerMessage(
        7,
        LogLevel.Warning,
        "{Node} closed a connection from {Remote}, because it has reached a handshake limit: {Limit}"
    )]
    private partial void LogTooManyHandshakes(string node, string remote, string limit);

    [LoggerMessage(8, LogLevel.Debug, "{Node} cannot reach {Peer} at {Endpoint}: {Reason}")]
    private partial void LogDialFailed(string node, string peer, string endpoint, string reason);

    [LoggerMessage(9, LogLevel.Warning, "{Node} closed its connection to {Peer}: {Reason}")]
    private partial void LogDropped(string node, string peer, string reason);

    [LoggerMessage(10, LogLevel.Error, "{Node} cannot accept connections: {Reason}")]
    private partial void LogAcceptFailed(string node, string reason);

    [LoggerMessage(
        11,
        LogLevel.Error,
        "{Node} did not send a frame of {Bytes} bytes to {Peer}, whose MaxFrameBytes is {Limit}"
    )]
    private partial void LogFrameTooLarge(string node, string peer, int bytes, int limit);

    [LoggerMessage(12, LogLevel.Error, "{Node}: a handshake failed because of a bug in Paxtor")]
    private partial void LogDefect(Exception exception, string node);

    [LoggerMessage(EventId = 13, Message = "{Node} suppressed {Count} messages like the next one")]
    private partial void LogSuppressed(LogLevel level, string node, int count);

    [LoggerMessage(
        14,
        LogLevel.Warning,
        "{Node} cannot reach {Peer} at {Endpoint}: the name does not resolve ({Reason}). Check the endpoint in the settings, and the DNS."
    )]
    private partial void LogUnresolved(string node, string peer, string endpoint, string reason);

    [LoggerMessage(15, LogLevel.Information, "{Node} uses TLS 1.2 with {Peer}, because one of them has no TLS 1.3")]
    private partial void LogUsesTls12(string node, string peer);
}

/// <summary>Limits the rate of a kind of log line, so that strangers cannot fill the disk. Thread-safe.</summary>
/// <param name="time">The clock.</param>
/// <param name="window">The time in which at most five lines are allowed. Default 10 s.</param>
internal sealed class LogLimiter(TimeProvider time, TimeSpan? window = null)
{
    private const int LinesPerWindow = 5;

    private readonly TimeSpan window = window ?? TimeSpan.FromSeconds(10);
    private readonly Lock gate = new();
    private long windowStart = time.GetTimestamp();
    private int lines;
    private int held;

    /// <summary>Whether a line may be logged now.</summary>
    /// <param name="suppressed">The number of lines that were held back since the last one.</param>
    public bool TryTake(out int suppressed)
    {
        lock (gate)
        {
            long now = time.GetTimestamp();
            if (time.GetElapsedTime(windowStart, now) >= window)
            {
                windowStart = now;
                lines = 0;
            }

            if (lines >= LinesPerWindow)
            {
                held++;
                suppressed = 0;
                return false;
            }

            lines++;
            suppressed = held;
            held = 0;
            return true;
        }
    }
}
