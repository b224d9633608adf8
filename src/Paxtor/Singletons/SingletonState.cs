using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.State;

namespace Paxtor.Hosting;

/// <summary>
/// The owner of the <see cref="DurableState{T}"/> of a singleton, for one run. Made on the loop, used on any thread.
/// </summary>
internal sealed class SingletonState(
    SingletonRegistration registration,
    LockService locks,
    LockHold hold,
    StateWriter writer
) : IStateOwner
{
    private readonly ReadOnlyMemory<byte>? first = writer.Record.Value;

    /// <summary>
    /// Stops the service. Called when another node owns the singleton, or when it cannot be learned what is saved.
    /// </summary>
    public Action? OnOver { get; set; }

    /// <inheritdoc/>
    public LockKey Key => hold.Key;

    /// <inheritdoc/>
    public int Version { get; } = writer.Record.Version;

    /// <inheritdoc/>
    public int ClassVersion => registration.Options.StateVersion;

    /// <summary>The limit of a named process, by default.</summary>
    public int MaxBytes => 64 << 10;

    /// <inheritdoc/>
    public LimitReachedException TooLarge(string size) =>
        new(
            $"The state of the singleton {hold.Key} is {size} bytes, but the limit is {MaxBytes:N0}. The previous "
                + "state is unchanged. Store less in it, and keep the rest in a database."
        );

    /// <inheritdoc/>
    public ReadOnlyMemory<byte>? TakeValue() => first;

    /// <inheritdoc/>
    public void SetSaving(bool isSaving) => hold.Resource.IsSaving = isSaving || !hold.IsHeld;

    /// <inheritdoc/>
    public async ValueTask SaveAsync(ReadOnlyMemory<byte>? value, Reminder? handled)
    {
        if (value is { Length: var size } && size > MaxBytes)
            throw TooLarge($"{size:N0}");
        SaveResult result;
        try
        {
            result = await locks
                .Loop.RunOnLoopAsync(() =>
                    writer.SaveAsync(record =>
                        record with
                        {
                            Class = registration.Service.Name,
                            Version = value is null ? 0 : registration.Options.StateVersion,
                            Value = value,
                        }
                    )
                )
                .WaitAsync(hold.Lost)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (hold.Lost.IsCancellationRequested)
        {
            result = SaveOutcome.Lost;
        }

        if (result.Outcome == SaveOutcome.Saved)
            return;
        if (result.NotSaved($"the singleton {hold.Key}") is { } problem)
            throw problem;
        OnOver?.Invoke();
        throw new CallInterruptedException(
            hold.Pid,
            ExitReason.Custom(
                result.Outcome == SaveOutcome.Lost
                    ? "this node no longer owns the singleton"
                    : $"it could not determine whether its state was saved: {result.Problem}"
            )
        );
    }
}
