using System.Runtime.ExceptionServices;
using Paxtor.Foundation.Wire;

namespace Paxtor.Processes;

/// <summary>A name with the process to start for it. It is the key of a reference to that name.</summary>
internal sealed class NamedProcessSpec
{
    /// <summary>The longest canonical bytes of a key that the store takes.</summary>
    public const int MaxKeyBytes = 4096;

    private readonly ProcessSpec? spec;
    private readonly byte[]? arguments;

    private NamedProcessSpec(
        LockKey key,
        string className,
        ProcessSpec? spec,
        byte[]? arguments,
        NameRestart? restart,
        NameOptions options
    )
    {
        Key = key;
        this.spec = spec;
        this.arguments = arguments;
        Restart = restart;
        Options = options;
        Class = className;
    }

    public LockKey Key { get; }

    /// <summary>The name of the class, as nodes send it.</summary>
    public string Class { get; }

    /// <summary>
    /// The kind of the name. Null when the node that starts the process takes it from its declaration of the class.
    /// </summary>
    public NameRestart? Restart { get; }

    public NameOptions Options { get; }

    /// <summary>The idle time-out of this name. Null when the node that starts it takes that of the class.</summary>
    public TimeSpan? IdleTimeout => Restart is null ? null : Options.IdleTimeout;

    public static NamedProcessSpec Of(LockKey key, ProcessSpec spec, NameRestart restart, NameOptions? options)
    {
        key.ThrowIfDefault();
        ArgumentNullException.ThrowIfNull(spec);
        NameOptions asked = options ?? NameOptions.Default;
        asked.Validate();
        asked.ValidateIdleTimeout(restart);
        return new NamedProcessSpec(Checked(key), ProcessClassInfo.Of(spec.Type).Name, spec, null, restart, asked);
    }

    /// <summary>
    /// Makes the spec of a declared class and a key. The name is the tuple of both. The node that starts the process
    /// takes the rest from its declaration.
    /// </summary>
    /// <param name="className">The class's name between nodes.</param>
    /// <param name="key">The key among the processes of the class.</param>
    /// <param name="options">The options, as far as this node knows them.</param>
    public static NamedProcessSpec OfClass(string className, LockKey key, NameOptions? options) =>
        new(Checked(LockKey.Tuple(className, key)), className, null, [], null, options ?? NameOptions.Default);

    /// <summary>Returns the key that <see cref="OfClass"/> was given, or else the whole name.</summary>
    public static LockKey OwnKey(string className, LockKey name) =>
        KeyText.Parts(name.Encoded) is [var first, var own] && first == className ? own : name;

    /// <summary>Makes a spec that came in a message, with its arguments as they were sent.</summary>
    public static NamedProcessSpec Sent(
        LockKey key,
        string className,
        byte[] arguments,
        NameRestart? restart,
        NameOptions options
    ) => new(key, className, null, arguments, restart, options);

    /// <summary>Returns the start arguments, as nodes send them.</summary>
    /// <param name="serializer">The node's serializer.</param>
    /// <param name="mayStayHere">Whether this node may start the process itself, so that they need no frame.</param>
    /// <exception cref="LimitReachedException">They are too large, or nested too deeply.</exception>
    public byte[] Write(IPayloadSerializer serializer, bool mayStayHere = false)
    {
        if (arguments is not null)
            return arguments;
        ProtoWriter writer = new(128)
        {
            LimitBytes =
                mayStayHere && spec!.Arguments.Count > 0 ? MessageLimits.LocalBytes() : MessageLimits.FrameBytes,
        };
        Exception failure;
        try
        {
            ProcessClassInfo.Of(spec!.Type).WriteArguments(new PayloadWriter(writer, serializer), spec.Arguments);
            writer.ThrowIfOverLimit();
            return writer.Written.ToArray();
        }
#pragma warning disable CA1031 // It is thrown below.
        catch (Exception e)
#pragma warning restore CA1031
        {
            failure = e;
        }

        // A catch block runs on top of the stack of its exception. System.Text.Json rethrows in one at each level of
        // nested names, which would overflow the stack unless it is unwound in between.
        if (writer.IsOverLimit)
        {
            writer.LimitBytes = MessageLimits.FrameBytes; // the one that the error names
            throw MessageLimits.TooLarge($"The request to start actor {Key}, with its arguments,", writer);
        }

        if (failure is LimitReachedException limit)
            throw limit.Copy();
        ExceptionDispatchInfo.Throw(failure);
        return [];
    }

    public override bool Equals(object? obj) => obj is NamedProcessSpec other && Key == other.Key;

    public override int GetHashCode() => Key.GetHashCode();

    public override string ToString() => Key.ToString();

    // Another node would take a longer key for a malformed frame, and close the connection.
    private static LockKey Checked(LockKey key) =>
        key.Encoded.Length <= MaxKeyBytes
            ? key
            : throw new ArgumentException(
                $"The key of a virtual actor takes {key.Encoded.Length} bytes; at most {MaxKeyBytes} are allowed. "
                    + "Use a hash or an id instead.",
                nameof(key)
            );
}

/// <summary>
/// Writes and reads a <see cref="NamedProcessSpec"/> in a reference that is sent to another node. The placement
/// rule is not sent. The reader need not know the class.
/// </summary>
internal static class NamedProcessSpecCodec
{
    public static void Write(ProtoWriter writer, int field, NamedProcessSpec spec, IPayloadSerializer serializer) =>
        ToProto(spec, serializer).Write(writer, field);

    private static NamedProcessSpecProto ToProto(NamedProcessSpec spec, IPayloadSerializer serializer) =>
        new()
        {
            Key = spec.Key.Encoded,
            Class = spec.Class,
            Arguments = spec.Write(serializer),
            Permanent = spec.Restart == NameRestart.Permanent,
            Fenced = spec.Options.OnLost == OnLost.Fence,
            FailsFast = spec.Restart is not null && spec.Options.ChosenOnLost == OnLost.FailFast,
            TimeoutMs = WireTimeout.Write(spec.Options.StartTimeout),
            AsDeclared = spec.Restart is null,
            IdleTimeoutMs = NameOptions.WriteIdleTimeout(spec.IdleTimeout),
        };

    /// <summary>Returns the bytes that <see cref="Read"/> reads.</summary>
    public static byte[] Encode(NamedProcessSpec spec, IPayloadSerializer serializer) =>
        ToProto(spec, serializer).ToArray();

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static NamedProcessSpec Read(ReadOnlySpan<byte> bytes)
    {
        NamedProcessSpecProto read = NamedProcessSpecProto.Read(bytes);
        if (read.Key.Length is 0 or > NamedProcessSpec.MaxKeyBytes || read.Class == "" || !KeyText.IsKey(read.Key))
            throw new WireFormatException("a virtual actor reference is missing its key or class");
        NameOptions options = new()
        {
            ChosenOnLost = NameOptions.ReadOnLost(read.Fenced, read.FailsFast),
            IdleTimeout = NameOptions.ReadIdleTimeout(read.IdleTimeoutMs),
            StartTimeout = WireTimeout.Read(read.TimeoutMs),
        };
        NameRestart? restart =
            read.AsDeclared ? null
            : read.Permanent ? NameRestart.Permanent
            : NameRestart.Temporary;
        return NamedProcessSpec.Sent(new(read.Key.ToArray()), read.Class, read.Arguments.ToArray(), restart, options);
    }
}

/// <summary>
/// The registry in a reference that came in a message. It stands for the names of the node on which the reference is
/// used.
/// </summary>
internal sealed class ReceivedNameRegistry : IProcessRegistry
{
    public static readonly ReceivedNameRegistry Instance = new();

    private ReceivedNameRegistry() { }

    /// <summary>Returns the registry for using a reference on a node.</summary>
    public static IProcessRegistry Of(ProcessRef process, ProcessRuntime runtime) =>
        process is { Registry: ReceivedNameRegistry, Key: NamedProcessSpec spec } && runtime.ClusterNames is { } names
            ? names.RegistryOf(spec)
            : process.Registry!;

    public ValueTask<Pid?> WhereIsAsync(object key, CancellationToken cancellationToken = default) =>
        ValueTask.FromException<Pid?>(
            new InvalidOperationException(
                $"The reference to virtual actor {key} was received in a message: use it through a node's IProcesses."
            )
        );
}
