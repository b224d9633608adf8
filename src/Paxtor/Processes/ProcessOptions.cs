using System.Diagnostics.CodeAnalysis;
using Paxtor.Trimming;

namespace Paxtor;

/// <summary>Configures a node's actor classes, serialization and messaging.</summary>
public sealed class ProcessOptions
{
    private readonly OrderedDictionary<Type, DeclaredClass> classes = new()
    {
        [typeof(Supervisor)] = new(typeof(Supervisor)),
    };
    private readonly Dictionary<Type, string> clients = [];
    private IPayloadSerializer? serializer;

    /// <summary>
    /// The serializer for messages and states, which must be the same on every node. The default is
    /// <see cref="JsonPayloadSerializer"/>.
    /// </summary>
    /// <remarks>Numbers, strings, bytes, dates, GUIDs, pids and enums are sent without it.</remarks>
    public IPayloadSerializer Serializer
    {
        // Made late, so that the start of a node can load System.Text.Json in parallel with its other work.
        get => LazyInitializer.EnsureInitialized(ref serializer, static () => new JsonPayloadSerializer());
        set => serializer = value;
    }

    /// <summary>
    /// Whether messages between local actors are serialized too, so that single-node tests find types that cannot be
    /// sent. The default is false, which passes arguments and results by reference; do not modify them after the call.
    /// </summary>
    public bool CopyLocalMessages { get; set; }

    /// <summary>
    /// Whether values are deserialized and compared before they are saved or sent, and rejected if the copy differs.
    /// The default is true in the Development environment and in a test cluster, and null otherwise.
    /// </summary>
    /// <remarks>
    /// True verifies every value, at several times the cost of serializing it. False verifies none, so data may be
    /// lost. Null verifies values with private fields, comparers or derived types, the first 100 saves of each type,
    /// and then up to 1 MiB of saves per second. Messages are verified only with <see cref="JsonPayloadSerializer"/>.
    /// </remarks>
    public bool? VerifyRoundTrips { get; set; }

    /// <summary>
    /// The maximum size of all messages in this node's mailboxes, in bytes: at least 1 MiB. The default is null, which
    /// means a quarter of the GC heap limit.
    /// </summary>
    /// <remarks>
    /// <para>One mailbox may use half of it. Beyond that, calls and messages are rejected with a
    /// <see cref="LimitReachedException"/>. Senders that await a <see cref="OneWayAttribute"/> method are throttled
    /// well before the limit.</para>
    /// <para>A limit applies only once it is reached, so one message of any size fits while there is room. Local
    /// arguments are passed by reference, so their size is estimated: an object counts for each message that refers to
    /// it, and references are followed 16 levels deep, which misses most of a long chain such as an F# list.</para>
    /// </remarks>
    public long? MaxWaitingBytes { get; set; }

    /// <summary>
    /// The timeout of calls from this node, unless <see cref="CallOptions"/> or a <see cref="CallTimeoutAttribute"/>
    /// overrides it: less than a day, or <see cref="Timeout.InfiniteTimeSpan"/>. The default is 5 s.
    /// </summary>
    public TimeSpan CallTimeout { get; set; } = CallOptions.Default.Timeout;

    /// <summary>The declared classes in their order, with the options of processes that are started by a key.</summary>
    internal IReadOnlyDictionary<Type, DeclaredClass> Classes => classes;

    /// <summary>The class names that <see cref="AddClient"/> has set for contracts.</summary>
    internal IReadOnlyDictionary<Type, string> Clients => clients;

    /// <summary>The declared topics, by the type of their messages.</summary>
    internal Dictionary<Type, DeclaredTopic> Topics { get; } = [];

    /// <summary>
    /// Registers an actor class, so that this node can host its actors and <see cref="INames.Get"/> can call them by
    /// key. Registering a class again only updates its options.
    /// </summary>
    /// <typeparam name="TProcess">The class.</typeparam>
    /// <param name="configure">
    /// Configures the class's virtual actors, such as <c>o =&gt; o.Restart = NameRestart.Permanent</c>. Use the same
    /// options on every node. Null for the defaults.
    /// </param>
    public ProcessOptions Add<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>(
        Action<NameOptions>? configure = null
    )
        where TProcess : class => Add(typeof(TProcess), configure);

    /// <inheritdoc cref="Add{TProcess}(Action{NameOptions})" path="/summary|/remarks|/returns|/exception"/>
    /// <param name="type">The class.</param>
    /// <param name="configure">Configures the class's virtual actors. Null for the defaults.</param>
    public ProcessOptions Add(
        [DynamicallyAccessedMembers(KeptTypes.Actor)] Type type,
        Action<NameOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(type);
        if (!classes.TryGetValue(type, out DeclaredClass? declared))
            classes.Add(type, declared = new DeclaredClass(type));
        configure?.Invoke(declared.Names);
        OptionErrors.Check($"The actor class {type.Name}", declared.Names.Validate);
        return this;
    }

    /// <summary>
    /// Specifies which actor class <see cref="INames.Get"/> calls for a contract. A node needs it when it does not
    /// register the class, or registers several classes with this contract.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="process">The class's wire name, as set by its <see cref="ProcessAttribute"/>.</param>
    public ProcessOptions AddClient<TContract>(string process)
        where TContract : class
    {
        ArgumentException.ThrowIfNullOrEmpty(process);
        clients[typeof(TContract)] = process;
        return this;
    }
}

/// <summary>The topics for one type of messages.</summary>
internal abstract record DeclaredTopic(string Name, Type MessageType)
{
    /// <summary>The class and the local name of the process that delivers to the subscribed actors of a node.</summary>
    public const string Relay = "paxtor.topic.relay";
}

/// <summary>A class that is declared, with the options of processes that are started by a key.</summary>
internal sealed class DeclaredClass([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type)
{
    [DynamicallyAccessedMembers(KeptTypes.Actor)]
    public Type Type { get; } = type;

    public NameOptions Names { get; } = new();
}
