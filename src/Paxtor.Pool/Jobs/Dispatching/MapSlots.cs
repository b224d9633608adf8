using Paxtor.Pool.Load;

namespace Paxtor.Pool.Jobs;

/// <summary>
/// Chooses the member for the next job of a map. Jobs wait here until a member has a free processor (late binding). So
/// no job waits behind a long one while another member is idle. Some short jobs are sent ahead, so that a member is not
/// idle while the next one travels: about <see cref="AheadMs"/> of work, and one more if jobs end as often as
/// <see cref="OneAheadMs"/> says.
/// </summary>
/// <remarks>
/// While many inputs are known to be left, workers get batches of short jobs, which cover the round trip of a slow
/// link, and shrink towards the end (guided self-scheduling). See also <see cref="BatchPace"/> and
/// <see cref="MapLine"/>.
/// </remarks>
/// <param name="balancer">Knows the loads of the members.</param>
/// <param name="time">The clock.</param>
/// <param name="max">The maximum number of jobs that members have. Null for no limit.</param>
/// <param name="only">The only member that gets jobs. Null for all.</param>
/// <param name="processors">How many slots of its member each job takes.</param>
internal sealed class MapSlots(
    LoadBalancer balancer,
    TimeProvider time,
    int? max,
    string? only = null,
    int processors = 1
)
{
    private const double AheadMs = 2;

    /// <summary>
    /// If jobs end at least this often, one more is sent ahead. Otherwise each job would cost a round trip.
    /// </summary>
    private const double OneAheadMs = 20;
    private const int AheadMax = 64;

    /// <summary>
    /// How often in a row a member may be unreachable before it gets no more jobs. This takes some 25 s. By then the
    /// master has removed a lost worker from the list.
    /// </summary>
    private const int UnreachableMax = 10;
    private static readonly TimeSpan Refresh = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(5);
    private readonly Dictionary<string, int> running = new(StringComparer.Ordinal);
    private readonly HashSet<string> refused = new(StringComparer.Ordinal);

    /// <summary>Members that have given a job back, and have not finished one since.</summary>
    private readonly HashSet<string> stuck = new(StringComparer.Ordinal);

    /// <summary>The members that <see cref="TakesBatches"/> holds for.</summary>
    private HashSet<string> batching = [];

    /// <summary>The members that <see cref="RerunsJobsOf"/> holds for.</summary>
    private HashSet<string> rerunning = [];
    private int allCores;

    /// <summary>
    /// Members that could not be reached: how often in a row, and whether they are paused until <see cref="Resume"/>.
    /// </summary>
    private readonly Dictionary<string, (int Times, bool IsPaused)> unreachable = new(StringComparer.Ordinal);
    private IReadOnlyList<MemberLoadView> members = [];
    private long readAt;
    private bool read;
    private double meanMs = double.MaxValue;

    /// <summary>The number of jobs in the mean, counted only as far as it limits sending ahead.</summary>
    private int measured;

    /// <summary>Whether short jobs may be sent ahead.</summary>
    public bool SendsAhead { get; set; } = true;

    /// <summary>
    /// Whether jobs run again if they are lost with a member. Other members get none ahead, since a crash would fail
    /// jobs that never began.
    /// </summary>
    public Func<string, bool> RerunsJobsOf { get; init; } = static _ => true;

    /// <summary>Whether a member may get batches. Null for none.</summary>
    public Func<string, bool>? TakesBatches { get; init; }

    /// <summary>The number of inputs without a result. 0 if it is unknown.</summary>
    public int Unfinished { get; set; }

    /// <summary>The number of jobs that members have.</summary>
    public int Running { get; private set; }

    /// <summary>Whether there is a member that may get jobs, now or after a pause.</summary>
    /// <param name="where">A condition for the member. Null for none.</param>
    public bool HasMembers(Func<string, bool>? where = null)
    {
        Read();
        return members.Any(m => MayGetJobs(m.Node) && where?.Invoke(m.Node) != false);
    }

    /// <summary>
    /// Reads the members again, because they have changed. One that refused jobs, or could not be reached, may have
    /// been replaced.
    /// </summary>
    public void ReadAgain()
    {
        read = false;
        refused.Clear();
        unreachable.Clear();
    }

    /// <summary>Whether <see cref="Take"/> would find a slot now.</summary>
    public bool HasFree() => Best(null) is not null;

    /// <summary>Takes a free slot of a member. Null if there is none.</summary>
    /// <param name="where">A condition for the member. Null for none.</param>
    public JobPlacement? Take(Func<string, bool>? where = null)
    {
        // A member may have left since the members were read, so they are read again at once. If no other job runs,
        // nothing would call this method again.
        for (int tries = 0; tries < 2 && Best(where) is { Node: var node } member; tries++)
        {
            if (balancer.PlaceOn(node) is { } placement)
            {
                running[node] = running.GetValueOrDefault(node) + 1;
                Running++;
                return new JobPlacement(node, placement, balancer)
                {
                    IsBatched = Unfinished > 0 && batching.Contains(node) && running[node] > AtOnce(member),
                    Line = rerunning.Contains(node) ? new MapLine(this, AtOnce(member)) : null,
                };
            }

            read = false;
        }

        return null;
    }

    private bool MayGetJobs(string node) =>
        !refused.Contains(node)
        && unreachable.GetValueOrDefault(node).Times < UnreachableMax
        && (only is null || string.Equals(only, node, StringComparison.Ordinal));

    private MemberLoadView? Best(Func<string, bool>? where)
    {
        if (Running >= max)
            return null;
        Read();
        MemberLoadView? best = null;
        double least = double.MaxValue;
        foreach (MemberLoadView member in members)
        {
            if (
                !MayGetJobs(member.Node)
                || unreachable.GetValueOrDefault(member.Node).IsPaused
                || where?.Invoke(member.Node) == false
            )
                continue;
            int cores = member.Report?.Cores ?? 1;
            int here = running.GetValueOrDefault(member.Node);
            if (here >= AtOnce(member) + Ahead(member))
                continue;
            // Jobs of other callers count as well.
            double load = Math.Max(here * (double)processors, member.Backlog ?? 0) / cores;
            if (load < least)
                (best, least) = (member, load);
        }

        return best;
    }

    /// <summary>Frees the slot of a job that has ended.</summary>
    /// <param name="node">The member.</param>
    /// <param name="ran">How long the job ran. Null if it is unknown.</param>
    public void Return(string node, TimeSpan? ran)
    {
        running[node]--;
        Running--;
        if (ran is not { } span)
            return;
        unreachable.Remove(node);
        stuck.Remove(node);
        measured = Math.Min(measured + 1, AheadMax + 2);
        meanMs = meanMs == double.MaxValue ? span.TotalMilliseconds : (meanMs * 0.9) + (span.TotalMilliseconds * 0.1);
    }

    /// <summary>Sends nothing ahead to a member whose jobs did not move.</summary>
    public void GaveBack(string node) => stuck.Add(node);

    /// <summary>Excludes a member that does not run these jobs.</summary>
    public void Refuse(string node) => refused.Add(node);

    /// <summary>Pauses a member that could not be reached. The pause doubles each time.</summary>
    /// <param name="node">The member.</param>
    /// <param name="isExpected">Whether workers are being replaced. Then no attempt is the last one.</param>
    /// <returns>
    /// The time after which the caller must call <see cref="Resume"/>. Null if the member is paused already, because
    /// all jobs that fail with one connection count once.
    /// </returns>
    public TimeSpan? Pause(string node, bool isExpected = false)
    {
        (int times, bool isPaused) = unreachable.GetValueOrDefault(node);
        if (isPaused)
            return null;
        times = isExpected ? Math.Min(times + 1, UnreachableMax - 1) : times + 1;
        unreachable[node] = (times, true);
        return TimeSpan.FromTicks(Math.Min(PauseMin.Ticks << (times - 1), PauseMax.Ticks));
    }

    /// <summary>Ends the pause of a member.</summary>
    public void Resume(string node)
    {
        if (unreachable.TryGetValue(node, out (int Times, bool IsPaused) state))
            unreachable[node] = state with { IsPaused = false };
    }

    private int AtOnce(MemberLoadView member) => Math.Max(1, (member.Report?.Cores ?? 1) / processors);

    private int Ahead(MemberLoadView member)
    {
        if (measured == 0 || !SendsAhead || stuck.Contains(member.Node))
            return 0;
        // A new member's slots are unknown until its first report, and with them the jobs that begin at once.
        if (member.Report is null || !rerunning.Contains(member.Node))
            return 0;
        int cores = AtOnce(member);
        double aMs = cores / Math.Max(meanMs, 0.001);
        int ahead = (int)Math.Min(AheadMax, AheadMs * aMs) + (OneAheadMs * aMs >= 1 ? 1 : 0);
        double windowMs = BatchPace.Window.TotalMilliseconds;
        if (meanMs < windowMs / 2 && batching.Contains(member.Node))
        {
            // Jobs keep running while results and new jobs travel. Half of the member's share stays here.
            double batches = Math.Min(2 * windowMs * aMs, Unfinished / 2.0 * cores / allCores - cores);
            ahead = Math.Max(ahead, (int)Math.Min(AheadMax, batches));
        }

        // The shortest jobs end first, such as one that fails at once. So a few of them say little about the others.
        return Math.Min(measured - 1, ahead);
    }

    private void Read()
    {
        long now = time.GetTimestamp();
        if (read && time.GetElapsedTime(readAt, now) < Refresh)
            return;
        (read, readAt, members) = (true, now, balancer.Read());
        allCores = members.Sum(AtOnce);
        rerunning = [.. members.Select(static m => m.Node).Where(RerunsJobsOf)];
        if (TakesBatches is not null)
            batching = [.. members.Select(static m => m.Node).Where(TakesBatches)];
    }
}
