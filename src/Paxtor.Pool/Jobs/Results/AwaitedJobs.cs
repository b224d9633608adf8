using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Paxtor.Pool.Load;
using Paxtor.Pool.Values;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// The jobs whose results this member waits for, by their numbers. Other members report to it through
/// <see cref="JobResultsProcess"/>, and this member's own runner reports directly. Thread-safe.
/// </summary>
/// <param name="balancer">Gets the load report that comes with each outcome.</param>
/// <param name="log">The logger.</param>
internal sealed partial class AwaitedJobs(LoadBalancer balancer, ILogger log)
{
    private readonly ConcurrentDictionary<long, MemberJobs> memberOf = new();

    /// <summary>The members whose lack of code was logged.</summary>
    private readonly ConcurrentDictionary<string, bool> withoutCode = new(StringComparer.Ordinal);

    private bool hasWarnedOfCulture;

    /// <summary>The large arguments of the jobs that this member asked for.</summary>
    public SentValues Values { get; } = new();

    /// <summary>Whether no job needs this member any more, to fetch an argument or to report its result.</summary>
    public bool IsEmpty => memberOf.IsEmpty && Values.Count == 0;

    /// <summary>Begins to wait for a job that is in the list of a member.</summary>
    public void Add(PendingJob job, MemberJobs member) => memberOf[job.Number] = member;

    /// <summary>Returns the list that a job is in. Null if it has completed, or is no longer awaited.</summary>
    public MemberJobs? MemberOf(PendingJob job) => memberOf.GetValueOrDefault(job.Number);

    /// <summary>Stops waiting for a job.</summary>
    public void Forget(PendingJob job)
    {
        if (memberOf.TryRemove(job.Number, out MemberJobs? member))
            member.Take(job.Number);
    }

    /// <summary>Records that a job begins, and that no other job runs beside it.</summary>
    public void BeginsAlone(long number) => Find(number)?.HasBegunAlone = true;

    /// <summary>Adds a piece of a large result. Returns false if the result is no longer awaited.</summary>
    public bool AddPiece(long number, int length, int offset, ReadOnlySpan<byte> piece) =>
        Find(number)?.AddPiece(length, offset, piece) == true;

    /// <summary>Completes a job. Does nothing if it is no longer awaited.</summary>
    public void Ended(JobOutcome outcome)
    {
        if (!memberOf.TryRemove(outcome.Number, out MemberJobs? member))
            return;
        PendingJob? job = member.Take(outcome.Number);
        if (job is null)
            return;
        if (outcome.Load is not null)
            balancer.Report(member.Node, outcome.Load);
        if (outcome.LackedCulture && !Interlocked.Exchange(ref hasWarnedOfCulture, true))
            LogLackedCulture(log, member.Node);
        // Another member takes the job, so no exception may ever tell.
        if (outcome.Kind == JobOutcomeKind.NoCode && withoutCode.TryAdd(member.Node, true))
            LogNoCode(log, member.Node, outcome.Fault?.Message);
        job.End(outcome);
    }

    private PendingJob? Find(long number) => memberOf.GetValueOrDefault(number)?.Find(number);

    [LoggerMessage(
        EventId = 553,
        Level = LogLevel.Warning,
        Message = "{Node} lacks the caller's culture. Jobs there get its formats of numbers, short dates and times, "
            + "but the invariant culture's calendar, names, casing, sorting and resources. Install ICU there and turn "
            + "off InvariantGlobalization, or start jobs in CultureInfo.InvariantCulture."
    )]
    private static partial void LogLackedCulture(ILogger log, string node);

    [LoggerMessage(EventId = 558, Level = LogLevel.Warning, Message = "{Node} could not load a job's code: {Reason}")]
    private static partial void LogNoCode(ILogger log, string node, string? reason);
}
