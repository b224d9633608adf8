using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// A reference to a process: a pid, a name on a node, or a key in a registry. Each use looks the process up. A
/// <see cref="Pid"/> converts to a reference implicitly.
/// </summary>
public sealed record ProcessRef
{
    private ProcessRef() { }

    /// <summary>The pid, if the reference was made of one.</summary>
    public Pid? Pid { get; private init; }

    /// <summary>The name on a node, if the reference was made of one.</summary>
    public string? Name { get; private init; }

    /// <summary>The node of <see cref="Name"/>. Null for the node on which the reference is used.</summary>
    public string? Node { get; private init; }

    /// <summary>The registry, if the reference is a key in one.</summary>
    public IProcessRegistry? Registry { get; private init; }

    /// <summary>The key in <see cref="Registry"/>.</summary>
    public object? Key { get; private init; }

    /// <summary>Makes a reference to a pid.</summary>
    /// <param name="pid">The pid.</param>
    /// <exception cref="ArgumentException">The pid is the default value.</exception>
    public static ProcessRef Of(Pid pid) =>
        pid.Node.Length == 0
            ? throw new ArgumentException("The default value is not a pid.", nameof(pid))
            : new() { Pid = pid };

    /// <summary>Makes a reference to the process that has a name on a node.</summary>
    /// <param name="name">The name.</param>
    /// <param name="node">The node, <c>name@host</c>; null for the node on which the reference is used.</param>
    public static ProcessRef Named(string name, string? node = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new() { Name = name, Node = node };
    }

    /// <summary>Makes a reference to the process that has a key in a registry.</summary>
    /// <param name="registry">The registry.</param>
    /// <param name="key">The key, of a type that the registry accepts.</param>
    /// <exception cref="LimitReachedException">The key is a reference, nested more than 1,000 levels deep.</exception>
    public static ProcessRef Via(IProcessRegistry registry, object key)
    {
        ArgumentNullException.ThrowIfNull(registry);
        ArgumentNullException.ThrowIfNull(key);
        // Equals, GetHashCode and ToString recurse into the key.
        int depth = 1;
        for (ProcessRef? inner = key as ProcessRef; inner is not null; inner = inner.Key as ProcessRef)
            depth++;
        if (depth > MessageLimits.SpecDepth)
            throw new LimitReachedException(
                $"References are nested as each other's keys, deeper than the limit of {MessageLimits.SpecDepth} "
                    + "levels. Use a string or a number as the key."
            );
        return new() { Registry = registry, Key = key };
    }

    /// <inheritdoc cref="Of"/>
    /// <param name="pid">The pid.</param>
    public static implicit operator ProcessRef(Pid pid) => Of(pid);

    /// <summary>Returns the pid, the name, or the key with the type of the registry.</summary>
    public override string ToString() =>
        Pid?.ToString()
        ?? (
            Name is null ? $"{Key} in {Registry!.GetType().Name}"
            : Node is null ? Name
            : $"{Name} on {Node}"
        );
}
