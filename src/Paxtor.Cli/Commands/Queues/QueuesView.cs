using System.Text;
using Paxtor.Cli.Printing;
using Paxtor.JobQueues;
using Paxtor.Store;

namespace Paxtor.Cli.Commands;

/// <summary>Shows job queues and their jobs as tables and as JSON.</summary>
internal static class QueuesView
{
    public static object Json(JobQueueInfo queue) =>
        new
        {
            queue.Name,
            Paused = queue.IsPaused,
            Full = queue.IsFull,
            queue.Ready,
            queue.Blocked,
            queue.Scheduled,
            queue.Running,
            queue.Failed,
            queue.Failing,
            OldestAgeSeconds = queue.OldestAge.TotalSeconds,
            queue.Nodes,
            queue.BacklogBytes,
        };

    public static object Json(QueuedJob job)
    {
        StateJson? arguments = ReadArguments(job);
        IReadOnlyDictionary<string, string> context = job.Context;
        return new
        {
            job.Id,
            State = Word(job.State),
            Stopping = job.IsStopping,
            Failing = job.IsFailing,
            job.Key,
            Schedule = job.Schedule?.ToString(),
            job.EnqueuedAt,
            job.Since,
            job.NextAttemptAt,
            job.Attempts,
            job.Node,
            job.Error,
            LastRun = job.LastRun is null
                ? null
                : new
                {
                    Result = Word(job.LastRun.Result),
                    EndedAt = StoredTime.Read(job.LastRun.Ended),
                    DurationSeconds = job.LastRun.Milliseconds / 1000.0,
                },
            Context = context.Count > 0 ? context : null,
            Arguments = arguments,
            Bytes = arguments is null && !job.Arguments.IsEmpty ? job.Arguments.ToArray() : null,
        };
    }

    public static void PrintQueues(IEnumerable<JobQueueInfo> queues) =>
        Output.Table([
            ["QUEUE", "STATUS", "READY", "BLOCKED", "SCHEDULED", "RUNNING", "FAILED", "OLDEST", "NODES"],
            .. queues.Select(Row),
        ]);

    /// <summary>Prints a line for each queue that needs an operator.</summary>
    public static void PrintProblems(IEnumerable<JobQueueInfo> queues)
    {
        foreach (JobQueueInfo queue in queues.Where(static q => q.IsFull || q.LacksWorkers || q.Failing > 0))
            Output.Line($"Queue {queue.Name}: {Status(queue)}. For details: paxtor queues");
    }

    public static void PrintJobs(IEnumerable<QueuedJob> jobs) =>
        Output.Table([
            ["ID", "STATE", "TIME", "KEY", "ATTEMPTS", "NODE", "ERROR"],
            .. jobs.Select(Row),
        ]);

    public static void PrintRecurring(IEnumerable<QueuedJob> jobs) =>
        Output.Table([
            ["ID", "SCHEDULE", "STATE", "NEXT RUN", "LAST RUN", "ERROR"],
            .. jobs.Select(RecurringRow),
        ]);

    public static void PrintJob(QueuedJob job)
    {
        List<string[]> rows =
        [
            ["Id:", job.Id],
            ["State:", $"{State(job)} {Time(job)}"],
            ["Key:", job.Key ?? "none"],
            ["Schedule:", job.Schedule?.ToString() ?? "once"],
            ["Enqueued:", JobsView.Time(job.EnqueuedAt)],
            ["Attempts:", job.Node is null ? $"{job.Attempts}" : $"{job.Attempts}, last run on {job.Node}"],
        ];
        if (job.LastRun is not null)
            rows.Add(["Last run:", Describe(job.LastRun)]);
        Output.Table(rows);
        StateJson? arguments = ReadArguments(job);
        if (arguments is not null)
            PrintBlock("Arguments", Encoding.UTF8.GetString(arguments.Indented().Span));
        else if (!job.Arguments.IsEmpty)
            PrintBlock("Arguments in Base64", Convert.ToBase64String(job.Arguments.Span));
        string[][] context = [.. job.Context.Select(static entry => new[] { $"{entry.Key}:", entry.Value })];
        if (context.Length > 0)
            PrintBlock("Request context", Output.Aligned(context).ReplaceLineEndings("\n").TrimEnd());
        if (job.Error is not null)
            PrintBlock("Last error", job.Error);
    }

    public static string Word<T>(T value)
        where T : struct, Enum => value.ToString().ToLowerInvariant();

    /// <summary>Quotes and escapes a text, as other commands do with keys.</summary>
    public static string Quote(string text) => ((LockKey)text).ToString();

    /// <summary>The text is indented, so none of its lines passes for the command's own.</summary>
    private static void PrintBlock(string title, string text) =>
        Output.Line($"\n{title}:\n  {text.Replace("\n", "\n  ", StringComparison.Ordinal)}");

    private static StateJson? ReadArguments(QueuedJob job)
    {
        StateJson? json = job.Arguments.IsEmpty ? null : StateJson.Read(job.Arguments.Span);
        return json?.IsPortable == true ? json : null;
    }

    private static string[] Row(JobQueueInfo queue) =>
        [
            queue.Name,
            Status(queue),
            $"{queue.Ready}",
            $"{queue.Blocked}",
            $"{queue.Scheduled}",
            $"{queue.Running}",
            $"{queue.Failed}",
            queue.OldestAge > TimeSpan.Zero ? Output.Ago(queue.OldestAge) : "",
            $"{queue.Nodes}",
        ];

    private static string[] Row(QueuedJob job) =>
        [job.Id, State(job), Time(job), job.Key ?? "", $"{job.Attempts}", job.Node ?? "", ErrorLine(job)];

    private static string[] RecurringRow(QueuedJob job) =>
        [
            job.Id,
            $"{job.Schedule}",
            State(job),
            job.NextAttemptAt is null ? "" : JobsView.Time(job.NextAttemptAt.Value),
            job.LastRun is null ? "" : Describe(job.LastRun),
            ErrorLine(job),
        ];

    private static string ErrorLine(QueuedJob job) => Output.Shorten(job.Error?.Split('\r', '\n')[0] ?? "");

    private static string Describe(LastRun run) =>
        $"{Word(run.Result)} {JobsView.Time(StoredTime.Read(run.Ended))}, "
        + $"took {Output.Ago(TimeSpan.FromMilliseconds(run.Milliseconds))}";

    private static string Status(JobQueueInfo queue)
    {
        List<string> parts = [];
        if (queue.IsFull)
            parts.Add("full");
        if (queue.IsPaused)
            parts.Add("paused");
        else if (queue.Nodes == 0)
            parts.Add("no workers");
        if (parts.Count == 0)
            parts.Add("active");
        if (queue.Failing > 0)
            parts.Add($"{queue.Failing} failing");
        return string.Join(", ", parts);
    }

    private static string State(QueuedJob job)
    {
        if (job.IsStopping)
            return "told to stop, still running";
        return job.IsFailing ? $"{Word(job.State)}, failing" : Word(job.State);
    }

    private static string Time(QueuedJob job)
    {
        if (job.NextAttemptAt is not null)
            return $"for {JobsView.Time(job.NextAttemptAt.Value)}";
        return job.Since is null ? "" : $"since {JobsView.Time(job.Since.Value)}";
    }
}
