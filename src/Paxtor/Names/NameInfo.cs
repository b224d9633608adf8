namespace Paxtor;

/// <summary>Describes a virtual actor, as recorded in the cluster's store.</summary>
/// <param name="Key">The actor's full key.</param>
/// <param name="Pid">The pid of the activation, or null for a permanent actor that awaits its restart.</param>
/// <param name="Class">The wire name of the actor's class.</param>
/// <param name="Restart">Whether the actor is temporary or permanent.</param>
/// <param name="Token">The activation's fencing token, or 0 if the actor is not active.</param>
/// <param name="Since">When the actor was activated, by its node's clock, or null if it is not active.</param>
/// <param name="Restarts">The restart count of a permanent actor, as known to the nodes that restart it.</param>
public sealed record NameInfo(
    LockKey Key,
    Pid? Pid,
    string Class,
    NameRestart Restart,
    long Token,
    DateTimeOffset? Since,
    int Restarts
);
