using Paxtor.Foundation.Text;

namespace Paxtor.JobQueues;

/// <summary>Checks and serializes the recurring jobs in a queue's options.</summary>
internal static class DeclarationReader
{
    /// <summary>Each node reads the records of all of them whenever it checks.</summary>
    private const int MaxJobs = 1000;

    /// <exception cref="PaxtorConfigurationException">A declaration is invalid.</exception>
    public static Dictionary<string, DeclaredJob> Read<TJob>(JobQueue<TJob> queue)
    {
        if (queue.Options.RecurringJobs.Count > MaxJobs)
            throw new PaxtorConfigurationException(
                $"The queue '{queue.Name}' declares more than {MaxJobs:N0} recurring jobs. Enqueue them with an Id, a "
                    + "Schedule and Replace instead."
            );
        Dictionary<string, DeclaredJob> jobs = new(StringComparer.Ordinal);
        foreach ((object arguments, EnqueueOptions options) in queue.Options.RecurringJobs)
        {
            string name = $"The recurring job '{VisibleText.Line(options.Id!)}' of the queue '{queue.Name}'";
            DeclaredJob job = ReadJob(queue, name, arguments, options);
            if (!jobs.TryAdd(job.Id, job) && jobs[job.Id].Version != job.Version)
                throw new PaxtorConfigurationException($"{name} is declared twice. Give each job its own id.");
        }

        return jobs;
    }

    private static DeclaredJob ReadJob<TJob>(
        JobQueue<TJob> queue,
        string name,
        object arguments,
        EnqueueOptions options
    )
    {
        if (arguments is not TJob job)
            throw new PaxtorConfigurationException(
                $"{name} has arguments of the type {arguments.GetType().Name}, but the queue takes {typeof(TJob).Name}."
            );
        if (options.Schedule!.Parts is { Cron: null, Period: null })
            throw new PaxtorConfigurationException(
                $"{name} is due only once. Use Schedule.Cron or Schedule.Every, or enqueue it with EnqueueAsync."
            );
        try
        {
            return new DeclaredJob(queue.Prepare(job, options));
        }
        catch (Exception e) when (e is ArgumentException or ContractException or LimitReachedException)
        {
            throw new PaxtorConfigurationException($"{name} is invalid. {e.Message}", e);
        }
    }
}
