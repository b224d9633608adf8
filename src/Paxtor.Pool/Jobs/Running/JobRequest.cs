using Paxtor.Foundation.Wire;
using Paxtor.Pool.Globalization;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <summary>A job on its way to the member that runs it.</summary>
internal sealed class JobRequest : IBuiltInPayload<JobRequest>
{
    /// <summary>The node that asked for the job.</summary>
    public required string Origin { get; init; }

    /// <summary>The job's number on that node. 0 if its result is not awaited.</summary>
    public long Number { get; init; }

    /// <summary>The member that shows the job's output.</summary>
    public required string OutputNode { get; init; }

    /// <summary>The number of the output on that member. 0 for the member's own output.</summary>
    public long OutputNumber { get; init; }

    /// <summary>The call, a <see cref="JobCallProto"/>.</summary>
    public required ReadOnlyMemory<byte> Call { get; init; }

    /// <summary>See <see cref="JobOptions.Processors"/>.</summary>
    public int Processors { get; init; } = 1;

    /// <summary>See <see cref="JobOptions.MemoryBytes"/>.</summary>
    public long MemoryBytes { get; init; }

    /// <summary>See <see cref="JobOptions.Priority"/>.</summary>
    public int Priority { get; init; }

    /// <summary>See <see cref="JobOptions.Labels"/>.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>Whether no other job may run beside it.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Whether the member may give the job back while it waits.</summary>
    public bool MayBeGivenBack { get; init; }

    /// <summary>Whether a map has sent it ahead of a free slot, and wants it back if it waits long.</summary>
    public bool IsBatched { get; init; }

    /// <summary>See <see cref="JobOptions.Timeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The cultures of the code that started it. Null if it has none.</summary>
    public JobCulture? Culture { get; init; }

    /// <summary>
    /// Whether this program started the job itself. Never read from a message: a job from the network belongs to
    /// another member, whatever the message says.
    /// </summary>
    public bool IsOwn { get; init; }

    /// <summary>Its claim to slots of the member, once it has one. Not sent.</summary>
    public JobTicket? Ticket { get; set; }

    /// <summary>What the member knows of the job's end. Not sent.</summary>
    public JobEnding? Ending { get; set; }

    /// <summary>Keeps the values to which the call refers, until it is disposed of. Not sent.</summary>
    public IDisposable? Values { get; init; }

    /// <summary>The job's method, once the member has found it. Not sent.</summary>
    public JobMethod? Method { get; set; }

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(JobRequestProto.OriginField, Origin);
        writer.Write(JobRequestProto.NumberField, Number);
        writer.Write(JobRequestProto.OutputNodeField, OutputNode);
        writer.Write(JobRequestProto.OutputNumberField, OutputNumber);
        writer.Write(JobRequestProto.CallField, Call);
        if (Processors != 1)
            writer.Write(JobRequestProto.ProcessorsField, Processors);
        if (MemoryBytes != 0)
            writer.Write(JobRequestProto.MemoryBytesField, MemoryBytes);
        if (Priority != 0)
            writer.Write(JobRequestProto.PriorityField, Priority);
        if (Labels.Count > 0)
            writer.Write(JobRequestProto.LabelsField, string.Join(',', Labels));
        if (IsAlone)
            writer.Write(JobRequestProto.IsAloneField, IsAlone);
        if (MayBeGivenBack)
            writer.Write(JobRequestProto.MayBeGivenBackField, MayBeGivenBack);
        if (IsBatched)
            writer.Write(JobRequestProto.IsSentAheadField, IsBatched);
        if (Timeout is { } timeout)
            writer.Write(JobRequestProto.TimeoutField, timeout);
        if (Culture is not null)
            writer.Write(JobRequestProto.CultureField, Culture.Bytes);
    }

    static JobRequest IBuiltInPayload<JobRequest>.Read(PayloadReader reader)
    {
        string labels = reader.Find<string?>(JobRequestProto.LabelsField) ?? "";
        JobRequest job = new()
        {
            Origin = reader.Find<string>(JobRequestProto.OriginField),
            Number = reader.Find<long>(JobRequestProto.NumberField),
            OutputNode = reader.Find<string>(JobRequestProto.OutputNodeField),
            OutputNumber = reader.Find<long>(JobRequestProto.OutputNumberField),
            Call = reader.Find<ReadOnlyMemory<byte>>(JobRequestProto.CallField),
            Processors = reader.Find(JobRequestProto.ProcessorsField, missing: 1),
            MemoryBytes = reader.Find<long>(JobRequestProto.MemoryBytesField),
            Priority = reader.Find<int>(JobRequestProto.PriorityField),
            Labels = labels.Split(',', StringSplitOptions.RemoveEmptyEntries),
            IsAlone = reader.Find<bool>(JobRequestProto.IsAloneField),
            MayBeGivenBack = reader.Find<bool>(JobRequestProto.MayBeGivenBackField),
            IsBatched = reader.Find<bool>(JobRequestProto.IsSentAheadField),
            Timeout = reader.Find<TimeSpan?>(JobRequestProto.TimeoutField),
            Culture = reader.Find<byte[]?>(JobRequestProto.CultureField) is { } culture ? JobCulture.Of(culture) : null,
        };
        if (string.IsNullOrEmpty(job.Origin) || string.IsNullOrEmpty(job.OutputNode))
            throw new WireFormatException("a job is missing its origin");
        if (job.Processors < 1 || job.MemoryBytes < 0)
            throw new WireFormatException("a job has a negative resource requirement");
        return job;
    }
}
