using Paxtor.Pool.Load;

namespace Paxtor.Placing;

/// <summary>Each placer takes the members in turn, and each begins with another one.</summary>
internal sealed class RoundRobinPlacement(PlacementRun run) : IPlacementAlgorithm
{
    private readonly int[] next = [.. Enumerable.Range(0, run.Shape.Placers)];

    public int Choose(int placer) => next[placer]++ % run.Members.Count;

    public void Report(int member, LoadReport report)
    {
        // It uses no reports.
    }

    public void Answer(int placer, int member, LoadReport report)
    {
        // It uses no reports.
    }

    public void Result(int placer, int member, LoadReport report, double seconds)
    {
        // Results contain no loads.
    }

    public int ChooseWhereRoom() => Choose(0);
}
