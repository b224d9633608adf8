using System.Globalization;

namespace Paxtor.Cli.Demo;

/// <summary>The claims of the demo, with the results of their checks.</summary>
internal sealed class DemoChecks
{
    private readonly List<(bool Holds, bool IsMain, string Line)> claims = [];

    public bool Holds => claims.TrueForAll(static c => c.Holds);

    public IEnumerable<string> Lines => claims.Select(static c => c.Line);

    public IEnumerable<string> MainLines => claims.Where(static c => c.IsMain).Select(static c => c.Line);

    /// <summary>Checks the claims about the lock against its history and the file.</summary>
    /// <param name="history">All tenures.</param>
    /// <param name="countInFile">The count in the file at the end.</param>
    public static DemoChecks Of(DemoLockHistory history, long countInFile)
    {
        DemoChecks checks = new();
        IReadOnlyList<Tenure> tenures = history.Tenures;
        checks.Claim(
            countInFile == history.Written,
            $"the count in the file is exact: {countInFile}, and {history.Written} increments were written"
        );
        checks.MinorClaim(ReadWhatWasWritten(tenures), "every owner read what the previous owner had written");
        checks.Claim(
            Grow(tenures),
            $"fencing tokens only increased: {tenures.Count} grants, from {tenures[0].Token} to {tenures[^1].Token}"
        );
        checks.Claim(NoOverlap(tenures), "the lock never had two owners at once");
        return checks;
    }

    /// <summary>The times from the end of one tenure to the next, sorted, in milliseconds.</summary>
    public static double[] HandOverMillis(DemoLockHistory history, bool afterKill) =>
        [
            .. history
                .Tenures.Zip(history.Tenures.Skip(1))
                .Where(p => p.First.WasKilled == afterKill && p.First.EndedAt is not null)
                .Select(static p => (p.Second.BegunAt - p.First.EndedAt!.Value) / 1000.0)
                .Order(),
        ];

    /// <summary>Formats a time for people.</summary>
    public static string Millis(double millis) =>
        millis.ToString(millis < 10 ? "0.00" : "#,0", CultureInfo.InvariantCulture) + " ms";

    /// <summary>Adds a claim.</summary>
    public void Claim(bool holds, string claim) => Add(holds, isMain: true, claim);

    /// <summary>Adds a claim that counts like any other, but is printed only on request or if a check fails.</summary>
    public void MinorClaim(bool holds, string claim) => Add(holds, isMain: false, claim);

    private void Add(bool holds, bool isMain, string claim) =>
        claims.Add((holds, isMain, $"  {(holds ? "✓" : "✗ FAILED:")} {claim}"));

    private static bool ReadWhatWasWritten(IReadOnlyList<Tenure> tenures)
    {
        long expected = 0;
        foreach (Tenure tenure in tenures)
        {
            if (tenure.CountRead != expected)
                return false;
            expected = tenure.CountWritten ?? expected;
        }

        return true;
    }

    private static bool Grow(IReadOnlyList<Tenure> tenures) =>
        tenures.Zip(tenures.Skip(1)).All(static p => p.First.Token < p.Second.Token);

    private static bool NoOverlap(IReadOnlyList<Tenure> tenures) =>
        tenures.Zip(tenures.Skip(1)).All(static p => p.First.EndedAt is { } end && end <= p.Second.BegunAt);
}
