using System.Buffers.Binary;
using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Foundation.Time;
using Paxtor.Loop;
using Paxtor.Store;

namespace Paxtor.Sessions;

/// <summary>Establishes sessions: a lease, and under it the session's own key.</summary>
/// <param name="store">The store.</param>
/// <param name="encode">Returns the value for the session's key: a <see cref="SessionRecord"/>.</param>
/// <param name="protocols">Checks the other sessions.</param>
/// <param name="options">Validated options.</param>
/// <param name="wake">Set when it may help to try again at once.</param>
/// <param name="log">The log.</param>
[OnLoop]
internal sealed class SessionFactory(
    ICoordinationStore store,
    Func<byte[]> encode,
    ProtocolCheck protocols,
    SessionOptions options,
    LoopAutoResetEvent wake,
    ILogger log
)
{
    /// <summary>The pause between attempts while an operator must repair the token base or the node's rights.</summary>
    private static readonly TimeSpan ForeignValuePause = TimeSpan.FromSeconds(10);

    private readonly EventLoop loop = store.Loop;

    /// <summary>The voters grant only operators a lease of over an hour, so the crash delay adds none beyond.</summary>
    private readonly TimeSpan delays =
        new TimeSpan(Math.Min(options.LeaseExtension.Ticks, TimeSpan.TicksPerHour - options.TimeToLive.Ticks))
        + options.Grace;

    private TimeSpan pauseAllowance = options.PauseAllowance;
    private bool hasCheckedTokenBase = !options.SetsFirstTokenBase;

    /// <summary>The sessions to read with a new one. 1 once they may have been too large for one response.</summary>
    private int firstKeys = ProtocolCheck.FirstKeys;
    private bool closed;

    /// <summary>Why the last attempt was denied, until the next one begins; otherwise null.</summary>
    public PermissionDeniedException? Denial { get; private set; }

    /// <summary>Called when <see cref="Denial"/> has been set.</summary>
    public Action? OnDenied { get; set; }

    /// <summary>Called with the name of a node for which this one has given up its allowance for pauses.</summary>
    public Action<string>? OnShared { get; set; }

    /// <summary>How much longer than the session its lease lives.</summary>
    private TimeSpan Extension => delays + pauseAllowance;

    /// <summary>Ends the attempts.</summary>
    public void Close() => closed = true;

    /// <summary>Establishes a session. Tries until it succeeds.</summary>
    /// <returns>The session, or null when closed.</returns>
    public async ValueTask<Session?> EstablishAsync()
    {
        RetryBackoff backoff = new(loop.Random);
        while (!closed)
        {
            LeaseId lease = new(loop.Random.NextInt64(1, long.MaxValue));
            Denial = null;
            try
            {
                if (await GrantAsync(lease) is not { } grant)
                    continue;
                if (!hasCheckedTokenBase && !await TryBeginTokensAsync())
                    continue;
                if (await RegisterAsync(lease, grant.SentAt, grant.TimeToLive) is not { } session)
                    continue;
                if (session.IsValid)
                    return session;
                await wake.WaitAsync(backoff.Next());
            }
            catch (InvalidStoreRequestException e)
            {
                SessionLogMessages.Refused(log, e.Message);
                if (e is PermissionDeniedException denial)
                    Deny(denial);
                await wake.WaitAsync(ForeignValuePause);
            }
        }

        return null;
    }

    private void Deny(PermissionDeniedException denial)
    {
        Denial = denial;
        OnDenied?.Invoke();
    }

    /// <returns>False if the store has not answered.</returns>
    private async ValueTask<bool> TryBeginTokensAsync()
    {
        try
        {
            await TokenState.BeginAsync(store);
        }
        catch (PermissionDeniedException e)
        {
            SessionLogMessages.NoFirstTokenBase(log, e.Message);
        }
        catch (StoreException e) when (e is NoQuorumException or OutcomeUnknownException)
        {
            return false;
        }

        return hasCheckedTokenBase = true;
    }

    /// <summary>Requests a lease. Null when another id must be tried.</summary>
    private async ValueTask<(long SentAt, TimeSpan TimeToLive)?> GrantAsync(LeaseId lease)
    {
        RetryBackoff backoff = new(loop.Random);
        long sentAt = loop.Time.GetTimestamp();
        long retryUntil = long.MaxValue;
        TimeSpan timeToLive = options.TimeToLive + Extension;
        bool maybeGranted = false;
        while (!closed)
        {
            // Once a copy of the request may be on its way, the lease may live from the first attempt on.
            if (!maybeGranted)
                sentAt = loop.Time.GetTimestamp();
            else if (loop.Time.GetTimestamp() >= retryUntil)
                return null;
            try
            {
                return (sentAt, await store.GrantLeaseAsync(lease, timeToLive));
            }
            catch (LeaseExistsException)
            {
                return maybeGranted ? (sentAt, timeToLive) : null;
            }
            catch (StoreException e) when (e is NoQuorumException or OutcomeUnknownException)
            {
                maybeGranted |= e is OutcomeUnknownException;
                retryUntil = sentAt + loop.Time.ToTimestamp(options.TimeToLive / 2);
                await wake.WaitAsync(backoff.Next());
            }
        }

        return null;
    }

    /// <summary>
    /// Puts the session's key. After an unknown outcome the request is repeated, and finds the key if it was put. A
    /// late copy changes nothing: it finds the key, or the lease is gone.
    /// </summary>
    /// <returns>The session; null when another lease is needed.</returns>
    private async ValueTask<Session?> RegisterAsync(LeaseId lease, long sentAt, TimeSpan timeToLive)
    {
        byte[] value = encode();
        StoreKey key = SessionRecord.KeyOf(lease);
        long retryUntil = sentAt + loop.Time.ToTimestamp((timeToLive - Extension) / 2);
        Operation others = ProtocolCheck.ReadFirst(firstKeys);
        Transaction transaction = new(
            [Compare.CreateIs(key, 0)],
            [Operation.Get(WellKnownKeys.TokenBase), Operation.Put(key, value, lease), others],
            [Operation.Get(WellKnownKeys.TokenBase), Operation.Get(key), others]
        );
        try
        {
            TransactionResult? result = await StoreRetry.CommitAsync(
                store,
                transaction,
                retryUntil,
                IsWanted,
                wake,
                StoreRetry.ThrowDenial
            );
            if (result is null)
            {
                // etcd and PostgreSQL report a response that is too large for a write as an unknown outcome.
                firstKeys = 1;
                return null;
            }

            // Another node may have chosen the same random id while the outcome of this grant was unknown.
            if (!result.Succeeded && !result.Results[1].First!.Value.Span.SequenceEqual(value))
                return null;
            long fence = result.Succeeded ? result.Revision : result.Results[1].First!.ModRevision;
            if (await protocols.FindAsync(result.Results[2].Items, firstKeys, fence) is { } other)
            {
                await StayOutAsync(lease, other);
                return null;
            }

            // A tunnel or a proxy makes a shared store look local, so only its sessions show what it is.
            if (FindOtherMachine(result.Results[2].Items) is { } remote)
            {
                pauseAllowance = TimeSpan.Zero;
                OnShared?.Invoke(remote);
                await LeaseRevocation.TryAsync(store, lease, wake, () => !closed);
                return null;
            }

            Session session = new(
                loop,
                store,
                lease,
                key,
                value,
                fence,
                TokenBaseOf(result.Results[0].First),
                options.Margin
            )
            {
                SeenRevision = result.Revision,
                LeaseExtension = Extension,
                GraceTicks = loop.Time.ToTimestamp(options.Grace),
            };
            session.Renewed(sentAt, timeToLive);
            return session;
        }
        catch (StoreException e) when (e is LeaseNotFoundException or NoQuorumException)
        {
            return null;
        }
        catch (InvalidStoreRequestException e) when (firstKeys > 1 && e is not PermissionDeniedException)
        {
            firstKeys = 1;
            return await RegisterAsync(lease, sentAt, timeToLive);
        }
        catch (ForeignValueException e)
        {
            SessionLogMessages.NoTokenBase(log, e.Message);
            await wake.WaitAsync(ForeignValuePause);
            return null;
        }

        bool IsWanted(long until) => !closed && loop.Time.GetTimestamp() < until;
    }

    private string? FindOtherMachine(KeyValue[] sessions)
    {
        if (pauseAllowance == TimeSpan.Zero || options.IsOfOtherMachine is not { } isOther)
            return null;
        string own = SessionRecord.Decode(encode()).Node;
        return sessions
            .Select(static item => SessionRecord.TryDecode(item)?.Node)
            .FirstOrDefault(node => node is not null && node != own && isOther(node));
    }

    /// <summary>
    /// Withdraws a new session, and waits until that of another protocol has ended. Requests wait too while it may be
    /// the session of a stopped node, and then fail.
    /// </summary>
    private async ValueTask StayOutAsync(LeaseId lease, KeyValue other)
    {
        await LeaseRevocation.TryAsync(store, lease, wake, () => !closed);
        await protocols.WaitAsync(
            other,
            patience: (options.TimeToLive * 2) + Extension,
            onAlive: reason => Deny(new PermissionDeniedException(reason)),
            () => !closed
        );
    }

    /// <summary>Returns the number that is added to a revision to make a fencing token.</summary>
    /// <param name="key">The key <see cref="WellKnownKeys.TokenBase"/> as read, or null.</param>
    /// <exception cref="ForeignValueException">Paxtor did not write it.</exception>
    public static long TokenBaseOf(KeyValue? key)
    {
        if (key is null)
            return 0;
        if (
            key.Value.Length == sizeof(long)
            && BinaryPrimitives.ReadInt64BigEndian(key.Value.Span) is >= 0 and <= long.MaxValue / 2 and var tokenBase
        )
            return tokenBase;
        throw new ForeignValueException(
            $"The store's token base, the key {key.Key}, has a value that Paxtor did not write. Fencing tokens would "
                + "not be safe with it, so no node can establish a session. Restore the cluster from a backup."
        );
    }
}
