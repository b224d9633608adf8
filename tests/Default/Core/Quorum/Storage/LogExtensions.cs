using Paxtor.Quorum.Storage;
using Paxtor.Raft;

namespace Paxtor.Quorum.Tests.Storage;

internal static class LogExtensions
{
    /// <summary>Appends a whole batch on a disk that has room for it.</summary>
    public static void Append(this WriteAheadLog log, in RaftPersistBatch batch)
    {
        int parts = 0;
        Assert.True(log.TryAppend(batch, ref parts));
    }
}
