using Paxtor.Pool.Jobs;
using Paxtor.Pool.Members;

namespace Paxtor.Pool.Master;

/// <summary>Finds out when a pool runs no job and has no attached node.</summary>
internal sealed class IdleDetector(PoolNode master, JobDispatcher jobs, CancellationToken stopping)
{
    /// <summary>One check could miss a job that is on its way from one member to another.</summary>
    private const int ChecksInARow = 2;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    /// <returns>False if the pool has stopped before it was idle.</returns>
    public async Task<bool> WaitAsync()
    {
        try
        {
            int idleChecks = 0;
            while (idleChecks < ChecksInARow)
            {
                await Task.Delay(CheckInterval, master.Time, stopping).ConfigureAwait(false);
                bool isIdle = await IsIdleAsync().ConfigureAwait(false);
                idleChecks = isIdle ? idleChecks + 1 : 0;
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<bool> IsIdleAsync()
    {
        IReadOnlyList<PoolMemberInfo> members = master.Roster.Now;
        if (members.Any(static m => m.Role.IsAttached()))
            return false;
        foreach (PoolMemberInfo member in members.Where(static m => m.Role == PoolRole.Worker))
        {
            try
            {
                Task<long> count = jobs.HostOf(member.Node).CountAsync().AsTask();
                if (await count.WaitAsync(stopping).ConfigureAwait(false) > 0)
                    return false;
            }
            catch (PaxtorException)
            {
                // It is back soon, or it is removed.
                return false;
            }
        }

        return true;
    }
}
