namespace Paxtor.Pool.Values;

/// <summary>
/// The error for an argument or a result that is within the limit of 2 GiB, but too large for the heap of a member.
/// Such a value fails in one large allocation, which leaves the process intact.
/// </summary>
internal static class ValueMemory
{
    /// <param name="what">The value, as the subject of a sentence.</param>
    public static LimitReachedException Exhausted(string what) =>
        new(
            $"{what} does not fit in the memory of its process, which is limited to "
                + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes} bytes. Both the value and its serialized form "
                + "must fit. Split it among several jobs, pass it as a file, or raise the memory limit."
        );
}
