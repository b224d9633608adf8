using System.Text;
using Paxtor.State;

namespace Paxtor.Tests.Serialization;

/// <summary>The saves of one node, without a store. Its clock stands until a test moves it.</summary>
internal sealed class Saves : TimeProvider, IStateOwner
{
    private readonly StateSerializer states;
    private byte[]? stored;

    public Saves(bool? verifies = null, IPayloadSerializer? serializer = null) =>
        states = new StateSerializer(serializer ?? Json, verifies, this, Log);

    public static JsonPayloadSerializer Json { get; } = new();

    public TestLog Log { get; } = new();

    public string Stored
    {
        get => Encoding.UTF8.GetString(stored!);
        set => stored = Encoding.UTF8.GetBytes(value);
    }

    public long Seconds { get; set; }

    public LockKey Key => "ada";

    public int Version { get; init; }

    public int ClassVersion { get; init; }

    public int MaxBytes => 16 << 20;

    public LimitReachedException TooLarge(string size) => new(size);

    public override long GetTimestamp() => Seconds * TimestampFrequency;

    /// <summary>Saves a state, and returns it as the next start reads it.</summary>
    public async Task<T> SaveAsync<T>(T value)
    {
        stored = null;
        await Start<T>().SaveAsync(value);
        return Start<T>().Value!;
    }

    public DurableState<T> Start<T>() => new(this, states);

    public ReadOnlyMemory<byte>? TakeValue() => stored is null ? (ReadOnlyMemory<byte>?)null : stored;

    ValueTask IStateOwner.SaveAsync(ReadOnlyMemory<byte>? value, Reminder? handled)
    {
        stored = value?.ToArray();
        return default;
    }
}
