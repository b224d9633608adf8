using System.Globalization;
using Paxtor.JobQueues;

namespace Paxtor.AspNetCore.Dashboard;

/// <summary>A part of a <see cref="QueuedJobList"/>. It may be short or empty before the end.</summary>
/// <param name="Jobs">The jobs.</param>
/// <param name="Next">Where the next page starts: a queue, a slash, and that queue's cursor. Null at the end.</param>
internal sealed record JobRowPage(List<QueuedJobRow> Jobs, string? Next);

/// <summary>Lists the jobs of one queue, or of all queues one after the other, a page at a time.</summary>
/// <param name="node">The node.</param>
/// <param name="queue">The queue; empty for all.</param>
/// <param name="state">A <see cref="QueuedJobState"/>, "failing" or "recurring"; empty for all jobs.</param>
/// <param name="search">The id or key of the jobs; empty for any. It cannot be combined with a state.</param>
internal sealed class QueuedJobList(PaxtorNode node, string queue, string state, string search)
{
    /// <summary>The most queues whose jobs are listed for one page.</summary>
    private const int MaxQueues = 200;

    /// <summary>After so many <see cref="JobPage.Steps"/>, a search continues with the next page.</summary>
    private const int MaxSteps = 100;

    /// <param name="after">The <see cref="JobRowPage.Next"/> of the previous page; empty for the first.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="ArgumentException">The name, state, search or cursor is invalid.</exception>
    public async Task<JobRowPage> ReadAsync(string after, CancellationToken cancellationToken)
    {
        if (state.Length > 0 && search.Length > 0)
            throw new ArgumentException("A search covers all states. Send either 'state' or 'search'.");
        string[] names = await QueueRow.NamesAsync(node, queue, cancellationToken).ConfigureAwait(false);
        List<QueuedJobRow> rows = [];
        if (search.Length > 0 && after.Length == 0)
            rows.AddRange(await FindByIdAsync(names, cancellationToken).ConfigureAwait(false));

        (string firstQueue, string? cursor) = ParseCursor(after);
        int queuesRead = 0;
        int steps = 0;
        foreach (string name in names.SkipWhile(name => string.CompareOrdinal(name, firstQueue) < 0))
        {
            int room = QueuedJobRow.MaxListed - rows.Count;
            if (room <= 0 || queuesRead == MaxQueues || steps >= MaxSteps)
                return new JobRowPage(rows, $"{name}/");
            queuesRead++;
            JobPage page = await ReadQueueAsync(name, name == firstQueue ? cursor : null, room, cancellationToken)
                .ConfigureAwait(false);
            steps += page.Steps;
            // One whose id is also its key was already found by the id.
            rows.AddRange(page.Jobs.Where(job => job.Id != search).Select(job => QueuedJobRow.Of(name, job)));
            if (page.Next is not null)
                return new JobRowPage(rows, $"{name}/{page.Next}");
        }

        return new JobRowPage(rows, null);
    }

    private static (string Queue, string? Cursor) ParseCursor(string after) =>
        after.Split('/', 2) switch
        {
            [""] => ("", null),
            [string name, string cursor] => (name, cursor.Length == 0 ? null : cursor),
            _ => throw InvalidCursor(),
        };

    private static ArgumentException InvalidCursor() =>
        new("'after' is not the 'next' of an earlier page. Start again at the first page.");

    private async Task<IEnumerable<QueuedJobRow>> FindByIdAsync(string[] names, CancellationToken cancellationToken)
    {
        QueuedJobRow?[] found = await Task.WhenAll(
                names.Select(name => QueuedJobRow.ReadAsync(node, $"{name}/{search}", cancellationToken))
            )
            .ConfigureAwait(false);
        return found.OfType<QueuedJobRow>();
    }

    private Task<JobPage> ReadQueueAsync(string name, string? cursor, int count, CancellationToken cancellationToken)
    {
        JobSearch jobs = new(node, name);
        return state.ToUpperInvariant() switch
        {
            "" => jobs.FindAsync(null, search.Length == 0 ? null : search, cursor, count, cancellationToken),
            "RECURRING" => jobs.ListRecurringAsync(cursor, count, cancellationToken),
            "FAILING" => ReadFailingAsync(name, cursor, count, cancellationToken),
            _ => jobs.FindAsync(QueuedJobRow.ParseState(state), null, cursor, count, cancellationToken),
        };
    }

    /// <summary>Its cursor is the number of jobs to skip, since a queue has few that are failing.</summary>
    private async Task<JobPage> ReadFailingAsync(string name, string? cursor, int count, CancellationToken cancellation)
    {
        if (!int.TryParse(cursor ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out int skipped))
            throw InvalidCursor();
        QueuedJob[] jobs = await node.GetJobQueues()
            .ListFailingJobsAsync(name, cancellation)
            .Skip(skipped)
            .Take(count + 1)
            .ToArrayAsync(cancellation)
            .ConfigureAwait(false);
        if (jobs.Length <= count)
            return new JobPage(jobs, null);
        return new JobPage(jobs[..count], (skipped + count).ToString(CultureInfo.InvariantCulture));
    }
}
