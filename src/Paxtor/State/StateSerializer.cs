using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Serialization;

namespace Paxtor.State;

/// <summary>Writes and reads the states of a node, and lets no data get lost without a word. Thread-safe.</summary>
/// <param name="serializer">The application's serializer.</param>
/// <param name="verifies">See <c>ProcessOptions.VerifyRoundTrips</c>.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Gets refused saves and dropped properties.</param>
internal sealed partial class StateSerializer(
    IPayloadSerializer serializer,
    bool? verifies,
    TimeProvider time,
    ILogger log
)
{
    /// <summary>The saves of each type that are verified whatever they cost.</summary>
    public const int FirstSaves = 100;

    /// <summary>What is verified beyond those. It takes at most some percent of one core.</summary>
    public const int BytesPerSecond = 1 << 20;

    /// <summary>How many seconds of that may be used ahead.</summary>
    public const int BurstSeconds = 4;

    private const int MaxLoggedChars = 64 << 10;

    /// <summary>For each type, how many more saves are verified in any case.</summary>
    private readonly ConcurrentDictionary<Type, StrongBox<long>> owed = new();

    /// <summary>The timestamp up to which the budget is used. Races only blur the budget.</summary>
    private long usedUntil = long.MinValue;

    /// <exception cref="Exception">The serializer cannot read the bytes, or a constructor throws.</exception>
    public T Read<T>(IStateOwner owner, ReadOnlySpan<byte> bytes)
    {
        List<string> dropped = [];
        T value = StateReader<T>.Read(serializer, bytes, owner.Version, owner.ClassVersion, dropped);
        if (dropped.Count > 0)
        {
            string all = string.Join("; ", dropped);
            LogDropped(log, owner.Key, owner.Version, all.Length > MaxLoggedChars ? all[..MaxLoggedChars] + "…" : all);
        }

        return value;
    }

    /// <exception cref="ContractException">The bytes would not read back to an equal value.</exception>
    /// <exception cref="LimitReachedException">The state is too large.</exception>
    public ReadOnlyMemory<byte> Write<T>(IStateOwner owner, T value)
    {
        ProtoWriter writer = new(256) { LimitBytes = owner.MaxBytes };
        bool isDoubtful = false;
        try
        {
            if (serializer is IJsonSerializer json)
                isDoubtful = json.Write(writer, value);
            else
                serializer.Serialize(writer, value);
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw owner.TooLarge($"at least {writer.NeededBytes:N0}");
        }

        if (writer.IsOverLimit)
            throw owner.TooLarge($"{writer.NeededBytes:N0}");

        StrongBox<long> left = owed.GetOrAdd(typeof(T), static _ => new(FirstSaves));
        bool isOwed = left.Value > 0 && Interlocked.Decrement(ref left.Value) >= 0;
        if (
            (verifies ?? (isOwed || isDoubtful || HasReplacement(writer.Written) || TrySpend(writer.Length)))
            && RoundTrip.FindLoss(serializer, value, writer.Written) is { } loss
        )
        {
            // Or a retry could slip through.
            Volatile.Write(ref left.Value, long.MaxValue);
            LogRefused(log, owner.Key, loss);
            throw new ContractException(
                $"The state of {owner.Key} was not saved, because it would not survive a serialization round trip: "
                    + $"{loss} The previous state is unchanged."
            );
        }

        // The owner keeps the bytes, and System.Text.Json asks for 4 KiB even for a small state.
        return writer.CapacityBytes > 2L * writer.Length ? writer.Written.ToArray() : writer.WrittenMemory;
    }

    // JSON has U+FFFD for half of a surrogate pair.
    private static bool HasReplacement(ReadOnlySpan<byte> bytes) => bytes.IndexOf(@"\uFFFD"u8) >= 0;

    private bool TrySpend(int bytes)
    {
        long now = time.GetTimestamp();
        long from = Math.Max(now, Volatile.Read(ref usedUntil));
        if (from - now > BurstSeconds * time.TimestampFrequency)
            return false;
        Volatile.Write(ref usedUntil, from + (bytes * time.TimestampFrequency / BytesPerSecond));
        return true;
    }

    [LoggerMessage(
        EventId = 370,
        Level = LogLevel.Warning,
        Message = "The state of {Key} (version {Version}) has data that its type does not read, and that the next save "
            + "drops: {Dropped}. To keep it, read the old type with [StateFrom]. "
            + "To drop it without this warning, keep the property and mark it with [JsonIgnore]."
    )]
    private static partial void LogDropped(ILogger log, LockKey key, int version, string dropped);

    [LoggerMessage(
        EventId = 371,
        Level = LogLevel.Error,
        Message = "A save of the state of {Key} was rejected, because it would not survive a serialization round trip: "
            + "{Loss}"
    )]
    private static partial void LogRefused(ILogger log, LockKey key, string loss);
}
