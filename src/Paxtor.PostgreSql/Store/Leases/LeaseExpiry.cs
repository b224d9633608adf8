using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;

namespace Paxtor.PostgreSql;

/// <summary>
/// Revokes each lease that this node has seen unrenewed for a whole TTL, on its own monotonic clock. On the loop.
/// </summary>
/// <remarks>
/// The time counts from the answer that first showed the renewal, which is later than its owner sent it. The server
/// revokes only if there has been no renewal since. The server's clock decides only which leases are worth waiting for.
/// </remarks>
internal sealed partial class LeaseExpiry : IDisposable
{
    /// <summary>Longer leases are those of debugged nodes.</summary>
    public const int LongestUsualSeconds = 3600;

    // A lease in the answer of paxtor_poll: id, renewal, TTL, and the server's time of the renewal in microseconds.
    private const int LeaseBytes = 28;
    private const int StateAt = 8;
    private const int TimeToLiveAt = 16;
    private const int RenewedAt = 20;

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    private readonly EventLoop loop;
    private readonly Func<LeaseId, byte[], ValueTask<bool>> revoke;
    private readonly ILogger log;
    private readonly LoopTimer timer;
    private Dictionary<long, Seen> leases = [];

    /// <param name="loop">The loop.</param>
    /// <param name="revoke">Revokes a lease if its renewal and TTL are these bytes, and returns whether it did.</param>
    /// <param name="log">The log.</param>
    public LeaseExpiry(EventLoop loop, Func<LeaseId, byte[], ValueTask<bool>> revoke, ILogger log)
    {
        this.loop = loop;
        this.revoke = revoke;
        this.log = log;
        timer = loop.CreateTimer(static s => ((LeaseExpiry)s!).RevokeDue(), this);
    }

    /// <summary>The time for which no session begins, since commits may have been lost; null if sessions do.</summary>
    public int? HoldSeconds => leases.GetValueOrDefault(0)?.Seconds;

    public int Sessions => leases.Count - (HoldSeconds is null ? 0 : 1);

    /// <summary>Returns the factor that fits the node's intervals, made for 10 s, to the shortest TTL.</summary>
    public double PaceWith(TimeSpan? own) =>
        leases
            .Values.Select(static l => (double)l.Seconds)
            .Append(own?.TotalSeconds ?? 0)
            .Min(static s => s is > 0 and < 10 ? s / 10 : 1);

    public int Overdue => leases.Values.Count(static l => l is { LooksOverdue: true, Seconds: <= LongestUsualSeconds });

    /// <summary>Returns what to pass on about the leases that were overdue when this node first saw them.</summary>
    public Silence[] Abandoned() =>
        [
            .. leases
                .Where(static l => l.Value.IsAbandoned)
                .Select(l => new Silence(
                    l.Key,
                    l.Value.Renewal,
                    (long)loop.Time.GetElapsedTime(l.Value.Since).TotalMilliseconds
                )),
        ];

    /// <summary>Counts on from what other nodes have seen.</summary>
    public void Learn(List<Silence> notes)
    {
        long now = loop.Time.GetTimestamp();
        foreach (Silence note in notes)
        {
            if (leases.GetValueOrDefault(note.Lease) is not { } seen || seen.Renewal != note.Renewal)
                continue;
            TimeSpan silence = TimeSpan.FromMilliseconds(Math.Clamp(note.Milliseconds, 0, seen.Seconds * 1000L));
            seen.Since = Math.Min(seen.Since, now - loop.Time.ToTimestamp(silence));
        }

        RevokeDue();
    }

    public bool HasOnly(LeaseId own) => leases.Keys.All(id => id == own.Value || id == 0);

    /// <summary>Takes the leases of a poll. They are followed by the server's time.</summary>
    public void Observe(byte[] bytes)
    {
        long now = loop.Time.GetTimestamp();
        long serverTime = BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(^sizeof(long)));
        Dictionary<long, Seen> present = new(leases.Count);
        for (int at = 0; at + LeaseBytes < bytes.Length; at += LeaseBytes)
        {
            ReadOnlySpan<byte> row = bytes.AsSpan(at, LeaseBytes);
            long id = BinaryPrimitives.ReadInt64BigEndian(row);
            long renewal = BinaryPrimitives.ReadInt64BigEndian(row[StateAt..]);
            Seen seen =
                leases.GetValueOrDefault(id) is { } old && old.Renewal == renewal ? old : new Seen(renewal, now);
            seen.Seconds = BinaryPrimitives.ReadInt32BigEndian(row[TimeToLiveAt..]);
            long age = serverTime - BinaryPrimitives.ReadInt64BigEndian(row[RenewedAt..]);
            seen.LooksOverdue = Math.Abs(age) > seen.Seconds * 1_000_000L;
            if (seen is { LooksOverdue: true, Seconds: > 0 } && !leases.ContainsKey(id))
            {
                seen.IsAbandoned = true;
                if (id != 0)
                    LogAbandoned(log, new LeaseId(id), seen.Seconds);
            }

            present[id] = seen;
        }

        leases = present;
        RevokeDue();
    }

    public void Dispose() => timer.Dispose();

    private void RevokeDue()
    {
        long now = loop.Time.GetTimestamp();
        long next = long.MaxValue;
        foreach ((long id, Seen seen) in leases)
        {
            long due = Math.Max(seen.Since + loop.Time.ToTimestamp(TimeSpan.FromSeconds(seen.Seconds)), seen.RetryAt);
            if (due <= now)
                LoopTasks.Run(loop, RevokeAsync(new LeaseId(id), seen));
            else
                next = Math.Min(next, due);
        }

        if (next < long.MaxValue)
            timer.Arm(loop.Time.Until(next));
    }

    private async ValueTask RevokeAsync(LeaseId lease, Seen seen)
    {
        seen.RetryAt = long.MaxValue;
        byte[] state = new byte[RenewedAt - StateAt];
        BinaryPrimitives.WriteInt64BigEndian(state, seen.Renewal);
        BinaryPrimitives.WriteInt32BigEndian(state.AsSpan(TimeToLiveAt - StateAt), seen.Seconds);
        try
        {
            if (await revoke(lease, state).ConfigureAwait(false) && !lease.IsNone)
                LogExpired(log, lease);
        }
        catch (StoreException e)
        {
            LogNotRevoked(log, lease, e.Message);
        }

        seen.RetryAt = loop.Time.GetTimestamp() + loop.Time.ToTimestamp(RetryPause);
    }

    [LoggerMessage(
        EventId = 953,
        Level = LogLevel.Information,
        Message = "Revoked the lease {Lease}, which its node has not renewed for a whole TTL."
    )]
    private static partial void LogExpired(ILogger log, LeaseId lease);

    [LoggerMessage(EventId = 954, Level = LogLevel.Debug, Message = "The lease {Lease} was not revoked yet. {Reason}")]
    private static partial void LogNotRevoked(ILogger log, LeaseId lease, string reason);

    [LoggerMessage(
        EventId = 971,
        Level = LogLevel.Information,
        Message = "The session {Lease} is overdue, probably after a crash. Its locks and actors are free once nodes "
            + "have watched it for {Seconds} s, or after 'paxtor sessions end'."
    )]
    private static partial void LogAbandoned(ILogger log, LeaseId lease, int seconds);

    /// <summary>A renewal, and the timestamp by which it is known to have been made.</summary>
    private sealed class Seen(long renewal, long since)
    {
        public long Renewal => renewal;

        public long Since { get; set; } = since;

        public bool IsAbandoned { get; set; }

        public int Seconds { get; set; }

        public bool LooksOverdue { get; set; }

        public long RetryAt { get; set; } = long.MinValue;
    }
}
