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
            Status(queue),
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
