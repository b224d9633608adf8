using Paxtor.Pool.Jobs;
using Paxtor.Pool.Load;

namespace Paxtor.Placing;

/// <summary>Our algorithm: the real <see cref="LoadBalancer"/>, and the real slots of <c>MapAsync</c>.</summary>
internal sealed class PaxtorPlacement : IPlacementAlgorithm
{
    private readonly LoadBalancer[] balancers;
    private readonly string[] names;
    private readonly bool hasAnswers;
    private readonly LoadReport?[] last;
    private readonly Queue<JobPlacement>[][] underWay;
    private readonly MapSlots slots;

    public PaxtorPlacement(PlacementRun run, bool hasAnswers)
    {
        this.hasAnswers = hasAnswers;
        names =
        [
            .. Enumerable
                .Range(0, run.Members.Count)
                .Select(static i => i.ToString("D4", System.Globalization.CultureInfo.InvariantCulture)),
        ];
        last = new LoadReport?[names.Length];
        underWay =
        [
            .. Enumerable
                .Range(0, run.Shape.Placers)
                .Select(_ => names.Select(static _ => new Queue<JobPlacement>()).ToArray()),
        ];
        balancers = [.. Enumerable.Range(0, run.Shape.Placers).Select(_ => new LoadBalancer(run.Clock, run.Chance))];
        foreach (LoadBalancer balancer in balancers)
            balancer.SetMembers(names);
        slots = new MapSlots(balancers[0], run.Clock, null);
    }

    public int Choose(int placer)
    {
        if (!hasAnswers)
            return Array.IndexOf(names, balancers[placer].Choose());
        Placement placement = balancers[placer].Place()!.Value;
        int member = Array.IndexOf(names, placement.Node);
        underWay[placer][member].Enqueue(new JobPlacement(placement.Node, placement, balancers[placer]));
        return member;
    }

    public void Report(int member, LoadReport report)
    {
        if (!report.SaysMoreThan(last[member]))
            return;
        last[member] = report;
        foreach (LoadBalancer balancer in balancers)
            balancer.Report(names[member], report);
    }

    public void Answer(int placer, int member, LoadReport report)
    {
        if (hasAnswers)
            underWay[placer][member].Dequeue().Started(report);
    }

    public void Result(int placer, int member, LoadReport report, double seconds)
    {
        balancers[placer].Report(names[member], report);
        slots.Return(names[member], TimeSpan.FromSeconds(seconds));
    }

    public int ChooseWhereRoom()
    {
        if (slots.Take() is not { } placement)
            return -1;
        int member = Array.IndexOf(names, placement.Node);
        underWay[0][member].Enqueue(placement);
        return member;
    }
}
