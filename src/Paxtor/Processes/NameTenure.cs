using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Represents an activation's ownership of a virtual actor's key, with its fencing token. Inject it into the actor's
/// constructor.
/// </summary>
/// <remarks>If the class is also started without a key, give the parameter a default value of null.</remarks>
public sealed class NameTenure
{
    private readonly IProcessTenure name;

    internal NameTenure(IProcessTenure name) => this.name = name;

    /// <summary>The actor's full key, such as <c>("cart.v1", "ada")</c>.</summary>
    public LockKey Key => name.Key;

    /// <summary>
    /// The fencing token, which is greater than that of every earlier activation with this key. A fenced resource must
    /// reject writes with a token lower than the highest it has seen.
    /// </summary>
    public long Token => name.Token;

    /// <summary>
    /// Cancelled when the node loses its session, before the actor can be activated elsewhere. The actor is asked to
    /// exit at the same time.
    /// </summary>
    public CancellationToken Lost => name.Lost;

    /// <summary>
    /// Whether this activation still owns the key. Each read checks the clock, so the result is correct even
    /// immediately after a long pause.
    /// </summary>
    public bool IsHeld => name.IsHeld;
}
