using Paxtor.Pool.Load;
using Paxtor.Pool.Members;
using Paxtor.Processes;

namespace Paxtor.Pool.Jobs;

/// <inheritdoc cref="IJobHost"/>
[Process("paxtor.pool.host")]
internal sealed class JobHostProcess(JobRunner runner, AwaitedJobs awaited, LoadService loads, PoolNode node) : IJobHost
{
    /// <summary>
    /// Jobs that this member has reported as missing. If their start comes late, it is refused. The set stays small,
    /// because a job gets into it only when its connection was lost.
    /// </summary>
    private readonly HashSet<(string Origin, long Number)> barred = [];

    public ValueTask<JobStartReply> StartAsync(JobRequest request) =>
        new(
            barred.Count > 0 && barred.Contains((request.Origin, request.Number))
                ? new JobStartReply
                {
                    Refusal =
                        "The job arrived too late: its connection was lost in transit, and it may have "
                        + "started on another member.",
                }
                : runner.Start(request)
        );

    public ValueTask CancelAsync(string origin, long number, string why)
    {
        runner.Cancel(origin, number, why);
        return default;
    }

    public ValueTask<bool> HasAsync(string origin, long number, long incarnation)
    {
        if (incarnation != node.Incarnation || runner.Has(origin, number))
            return new ValueTask<bool>(true);
        barred.Add((origin, number));
        return new ValueTask<bool>(false);
    }

    public ValueTask<long> CountAsync() => new(runner.Queue.Unended);

    public ValueTask<LoadReport> GetLoadAsync() => new(runner.Queue.Report());

    public ValueTask<bool> LeavesAloneAsync(string other, long incarnation) =>
        new(
            node.Members.Any(m => m.IsDraining && m.Incarnation == incarnation && m.Node == other)
                && loads.Balancer.IsLeftAlone(other)
        );

    // No job comes any more, so nothing waits for this process.
    public async ValueTask<bool> IsDrainedAsync() =>
        awaited.IsEmpty && await runner.IsDrainedAsync().ConfigureAwait(false);
}

/// <summary>The reply to a start: the job's process, or the reason of a refusal.</summary>
internal sealed class JobStartReply : IBuiltInPayload<JobStartReply>
{
    /// <summary>The process. The default value if the job was refused.</summary>
    public Pid Pid { get; init; }

    /// <summary>The reason of the refusal. Null if the job started. A refused job did nothing.</summary>
    public string? Refusal { get; init; }

    /// <summary>Whether the member refuses all jobs from now on.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Whether the member is a worker that is replaced soon.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>The member's load, with this job in it.</summary>
    public LoadReport? Load { get; init; }

    void IBuiltInPayload.Write(PayloadWriter writer)
    {
        writer.Write(JobStartReplyProto.PidField, Pid);
        if (Refusal is not null)
            writer.Write(JobStartReplyProto.RefusalField, Refusal);
        writer.Write(JobStartReplyProto.LoadField, Load);
        if (IsClosed)
            writer.Write(JobStartReplyProto.IsClosedField, IsClosed);
        if (IsReplaced)
            writer.Write(JobStartReplyProto.IsReplacedField, IsReplaced);
    }

    static JobStartReply IBuiltInPayload<JobStartReply>.Read(PayloadReader reader) =>
        new()
        {
            Pid = reader.Find<Pid>(JobStartReplyProto.PidField),
            Refusal = reader.Find<string?>(JobStartReplyProto.RefusalField),
            Load = reader.Find<LoadReport?>(JobStartReplyProto.LoadField),
            IsClosed = reader.Find<bool>(JobStartReplyProto.IsClosedField),
            IsReplaced = reader.Find<bool>(JobStartReplyProto.IsReplacedField),
        };
}

/// <summary>Starts jobs on a member. A process on each member, with the name <see cref="Name"/>.</summary>
[ProcessContract("paxtor.pool.jobs.v1")]
internal interface IJobHost
{
    public const string Name = "paxtor.pool.jobs";

    /// <summary>Starts a job.</summary>
    [ContractMethod("start")]
    ValueTask<JobStartReply> StartAsync(JobRequest request);

    /// <summary>
    /// Requests the exit of a job whose result is no longer awaited. Does nothing if the job is not here.
    /// </summary>
    /// <param name="origin">The node that asked for the job.</param>
    /// <param name="number">The job's number on that node.</param>
    /// <param name="why">The reason of its exit.</param>
    [ContractMethod("cancel")]
    [OneWay]
    ValueTask CancelAsync(string origin, long number, string why);

    /// <summary>
    /// Whether a job whose result is awaited is here and has not ended, as far as this node can tell. After the reply
    /// that it is not, this node does not begin the job either, should its start come late. From then on the job may be
    /// begun elsewhere.
    /// </summary>
    /// <param name="origin">The node that asked for the job.</param>
    /// <param name="number">The job's number on that node.</param>
    /// <param name="incarnation">
    /// The incarnation of this node that the caller means. Any other incarnation replies that the job may be here,
    /// because it knows nothing of the other's jobs.
    /// </param>
    [ContractMethod("has")]
    ValueTask<bool> HasAsync(string origin, long number, long incarnation);

    /// <summary>Returns the number of jobs that have come to this member and not ended.</summary>
    [ContractMethod("count")]
    ValueTask<long> CountAsync();

    /// <summary>Returns this member's load.</summary>
    [ContractMethod("load")]
    ValueTask<LoadReport> GetLoadAsync();

    /// <summary>
    /// Whether this member places no more jobs on a member that is drained, and that one has replied to the start of
    /// every job from here.
    /// </summary>
    /// <param name="other">The name of the member that is drained.</param>
    /// <param name="incarnation">Its incarnation.</param>
    [ContractMethod("alone")]
    ValueTask<bool> LeavesAloneAsync(string other, long incarnation);

    /// <summary>
    /// Whether this member, which is drained, has finished its jobs, and can leave the pool without a loss. Call it
    /// when all other members leave this one alone.
    /// </summary>
    [ContractMethod("drained")]
    ValueTask<bool> IsDrainedAsync();
}
