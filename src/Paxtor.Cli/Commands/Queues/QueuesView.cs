using System.Text;
using Paxtor.JobQueues;

namespace Paxtor.Cli.Commands;

/// <summary>Shows job queues and their jobs as tables and as JSON.</summary>
internal static class QueuesView
{
    public static object Json(JobQueueInfo queue) =>
        new
        {
            queue.Name,
            Paused = queue.IsPaused,
            queue.Ready,
            queue.Blocked,
            queue.Scheduled,
            queue.Running,
            queue.Failed,
            OldestAgeSeconds = queue.OldestAge.TotalSeconds,
            queue.Nodes,
            queue.BacklogBytes,
        };

    public static object Json(QueuedJob job)
    {
        StateJson? arguments = ReadArguments(job);
        return new
        {
            job.Id,
            State = Word(job.State),
            Stopping = job.IsStopping,
            job.Key,
            Schedule = job.Schedule?.ToString(),
            job.EnqueuedAt,
            job.Since,
            job.NextAttemptAt,
            job.Attempts,
            job.Node,
            job.Error,
            Arguments = arguments,
            Bytes = arguments is null && !job.Arguments.IsEmpty ? job.Arguments.ToArray() : null,
        };
    }

    public static void PrintQueues(IEnumerable<JobQueueInfo> queues) =>
        Output.Table([
            ["QUEUE", "STATUS", "READY", "BLOCKED", "SCHEDULED", "RUNNING", "FAILED", "OLDEST", "NODES"],
            .. queues.Select(Row),
        ]);

    public static void PrintJobs(IEnumerable<QueuedJob> jobs) =>
        Output.Table([
            ["ID", "STATE", "TIME", "KEY", "ATTEMPTS", "NODE", "ERROR"],
            .. jobs.Select(Row),
        ]);

    public static void PrintJob(QueuedJob job)
    {
        Output.Table([
            ["Id:", job.Id],
            ["State:", $"{State(job)} {Time(job)}"],
            ["Key:", job.Key ?? "none"],
            ["Schedule:", job.Schedule?.ToString() ?? "once"],
            ["Enqueued:", JobsView.Time(job.EnqueuedAt)],
            ["Attempts:", job.Node is null ? $"{job.Attempts}" : $"{job.Attempts}, last run on {job.Node}"],
        ]);
        StateJson? arguments = ReadArguments(job);
        if (arguments is not null)
            PrintBlock("Arguments", Encoding.UTF8.GetString(arguments.Indented().Span));
        else if (!job.Arguments.IsEmpty)
            PrintBlock("Arguments in Base64", Convert.ToBase64String(job.Arguments.Span));
        if (job.Error is not null)
            PrintBlock("Last error", job.Error);
    }

    public static string Word(QueuedJobState state) => state.ToString().ToLowerInvariant();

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
            queue.IsPaused ? "paused"
            : queue.Nodes == 0 ? "no workers"
            : "active",
            $"{queue.Ready}",
            $"{queue.Blocked}",
            $"{queue.Scheduled}",
            $"{queue.Running}",
            $"{queue.Failed}",
            queue.OldestAge > TimeSpan.Zero ? Output.Ago(queue.OldestAge) : "",
            $"{queue.Nodes}",
        ];

    private static string[] Row(QueuedJob job)
    {
        string error = Output.Shorten(job.Error?.Split('\r', '\n')[0] ?? "");
        return [job.Id, State(job), Time(job), job.Key ?? "", $"{job.Attempts}", job.Node ?? "", error];
    }

    private static string State(QueuedJob job) => job.IsStopping ? "told to stop, still running" : Word(job.State);

    private static string Time(QueuedJob job)
    {
        if (job.NextAttemptAt is not null)
            return $"for {JobsView.Time(job.NextAttemptAt.Value)}";
        return job.Since is null ? "" : $"since {JobsView.Time(job.Since.Value)}";
    }
}
