using Paxtor.Pool.Load;

namespace Paxtor.Placing;

/// <summary>Chooses a random member.</summary>
internal sealed class RandomPlacement(PlacementRun run) : IPlacementAlgorithm
{
    public int Choose(int placer) => run.Chance.Next(run.Members.Count);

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
