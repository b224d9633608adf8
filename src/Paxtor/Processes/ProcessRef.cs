using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// A reference to an actor by pid, local name or registry key, which is resolved on each use. A <see cref="Pid"/>
/// converts to it implicitly.
/// </summary>
public sealed record ProcessRef
{
    private ProcessRef() { }

    /// <summary>The pid, if this is a reference by pid.</summary>
    public Pid? Pid { get; private init; }

    /// <summary>The local name, if this is a reference by name.</summary>
    public string? Name { get; private init; }

    /// <summary>The node of <see cref="Name"/>. Null for the node on which the reference is used.</summary>
    public string? Node { get; private init; }

    /// <summary>The registry, if the reference is a key in one.</summary>
    public IProcessRegistry? Registry { get; private init; }

    /// <summary>The key in <see cref="Registry"/>.</summary>
    public object? Key { get; private init; }

    /// <summary>Creates a reference to a pid.</summary>
    /// <param name="pid">The pid.</param>
    /// <exception cref="ArgumentException">The pid is the default value.</exception>
    public static ProcessRef Of(Pid pid) =>
        pid.Node.Length == 0
            ? throw new ArgumentException("The default value is not a pid.", nameof(pid))
            : new() { Pid = pid };

    /// <summary>Creates a reference to the actor with a local name on a node.</summary>
    /// <param name="name">The name.</param>
    /// <param name="node">The node, <c>name@host</c>; null for the node on which the reference is used.</param>
    public static ProcessRef Named(string name, string? node = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new() { Name = name, Node = node };
    }

    /// <summary>Creates a reference to the actor that has a key in a registry.</summary>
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

    /// <summary>
    /// Returns a reference to a proxy's actor. Use it to monitor the actor, or to get a proxy with a different contract
    /// or options.
    /// </summary>
    /// <param name="proxy">The proxy.</param>
    /// <exception cref="ArgumentException">The object is not a proxy.</exception>
    public static ProcessRef From(object proxy)
    {
        ArgumentNullException.ThrowIfNull(proxy);
        return proxy as ProcessRef
            ?? ProxyAddress.Of(proxy)?.Process
            ?? throw new ArgumentException(ProxyAddress.NotAProxy(proxy, "TContract"), nameof(proxy));
    }

    /// <summary>Returns the key of a virtual actor: <c>ProcessRef.KeyOf(cart).As&lt;string&gt;()</c>.</summary>
    /// <param name="proxy">A proxy of the actor, or its <see cref="ProcessRef"/>.</param>
    /// <exception cref="ArgumentException">The object is not a proxy, or does not call its actor by key.</exception>
    public static LockKey KeyOf(object proxy) =>
        From(proxy).Key switch
        {
            NamedProcessSpec spec => NamedProcessSpec.OwnKey(spec.Class, spec.Key),
            LockKey key => key,
            _ => throw new ArgumentException(
                $"The reference to {proxy} has no key. ProcessRef.From returns its pid or name.",
                nameof(proxy)
            ),
        };

    /// <inheritdoc cref="Of"/>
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
