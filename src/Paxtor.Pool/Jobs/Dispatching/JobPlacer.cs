using Paxtor.Pool.Load;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Jobs;

/// <summary>Finds members for the jobs that this node starts.</summary>
/// <param name="localMember">This node.</param>
/// <param name="balancer">Knows the loads of the members.</param>
internal sealed class JobPlacer(PoolNode localMember, LoadBalancer balancer)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// How long a job waits for members that cannot be reached. By then the master has removed a lost one from the
    /// list.
    /// </summary>
    private static readonly TimeSpan UnreachableMax = TimeSpan.FromSeconds(25);

    private volatile MarkedOnly markedOnly = new([], null);

    /// <summary>Whether a lost worker is expected to come back.</summary>
    public bool ExpectsWorkers => localMember.ExpectsWorkers;

    /// <summary>Completes at the next change of the members.</summary>
    public Task MembersChange => localMember.Table.Read().Changed;

    /// <summary>
    /// Gives a job to a member. If that member certainly did nothing with it, another member gets it. If there is none,
    /// it waits for a worker that was lost and is started again.
    /// </summary>
    /// <param name="method">The job's method.</param>
    /// <param name="node">The only member that may get it, or its replacement. Null for all.</param>
    /// <param name="onWorkers">Whether only workers may get it.</param>
    /// <param name="give">Gives it to a member.</param>
    /// <param name="cancellationToken">Ends the wait for a member.</param>
    public async ValueTask<T> PlaceAsync<T>(
        JobMethod method,
        string? node,
        bool onWorkers,
        Func<JobPlacement, ValueTask<T>> give,
        CancellationToken cancellationToken
    )
    {
        HashSet<string>? without = Excluded(method, node, onWorkers);
        Exception? last = null;
        long failedAt = 0;
        while (true)
        {
            Task changed = MembersChange;
            if (Place(node, without) is not { } placement)
            {
                bool mayComeBack =
                    ExpectsWorkers
                    || (
                        last is NodeUnreachableException or ProcessNotFoundException
                        && localMember.Time.GetElapsedTime(failedAt) < UnreachableMax
                    );
                if (!mayComeBack)
                    throw last is JobCodeException refusal ? Refused(refusal) : last ?? NoMember(method);
                await changed
                    .WaitAsync(LookEvery, TimeProvider.System, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancellationToken.ThrowIfCancellationRequested();
                without = Excluded(method, node, onWorkers);
                continue;
            }

            try
            {
                return await give(placement).ConfigureAwait(false);
            }
            catch (Exception e)
                when (e is NodeUnreachableException or ProcessNotFoundException or JobCodeException
                    && (node is null || onWorkers || localMember.Expects(node))
                )
            {
                // A worker that was lost may be back in the list before this node can reach it.
                if (last is null)
                    failedAt = localMember.Time.GetTimestamp();
                last = e;
                without = [.. without ?? [], placement.Node];
            }
            finally
            {
                // Has no effect if the member has replied to the start.
                placement.Failed();
            }
        }
    }

    /// <summary>Whether a member is a worker, which is replaced if a job ends it.</summary>
    public bool IsWorker(string node) => localMember.Find(node) is { Role: PoolRole.Worker };

    /// <summary>Returns how many slots of other workers are free.</summary>
    public int IdleSlotsElsewhere() =>
        balancer
            .Read()
            .Where(m => m.Node != localMember.Name && IsWorker(m.Node))
            .Sum(static m => m.Report?.Cores - m.Backlog is { } idle ? Math.Max(0, (int)idle) : 0);

    /// <summary>The other members that would refuse a method, as far as this member knows. Null for none.</summary>
    /// <param name="method">The method. Null if it differs from job to job.</param>
    public HashSet<string>? RefusingMembers(JobMethod? method)
    {
        if (method is { IsMarked: true })
            return null;
        IReadOnlyList<PoolMemberInfo> members = localMember.Members;
        MarkedOnly known = markedOnly;
        if (!ReferenceEquals(known.Members, members))
        {
            HashSet<string> nodes =
            [
                .. members
                    .Where(m => !m.Role.RunsAnyJob() && m.Role != PoolRole.Standby && m.Node != localMember.Name)
                    .Select(static m => m.Node),
            ];
            markedOnly = known = new MarkedOnly(members, nodes.Count == 0 ? null : nodes);
        }

        return known.Nodes;
    }

    /// <summary>Returns the error for a job that no member takes.</summary>
    public PoolException NoMember(JobMethod? method)
    {
        string failures = localMember.StartFailures;
        if (localMember.MissingWorkers is { Count: > 0 } missing)
            return new PoolException(
                "No member of the pool can accept this job. Lost and not back within "
                    + $"{localMember.Limits.StartTimeout.TotalSeconds} s (PoolOptions.StartTimeout): "
                    + $"{string.Join(", ", missing)}."
                    + (failures.Length > 0 ? failures : " See the master's log for why they fail to start.")
            );
        return method is not null && RefusingMembers(method) is not null
            ? Refused(method.NotMarked())
            : new PoolException($"No member of the pool can accept this job.{failures}");
    }

    /// <summary>
    /// Returns the error for a job that all members have refused. A worker that did not start may be the one that it
    /// needs.
    /// </summary>
    public JobCodeException Refused(JobCodeException refusal) =>
        new(refusal.Message + localMember.StartFailures, refusal.InnerException);

    private HashSet<string>? Excluded(JobMethod method, string? node, bool onWorkers) =>
        node is not null ? null
        : onWorkers ? [.. localMember.Members.Where(static m => m.Role != PoolRole.Worker).Select(static m => m.Node)]
        : RefusingMembers(method);

    /// <summary>Chooses a member. Null if there is none.</summary>
    /// <exception cref="PoolException">The only member that may get the job is drained.</exception>
    private JobPlacement? Place(string? node, HashSet<string>? without)
    {
        if (node is not null)
        {
            if (without is not null)
                return null;
            Placement? counted = balancer.PlaceOn(node);
            return counted is null && localMember.Find(node) is { IsDraining: true }
                ? throw new PoolException(PoolNode.RefusalOfDrained(node))
                : new JobPlacement(node, counted, balancer);
        }

        return balancer.Place(without) is { } least ? new JobPlacement(least.Node, least, balancer) : null;
    }

    /// <summary>The other members that run marked jobs only, for one state of the pool.</summary>
    private sealed record MarkedOnly(IReadOnlyList<PoolMemberInfo> Members, HashSet<string>? Nodes);
}
