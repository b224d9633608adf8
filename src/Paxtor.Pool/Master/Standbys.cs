using Paxtor.Foundation.Time;
using Paxtor.Pool.Launching;
using Paxtor.Pool.Members;
using Paxtor.Pool.Workers;
using Paxtor.Transport;

namespace Paxtor.Pool.Master;

/// <summary>Keeps the two standbys of a master running, and lets them vote with it. Thread-safe.</summary>
/// <remarks>
/// Standbys are separate processes rather than workers because a job can crash any worker, and two such crashes at once
/// would lose the quorum.
/// </remarks>
/// <param name="node">The master's node.</param>
/// <param name="options">The settings of the pool.</param>
/// <param name="here">The name of the master's host.</param>
/// <param name="hosts">Returns the hosts on which a standby may run.</param>
/// <param name="start">Starts a standby.</param>
/// <param name="stopping">Cancelled when the pool stops, or the node is no longer its master.</param>
internal sealed class Standbys(
    PoolNode node,
    PoolOptions options,
    string here,
    Func<PoolHost[]> hosts,
    Func<WorkerLocation, CancellationToken, Task<WorkerStart>> start,
    CancellationToken stopping
)
{
    private const int StandbyCount = 2;

    private static readonly TimeSpan VoteAgain = TimeSpan.FromMilliseconds(200);
    private static readonly Backoff StartBackoff = Backoff.FromSeconds(1, 30);

    /// <summary>The time after which another standby votes instead of one that is silent.</summary>
    private static readonly TimeSpan VoterSilence = TimeSpan.FromSeconds(3);

    private readonly TaskCompletionSource<IReadOnlyList<PoolStartFailure>> started = new(
        TaskCreationOptions.RunContinuationsAsynchronously
    );

    /// <summary>See <see cref="PoolMaster.WhenGuardedAsync"/>.</summary>
    public async Task<IReadOnlyList<PoolStartFailure>> WhenStartedAsync(CancellationToken cancellationToken)
    {
        using StartLimit limit = new(options.StartTimeout, host: null, node.Copies, node.Time, cancellationToken);
        try
        {
            return await started.Task.WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.HasExpired)
        {
            string reason =
                $"The standbys were not ready within {options.StartTimeout.TotalSeconds} s (PoolOptions.StartTimeout). "
                + "Until they are, the pool cannot survive the loss of its master.";
            return [new PoolStartFailure(here, $"{options.Name}-standby", reason, null, [])];
        }
    }

    /// <summary>Starts a standby whenever one is missing, and lets them vote.</summary>
    public async Task KeepAsync()
    {
        int retries = 0;
        int failed = 0;
        bool votes = false;
        try
        {
            while (true)
            {
                (IReadOnlyList<PoolMemberInfo> members, Task changed) = node.Table.Read();
                string[] standbys =
                [
                    .. members.Where(m => m.Role == PoolRole.Standby && m.Node != node.Name).Select(static m => m.Node),
                ];
                if (standbys.Length >= StandbyCount)
                {
                    retries = 0;
                    // From then on, the quorum itself replaces voters that are lost.
                    votes = votes || await TryLetVoteAsync([node.Name, .. standbys], changed).ConfigureAwait(false);
                    if (!votes)
                        continue;
                    started.TrySetResult([]);
                    await changed.WaitAsync(stopping).ConfigureAwait(false);
                    continue;
                }

                // After a failure, other hosts come first.
                PoolStartFailure?[] failures = await Task.WhenAll(
                        StandbyLocations(members)
                            .Skip(failed % (StandbyCount + 1))
                            .Take(StandbyCount - standbys.Length)
                            .Select(async l => (await start(l, stopping).ConfigureAwait(false)).Failure)
                    )
                    .ConfigureAwait(false);
                if (failures.All(static f => f is null))
                    continue;
                failed++;
                started.TrySetResult([.. failures.OfType<PoolStartFailure>()]);
                await Task.Delay(StartBackoff.Delay(retries++), node.Time, stopping).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            started.TrySetResult([]);
        }
    }

    /// <summary>
    /// Returns locations for standbys whose names are free: on each host one, before any host has two. Other machines
    /// come first.
    /// </summary>
    private IEnumerable<WorkerLocation> StandbyLocations(IReadOnlyList<PoolMemberInfo> members)
    {
        PoolHost[] ordered =
        [
            .. hosts()
                .DefaultIfEmpty(new PoolHost(here))
                .DistinctBy(static h => h.Name, StringComparer.OrdinalIgnoreCase)
                .OrderBy(static h => ThisMachine.HasName(h.Name)),
        ];
        return WorkerLocation
            .Of(
                Enumerable
                    .Range(0, ordered.Length + StandbyCount + 1)
                    .Select(i => ordered[i % ordered.Length] with { Workers = 1 }),
                $"{options.Name}-standby",
                here
            )
            .Where(l => l.Node != node.Name && members.All(m => m.Node != l.Node))
            .Select(l => l with { IsStandby = true, IsRestart = started.Task.IsCompleted });
    }

    /// <summary>Lets the standbys vote with this node.</summary>
    /// <param name="voters">The names of the nodes.</param>
    /// <param name="changed">Completes when the members change. A standby may be lost before it votes.</param>
    /// <returns>Whether all vote.</returns>
    private async Task<bool> TryLetVoteAsync(IReadOnlyList<string> voters, Task changed)
    {
        using CancellationTokenSource until = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task voting = LetVoteAsync(voters, until.Token);
        await Task.WhenAny(voting, changed).ConfigureAwait(false);
#pragma warning disable VSTHRD103, CA1849, MA0042 // Nothing that is registered there takes long.
        until.Cancel();
#pragma warning restore VSTHRD103, CA1849, MA0042
        await voting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stopping.ThrowIfCancellationRequested();
        return voting.IsCompletedSuccessfully;
    }

    private async Task LetVoteAsync(IReadOnlyList<string> voters, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                await node.Node.Quorum.SetVotersAsync(voters, cancellationToken).ConfigureAwait(false);
                await node
                    .Node.Quorum.SetPolicyAsync(new QuorumPolicy(VoterSilence, VoterSilence), cancellationToken)
                    .ConfigureAwait(false);
                return;
            }
            catch (PaxtorException)
            {
                // A standby has just joined, and its voter has not shown itself yet. Or there is no quorum for a
                // moment.
                await Task.Delay(VoteAgain, node.Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }
}
