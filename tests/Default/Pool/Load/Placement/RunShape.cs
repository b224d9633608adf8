namespace Paxtor.Placing;

/// <summary>The parameters of a simulation.</summary>
internal sealed record RunShape
{
    public int Members { get; init; } = 3;

    public int Cores { get; init; } = 1;

    /// <summary>The number of members that place jobs, each by its own knowledge.</summary>
    public int Placers { get; init; } = 1;

    public int Jobs { get; init; } = 10_000;

    /// <summary>The mean duration of a job, in seconds.</summary>
    public double MeanSeconds { get; init; } = 0.2;

    /// <summary>The time between two reports of a member, in seconds. 0 if they are always new.</summary>
    public double ReportAge { get; init; } = 2;

    /// <summary>The time for one way between two members, in seconds.</summary>
    public double Latency { get; init; } = 0.0002;

    public int Seed { get; init; } = 1;
}
