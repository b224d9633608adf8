using Paxtor.JobQueues;
using Paxtor.Sessions;

namespace Paxtor.Testing.Tests.Runs.JobQueues;

/// <summary>A claim that the store has committed, and what its handler has done.</summary>
internal sealed class Attempt(StoredJob job, long token)
{
    public StoredJob Job => job;

    public long Token => token;

    /// <summary>Whether the store has begun to delete the keys of its session.</summary>
    public bool IsOrphan { get; set; }

    /// <summary>Null until the handler starts, as is the session.</summary>
    public SimulatedLoop? Loop { get; set; }

    public Session? Session { get; set; }

    public CancellationToken Cancellation { get; set; }

    public bool IsInHandler { get; set; }

    /// <summary>Whether the handler returned normally while the attempt was valid and not cancelled.</summary>
    public bool HasSucceeded { get; set; }

    /// <summary>Whether the handler runs, and its node believes that it may.</summary>
    public bool IsValid => IsInHandler && Loop!.IsAlive && Session!.IsValid;
}
