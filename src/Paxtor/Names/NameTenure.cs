using Paxtor.Names;

namespace Paxtor;

/// <summary>
/// The time for which a process has its name. It is injected into the constructor of the process class when the process
/// is started through a name.
/// </summary>
/// <remarks>If the class is also started without a name, give the parameter the default value null.</remarks>
public sealed class NameTenure
{
    private readonly Activation name;

    internal NameTenure(Activation name) => this.name = name;

    /// <summary>The key of the name.</summary>
    public LockKey Key => name.Key;

    /// <summary>
    /// The fencing token, greater than those of all processes that had the name before. A guarded resource must refuse
    /// a write with a smaller token than the greatest it has seen.
    /// </summary>
    public long Token => name.Token;

    /// <summary>
    /// Cancelled when the node's session is lost, before another process can get the name. At the same time, the
    /// process is requested to exit.
    /// </summary>
    public CancellationToken Lost => name.Lost;

    /// <summary>
    /// Whether the process has the name now. Each call checks the clock, so it is false also right after a long pause.
    /// </summary>
    public bool IsHeld => name.IsHeld;
}
