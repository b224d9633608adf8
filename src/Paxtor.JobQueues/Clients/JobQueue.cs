using System.Diagnostics;
using Paxtor.Foundation.Wire;
using Paxtor.Processes;

namespace Paxtor.JobQueues;

/// <summary>A queue as one node has declared it.</summary>
internal abstract class JobQueue(PaxtorNode node, string name, JobQueueOptions options)
{
    public string Name => name;

    public NodeQueues Queues { get; } = NodeQueues.Of(node);

    public JobQueueOptions Options { get; } = options.Resolve(name, node.DefaultBacklogBytes);

    /// <inheritdoc cref="DeclarationReader.Read"/>
    public abstract Dictionary<string, DeclaredJob> ReadDeclarations();
}

/// <summary>Serializes the arguments of a queue's jobs, and enqueues them.</summary>
internal sealed class JobQueue<TJob> : JobQueue, IJobQueue<TJob>, IOutboxQueue<TJob>
{
    private const int MaxArgumentBytes = 64 << 10;

    /// <summary>Bounds the memory of callers that do not await their calls.</summary>
    private const long MaxPendingBytes = 256 << 20;

    private readonly PaxtorNode node;
    private long pendingBytes;

    /// <exception cref="ContractException">The type would not survive serialization.</exception>
    /// <exception cref="PaxtorConfigurationException">An option is out of range.</exception>
    public JobQueue(PaxtorNode node, string name, JobQueueOptions options)
        : base(node, name, options)
    {
        this.node = node;
        node.Serializer.Check(typeof(TJob));
        QueueTelemetry.Declare(name);
    }

    public IServiceProvider? Services { get; init; }

    public async Task<EnqueueResult> EnqueueAsync(
        TJob job,
        EnqueueOptions? options = null,
        CancellationToken cancellationToken = default
    )
    {
        Activity? span = QueueTelemetry.StartEnqueue(Name);
        try
        {
            EnqueueResult result = await SendAsync(Prepare(job, options), cancellationToken).ConfigureAwait(false);
            QueueTelemetry.End(span?.SetTag("paxtor.queue.job.id", result.Id), null);
            return result;
        }
        catch (Exception e)
        {
            QueueTelemetry.End(span, e);
            throw;
        }
    }

    public override Dictionary<string, DeclaredJob> ReadDeclarations() => DeclarationReader.Read(this);

    /// <summary>Checks and serializes a job. The node need not have started.</summary>
    public NewJob Prepare(TJob job, EnqueueOptions? options)
    {
        ArgumentNullException.ThrowIfNull(job);
        return NewJob.Create(Serialize(job), options ?? new EnqueueOptions(), node.Time.GetUtcNow());
    }

    private async Task<EnqueueResult> SendAsync(NewJob job, CancellationToken cancellationToken)
    {
        long size = job.Record.Size + job.Record.Context.Length;
        long pending = Interlocked.Add(ref pendingBytes, size);
        try
        {
            if (pending > MaxPendingBytes)
                throw new LimitReachedException(
                    $"The job was not enqueued, because {MaxPendingBytes >> 20} MiB of jobs for the queue '{Name}' are "
                        + "waiting in this process. Await earlier calls first."
                );
            return await Queues
                .ChangeAsync(
                    Name,
                    client => client.EnqueueAsync(job, Options.MaxBacklogBytes, cancellationToken),
                    cancellationToken
                )
                .ConfigureAwait(false);
        }
        finally
        {
            Interlocked.Add(ref pendingBytes, -size);
        }
    }

    private byte[] Serialize(TJob job)
    {
        using SerializingNode current = new(node.Runtime?.Processes);
        ProtoWriter writer = new(256) { LimitBytes = MaxArgumentBytes };
        try
        {
            node.Serializer.Serialize(writer, job);
            writer.ThrowIfOverLimit();
            return writer.Written.ToArray();
        }
        catch (Exception) when (writer.IsOverLimit)
        {
            throw new LimitReachedException(
                $"The job was not enqueued to '{Name}', because its arguments exceed {MaxArgumentBytes:N0} bytes. "
                    + "Store large data elsewhere, and pass its id."
            );
        }
    }
}
