namespace Paxtor;

/// <summary>The progress of a <c>MapAsync</c> call.</summary>
/// <param name="Ended">The number of completed jobs, including those that failed.</param>
/// <param name="Failed">The number of failed jobs.</param>
/// <param name="Running">The number of jobs in flight.</param>
/// <param name="Total">The total number of jobs, or null if the number of inputs is unknown.</param>
public readonly record struct MapProgress(int Ended, int Failed, int Running, int? Total);
