namespace Paxtor;

/// <summary>
/// Thrown when a call would deadlock, because the target actor is awaiting the caller, directly or through other
/// actors. The call was not handled.
/// </summary>
/// <remarks>
/// <para>As the inner exception of a <see cref="TimeoutException"/>, it names a cycle that could not be proven before
/// the timeout. That call may still be handled.</para>
/// <para>A proven cycle of up to 64 actors fails after about 0.1 s. The proof follows <c>await</c>, <c>Task.Run</c>,
/// <c>WhenAll</c> and <c>ContinueWith</c>, but not <c>WhenAny</c>, <c>WaitAsync</c>, <c>Parallel.ForEachAsync</c>,
/// waits for a lock, or code compiled for runtime async.</para>
/// </remarks>
/// <param name="message">The actors of the cycle, and the remedy.</param>
public sealed class CallCycleException(string message) : ProcessException(message)
{
    /// <summary>Whether it is only the probable cause of a timeout, and so its inner exception.</summary>
    internal bool IsGuess { get; init; }

    internal override PaxtorException Copy() => new CallCycleException(Message);
}
