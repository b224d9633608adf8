using System.Collections.Concurrent;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Cli.Printing;

namespace Paxtor.Cli.Pools;

/// <summary>Starts the pool of a command that ends with it.</summary>
internal static class CommandPool
{
    /// <summary>
    /// Starts the pool, without waiting for slow hosts. Reports each host when it fails, or at the latest when the pool
    /// stops without it.
    /// </summary>
    /// <exception cref="PaxtorConfigurationException">No worker could be started, or a setting is wrong.</exception>
    public static async Task<WorkerPool> StartAsync(PoolOptions options, CancellationToken cancellationToken)
    {
        // The workers of a host usually fail alike.
        ConcurrentDictionary<(string Host, string Reason), bool> reported = [];
        options.WaitForAllWorkers = false;
        options.StartFailed = failure =>
        {
            if (!cancellationToken.IsCancellationRequested && reported.TryAdd((failure.Host, failure.Reason), true))
                Output.Warn($"{failure.Host} was skipped: {failure.Reason}");
        };
        if (ProgressLine.CanBeShown)
            options.Progress = new CopyLines();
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

        if (pool.Report.Started.Count > 0)
            return pool;
        await pool.DisposeAsync().ConfigureAwait(false);
        throw new PaxtorConfigurationException("No usable host.");
    }

    /// <summary>Prints each report in place of the <see cref="ProgressLine"/>, which comes again below it.</summary>
    private sealed class CopyLines : IProgress<PoolCopyProgress>
    {
        public void Report(PoolCopyProgress value) =>
            Console.Error.WriteLine($"\r\e[Kpaxtor: {Output.Diagnostic(value.ToString())}");
    }
}
