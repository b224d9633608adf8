namespace Paxtor.Placing;

/// <summary>The distribution of the jobs' durations, with mean 1.</summary>
/// <param name="Name">Its name in tables.</param>
/// <param name="Draw">Draws a duration.</param>
internal sealed record JobSizes(string Name, Func<Random, double> Draw)
{
    private const double ParetoShape = 1.1;
    private const double ParetoRange = 10_000;

    /// <summary>All durations are equal.</summary>
    public static JobSizes Constant { get; } = new("constant", static _ => 1);

    public static JobSizes Exponential { get; } = new("exponential", static r => -Math.Log(1 - r.NextDouble()));

    /// <summary>Nine in ten take half the mean. One takes eleven times as long as these.</summary>
    public static JobSizes Bimodal { get; } = new("bimodal", static r => r.NextDouble() < 0.9 ? 0.5 : 5.5);

    /// <summary>
    /// Heavy-tailed: most jobs are tiny, and a few make up most of the work. It is bounded, so that the mean is
    /// reached.
    /// </summary>
    public static JobSizes Pareto { get; } = new("Pareto", static r => BoundedPareto(r.NextDouble()) / ParetoMean());

    public static IReadOnlyList<JobSizes> All { get; } = [Constant, Exponential, Bimodal, Pareto];

    public override string ToString() => Name;

    /// <summary>The inverse of the distribution function of 1 − x^(−shape), cut at the range.</summary>
    private static double BoundedPareto(double u) =>
        Math.Pow(1 - (u * (1 - Math.Pow(ParetoRange, -ParetoShape))), -1 / ParetoShape);

    private static double ParetoMean() =>
        ParetoShape
        / (ParetoShape - 1)
        * (1 - Math.Pow(ParetoRange, 1 - ParetoShape))
        / (1 - Math.Pow(ParetoRange, -ParetoShape));
}
