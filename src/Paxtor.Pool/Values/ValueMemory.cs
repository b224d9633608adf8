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
            $"{what} does not fit into the memory of its process, which may use "
                + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes} bytes. "
                + "A value needs room for itself and for its serialized form. "
                + "Split it among several jobs, pass it as a file, or raise the memory limit."
        );
}
