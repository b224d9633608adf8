using System.Runtime.InteropServices;
using Paxtor.Quorum.Wire;

namespace Paxtor.Quorum.Tests.Wire;

public sealed class LogMemoryTests
{
    /// <summary>
    /// The log is cut when its entries have a certain size. The arrays behind them must not be much larger.
    /// </summary>
    [Theory]
    [InlineData(100, 100)]
    [InlineData(1_000, 100_000)]
    [InlineData(1_000, 262_000)]
    [InlineData(1_000, 1_000_000)]
    [InlineData(87_000, 88_000)]
    [InlineData(132_000, 132_000)]
    public void Copies_TakeLittleMoreMemoryThanTheirData(int first, int second)
    {
        LogMemory memory = new();
        HashSet<byte[]> arrays = [];
        long bytes = 0;
        while (bytes < 20_000_000)
        {
            foreach (int length in (int[])[first, second])
            {
                Assert.True(MemoryMarshal.TryGetArray(memory.Copy(new byte[length]), out ArraySegment<byte> copy));
                arrays.Add(copy.Array!);
                bytes += length;
            }
        }

        Assert.InRange(arrays.Sum(static a => (long)a.Length), bytes, bytes * 3 / 2);
    }
}
