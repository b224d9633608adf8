using Paxtor.Bench.Reporting;

namespace Paxtor.Bench.Voters;

/// <summary>The figures of locks before, and while, a voter is replaced.</summary>
/// <param name="What">What is replaced.</param>
/// <param name="Before">Locks acquired and released a second, before.</param>
/// <param name="Meanwhile">The same, from the command until it has ended.</param>
/// <param name="Seconds">How long the command took.</param>
/// <param name="PauseMilliseconds">The longest time without any lock meanwhile.</param>
internal sealed record VotersRow(string What, double Before, double Meanwhile, double Seconds, double PauseMilliseconds)
{
    public static Column<VotersRow>[] Columns { get; } =
    [
        new("replaced", static r => r.What),
        new("pairs a second before", static r => r.Before),
        new("meanwhile", static r => r.Meanwhile),
        new("share", static r => r.Meanwhile / r.Before, "N2"),
        new("took s", static r => r.Seconds, "N1"),
        new("longest pause ms", static r => r.PauseMilliseconds),
    ];
}
