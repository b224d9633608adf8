namespace Paxtor;

/// <summary>The result of <see cref="IPool.AttachAsync"/>.</summary>
public enum AttachResult
{
    /// <summary>The node has joined the pool.</summary>
    Attached = 0,

    /// <summary>The node was already a member of the pool.</summary>
    AlreadyAttached = 1,
}
