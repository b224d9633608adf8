namespace Paxtor;

/// <summary>Options for starting an actor with <see cref="IProcesses"/>.</summary>
public sealed record StartOptions
{
    /// <summary>
    /// The node on which to start the actor, as <c>name@host</c>. The default is null, for this node.
    /// </summary>
    public string? Node { get; init; }

    /// <summary>
    /// An optional local name for the actor on its node. If the name is in use, the start fails with a message that
    /// contains its owner's pid.
    /// </summary>
    public string? Name { get; init; }

    /// <summary>Whether the new actor is linked to the starting actor from the outset. The default is false.</summary>
    /// <remarks>
    /// It works only through <see cref="ProcessContext.Processes"/>. If the start fails, the starting actor gets an
    /// exception, not an exit signal.
    /// </remarks>
    public bool Link { get; init; }

    /// <summary>
    /// The timeout of the start; an actor that starts later is asked to exit. The default is 5 s, and
    /// <see cref="Timeout.InfiniteTimeSpan"/> means no limit.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);
}
