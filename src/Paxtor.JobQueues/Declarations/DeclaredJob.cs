using Paxtor.Store;

namespace Paxtor.JobQueues;

/// <summary>A recurring job as this node declares it, with its arguments serialized.</summary>
internal sealed class DeclaredJob
{
    private readonly StoredJob record;

    public DeclaredJob(NewJob job)
    {
        // It belongs to no request, whatever the code that has started the host was doing.
        record = job.Record with { TraceParent = "", Context = [], IsDeclared = true };
        Version = VersionOf(record);
    }

    public string Id => record.Id;

    public Schedule Schedule => record.Recurrence!;

    public ulong Version { get; }

    /// <summary>Returns a hash of all that a declaration says about a job. It is stored.</summary>
    public static ulong VersionOf(StoredJob job) =>
        Fnv1a.Hash(job.Arguments, $"\0{job.Id}\0{job.Key}\0{Convert.ToBase64String(job.Recurrence?.Encode() ?? [])}");

    /// <summary>The transition that removes a job, unless the application has enqueued it since.</summary>
    public static StoredJob? Remove(StoredJob? job, ulong version)
    {
        StoredJob? latest = job?.Successor ?? job;
        return latest is { IsDeclared: true } && VersionOf(latest) == version ? JobTransitions.Delete(job) : job;
    }

    /// <summary>The transition that makes a job as it is declared. An unchanged schedule keeps its next run.</summary>
    public StoredJob Apply(StoredJob? old, Moment moment)
    {
        StoredJob? latest = old?.Successor ?? old;
        bool continues = latest is { IsDeclared: true, Stage: not JobStage.Failed, Stop: not JobStop.Delete };
        if (continues && VersionOf(latest!) == Version)
            return old!;
        DateTimeOffset? due = Schedule.Next(StoredTime.Read(moment.Now));
        StoredJob job = record with { Enqueued = moment.Now, Due = due is null ? record.Due : StoredTime.Write(due) };
        return JobTransitions.Enqueue(old, job, replaces: true, moment);
    }
}
