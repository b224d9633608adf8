namespace Paxtor.Testing.Stores;

/// <summary>A fault that <see cref="MemoryStore.FailNext"/> injects into a write request.</summary>
internal enum StoreFault
{
    /// <summary>The request is rejected for lack of a quorum. Nothing has changed, and the caller knows it.</summary>
    Refused,

    /// <summary>The request is lost. Nothing has changed, but the caller does not know it.</summary>
    RequestLost,

    /// <summary>
    /// The request is executed and its response is lost. The caller does not know that it took effect.
    /// </summary>
    AnswerLost,

    /// <summary>
    /// The request is held back until <see cref="MemoryStore.DeliverLate"/>. The caller does not know whether it took
    /// effect.
    /// </summary>
    RequestLate,
}
