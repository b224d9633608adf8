using System.ComponentModel;

namespace Paxtor;

/// <summary>Provides source compatibility for calls with named arguments.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class JobPoolExtensions
{
    /// <summary>
    /// Calls <see cref="JobPool.AttachAsync"/> for <c>AttachAsync(node: …)</c>. A method of <see cref="WorkerPool"/>
    /// would hide the other parameter name from F#.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<AttachResult> AttachAsync(
        this JobPool pool,
        string node,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(pool);
        return pool.AttachAsync(node, cancellationToken);
    }
}
