using Paxtor.Foundation.Wire;

namespace Paxtor.JobQueues;

/// <summary>A job as an application's database holds it until it is relayed.</summary>
/// <param name="Id">Identifies one call to enqueue, among all databases.</param>
/// <param name="JobId">The id of the job.</param>
/// <param name="Job">The encoded <see cref="StoredJob"/>.</param>
/// <param name="Replaces">See <see cref="EnqueueOptions.Replace"/>.</param>
internal sealed record OutboxRow(string Id, string JobId, byte[] Job, bool Replaces)
{
    public const int IdChars = 32;
    public const int MaxQueueChars = QueueKeys.MaxNameChars;

    public static OutboxRow Of(NewJob job)
    {
        StoredJob record = job.Record;
        string id = Guid.CreateVersion7(DateTimeOffset.FromUnixTimeMilliseconds(record.Enqueued)).ToString("N");
        return new OutboxRow(id, record.HasOwnId ? record.Id : id, record.Encode(), job.Replaces);
    }

    /// <exception cref="InvalidDataException">The row is damaged.</exception>
    public NewJob Decode()
    {
        try
        {
            NewJob.CheckText(JobId, "id", nameof(JobId));
            return new NewJob(StoredJob.Decode(JobId, Job), Replaces);
        }
        catch (Exception e) when (e is WireFormatException or ArgumentException)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }
}

/// <summary>What an outbox needs of an <see cref="IJobQueue{TJob}"/>, with the same variance.</summary>
internal interface IOutboxQueue<in TJob>
{
    /// <summary>The services of the application that has added the queue, or null if it was opened on a node.</summary>
    IServiceProvider? Services { get; }

    NewJob Prepare(TJob job, EnqueueOptions? options);
}
