namespace Paxtor.Placing;

/// <summary>The result of a run.</summary>
/// <param name="Slowdown">
/// The mean over all jobs of the time from start to end, divided by the time that the job ran. Jobs shorter than a
/// tenth of the mean count as that long.
/// </param>
/// <param name="Makespan">The time from the first start to the last end, in seconds.</param>
/// <param name="WorkOfACore">All work divided by the number of cores, in seconds.</param>
/// <param name="Longest">The longest job, in seconds.</param>
internal sealed record RunResult(double Slowdown, double Makespan, double WorkOfACore, double Longest)
{
    /// <summary>The lower bound of the makespan for every placement.</summary>
    public double Bound => Math.Max(WorkOfACore, Longest);

    /// <summary>The makespan divided by its bound.</summary>
    public double Stretch => Makespan / Bound;
}
