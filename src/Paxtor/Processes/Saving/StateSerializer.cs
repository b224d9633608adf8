using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;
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

    /// <summary>Bounds <see cref="warned"/>, since the names of stored members can be data.</summary>
    private const int MaxWarnings = 1000;

    private readonly ConcurrentDictionary<string, bool> warned = new(StringComparer.Ordinal);

    /// <summary>For each type, how many more saves are verified in any case.</summary>
    private readonly ConcurrentDictionary<Type, StrongBox<long>> owed = new();

    /// <summary>The timestamp up to which the budget is used. Races only blur the budget.</summary>
    private long usedUntil = long.MinValue;

    /// <summary>The node through which the references in a state call.</summary>
    public ProcessRuntime? Runtime { get; init; }

    /// <exception cref="Exception">The serializer cannot read the bytes, or a constructor throws.</exception>
    public T Read<T>(IStateOwner owner, ReadOnlySpan<byte> bytes, out StoredExtras? extras)
    {
        using SerializingNode node = new(Runtime);
        UnreadMembers unread = new();
        T value = StateReader<T>.Read(serializer, bytes, owner.Version, unread);
        bool isOldVersion = owner.Version < owner.ClassVersion;
        if (serializer is IJsonSerializer json)
            StoredComputedValues.Check<T>(json, bytes, unread, isOldVersion);
        extras = null;
        if (unread.Rests.Count > 0 && !isOldVersion)
            extras = Keep(owner, value, bytes, unread);
        else
            foreach (UnreadMembers.Rest rest in unread.Rests)
                unread.Dropped.AddRange(
                    rest.Unknown.Select(m => UnreadMembers.Describe(rest.Info.Type, m.Key, m.Value))
                );
        if (unread.Dropped.Count > 0)
            LogDropped(log, owner.Key, owner.Version, Join(unread.Dropped));
        return value;
    }

    /// <param name="owner">The owner.</param>
    /// <param name="value">The next state.</param>
    /// <param name="extras">Those of the stored state; afterwards, those of the next.</param>
    /// <exception cref="ContractException">The bytes would not read back to an equal value.</exception>
    /// <exception cref="LimitReachedException">The state is too large.</exception>
    public ReadOnlyMemory<byte> Write<T>(IStateOwner owner, T value, ref StoredExtras? extras)
    {
        using SerializingNode node = new(Runtime);
        ProtoWriter writer = new(256) { LimitBytes = owner.MaxBytes };
        try
        {
            bool isDoubtful = false;
            if (serializer is IJsonSerializer json)
                isDoubtful = json.Write(writer, value, extras?.Omitted ?? json.Computed.In(typeof(T)));
            else
                serializer.Serialize(writer, value);
            if (!writer.IsOverLimit)
                Verify(owner, value, writer, isDoubtful);
            if (!writer.IsOverLimit && extras?.Kept is { } kept)
            {
                List<string> dropped = [];
                ReadOnlySpan<byte> known = writer.Written;
                writer = new(known.Length + 256) { LimitBytes = owner.MaxBytes };
                extras = extras with { Kept = kept.Write(value, known, writer, dropped) };
                if (dropped.Count > 0)
                    LogNotKept(log, owner.Key, Join(dropped));
            }
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw owner.TooLarge($"at least {writer.NeededBytes:N0}");
        }

        if (writer.IsOverLimit)
            throw owner.TooLarge($"{writer.NeededBytes:N0}");
        // The owner keeps the bytes, and System.Text.Json asks for 4 KiB even for a small state.
        return writer.CapacityBytes > 2L * writer.Length ? writer.Written.ToArray() : writer.WrittenMemory;
    }

    /// <summary>Logs, once, that a member of a state or message has all its data but will behave differently.</summary>
    public void Warn(string change)
    {
        if (IsNew(change))
            LogChanged(log, change);
    }

    /// <summary>Logs, once for each class, that its saves fail under concurrent calls.</summary>
    public void WarnOfInterleavedSave(string actorClass)
    {
        if (IsNew(actorClass))
            LogInterleavedSave(log, actorClass);
    }

    private static string Join(List<string> dropped) =>
        string.Join("; ", dropped) is var all && all.Length > MaxLoggedChars ? all[..MaxLoggedChars] + "…" : all;

    private bool IsNew(string warning) =>
        !warned.ContainsKey(warning) && warned.Count < MaxWarnings && warned.TryAdd(warning, true);

    private StoredExtras Keep<T>(IStateOwner owner, T value, ReadOnlySpan<byte> bytes, UnreadMembers unread)
    {
        IJsonSerializer json = (IJsonSerializer)serializer;
        KeptMembers? kept = KeptMembers.Of(value, bytes, unread, json.States);
        ImmutableHashSet<(Type, string)> omitted = json.Computed.In(typeof(T));
        foreach (UnreadMembers.Rest rest in unread.Rests)
        {
            foreach (string name in rest.Values.Keys)
            {
                if (rest.FindComputed(name) is { } computed)
                    omitted = omitted.Remove((rest.Info.Type, computed.Name));
                else if (IsNew($"{rest.Info.Type}.{name}"))
                    LogKept(log, owner.Key, $"{Difference.NameOf(rest.Info.Type)}.{name}");
            }
        }

        return new StoredExtras(omitted, kept);
    }

    private void Verify<T>(IStateOwner owner, T value, ProtoWriter writer, bool isDoubtful)
    {
        StrongBox<long> left = owed.GetOrAdd(typeof(T), static _ => new(FirstSaves));
        bool isOwed = left.Value > 0 && Interlocked.Decrement(ref left.Value) >= 0;
        if (
            (verifies ?? (isOwed || isDoubtful || RoundTrip.HasReplacement(writer.Written) || TrySpend(writer.Length)))
            && new RoundTrip(serializer, Warn).FindLoss(value, writer.Written) is { } loss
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
    }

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

    [LoggerMessage(
        EventId = 372,
        Level = LogLevel.Warning,
        Message = "The state of {Key}, and perhaps others, has {Member}, which its type does not read. Saves keep the "
            + "value, as a rolling update or rollback requires. If the property was renamed, give it its stored name "
            + "with [JsonPropertyName]. To erase the value at the next save, declare the property with [JsonIgnore]."
    )]
    private static partial void LogKept(ILogger log, LockKey key, string member);

    [LoggerMessage(
        EventId = 373,
        Level = LogLevel.Warning,
        Message = "A save of the state of {Key} replaces objects that have properties of another version, and drops "
            + "these: {Dropped}. If the objects were only changed, give their type a property Id to recognize them by."
    )]
    private static partial void LogNotKept(ILogger log, LockKey key, string dropped);

    [LoggerMessage(EventId = 374, Level = LogLevel.Warning, Message = "Serialization changes a value: {Change}.")]
    private static partial void LogChanged(ILogger log, string change);

    [LoggerMessage(
        EventId = 375,
        Level = LogLevel.Warning,
        Message = "The actor class {Class} is fully interleaved, so its SaveAsync or SaveWithRemindersAsync throws "
            + "whenever another call is saving. Use state.UpdateAsync(old => next), which waits for earlier saves."
    )]
    private static partial void LogInterleavedSave(ILogger log, string @class);
}

/// <summary>What a stored state has beyond the data of its type, and so the next save must write.</summary>
/// <param name="Omitted">
/// The computed properties to leave out. One that is stored is kept up to date, since it may be data to the version
/// that a rollback returns to.
/// </param>
/// <param name="Kept">The members that the type lacks; null for none.</param>
internal sealed record StoredExtras(ImmutableHashSet<(Type, string)> Omitted, KeptMembers? Kept);
