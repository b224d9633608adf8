using Paxtor.Foundation.Wire;

namespace Paxtor.Store;

/// <summary>Checks the times in records of the store, which are milliseconds since 1970.</summary>
internal static class StoredTime
{
    private static readonly long Min = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    private static readonly long Max = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Returns the time if it is in range.</summary>
    /// <exception cref="WireFormatException">A <see cref="DateTimeOffset"/> cannot hold it.</exception>
    public static long Check(long milliseconds) =>
        milliseconds >= Min && milliseconds <= Max
            ? milliseconds
            : throw new WireFormatException("a time is out of range");

    /// <inheritdoc cref="Check"/>
    public static DateTimeOffset Read(long milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds(Check(milliseconds));

    /// <summary>Reads a time for which 0 means none.</summary>
    public static DateTimeOffset? ReadOrNull(long? milliseconds) =>
        milliseconds is null or 0 ? null : Read(milliseconds.Value);

    public static long Write(DateTimeOffset? time) => time?.ToUnixTimeMilliseconds() ?? 0;
}
