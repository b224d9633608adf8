using Paxtor.Pools;

namespace Paxtor.Pool.Facade;

/// <summary>Shows a pool of this process in <see cref="RunningPools"/>.</summary>
/// <param name="pool">The pool, as the member in this process sees it.</param>
internal sealed class RunningPool(JobPool pool) : IPoolView
{
    private readonly long begun = TimeProvider.System.GetTimestamp();

    public PoolView Read()
    {
        (long failed, IReadOnlyList<FailedJob> failures) = pool.Jobs.Results.Failures();
        return new PoolView(
            pool.Name,
            pool.Master,
            Environment.ProcessId,
            TimeProvider.System.GetElapsedTime(begun).TotalSeconds,
            [
                .. pool
                    .Loads.ReadAll()
                    .Select(static m => new PoolMemberView(
                        m.Member.Node,
                        m.Member.Kind.ToString().ToLowerInvariant(),
                        m.Report?.Cores,
                        m.Report?.Running,
                        m.Member.Load,
                        m.Member.ExpectedLoad,
                        m.Member.Reported,
                        m.IsDraining
                    )),
            ],
            pool.Jobs.Results.Succeeded,
            failed,
            failures
        );
    }

    public Task DrainAsync(string node, CancellationToken cancellationToken) =>
        pool.DrainAsync(node, cancellationToken);
}
