using System.Buffers.Binary;
using System.Text;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;
using Paxtor.Loop;
using Paxtor.Node;
using Paxtor.Sessions;
using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>Keeps a queue's recurring jobs as the running nodes declare them.</summary>
/// <remarks>
/// <para>Nothing says which of two deployments is the newer, and after a rollback the older one is right. So each node
/// publishes its declarations under its session, and a job is changed or removed only once no node declares it as it
/// is. A new job is added at once.</para>
/// <para>A record next to each job says which declaration it has come from, and is written in the same commit. Nodes
/// compare these records rather than the jobs, so a job that an operator deletes stays deleted until a node starts.
/// </para>
/// </remarks>
/// <param name="client">The queue.</param>
/// <param name="application">A node removes only the jobs of its own application, since others may be down.</param>
/// <param name="declared">This node's declarations, by id.</param>
[OnLoop]
internal sealed class DeclarationKeeper(
    QueueClient client,
    string application,
    IReadOnlyDictionary<string, DeclaredJob> declared
)
{
    /// <summary>The member list says when to check. This covers a session that a restarted node has replaced.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(15);

    /// <summary>How long a node waits before it undoes what a node that started later has declared.</summary>
    private static readonly TimeSpan TimeForRestart = TimeSpan.FromMinutes(2);

    private readonly QueueStore queue = client.Queue;
    private readonly LoopAutoResetEvent wake = new(client.Queue.Loop);

    /// <summary>The jobs that this node has not yet written. It does so once, even if their records match.</summary>
    private readonly HashSet<string> unapplied = new(declared.Keys, StringComparer.Ordinal);

    /// <summary>The timestamps since which no node declares some records, by their revisions.</summary>
    private Dictionary<long, long> abandonedSince = [];
    private Session? published;

    /// <summary>The records up to this revision are older than this node's declarations.</summary>
    private long? startRevision;
    private bool isStopped;

    public void Start() => LoopTasks.Run(queue.Loop, RunAsync());

    public void Stop()
    {
        isStopped = true;
        wake.Set();
    }

    private static long HashOf(string id) => (long)Fnv1a.Hash(id);

    private async ValueTask RunAsync()
    {
        using IDisposable members = queue.Node.Members!.Observe(wake.Set);
        RetryBackoff backoff = new(queue.Loop.Random);
        while (!isStopped)
        {
            bool isDone = false;
            try
            {
                isDone = await CheckAsync();
            }
#pragma warning disable CA1031 // It is reported. If it left this method, it would end the node.
            catch (Exception e)
#pragma warning restore CA1031
            {
                queue.Report(e);
            }

            if (isDone)
                backoff = new RetryBackoff(queue.Loop.Random);
            await wake.WaitAsync(isDone ? CheckInterval : backoff.Next());
        }
    }

    /// <summary>Makes the changes that are due, and returns false if one of them must be repeated.</summary>
    private async ValueTask<bool> CheckAsync()
    {
        await FollowSessionAsync();

        // Before the declarers: a node publishes before it writes a record, so one that is missing later has left.
        KeyRange range = KeyRange.Prefix(queue.Keys.Declarations);
        (List<KeyValue> records, long revision) = await queue.Store.ScanAsync(range);
        startRevision ??= revision;
        HashSet<long> live = records.Count == 0 ? [] : await ReadPublishedAsync();
        if (isStopped)
            return true;

        bool isDone = true;
        foreach (ValueTask<bool> change in StartChanges([.. records.Select(Read)], live))
            isDone &= await change;
        return isDone;
    }

    /// <param name="records">The stored declarations.</param>
    /// <param name="live">The versions, and the hashes of the ids, that any node declares.</param>
    private List<ValueTask<bool>> StartChanges(Record[] records, HashSet<long> live)
    {
        List<ValueTask<bool>> changes = [];
        foreach (string id in declared.Keys.Except(records.Select(static record => record.Id), StringComparer.Ordinal))
            changes.Add(ApplyAsync(declared[id], revision: 0));

        Dictionary<long, long> waiting = [];
        foreach (Record record in records)
        {
            if (declared.TryGetValue(record.Id, out DeclaredJob? own))
            {
                bool isDue =
                    record.Version == own.Version
                        ? unapplied.Contains(own.Id)
                        : !live.Contains((long)record.Version) && HasWaited(record, waiting);
                if (isDue)
                    changes.Add(ApplyAsync(own, record.Revision));
            }
            else if (record.Application == application && !live.Contains(HashOf(record.Id)))
            {
                if (HasWaited(record, waiting))
                    changes.Add(RemoveAsync(record));
            }
        }

        abandonedSince = waiting;
        return changes;
    }

    /// <summary>
    /// Whether a record that no node declares may be replaced or removed. One that was written after this node started
    /// probably comes from the only instance of a newer deployment, whose restart must not move its runs.
    /// </summary>
    private bool HasWaited(Record record, Dictionary<long, long> waiting)
    {
        if (record.Revision <= startRevision)
            return true;
        TimeProvider time = queue.Loop.Time;
        long since = abandonedSince.GetValueOrDefault(record.Revision, time.GetTimestamp());
        waiting[record.Revision] = since;
        return time.GetElapsedTime(since) >= TimeForRestart;
    }

    private async ValueTask<bool> ApplyAsync(DeclaredJob job, long revision)
    {
        byte[] record = new DeclarationProto(application, job.Version).ToArray();
        GuardedWrite put = new(Operation.Put(queue.Keys.Declarations.Append(job.Id), record), revision);
        ChangeResult result = await client.ChangeAsync(job.Id, job.Apply, put, CancellationToken.None);
        if (result.IsChanged)
            QueueLog.DeclarationApplied(queue.Log, job.Id, queue.Keys.Name, job.Schedule);
        if (result.Error is null)
            unapplied.Remove(job.Id);
        return Succeeded(result);
    }

    private async ValueTask<bool> RemoveAsync(Record record)
    {
        GuardedWrite delete = new(Operation.Delete(queue.Keys.Declarations.Append(record.Id)), record.Revision);
        ChangeResult result = await client.ChangeAsync(
            record.Id,
            (job, _) => DeclaredJob.Remove(job, record.Version),
            delete,
            CancellationToken.None
        );
        if (result.IsChanged)
            QueueLog.DeclarationRemoved(queue.Log, record.Id, queue.Keys.Name);
        return Succeeded(result);
    }

    /// <summary>Another node's change is no error, and the node itself logs an outage.</summary>
    private bool Succeeded(ChangeResult result)
    {
        if (result.Error is not (null or OperationCanceledException or QuorumUnavailableException))
            queue.Report(result.Error);
        return result.Error is null;
    }

    private async ValueTask FollowSessionAsync()
    {
        Session session = queue.Node.Sessions.Valid ?? throw new NoQuorumException("The node has no session.");
        if (published == session)
            return;

        // An outage that has ended this node's session may have ended the others', which then only seem to have left.
        if (published is not null)
            startRevision = 0;
        if (declared.Count > 0)
            await PublishAsync(session);
        published = session;
    }

    private async ValueTask PublishAsync(Session session)
    {
        IEnumerable<long> hashes = declared.Values.SelectMany(static job =>
            (long[])[HashOf(job.Id), (long)job.Version]
        );
        StoreKey own = queue.Keys.Declarers.Append(QueueKeys.Number(session.Lease.Value));
        Operation put = Operation.Put(own, hashes.SelectMany(QueueKeys.Number).ToArray(), session.Lease);
        await queue.Store.CommitAsync(Transaction.Of(put));
    }

    private async ValueTask<HashSet<long>> ReadPublishedAsync()
    {
        KeyRange range = KeyRange.Prefix(queue.Keys.Declarers);
        (List<KeyValue> declarers, _) = await queue.Store.ScanAsync(range);
        HashSet<long> hashes = [];
        foreach (KeyValue declarer in declarers)
        {
            for (int at = 0; at < declarer.Value.Length; at += sizeof(long))
                hashes.Add(BinaryPrimitives.ReadInt64BigEndian(declarer.Value.Span[at..]));
        }

        return hashes;
    }

    private Record Read(KeyValue stored)
    {
        DeclarationProto read = DeclarationProto.Read(stored.Value.Span);
        string id = Encoding.UTF8.GetString(stored.Key.Span[queue.Keys.Declarations.Length..]);
        return new Record(id, read.Application, read.Version, stored.ModRevision);
    }

    private sealed record Record(string Id, string Application, ulong Version, long Revision);
}
