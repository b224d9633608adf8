using Paxtor.Foundation.Time;

namespace Paxtor.Names;

/// <summary>
/// Paces the attempts of a subscription, which never gives up. From a failure until it gets through or is disposed,
/// it is one of the node's <see cref="TopicProblems"/>.
/// </summary>
/// <param name="service">The names of the node.</param>
/// <param name="topic">The name of the topic's actor.</param>
/// <param name="subscriber">Who subscribes, for the log.</param>
internal sealed class TopicRetries(NameService service, LockKey topic, object subscriber) : IDisposable
{
    private static readonly Backoff Pauses = Backoff.FromSeconds(0.005, 5);

    public LockKey Topic => topic;

    public object Subscriber => subscriber;

    /// <summary>The number of failures in a row.</summary>
    public int Failures { get; private set; }

    public static bool IsExpected(Exception error) =>
        error is PaxtorException or TimeoutException or ObjectDisposedException or OperationCanceledException;

    /// <summary>Ends the interruption. The pauses keep growing, in case the next step fails each time.</summary>
    public void OnReached()
    {
        if (Failures > 0)
            service.TopicProblems.Remove(this);
    }

    public void Reset()
    {
        OnReached();
        Failures = 0;
    }

    public void Dispose() => Reset();

    /// <summary>Waits before the next attempt. A cancellation ends the wait without an exception.</summary>
    /// <param name="reason">Why the last one failed, as a sentence.</param>
    /// <param name="extra">Lengthens the pause.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task PauseAsync(string reason, TimeSpan extra, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return;
        Failures++;
        TimeSpan pause = Pauses.Delay(Failures) + extra;
        service.TopicProblems.OnFailure(this, reason, pause);
        await Task.Delay(pause, service.Runtime.Scheduler.Time, cancellationToken)
            .ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing
                    | (OwnContext.IsCurrent ? ConfigureAwaitOptions.ContinueOnCapturedContext : default)
            );
    }
}
