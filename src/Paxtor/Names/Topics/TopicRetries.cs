using Paxtor.Foundation.Time;

namespace Paxtor.Names;

/// <summary>Paces and logs the attempts of a subscription, which never gives up.</summary>
/// <param name="service">The names of the node.</param>
/// <param name="topic">The name of the topic's actor.</param>
/// <param name="subscriber">Who subscribes, for the log.</param>
internal sealed class TopicRetries(NameService service, LockKey topic, object subscriber)
{
    private int failures;

    public static bool IsExpected(Exception error) =>
        error is PaxtorException or TimeoutException or ObjectDisposedException or OperationCanceledException;

    public void Reset() => failures = 0;

    /// <summary>Waits before the next attempt. A cancellation ends the wait without an exception.</summary>
    public async Task PauseAsync(Exception error, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return;
        // One failure is the normal end of a failover.
        if (++failures > 1 && int.IsPow2(failures))
            TopicTelemetry.Retries(service.Log, topic, subscriber, failures, error.Message);
        await Task.Delay(
                Backoff.FromSeconds(0.005, 5).Delay(failures),
                service.Runtime.Scheduler.Time,
                cancellationToken
            )
            .ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
                    | (OwnContext.IsCurrent ? ConfigureAwaitOptions.ContinueOnCapturedContext : default)
            );
    }
}
