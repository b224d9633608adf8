using Paxtor.Foundation;
using Paxtor.Foundation.Wire;

namespace Paxtor.Serialization;

/// <summary>Proves that the bytes of a value read back to an equal value.</summary>
/// <remarks>
/// No list of lossy types is complete, so the value is deserialized and compared. That is too slow for every message,
/// so by default only those that <c>Doubt</c> has marked are verified.
/// </remarks>
/// <param name="serializer">The serializer.</param>
/// <param name="warn">Gets each change that loses no data.</param>
/// <param name="isExact">
/// Whether to refuse two changes that a message may otherwise have: U+FFFD for half of a surrogate pair, and a list for
/// a set whose comparer is not the default.
/// </param>
internal readonly struct RoundTrip(IPayloadSerializer serializer, Action<string>? warn, bool isExact = false)
{
    private static readonly WeakCache<IPayloadSerializer, ValueComparer> OfOtherSerializers = new();

    /// <summary>Whether JSON has U+FFFD, which may stand for half of a surrogate pair.</summary>
    public static bool HasReplacement(ReadOnlySpan<byte> json) => json.IndexOf(@"\uFFFD"u8) >= 0;

    /// <summary>Writes an argument or result, and verifies it.</summary>
    /// <param name="json">The same serializer.</param>
    /// <param name="writer">Receives the bytes.</param>
    /// <param name="value">The value.</param>
    /// <param name="always">Whether to verify also a value without <see cref="Doubt"/>.</param>
    /// <exception cref="ContractException">The value would arrive changed.</exception>
    public void WriteMessage<T>(IJsonSerializer json, ProtoWriter writer, T value, bool always)
    {
        int start = writer.Length;
        if (json.Write(writer, value) || always || isExact && HasReplacement(writer.Written[start..]))
            VerifyMessage(json, value, writer.Written[start..]);
    }

    /// <summary>Returns why a state would not come back as it is; null if it would.</summary>
    public string? FindLoss<T>(T value, ReadOnlySpan<byte> bytes) => Describe<T>(Find(value, bytes, isState: true));

    private void VerifyMessage<T>(IJsonSerializer json, T value, ReadOnlySpan<byte> bytes)
    {
        if (Find(value, bytes, isState: false) is not { } first)
            return;
        // Other threads may change an argument meanwhile, such as live counters. A loss is the same each time.
        ProtoWriter again = new(bytes.Length + 16);
        json.Write(again, value);
        if (
            Find(value, again.Written, isState: false) is { } second
            && (second == first || bytes.SequenceEqual(again.Written))
        )
            throw new ContractException($"The value would not arrive as it was sent: {Describe<T>(first)}");
    }

    private Difference? Find<T>(T value, ReadOnlySpan<byte> bytes, bool isState)
    {
        T? copy;
        try
        {
            copy = serializer.Deserialize<T>(bytes);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return new Difference($"can be serialized, but not deserialized: {e.Message.TrimEnd('.')}");
        }

        ValueComparer comparer = (serializer as IJsonSerializer)?.Comparer
            ?? OfOtherSerializers.GetOrAdd(serializer, static _ => new(static _ => false, isJson: false));
        // The query in an argument may have effects, or run only once. That in a state runs at each use anyway.
        return comparer.Compare(value, copy, typeof(T), runsQueries: isState, warn, isExact);
    }

    private static string? Describe<T>(Difference? found) =>
        found is null ? null : $"{Difference.NameOf(typeof(T))}{found.Path} {found.Problem}.";
}
