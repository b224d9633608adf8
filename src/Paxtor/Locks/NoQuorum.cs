namespace Paxtor;

/// <summary>Specifies how a lock request behaves while there is no quorum.</summary>
/// <remarks>The limit of 2 s assumes the default <see cref="PaxtorOptions.RequestTimeout"/>.</remarks>
public enum NoQuorum
{
    /// <summary>The request retries until its timeout. This is the default.</summary>
    Retry,

    /// <summary>
    /// The request throws <see cref="QuorumUnavailableException"/> within 2 s, also when the quorum is lost during the
    /// wait.
    /// </summary>
    Fail,

    /// <summary>
    /// The request returns <see cref="LockStatus.NoQuorum"/> within 2 s, also when the quorum is lost during the wait.
    /// </summary>
    Return,
}
