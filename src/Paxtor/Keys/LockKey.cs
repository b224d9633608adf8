using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Paxtor;

/// <summary>
/// The key of a lock, singleton or virtual actor. Equal values produce the same key on every node and in every version
/// of Paxtor.
/// </summary>
/// <remarks>
/// Values of different kinds are never the same key. The kinds are:
/// <list type="bullet">
/// <item>Strings, compared by their characters without Unicode normalisation. The empty string is a key. Characters are
/// another kind: 'a' is not "a".</item>
/// <item>Integers of any type, by value: (byte)1, 1L and a BigInteger of 1 are the same key.</item>
/// <item>Decimals, by value: 1.50m is 1.5m, but neither the integer nor the float.</item>
/// <item>Half, float and double, by value. All NaNs are the same key.</item>
/// <item>DateTimeOffset, and DateTime that is UTC or local, by the point in time, whatever the offset.</item>
/// <item>DateTime of kind Unspecified, which is not a point in time. Two equal DateTimes can therefore be different
/// keys, because <c>==</c> ignores <see cref="DateTime.Kind"/>. Databases often return Unspecified: use
/// <see cref="DateTime.SpecifyKind"/> or a DateTimeOffset.</item>
/// <item>DateOnly, TimeOnly and TimeSpan. All times are exact to the tick of 100 ns.</item>
/// <item>Guid; bool; bytes (byte[], memory of bytes), by content.</item>
/// <item>Tuples, whether of reference or value type. Arrays and lists, by content and order: an array and a List with
/// the same items are the same key.</item>
/// <item>Records, structs and enums with <see cref="PaxtorKeyAttribute"/>.</item>
/// </list>
/// Null and all other types are rejected with an <see cref="ArgumentException"/>, as is a key over 64 KiB or 16 levels
/// of nesting. A lock's key is also limited by <see cref="LockServiceOptions.MaxKeyBytes"/>, and an actor's to 4,096
/// bytes with its class. Keys appear in logs and traces, so keep secrets out of them.
/// </remarks>
/// <example>
/// <code>
/// LockKey key = ("invoice", 42);
/// (string table, int id) = key.As&lt;(string, int)&gt;();
/// Console.WriteLine($"{key} is row {id} of {table}");
///
/// await using LockHandle held = await locks.AcquireAsync(LockKey.From(new Seat("A", 7)));
///
/// [PaxtorKey("seat")]
/// public sealed record Seat(string Row, int Number);
/// </code>
/// </example>
[DebuggerDisplay("{ToString()}")]
[JsonConverter(typeof(LockKeyJsonConverter))]
public readonly struct LockKey : IEquatable<LockKey>
{
    private readonly byte[]? encoded;

    /// <param name="encoded">Canonical bytes. For bytes from the store or another node, use <see cref="Read"/>.</param>
    internal LockKey(byte[] encoded) => this.encoded = encoded;

    /// <summary>
    /// The items of a tuple or list, or the properties of a type with <see cref="PaxtorKeyAttribute"/>, each as a key.
    /// Empty for all other keys. Each call creates a new list.
    /// </summary>
    public IReadOnlyList<LockKey> Parts =>
        encoded is [>= (byte)KeyKind.Tuple and var kind, ..] ? KeyText.Parts(encoded, (KeyKind)kind)! : [];

    /// <summary>The canonical bytes. Empty for the default value, which is not a key.</summary>
    internal ReadOnlySpan<byte> Encoded => encoded;

    /// <summary>Reads bytes that come from the store or another node. Null when they are not those of a key.</summary>
    internal static LockKey? Read(ReadOnlySpan<byte> encoded) =>
        KeyText.IsKey(encoded) ? (LockKey?)new LockKey(encoded.ToArray()) : null;

    /// <summary>Creates a key from a value.</summary>
    /// <param name="value">The value.</param>
    /// <exception cref="ArgumentNullException">The value or a part of it is null.</exception>
    /// <exception cref="ArgumentException">The value's type is not supported, or the key is too large.</exception>
    public static LockKey From(object value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return value is LockKey key ? key : new LockKey(KeyEncoder.Encode(value));
    }

    /// <summary>Creates a key from a tuple of values.</summary>
    /// <param name="first">The first value.</param>
    /// <param name="second">The second value.</param>
    /// <param name="others">More values.</param>
    /// <exception cref="ArgumentException">A value is null or of an unsupported type.</exception>
    public static LockKey Tuple(object first, object second, params object[] others)
    {
        ArgumentNullException.ThrowIfNull(others);
        KeyWriter writer = new();
        writer.Kind(KeyKind.Tuple);
        writer.Count(others.Length + 2);
        KeyEncoder.Write(ref writer, first, 1);
        KeyEncoder.Write(ref writer, second, 1);
        foreach (object other in others)
            KeyEncoder.Write(ref writer, other, 1);
        return new LockKey(writer.ToArray());
    }

    /// <summary>Parses a key in the format of <see cref="ToString"/>.</summary>
    /// <param name="text">For example <c>"orders"</c> (in quotation marks), <c>42</c>, <c>("order", 42)</c>.</param>
    /// <exception cref="FormatException">The text is not a valid key, or exceeds 1,048,576 characters.</exception>
    public static LockKey Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return KeyText.Parse(text);
    }

    /// <summary>
    /// Returns the value that the key was created from, the reverse of <see cref="From"/>:
    /// <c>var (table, id) = key.As&lt;(string, int)&gt;();</c>
    /// </summary>
    /// <remarks>
    /// A number can be read as any type of its kind that holds it exactly. A point in time is returned in UTC. A type
    /// with <see cref="PaxtorKeyAttribute"/> is created through its constructor and setters. An enum without that
    /// attribute is read from an integer.
    /// </remarks>
    /// <typeparam name="T">The type of the value. <see cref="LockKey"/> matches any part.</typeparam>
    /// <exception cref="InvalidCastException">The key is not a value of this type.</exception>
    public T As<T>()
    {
        if (encoded is null)
            throw new InvalidCastException("The default value of LockKey is not a key, so it has no value.");
        KeyDecoder decoder = new();
        return decoder.TryRead(this, typeof(T), out object? value)
            ? (T)value!
            : throw new InvalidCastException(
                $"The key {KeyMismatch.Show(this)} is not of type {KeyMismatch.Show(typeof(T))}: "
                    + $"{decoder.Mismatch!.Explain(this)}.",
                decoder.Mismatch.Cause
            );
    }

    /// <summary>Tries to convert the key back to a value, as <see cref="As"/> does.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="value">The value.</param>
    /// <returns>Whether the key is a value of this type.</returns>
    public bool TryAs<T>([MaybeNullWhen(false)] out T value)
    {
        object? read = null;
        bool fits = encoded is not null && new KeyDecoder().TryRead(this, typeof(T), out read);
        value = fits ? (T)read! : default;
        return fits;
    }

    /// <summary>
    /// Formats the key as text that <see cref="Parse"/> accepts, such as <c>"orders"</c>, <c>42</c>, <c>1.5m</c>,
    /// <c>1.5d</c>, <c>("order", 42)</c>, <c>[1, 2]</c> or <c>name{1, 2}</c>.
    /// </summary>
    /// <remarks>
    /// The text is the same in every version, so it can be stored. It escapes control characters, but not other
    /// invisible ones, which Paxtor's logs and commands escape as well.
    /// </remarks>
    public override string ToString() => encoded is null ? "" : KeyText.Format(encoded);

    /// <inheritdoc/>
    public bool Equals(LockKey other) => Encoded.SequenceEqual(other.Encoded);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is LockKey other && Equals(other);

    /// <summary>Returns a hash that is the same on every node and in every run.</summary>
    public override int GetHashCode()
    {
        uint hash = 2166136261;
        foreach (byte b in Encoded)
            hash = (hash ^ b) * 16777619;
        return (int)hash;
    }

    internal void ThrowIfDefault()
    {
        if (encoded is null)
            throw new ArgumentException(
                "The key is the default value of LockKey. Create a key from a value, for example a string."
            );
    }

    /// <summary>Returns whether two keys are equal.</summary>
    public static bool operator ==(LockKey left, LockKey right) => left.Equals(right);

    /// <summary>Returns whether two keys differ.</summary>
    public static bool operator !=(LockKey left, LockKey right) => !left.Equals(right);

    /// <summary>Creates a key from a string.</summary>
    public static implicit operator LockKey(string value)
    {
        ArgumentNullException.ThrowIfNull(value);
        return new(KeyEncoder.Encode(value));
    }

    /// <summary>Creates a key from an integer.</summary>
    public static implicit operator LockKey(int value) => new(KeyEncoder.Encode(value));

    /// <summary>Creates a key from an integer.</summary>
    public static implicit operator LockKey(long value) => new(KeyEncoder.Encode(value));

    /// <summary>Creates a key from an integer.</summary>
    public static implicit operator LockKey(ulong value) => From(value);

    /// <summary>Creates a key from an integer.</summary>
    public static implicit operator LockKey(Int128 value) => From(value);

    /// <summary>Creates a key from an integer.</summary>
    public static implicit operator LockKey(BigInteger value) => From(value);

    /// <summary>Creates a key from a decimal.</summary>
    public static implicit operator LockKey(decimal value) => From(value);

    /// <summary>Creates a key from a floating-point number.</summary>
    public static implicit operator LockKey(double value) => From(value);

    /// <summary>Creates a key from a bool.</summary>
    public static implicit operator LockKey(bool value) => From(value);

    /// <summary>Creates a key from a character.</summary>
    public static implicit operator LockKey(char value) => From(value);

    /// <summary>Creates a key from a GUID.</summary>
    public static implicit operator LockKey(Guid value) => From(value);

    /// <summary>
    /// Creates a key from a point in time or, if <see cref="DateTime.Kind"/> is Unspecified, from a time without a
    /// zone.
    /// </summary>
    public static implicit operator LockKey(DateTime value) => From(value);

    /// <summary>Creates a key from a point in time.</summary>
    public static implicit operator LockKey(DateTimeOffset value) => From(value);

    /// <summary>Creates a key from a date.</summary>
    public static implicit operator LockKey(DateOnly value) => From(value);

    /// <summary>Creates a key from a time of day.</summary>
    public static implicit operator LockKey(TimeOnly value) => From(value);

    /// <summary>Creates a key from a duration.</summary>
    public static implicit operator LockKey(TimeSpan value) => From(value);

    /// <summary>Creates a key from bytes.</summary>
    public static implicit operator LockKey(byte[] value) => From(value);

    /// <summary>Creates a key from a list.</summary>
    public static implicit operator LockKey(object[] value) => From(value);

    /// <summary>Creates a key from a tuple.</summary>
    public static implicit operator LockKey((object First, object Second) value) => From(value);

    /// <summary>Creates a key from a tuple.</summary>
    public static implicit operator LockKey((object First, object Second, object Third) value) => From(value);
}

/// <summary>
/// Converts a key to and from a JSON string in the format of <see cref="LockKey.ToString"/>. The default value is an
/// empty string.
/// </summary>
/// <remarks>Public only so that the application's <see cref="JsonSerializerContext"/> can use it.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LockKeyJsonConverter : JsonConverter<LockKey>
{
    /// <inheritdoc/>
    public override LockKey Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Parse(reader.GetString());

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, LockKey value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());

    /// <inheritdoc/>
    public override LockKey ReadAsPropertyName(
        ref Utf8JsonReader reader,
        Type typeToConvert,
        JsonSerializerOptions options
    ) => Parse(reader.GetString());

    /// <inheritdoc/>
    public override void WriteAsPropertyName(Utf8JsonWriter writer, LockKey value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value.ToString());

    private static LockKey Parse(string? text)
    {
        if (text is null or "")
            return default;
        try
        {
            return LockKey.Parse(text);
        }
        catch (FormatException e)
        {
            throw new JsonException(e.Message, e);
        }
    }
}
