using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Paxtor.Trimming;

namespace Paxtor;

/// <summary>The process classes that a node declares, and how messages are sent.</summary>
public sealed class ProcessOptions
{
    private readonly OrderedDictionary<Type, DeclaredClass> classes = new()
    {
        [typeof(Supervisor)] = new(typeof(Supervisor)),
    };
    private readonly Dictionary<Type, string> clients = [];
    private IPayloadSerializer? serializer;

    /// <summary>
    /// Writes and reads the types that Paxtor does not write itself. Paxtor writes numbers, text, bytes, dates, GUIDs,
    /// pids and enumerations. Set the same serializer on every node. Default: System.Text.Json.
    /// </summary>
    public IPayloadSerializer Serializer
    {
        // Made late, so that the start of a node can load System.Text.Json in parallel with its other work.
        get => LazyInitializer.EnsureInitialized(ref serializer, static () => new JsonPayloadSerializer());
        set => serializer = value;
    }

    /// <summary>
    /// Whether messages between processes of this node are written and read, as if they went to another node. Tests on
    /// one node then find types that cannot be sent. Default false: arguments and results are passed by reference, so
    /// do not change them after the call.
    /// </summary>
    public bool CopyLocalMessages { get; set; }

    /// <summary>
    /// Whether a value that is saved or sent is first read back, and refused if the copy differs. True verifies every
    /// value; it is the default in the Development environment and in a test cluster. False verifies none, so data may
    /// be lost. Default null: values with a part that JSON is known to lose, the first 100 saves of each type, and
    /// further saves up to 1 MiB a second. Messages are verified only with <see cref="JsonPayloadSerializer"/>.
    /// </summary>
    public bool? VerifyRoundTrips { get; set; }

    /// <summary>
    /// The most bytes of calls and messages that wait in the mailboxes of this node; one mailbox may have half of it.
    /// Beyond that, they are refused with a <see cref="LimitReachedException"/>. Senders that await a
    /// <see cref="OneWayAttribute"/> method are slowed down well before. At least 1 MiB. Default null: a quarter of the
    /// memory that the garbage collector may use.
    /// </summary>
    /// <remarks>
    /// A limit applies only once it is reached, so one message of any size fits while there is room. Local arguments
    /// are passed by reference, so their size is estimated: an object counts for each message that refers to it, and
    /// references are followed 16 levels deep, which misses most of a long chain such as an F# list.
    /// </remarks>
    public long? MaxWaitingBytes { get; set; }

    /// <summary>
    /// The timeout of calls from this node, unless <see cref="CallOptions"/> or a <see cref="CallTimeoutAttribute"/>
    /// set another. Less than a day, or <see cref="Timeout.InfiniteTimeSpan"/>. Default 5 s.
    /// </summary>
    public TimeSpan CallTimeout { get; set; } = CallOptions.Default.Timeout;

    /// <summary>The declared classes in their order, with the options of processes that are started by a key.</summary>
    internal IReadOnlyDictionary<Type, DeclaredClass> Classes => classes;

    /// <summary>The class names that <see cref="AddClient"/> has set for contracts.</summary>
    internal IReadOnlyDictionary<Type, string> Clients => clients;

    /// <summary>The declared topics, by the type of their messages.</summary>
    internal Dictionary<Type, DeclaredTopic> Topics { get; } = [];

    /// <summary>
    /// Declares a process class. This node and others can then start its processes here and call them by its contracts.
    /// <see cref="INames.Get"/> calls a process by its key. A second declaration of the same class changes only its
    /// options.
    /// </summary>
    /// <typeparam name="TProcess">The class.</typeparam>
    /// <param name="configure">
    /// Sets how processes are started by a key, such as <c>o =&gt; o.Restart = NameRestart.Permanent</c>. Use the same
    /// options on every node. Null for the defaults.
    /// </param>
    public ProcessOptions Add<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>(
        Action<NameOptions>? configure = null
    )
        where TProcess : class => Add(typeof(TProcess), configure);

    /// <inheritdoc cref="Add{TProcess}(Action{NameOptions})"/>
    /// <param name="type">The class.</param>
    /// <param name="configure">Sets how processes are started by a key. Null for the defaults.</param>
    public ProcessOptions Add(
        [DynamicallyAccessedMembers(KeptTypes.Actor)] Type type,
        Action<NameOptions>? configure = null
    )
    {
        ArgumentNullException.ThrowIfNull(type);
        if (!classes.TryGetValue(type, out DeclaredClass? declared))
            classes.Add(type, declared = new DeclaredClass(type));
        configure?.Invoke(declared.Names);
        declared.Names.Validate();
        return this;
    }

    /// <summary>Declares a process class with the default options.</summary>
    /// <typeparam name="TProcess">The class.</typeparam>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ProcessOptions Add<[DynamicallyAccessedMembers(KeptTypes.Actor)] TProcess>()
        where TProcess : class => Add<TProcess>(configure: null);

    /// <summary>Declares a process class with the default options.</summary>
    /// <param name="type">The class.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ProcessOptions Add([DynamicallyAccessedMembers(KeptTypes.Actor)] Type type) => Add(type, configure: null);

    /// <summary>
    /// Sets which process class <see cref="INames.Get"/> calls for a contract. A node needs it when it does not declare
    /// the class, or declares several classes with this contract.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="process">
    /// The name of the class between nodes, as its <see cref="ProcessAttribute"/> sets it.
    /// </param>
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
