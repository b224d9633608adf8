namespace Paxtor;

/// <summary>A snapshot of a pool member and its load, as known to the local member.</summary>
/// <param name="Node">The member's name, <c>name@host</c>.</param>
/// <param name="Kind">The member's role in the pool.</param>
/// <param name="Load">
/// The last reported run queue length: jobs that are ready to run, but not running. Null until the first report.
/// </param>
/// <param name="ExpectedLoad">
/// The estimated run queue length: the last report, plus the jobs placed since, minus those probably completed. Until
/// the first report it is null, and the member counts as loaded.
/// </param>
/// <param name="Reported">The time of the last report. Null until the first one.</param>
public sealed record PoolMember(
    string Node,
    PoolMemberKind Kind,
    int? Load,
    double? ExpectedLoad,
    DateTimeOffset? Reported
);
