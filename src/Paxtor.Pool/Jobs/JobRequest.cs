using Paxtor.Foundation.Wire;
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

    /// <summary>
    /// The call: 1 the method, 2 its receiver, 3 arguments, 4 positions of services, 5 references to values that the
    /// member fetches. There can be several parts with arguments.
    /// </summary>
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

    /// <summary>See <see cref="JobOptions.Timeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The cultures of the code that started it. Null from a member that does not send them.</summary>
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
        writer.Write(1, Origin);
        writer.Write(2, Number);
        writer.Write(3, OutputNode);
        writer.Write(4, OutputNumber);
        writer.Write(5, Call);
        if (Processors != 1)
            writer.Write(6, Processors);
        if (MemoryBytes != 0)
            writer.Write(7, MemoryBytes);
        if (Priority != 0)
            writer.Write(8, Priority);
        if (Labels.Count > 0)
            writer.Write(9, string.Join(',', Labels));
        if (IsAlone)
            writer.Write(10, IsAlone);
        if (MayBeGivenBack)
            writer.Write(11, MayBeGivenBack);
        if (Timeout is { } timeout)
            writer.Write(20, timeout);
        if (Culture is not null)
            writer.Write(21, Culture.Bytes);
    }

    static JobRequest IBuiltInPayload<JobRequest>.Read(PayloadReader reader)
    {
        string origin = "";
        string outputNode = "";
        long number = 0;
        long outputNumber = 0;
        ReadOnlyMemory<byte> call = default;
        int processors = 1;
        long memory = 0;
        int priority = 0;
        string labels = "";
        bool isAlone = false;
        bool mayBeGivenBack = false;
        TimeSpan? timeout = null;
        byte[]? culture = null;
        while (reader.Next(out int field))
        {
            switch (field)
            {
                case 1:
                    origin = reader.Read<string>();
                    break;
                case 2:
                    number = reader.Read<long>();
                    break;
                case 3:
                    outputNode = reader.Read<string>();
                    break;
                case 4:
                    outputNumber = reader.Read<long>();
                    break;
                case 5:
                    call = reader.Read<ReadOnlyMemory<byte>>();
                    break;
                case 6:
                    processors = reader.Read<int>();
                    break;
                case 7:
                    memory = reader.Read<long>();
                    break;
                case 8:
                    priority = reader.Read<int>();
                    break;
                case 9:
                    labels = reader.Read<string>();
                    break;
                case 10:
                    isAlone = reader.Read<bool>();
                    break;
                case 11:
                    mayBeGivenBack = reader.Read<bool>();
                    break;
                case 20:
                    timeout = reader.Read<TimeSpan>();
                    break;
                case 21:
                    culture = reader.Read<byte[]?>();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        if (string.IsNullOrEmpty(origin) || string.IsNullOrEmpty(outputNode))
            throw new WireFormatException("a job is missing its origin");
        if (processors < 1 || memory < 0)
            throw new WireFormatException("a job has a negative resource requirement");
        return new JobRequest
        {
            Origin = origin,
            Number = number,
            OutputNode = outputNode,
            OutputNumber = outputNumber,
            Call = call,
            Processors = processors,
            MemoryBytes = memory,
            Priority = priority,
            Labels = labels?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [],
            IsAlone = isAlone,
            MayBeGivenBack = mayBeGivenBack,
            Timeout = timeout,
            Culture = culture is null ? null : JobCulture.Of(culture),
        };
    }
}
