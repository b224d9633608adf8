using Paxtor.Pool.Load;

namespace Paxtor.Placing;

/// <summary>Chooses the member on which the job begins first.</summary>
internal sealed class IdealPlacement(PlacementRun run) : IPlacementAlgorithm
{
    public int Choose(int placer)
    {
        double[] waits = [.. run.Members.Select(static m => m.Wait())];
        double least = waits.Min();
        int[] best = [.. Enumerable.Range(0, waits.Length).Where(i => waits[i] <= least)];
        return best[run.Chance.Next(best.Length)];
    }

    public void Report(int member, LoadReport report)
    {
        // It knows the real state.
    }

    public void Answer(int placer, int member, LoadReport report)
    {
        // It knows the real state.
    }

    public void Result(int placer, int member, LoadReport report, double seconds)
    {
        // Results contain no loads.
    }

    public int ChooseWhereRoom() => Choose(0);
}
