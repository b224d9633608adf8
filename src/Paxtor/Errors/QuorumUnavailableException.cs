namespace Paxtor;

/// <summary>The exception thrown when a request fails because there is no quorum.</summary>
/// <param name="message">What happened.</param>
/// <param name="innerException">The cause, or null.</param>
/// <remarks>
/// <para>A lock request has acquired nothing and never will. If it left an entry in the store, the node removes that in
/// the background. Likewise, an actor's call was not delivered, and its state was not saved.</para>
/// <para>After an enqueue, or an operator's action such as retrying, cancelling or pausing a job, the outcome is
/// unknown: the change may have been made. Repeating an enqueue can create a second job, unless the job has an id and
/// does not replace another.</para>
/// <para>The exception is also thrown if etcd is full, or the store has no room for another actor.</para>
/// </remarks>
public sealed class QuorumUnavailableException(string message, Exception? innerException = null)
    : PaxtorException(message, innerException)
{
    internal override PaxtorException Copy() => new QuorumUnavailableException(Message, InnerException);
}
