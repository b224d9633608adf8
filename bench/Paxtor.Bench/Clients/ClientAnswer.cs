namespace Paxtor.Bench.Clients;

/// <summary>The figures that a client process measured.</summary>
/// <param name="PerSecond">The number of pairs in a second.</param>
/// <param name="Times">Their times, as sent by <see cref="Reporting.Latencies.Sparse"/>.</param>
/// <param name="Bytes">What the process allocated meanwhile. 0 if it was not measured.</param>
internal sealed record ClientAnswer(double PerSecond, long[] Times, long Bytes = 0);
