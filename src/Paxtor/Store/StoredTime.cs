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
}
