using Paxtor.AspNetCore.Dashboard;
using Paxtor.Hosting;
using Paxtor.State;

namespace Paxtor.AspNetCore.Tests.Dashboard;

/// <summary>The overview lists the jobs whose row has an error.</summary>
public sealed class FailingJobTests
{
    private static readonly DateTimeOffset Due = new(2026, 3, 1, 2, 0, 0, TimeSpan.Zero);
    private static readonly RunRecord Run = new(Schedule.Cron("0 2 * * *"), Due) { Begun = Due };
    private static readonly ScheduledAttempt First = new(Due, ScheduledJobTrigger.Schedule);

    private readonly JobRules rules = new(new ClusterSingletonOptions(), new Random(1));

    [Fact]
    public void ACrashDuringARun_IsAnError_UntilARetrySucceeds()
    {
        JobRecord job = rules.Begin(new JobRecord(), First, "a", Due);
        Assert.Null(RowOf(job, leader: "a").Error);
        Assert.Equal(JobRules.InterruptedError, RowOf(job, leader: null).Error);
        Assert.Equal(ScheduledJobOutcome.Interrupted, RowOf(job, leader: null).Outcome);

        job = rules.Begin(job.WithoutRunning(Run), First.Next(), "b", Due.AddMinutes(1));
        Assert.Equal(JobRules.InterruptedError, RowOf(job, leader: "b").Error);

        job = rules.End(job, First.Next(), after: null, TimeSpan.FromSeconds(1), error: null);
        Assert.Null(RowOf(job, leader: "b").Error);
    }

    [Fact]
    public void AGracefulShutdownDuringARun_IsNoError()
    {
        JobRecord job = rules.Begin(new JobRecord(), First, "a", Due);
        ScheduledAttempt? after = rules.After(job, First, TenureEndKind.Stopped, isShutdown: true, Due.AddSeconds(1));
        ServiceRow row = RowOf(rules.End(job, First, after, TimeSpan.FromSeconds(1), error: null), leader: null);
        Assert.Equal(ScheduledJobOutcome.Interrupted, row.Outcome);
        Assert.Null(row.Error);
    }

    private static ServiceRow RowOf(JobRecord job, string? leader) =>
        ServiceRow.Of(ScheduledJobInfo.Of("report", Run.Schedule, Run, job, leader));
}
