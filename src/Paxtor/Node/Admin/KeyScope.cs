namespace Paxtor.Node;

/// <summary>What a key stands for.</summary>
internal enum KeyScope
{
    /// <summary>Names that have a state or a process.</summary>
    States,

    /// <summary>Cluster singletons that have a state.</summary>
    Singletons,

    /// <summary>Names that have a process, or are permanent.</summary>
    Names,

    /// <summary>Locks that are held.</summary>
    Locks,
}
