using Microsoft.Extensions.Logging.Abstractions;

namespace Paxtor.Cli.Pools;

/// <summary>Starts the pool of a command that ends with it.</summary>
internal static class CommandPool
{
    /// <summary>Starts the pool, and reports the hosts that failed.</summary>
    /// <exception cref="PaxtorConfigurationException">No worker could be started, or a setting is wrong.</exception>
    public static async Task<WorkerPool> StartAsync(PoolOptions options, CancellationToken cancellationToken)
    {
        WorkerPool pool;
        try
        {
            pool = await WorkerPool
                .StartAsync(options, NullLoggerFactory.Instance, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (PoolException e)
        {
            throw new PaxtorConfigurationException(e.Message, e);
        }

        foreach (PoolStartFailure failure in pool.Report.Failures)
            await Console
                .Error.WriteLineAsync($"paxtor: {failure.Host} was skipped: {failure.Reason}")
                .ConfigureAwait(false);
        if (pool.Report.Started.Count > 0)
            return pool;
        await pool.DisposeAsync().ConfigureAwait(false);
        throw new PaxtorConfigurationException("No usable host.");
    }
}
