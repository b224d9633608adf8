using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Sessions;

namespace Paxtor.JobQueues;

/// <summary>The key under which guards know the fencing tokens of a queued job.</summary>
internal static class JobFence
{
    /// <summary>The first part of each key. The queue and the id follow.</summary>
    public const string Kind = "paxtor.job";

    public static LockKey KeyOf(string queue, string id) => LockKey.Tuple(Kind, queue, id);

    /// <summary>Returns the job that a key stands for, or null if it is that of a lock.</summary>
    public static (string Queue, string Id)? Read(LockKey key)
    {
        LockKey[] parts = KeyText.Parts(key.Encoded) ?? [];
        object?[] values = [.. parts.Select(static part => KeyText.Scalar(part.Encoded))];
        return values is [Kind, string queue, string id] && QueueKeys.IsName(queue) ? (queue, id) : null;
    }

    /// <summary>Checks whether a key is that of a job whose valid attempt has the token.</summary>
    [OnLoop]
    public static async ValueTask<bool> IsHeldAsync(ICoordinationStore store, LockKey key, long token)
    {
        if (Read(key) is not (string queue, string id))
            return false;
        QueueKeys keys = new(queue);
        Transaction readJob = Transaction.Of(Operation.Get(keys.Job(id)));
        KeyValue? record = (await store.CommitAsync(readJob)).Results[0].First;
        StoredJob? job = record is null ? null : StoredJob.Decode(id, record.Value.Span);
        if (job?.Stage != JobStage.Running)
            return false;

        Transaction readClaim = Transaction.Of(
            Operation.Get(WellKnownKeys.TokenBase),
            Operation.Get(keys.EntriesOf(job)[0]),
            Operation.Get(keys.Workers.Append(QueueKeys.Number(job.Lease)))
        );
        OperationResult[] read = (await store.CommitAsync(readClaim)).Results;
        bool sessionLives = read[2].First is not null;
        return sessionLives && SessionFactory.TokenBaseOf(read[0].First) + read[1].First?.ModRevision == token;
    }
}
