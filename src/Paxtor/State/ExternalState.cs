using Paxtor.Foundation.Time;
using Paxtor.Foundation.Wire;

namespace Paxtor.State;

/// <summary>
/// The state of a named process in an <see cref="IStateStore"/>. It runs where the process runs, and not on the loop.
/// </summary>
internal sealed class ExternalState(IStateStore store, LockKey name, string className, TimeProvider time)
{
    private static readonly Backoff Retry = new(TimeSpan.FromMilliseconds(50), TimeSpan.MaxValue);

    /// <summary>The time for which a request is repeated while the store refuses it.</summary>
    private static readonly TimeSpan RefusedTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The time for which a request is repeated while its fate is unknown.</summary>
    private static readonly TimeSpan UnknownTimeout = TimeSpan.FromSeconds(10);

    private long token;
    private long number;
    private bool isOver;
    private volatile bool isClosed;

    /// <summary>The last saved record. Empty when there is none.</summary>
    public StateRecord Record { get; private set; } = new();

    /// <summary>Returns the value of <see cref="Record"/>, and drops it, because it may be large.</summary>
    public ReadOnlyMemory<byte>? TakeValue()
    {
        ReadOnlyMemory<byte>? value = Record.Value;
        Record = Record with { Value = null };
        return value;
    }

    /// <inheritdoc cref="IStateStore.GetIdAsync"/>
    /// <exception cref="StateStoreException">The store cannot be reached.</exception>
    public ValueTask<string> GetStoreIdAsync(CancellationToken cancellationToken) =>
        RepeatAsync(static s => s.GetIdAsync(), cancellationToken);

    /// <summary>Raises the token in the store, and reads the state.</summary>
    /// <exception cref="ContractException">
    /// The store has seen a greater token, or the record cannot be read.
    /// </exception>
    /// <exception cref="StateStoreException">The store cannot be reached.</exception>
    public async ValueTask OpenAsync(long ownerToken, CancellationToken cancellationToken)
    {
        token = ownerToken;
        StoredState stored = await RepeatAsync(s => s.OpenAsync(name, ownerToken), cancellationToken)
            .ConfigureAwait(OwnContext.IsCurrent)
            ?? throw new ContractException(
                $"The state store has seen a fencing token greater than {token} for {name}. If the coordination store "
                    + "is new, its tokens have restarted from low numbers. Raise them above the highest token in the "
                    + "state store: paxtor tokens raise --above N."
            );
        number = stored.Number;
        try
        {
            Record = StateRecord.Decode(stored.State);
        }
        catch (WireFormatException e)
        {
            throw new ContractException(
                $"The value that the state store holds for {name} was not written by Paxtor: {e.Message}",
                e
            );
        }
    }

    /// <summary>Refuses later saves, which the store would accept until the next owner opens it. Thread-safe.</summary>
    public void Close() => isClosed = true;

    /// <summary>Saves a value, and repeats that until its fate is certain.</summary>
    /// <param name="value">The value; null to delete it.</param>
    /// <param name="version">The version of the class.</param>
    /// <param name="lost">Cancelled when the name is lost.</param>
    /// <exception cref="StateStoreException">Nothing is saved, and nothing will be.</exception>
    public async ValueTask<SaveResult> SaveAsync(ReadOnlyMemory<byte>? value, int version, CancellationToken lost)
    {
        if (isOver || isClosed)
            return SaveOutcome.Lost;
        StateRecord next = new()
        {
            Class = className,
            Version = version,
            Value = value,
        };
        byte[] bytes = value is null ? [] : next.Encode();
        long following = number + 1;
        // Until the fate of this save is known, no other may have its number.
        isOver = true;
        try
        {
            if (
                !await RepeatAsync(s => s.SaveAsync(name, token, following, bytes), lost)
                    .ConfigureAwait(OwnContext.IsCurrent)
            )
                return SaveOutcome.Lost;
            number = following;
            Record = next;
            isOver = false;
            return SaveOutcome.Saved;
        }
        catch (StateStoreException e)
        {
            isOver = false;
            throw new StateStoreException(
                $"The state of {name} was not saved, and the previous state is unchanged: {e.Message}",
                e
            );
        }
        catch (TimeoutException e)
        {
            return new SaveResult(SaveOutcome.Unknown, e.Message);
        }
    }

    /// <summary>Repeats a request until the store has answered it.</summary>
    /// <exception cref="StateStoreException">The store has refused each copy of the request.</exception>
    /// <exception cref="TimeoutException">A copy of the request may have been carried out, or still may.</exception>
    private async ValueTask<T> RepeatAsync<T>(Func<IStateStore, ValueTask<T>> send, CancellationToken cancellationToken)
    {
        long begin = time.GetTimestamp();
        bool isUnknown = false;
        for (int failures = 0; ; failures++)
        {
            TimeSpan pause = Retry.Delay(failures);
            Task<T>? answer = null;
            try
            {
                answer = send(store).AsTask();
                return await answer
                    .WaitAsync(UnknownTimeout, time, cancellationToken)
                    .ConfigureAwait(OwnContext.IsCurrent);
            }
            catch (StateStoreException) when (!isUnknown && time.GetElapsedTime(begin) >= RefusedTimeout)
            {
                throw;
            }
            // Any exception of the store, because each can come after the commit.
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                isUnknown |= e is not StateStoreException;
                if (time.GetElapsedTime(begin) + pause >= UnknownTimeout)
                    throw new TimeoutException(
                        $"The outcome of the request to the state store is unknown: {e.Message}",
                        e
                    );
            }
            finally
            {
                // An exception that comes later has no other reader.
                if (answer is { IsCompleted: false })
                    _ = answer.ContinueWith(
                        static a => a.Exception,
                        CancellationToken.None,
                        TaskContinuationOptions.OnlyOnFaulted,
                        TaskScheduler.Default
                    );
            }

            await Task.Delay(pause, time, cancellationToken).ConfigureAwait(OwnContext.IsCurrent);
        }
    }
}
