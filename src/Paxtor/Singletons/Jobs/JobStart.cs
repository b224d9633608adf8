using System.Buffers.Binary;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Locks;
using Paxtor.Loop;
using Paxtor.State;
using Paxtor.Store;

namespace Paxtor.Hosting;

/// <summary>
/// What a node found when it started, from which it decides on <see cref="ClusterSingletonOptions.RunAtStart"/> once it
/// owns the job.
/// </summary>
/// <param name="Nodes">Nodes that owned the job or waited for it.</param>
/// <param name="Starts">The number of starts in the record of the job.</param>
/// <param name="Build">Identifies the build of the job's assembly on this node.</param>
internal sealed record JobStart(string[] Nodes, long Starts, long Build)
{
    /// <summary>One entry of another node settles it, and few are left by crashed processes of this one.</summary>
    private const int QueueEntries = 16;

    /// <summary>Reads it, before this node joins the queue. Null when it is not wanted any more.</summary>
    /// <exception cref="ForeignValueException">A record cannot be read.</exception>
    [OnLoop]
    public static async ValueTask<JobStart?> ReadAsync(
        ICoordinationStore store,
        SingletonRegistration registration,
        Func<bool> isWanted,
        LoopAutoResetEvent wake
    )
    {
        Transaction read = Transaction.Of(
            Operation.Get(LockQueueKeys.QueueOf(registration.Key), limit: QueueEntries),
            Operation.Get(JobKeys.Record(registration.Key))
        );
        TransactionResult? found = await StoreRetry.CommitAsync(
            store,
            read,
            isWanted,
            static wanted => wanted(),
            wake,
            StoreRetry.ThrowDenial
        );
        return found is null
            ? null
            : new JobStart(
                [.. found.Results[0].Items.Select(static i => LockQueueRecord.Decode(i).Pid.Node)],
                JobRecordFormat.Decode(found.Results[1].First).Starts.Count,
                BinaryPrimitives.ReadInt64LittleEndian(registration.Service.Module.ModuleVersionId.ToByteArray())
            );
    }

    /// <summary>
    /// Whether the application has started: this node has a new build, or it was the only one and no node that started
    /// with it has counted that since.
    /// </summary>
    public bool IsNew(JobRecord job, string node) =>
        job.Starts.Build != Build || (job.Starts.Count == Starts && Nodes.All(n => n == node));
}
