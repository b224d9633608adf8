using System.Globalization;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Commands;

/// <summary>Shows scheduled jobs as tables and as JSON.</summary>
internal static class JobsView
{
    private const int DueTimes = 3;

    public static object Json(ScheduledJobInfo job) =>
        new
        {
            Key = job.Key.ToString(),
            Schedule = job.Schedule.ToString(),
            Paused = job.IsPaused,
            job.NextDue,
            job.NextRetry,
            RunRequested = job.IsRunRequested,
            job.Leader,
            job.RunningOn,
            Stopping = job.IsStopping,
            Runs = job.Runs.Select(static r => new
            {
                r.Due,
                r.Started,
                DurationSeconds = r.Duration?.TotalSeconds,
                Outcome = Word(r.Outcome),
                Trigger = Word(r.Trigger),
                r.Attempt,
                r.Node,
                r.Error,
                r.RetriesExhausted,
            }),
        };

    public static void PrintList(IReadOnlyList<ScheduledJobInfo> jobs, DateTimeOffset now) =>
        Output.Table([
            ["KEY", "SCHEDULE", "STATUS", "LEADER", "NEXT DUE", "LAST RUN"],
            .. jobs.Select(job =>
                new[]
                {
                    job.Key.ToString(),
                    job.Schedule.ToString(),
                    Status(job, now),
                    job.Leader ?? "",
                    job.NextDue is { } due ? Due(due, now) : "",
                    job.Runs.FirstOrDefault(static r => r.Outcome != ScheduledJobOutcome.Running) is { } last
                        ? $"{Outcome(last)}, started {Output.Ago(now - last.Started)} ago"
                        : "",
                }
            ),
        ]);

    public static void PrintJob(ScheduledJobInfo job, DateTimeOffset now)
    {
        IEnumerable<string> times = job.NextDue is { } next
            ? [Due(next, now), .. job.Schedule.GetNextDueTimes(next, DueTimes - 1).Select(Time)]
            : ["none"];
        Output.Table([
            ["Key:", job.Key.ToString()],
            ["Schedule:", job.Schedule.ToString()],
            ["Status:", Status(job, now)],
            ["Leader:", job.Leader ?? "none"],
            ["Next due:", string.Join(", ", times)],
        ]);
        Output.Line("");
        if (job.Runs.Count == 0)
        {
            Output.Line("No runs recorded.");
            return;
        }

        Output.Table([
            ["DUE", "STARTED", "DURATION", "OUTCOME", "TRIGGER", "ATTEMPT", "NODE", "ERROR"],
            .. job.Runs.Select(static run =>
                new[]
                {
                    Time(run.Due),
                    Time(run.Started),
                    run.Duration is { } took ? Output.Ago(took) : "",
                    Outcome(run),
                    Word(run.Trigger),
                    run.Attempt.ToString(CultureInfo.InvariantCulture),
                    run.Node,
                    run.Error ?? "",
                }
            ),
        ]);
    }

    public static string Time(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);

    private static string Due(DateTimeOffset due, DateTimeOffset now) =>
        $"{Time(due)} ({(due > now ? $"in {Output.Ago(due - now)}" : $"{Output.Ago(now - due)} overdue")})";

    private static string Status(ScheduledJobInfo job, DateTimeOffset now)
    {
        string?[] parts =
        [
            job.RunningOn is null ? null
            : job.IsStopping ? "told to stop, still running"
            : "running",
            job.IsPaused ? "paused" : null,
            job.IsRunRequested ? "run requested" : null,
            job.NextRetry is { } retry ? (retry > now ? $"retry in {Output.Ago(retry - now)}" : "retry due") : null,
            job.Leader is null ? "no leader" : null,
        ];
        return string.Join(", ", parts.OfType<string>().DefaultIfEmpty(job.NextDue is null ? "finished" : "waiting"));
    }

    private static string Outcome(ScheduledJobRun run) =>
        Word(run.Outcome) + (run.RetriesExhausted ? " (no retry left)" : "");

    private static string Word(Enum value) => System.Text.Json.JsonNamingPolicy.CamelCase.ConvertName(value.ToString());
}
