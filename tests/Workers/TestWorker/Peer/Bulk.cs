using System.Runtime.CompilerServices;

namespace Paxtor.Workers;

/// <summary>Holds a value in each of the ways in which JSON writes one.</summary>
public sealed record Parcel(
    string? Text = null,
    byte[]? Bytes = null,
    List<string>? Lines = null,
    Dictionary<string, int>? Map = null,
    ExitReason? Reason = null,
    ProcessRef? Process = null
);

/// <summary>Takes, returns, throws and saves <see cref="Bulk.Value"/>.</summary>
[ProcessContract("bulk")]
public interface IBulk
{
    ValueTask<int> TakeAsync(string? text, byte[]? bytes, Parcel? parcel);

    [OneWay]
    ValueTask PostAsync(Parcel parcel);

    IAsyncEnumerable<Parcel> StreamAsync(Parcel? parcel, CancellationToken cancellationToken = default);

    ValueTask<Parcel> ReturnAsync();

    ValueTask<byte[]?> ReturnBytesAsync();

    ValueTask ThrowAsync();

    ValueTask SaveAsync();

    ValueTask RemindAsync();
}

/// <summary>Has no state, so that it can be started without a name.</summary>
[Process("bulk")]
public class Bulk : IBulk
{
    /// <summary>The large value. Both nodes run in one process, so it need not be sent.</summary>
    public static Parcel Value { get; set; } = new();

    public ValueTask<int> TakeAsync(string? text, byte[]? bytes, Parcel? parcel) =>
        new((text ?? parcel?.Text)?.Length ?? 0);

    public ValueTask PostAsync(Parcel parcel) => ValueTask.CompletedTask;

    public async IAsyncEnumerable<Parcel> StreamAsync(
        Parcel? parcel,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        await Task.Yield();
        yield return Value;
    }

    public ValueTask<Parcel> ReturnAsync() => new(Value);

    public ValueTask<byte[]?> ReturnBytesAsync() => new(Value.Bytes);

    public ValueTask ThrowAsync() => throw new InvalidOperationException(Value.Text);

    public virtual ValueTask SaveAsync() => ValueTask.CompletedTask;

    public virtual ValueTask RemindAsync() => ValueTask.CompletedTask;
}

#pragma warning disable PAX040 // The state has the same arrays and lists as the messages, and never changes.
[Process("bulk.saved")]
public sealed class SavedBulk(DurableState<Parcel> state, ProcessContext context) : Bulk, IReminderHandler
{
    public override ValueTask SaveAsync() => state.SaveAsync(Value);

    public override ValueTask RemindAsync() => context.RemindAsync(Value.Text!, Schedule.Every(TimeSpan.FromHours(1)));

    public ValueTask OnReminderAsync(Reminder reminder, CancellationToken cancellationToken) => ValueTask.CompletedTask;
}

/// <summary>Is declared with a state store.</summary>
[Process("bulk.stored")]
public sealed class StoredBulk(DurableState<Parcel> state) : Bulk
{
    public override ValueTask SaveAsync() => state.SaveAsync(Value);
}

#pragma warning restore PAX040

/// <summary>Takes every kind of start argument that can nest.</summary>
[Process("bulk.started")]
public sealed class StartedBulk : Bulk
{
    public StartedBulk(
        [StartArgument] Parcel? parcel,
        [StartArgument] ProcessSpec? spec = null,
        [StartArgument] ProcessRef? process = null
    ) => _ = (parcel, spec, process);
}

[Process("bulk.failing")]
public sealed class FailingBulk : Bulk
{
    public FailingBulk() => throw new InvalidOperationException(Value.Text);
}

internal sealed class EmptyStore : IStateStore
{
    public ValueTask<string> GetIdAsync() => new("empty");

    public ValueTask<StoredState?> OpenAsync(LockKey name, long token) => new(new StoredState(0, default));

    public ValueTask<bool> SaveAsync(LockKey name, long token, long number, ReadOnlyMemory<byte> state) => new(true);
}
