namespace Paxtor;

/// <summary>Specifies which children a <see cref="Supervisor"/> restarts when one of them needs a restart.</summary>
public enum SupervisionStrategy
{
    /// <summary>Only the child that exited.</summary>
    OneForOne = 0,

    /// <summary>All children. The others are stopped in reverse order, then all are started in order.</summary>
    OneForAll = 1,

    /// <summary>
    /// The child that exited and those after it. These are stopped in reverse order, then all of them are started in
    /// order.
    /// </summary>
    RestForOne = 2,
}
