namespace Paxtor.Bench.Reporting;

/// <summary>Summarizes repeated measurements. Without values, each result is NaN.</summary>
internal static class Statistics
{
    /// <summary>Returns the middle value, or the mean of the two middle ones.</summary>
    public static double Median(IEnumerable<double> values) =>
        values.Order().ToArray() is { Length: > 0 } all
            ? (all[(all.Length - 1) / 2] + all[all.Length / 2]) / 2
            : double.NaN;

    /// <summary>Returns the smallest value that a share of all values does not exceed.</summary>
    public static double Quantile(IEnumerable<double> values, double share) =>
        values.Order().ToArray() is { Length: > 0 } all ? all[Latencies.IndexOf(share, all.Length)] : double.NaN;

    /// <summary>Divides the value of each round by the other system's value in the same round.</summary>
    public static Ratios Ratios(IEnumerable<double> ours, IEnumerable<double> others)
    {
        double[] all = [.. ours.Zip(others, static (a, b) => a / b).Order()];
        // The geometric mean: of 0.5 and 2, the arithmetic one would put each system ahead of the other.
        return all.Length == 0
            ? new Ratios(double.NaN, double.NaN, double.NaN)
            : new Ratios(Math.Sqrt(all[(all.Length - 1) / 2] * all[all.Length / 2]), all[0], all[^1]);
    }
}

/// <summary>
/// The rounds' ratios. Their median can differ from the ratio of the two systems' medians, but both are in the range.
/// </summary>
internal sealed record Ratios(double Median, double Lowest, double Highest)
{
    public string RangeText() => $"{Text(Lowest)} to {Text(Highest)}";

    public static string Text(double ratio) =>
        ratio.ToString(ratio < 10 ? "N2" : "N1", System.Globalization.CultureInfo.InvariantCulture);
}
