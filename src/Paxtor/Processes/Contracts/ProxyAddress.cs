using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>
/// The actor that a proxy calls. Endpoints derive it from what they hold anyway, so a proxy costs nothing more.
/// </summary>
/// <param name="cluster">The name of its cluster. Null for a reference that no node has read.</param>
/// <param name="runtime">The node through which it calls. Null until that has started.</param>
internal readonly struct ProxyAddress(string? cluster, ProcessRuntime? runtime)
{
    private const string Local = "local ";
    private const string Named = "name ";

    public ProxyAddress(ProcessRuntime runtime)
        : this(runtime.Cluster, runtime) { }

    public string? Cluster => cluster;

    /// <summary>The virtual actor, if it is one.</summary>
    public NamedProcessSpec? Spec { get; init; }

    /// <summary>Any other actor. A local name has its node, so that it means the same actor everywhere.</summary>
    public ProcessRef? Other { get; init; }

    public ProcessRef Process => Other ?? ProcessRef.Via(ReceivedNameRegistry.Instance, Spec!);

    private ulong StoreId => runtime?.StoreId?.Invoke() ?? 0;

    /// <summary>Returns the address of a proxy; null for any other object.</summary>
    public static ProxyAddress? Of(object? proxy) =>
        ((proxy as ProcessProxy)?.Target ?? (proxy as ReflectedProxy)?.Target.Endpoint)?.Address;

    public static bool AreEqual(object proxy, object? other) =>
        proxy == other
        || Of(proxy) is { } a
            && Of(other) is { } b
            && Equals(a.Spec, b.Spec)
            && a.Other == b.Other
            && a.SharesCluster(b);

    public static int HashOf(object proxy) =>
        Of(proxy) is { } address ? address.Spec?.Key.GetHashCode() ?? address.Other!.GetHashCode() : 0;

    /// <summary>Says what to use in place of an object that is no proxy.</summary>
    public static string NotAProxy(object value, string contract) =>
        $"{WireTypeNames.Of(value.GetType())} is an object, not an actor reference. Get one from "
        + $"names.Get<{contract}>(key). In place of 'this', use SelfAs<{contract}>() of the actor's ProcessContext.";

    /// <summary>Reads the text of <see cref="Format"/>.</summary>
    /// <param name="text">The text.</param>
    /// <param name="declarations">Supplies the options of a class, if the reading node declares it.</param>
    /// <exception cref="FormatException">The text is malformed.</exception>
    /// <exception cref="WireFormatException">Its start request is malformed.</exception>
    /// <exception cref="ArgumentException">Its key is too long.</exception>
    public static ProcessRef Parse(string text, ProcessDeclarations? declarations)
    {
        if (text.StartsWith('<'))
            return Pid.Parse(text);
        if (text.StartsWith(Local, StringComparison.Ordinal))
            return
                ParsePair(text[Local.Length..]) is var (local, at)
                && KeyText.Scalar(at.Encoded) is string node
                && Pid.IsNodeName(node)
                ? ProcessRef.Named(local, node)
                : throw new FormatException("It names no node.");
        NamedProcessSpec spec;
        if (text.StartsWith(Named, StringComparison.Ordinal) && text.LastIndexOf(' ') is var end && end > Named.Length)
        {
            spec = NamedProcessSpecCodec.Read(Convert.FromBase64String(text[end..]));
            if (spec.Key != LockKey.Parse(text[Named.Length..end]))
                throw new FormatException("Its start request is for another key.");
        }
        else
        {
            (string name, LockKey key) = ParsePair(text);
            spec = NamedProcessSpec.OfClass(name, key, declarations?.Find(name)?.Names);
        }

        return ProcessRef.Via(ReceivedNameRegistry.Instance, spec);
    }

    /// <summary>Returns the address of an actor in the same cluster.</summary>
    /// <param name="process">The actor.</param>
    /// <param name="node">The node of a local name that has none.</param>
    public ProxyAddress At(ProcessRef process, string? node) =>
        process switch
        {
            { Key: NamedProcessSpec spec } => this with { Spec = spec },
            { Name: { } name, Node: null } => this with { Other = ProcessRef.Named(name, node) },
            _ => this with { Other = process },
        };

    /// <summary>Clusters in one process often have the default name, so their stores count too, where known.</summary>
    public bool SharesCluster(ProxyAddress other) =>
        (cluster is null || other.Cluster is null || cluster == other.Cluster)
        && (StoreId == other.StoreId || StoreId == 0 || other.StoreId == 0);

    /// <summary>Returns the text that is sent and stored. It never changes: see docs/internals/formats.md.</summary>
    /// <param name="serializer">Writes start arguments.</param>
    /// <exception cref="ContractException">The actor is found through a registry.</exception>
    public string Format(IPayloadSerializer serializer) =>
        (Spec, Other) switch
        {
            ({ Restart: null } spec, _) => spec.Key.ToString(),
            ({ } spec, _) =>
                $"{Named}{spec.Key} {Convert.ToBase64String(NamedProcessSpecCodec.Encode(spec, serializer))}",
            (_, { Pid: { } pid }) => pid.ToString(),
            (_, { Name: { } name, Node: { } node }) => $"{Local}{LockKey.Tuple(name, node)}",
            _ => throw new ContractException(
                $"The reference to {Other} cannot be sent or saved, because the registry is local to this node. Use "
                    + "its key, or a proxy for the pid that WhereIsAsync returns."
            ),
        };

    public override string ToString() => Spec?.ToString() ?? Other!.ToString();

    private static (string Name, LockKey Second) ParsePair(string text) =>
        KeyText.Parts(LockKey.Parse(text).Encoded) is [var first, var second]
        && KeyText.Scalar(first.Encoded) is string { Length: > 0 } name
            ? (name, second)
            : throw new FormatException("It is not a pair that begins with a name.");
}
