using System.Globalization;
using Paxtor.Processes;

namespace Paxtor.Node;

/// <summary>
/// What the nodes of a cluster have done in the last minutes. Each series has a value for each step, the latest last.
/// It is null where nothing is known, or where there is nothing to take the mean of.
/// </summary>
/// <param name="StepSeconds">The length of a step.</param>
/// <param name="Locks">Locks granted per second.</param>
/// <param name="WaitMs">The mean time from their request to their grant.</param>
/// <param name="Calls">Calls and messages that processes have handled per second.</param>
/// <param name="CommitMs">The mean time that a write to the store took, as its node saw it.</param>
/// <param name="Missing">The nodes that have a session and have not answered.</param>
internal sealed record ClusterActivity(
    int StepSeconds,
    double?[] Locks,
    double?[] WaitMs,
    double?[] Calls,
    double?[] CommitMs,
    string[] Missing
)
{
    /// <summary>Adds the reports of nodes. They are aligned by their age, so the nodes' clocks do not matter.</summary>
    public static ClusterActivity Of(
        IEnumerable<(TimeSpan Age, IReadOnlyList<ActivitySample> Samples)> reports,
        string[] missing
    )
    {
        double stepMs = ActivityRecorder.Period.TotalMilliseconds;
        Step?[] steps = new Step[ActivityRecorder.Periods];
        foreach ((TimeSpan age, IReadOnlyList<ActivitySample> samples) in reports)
        {
            // In steps before now.
            double near = age.TotalMilliseconds / stepMs;
            foreach (ActivitySample sample in samples)
            {
                double length = Math.Max(1, sample.DurationMs) / stepMs;
                double far = near + length;
                for (int i = (int)Math.Min(near, steps.Length); i < steps.Length && i < far; i++)
                    (steps[^(i + 1)] ??= new()).Add(sample, (Math.Min(far, i + 1) - Math.Max(near, i)) / length);
                near = far;
            }
        }

        int seconds = (int)ActivityRecorder.Period.TotalSeconds;
        return new ClusterActivity(
            seconds,
            Series(s => s.Locks / seconds),
            Series(static s => s.Locks > 0 ? s.WaitUs / s.Locks / 1000 : null),
            Series(s => s.Calls / seconds),
            Series(static s => s.Commits > 0 ? s.CommitUs / s.Commits / 1000 : null),
            missing
        );

        double?[] Series(Func<Step, double?> value) => Array.ConvertAll(steps, s => s is null ? null : Round(value(s)));
    }

    /// <summary>Three digits are enough for a chart, and keep its JSON short.</summary>
    private static double? Round(double? value) =>
        value is { } known
            ? double.Parse(known.ToString("G3", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture)
            : null;

    private sealed class Step
    {
        public double Locks { get; private set; }

        public double WaitUs { get; private set; }

        public double Calls { get; private set; }

        public double Commits { get; private set; }

        public double CommitUs { get; private set; }

        public void Add(ActivitySample sample, double share)
        {
            Locks += share * sample.Locks;
            WaitUs += share * sample.WaitUs;
            Calls += share * sample.Calls;
            Commits += share * sample.Commits;
            CommitUs += share * sample.CommitUs;
        }
    }
}
