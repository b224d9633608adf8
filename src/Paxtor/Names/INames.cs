using System.ComponentModel;
using System.Runtime.CompilerServices;
using Paxtor.Foundation;
using Paxtor.Processes;

namespace Paxtor;

/// <summary>
/// Named processes: one process per key in the whole cluster. The first call starts the process on one node. Every
/// later call, from any node, reaches the same process. There are never two at once. All members are thread-safe.
/// </summary>
/// <remarks>
/// <para>Later calls go directly to the process and ask no quorum. If the process has moved, a call that it did not
/// handle is sent to the new process. Such a call waits for at most its time-out. A call that may have been handled is
/// never sent again: see <see cref="CallInterruptedException"/> and <see cref="TimeoutException"/>.</para>
/// <para>If a node cannot be reached but its session is valid, its processes are not started a second time. Calls to
/// them throw <see cref="NodeUnreachableException"/> until the node responds again or its session has ended.</para>
/// <para>A key is the name of one process only, temporary or permanent.</para>
/// <para>One-way messages from one node to a name are handled at most once and in order, and a call does not overtake
/// them. Those still queued when the actor exits or moves go to its next activation, except the one whose handler
/// threw. They are logged as lost if they were sent to the pid, if their node has lost its session, if no node accepts
/// the actor or it fails to start, if three activations in a row exit without handling any, if the name is removed, or
/// if a shutdown runs out of time. A message is also lost if the name has no actor within the call timeout; a sender
/// that awaits it gets an exception instead.</para>
/// <para>A node that shuts down gracefully hands each name to another node. If none of up to three accepts it within
/// 2 s, the name is released, and the next call or the restart of a permanent name activates it. After its actors have
/// exited, the node spends up to a quarter of <c>Paxtor:StopTimeout</c> on forwarding one-way messages.</para>
/// </remarks>
public interface INames
{
    [ThreadStatic]
    private static INames? forwarding;

    /// <summary>The registry behind temporary names.</summary>
    TemporaryRegistry Temporary { get; }

    /// <summary>The registry behind permanent names.</summary>
    PermanentRegistry Permanent { get; }

    /// <summary>
    /// Makes a proxy to the process of a class and a key: <c>names.Get&lt;ICart&gt;("ada")</c> is the one cart of Ada
    /// in the whole cluster. Nothing is started or sent until the first call.
    /// </summary>
    /// <remarks>
    /// Each class has its own keys: in the cluster, the name is the tuple of class name and key, such as <c>("cart.v1",
    /// "ada")</c>. A start parameter of type <c>LockKey</c> accepts any key; if the key does not fit the start
    /// parameters, the call throws a <c>ContractException</c>. One timeout covers finding, activating and calling the
    /// actor.
    /// </remarks>
    /// <typeparam name="TContract">
    /// A contract that one declared class implements (<c>services.AddProcess&lt;Cart&gt;()</c>). On a node that does
    /// not declare the class, <c>services.AddProcessClient&lt;ICart&gt;("cart.v1")</c> names it.
    /// </typeparam>
    /// <param name="key">
    /// The key among the processes of the class. It gives the constructor its <see cref="StartArgumentAttribute"/>
    /// parameters: one takes the whole key, several take the parts of a tuple.
    /// </param>
    /// <param name="options">The options of its calls; null for the defaults.</param>
    /// <returns>A thread-safe proxy, which can be kept.</returns>
    /// <exception cref="ContractException">
    /// The interface is not a contract, or it is not clear which class is meant.
    /// </exception>
    TContract Get<TContract>(LockKey key, CallOptions? options = null)
        where TContract : class => throw DefaultMember.NotSupported(this, "Get<TContract>");

    /// <summary>
    /// Makes a reference to the process that <see cref="Get"/> calls. Use it to monitor or start the process, or to
    /// send the reference in a message.
    /// </summary>
    /// <remarks>
    /// Creating the reference activates nothing, but calling, monitoring or awaiting it does, and so does
    /// <c>WhereIsAsync</c>.
    /// </remarks>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The key among the processes of the class.</param>
    /// <exception cref="ContractException">
    /// The interface is not a contract, or it is not clear which class is meant.
    /// </exception>
    ProcessRef Name<TContract>(LockKey key)
        where TContract : class => throw DefaultMember.NotSupported(this, "Name<TContract>");

    /// <summary>
    /// Makes a reference to the process of a key that you choose, with start arguments and options for this name alone.
    /// Nothing is started until the first use.
    /// </summary>
    /// <remarks>
    /// The key is the whole name, without the class, so <c>Name("ada", spec)</c> is not the actor of
    /// <c>Get&lt;ICart&gt;("ada")</c>. The reference means the same name on other nodes, but its <c>Placement</c> is
    /// not sent with it.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="spec">
    /// The process to start if none runs. Some members of the cluster must declare its class (<c>AddProcess</c>).
    /// </param>
    /// <param name="options">
    /// The options of the name. Null for the defaults, not for the options that the class declares.
    /// </param>
    ProcessRef Name(LockKey key, ProcessSpec spec, NameOptions? options = null)
    {
        // An implementation has this overload or the next, and each defaults to the other. One that has neither must
        // not overflow the stack.
        if (ReferenceEquals(forwarding, this))
            throw DefaultMember.NotSupported(this, "Name(LockKey, ProcessSpec, NameOptions)");
        INames? outer = forwarding;
        forwarding = this;
        try
        {
            return Name(key, spec, options?.Restart ?? NameRestart.Temporary, options);
        }
        finally
        {
            forwarding = outer;
        }
    }

    /// <inheritdoc cref="Name(LockKey, ProcessSpec, NameOptions)"/>
    /// <param name="key">The key.</param>
    /// <param name="spec">The process to start if none runs.</param>
    /// <param name="restart">Takes the place of <see cref="NameOptions.Restart"/>.</param>
    /// <param name="options">The other options of the name. Null for the defaults.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    [OverloadResolutionPriority(-1)]
    ProcessRef Name(LockKey key, ProcessSpec spec, NameRestart restart, NameOptions? options = null) =>
        Name(key, spec, (options ?? NameOptions.Default) with { Restart = restart });

    /// <summary>Finds the process that <see cref="Get"/> calls, if it runs. Never starts it.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The key among the processes of the class.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>As of <see cref="LookupAsync(LockKey, CancellationToken)"/>.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> LookupAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => LookupAsync(Name<TContract>(key), cancellationToken);

    /// <summary>Checks whether the process that <see cref="Get"/> calls runs. Never starts it.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The key among the processes of the class.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>False also when its node does not answer.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> IsAliveAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class => IsAliveAsync(Name<TContract>(key), cancellationToken);

    /// <summary>
    /// Removes the name of the process that <see cref="Get"/> calls, if its class is permanent. See
    /// <see cref="RemoveAsync(LockKey, CancellationToken)"/>.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The key among the processes of the class.</param>
    /// <param name="cancellationToken">Ends the wait; the name is removed all the same once that was asked.</param>
    /// <returns>False when there is no permanent name by this key.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> RemoveAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class =>
        RemoveAsync(KeyOf(Name<TContract>(key), "RemoveAsync<TContract>"), cancellationToken);

    /// <summary>Finds the process of a key, if it runs. Never starts it.</summary>
    /// <remarks>
    /// The key is the whole name. For an actor that <c>Get</c> calls, use the overload that takes the contract.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>
    /// The pid. Null when no process has the name, or its node does not respond. Such a node has most likely failed,
    /// but the name stays taken until the node's session has ended.
    /// </returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> LookupAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Finds the process that a reference stands for, if it runs. Never starts it.</summary>
    /// <param name="process">
    /// A reference made by <see cref="Name(LockKey, ProcessSpec, NameOptions)"/>, or any other.
    /// </param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>As of <see cref="LookupAsync(LockKey, CancellationToken)"/>.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> LookupAsync(ProcessRef process, CancellationToken cancellationToken = default) =>
        LookupAsync(KeyOf(process, "LookupAsync(ProcessRef)"), cancellationToken);

    /// <summary>Checks whether the process of a key runs. Never starts it.</summary>
    /// <remarks>
    /// The key is the whole name. For an actor that <c>Get</c> calls, use the overload that takes the contract.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>False also when its node does not answer.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> IsAliveAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Checks whether the process that a reference stands for runs. Never starts it.</summary>
    /// <param name="process">
    /// A reference made by <see cref="Name(LockKey, ProcessSpec, NameOptions)"/>, or any other.
    /// </param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>False also when its node does not answer.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> IsAliveAsync(ProcessRef process, CancellationToken cancellationToken = default) =>
        IsAliveAsync(KeyOf(process, "IsAliveAsync(ProcessRef)"), cancellationToken);

    /// <summary>
    /// Removes a permanent name. Its process is requested to exit, and is not restarted. Returns when the process has
    /// ended. A later use creates the name again.
    /// </summary>
    /// <remarks>
    /// The key is the whole name. For an actor that <c>Get</c> calls, use the overload that takes the contract. The
    /// state and the reminders are kept, and the reminders are suspended until the name is used again.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the wait; the name is removed all the same once that was asked.</param>
    /// <returns>False when there is no permanent name by this key.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> RemoveAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists all names, page by page, in no particular order. Each is shown as it was at some moment of the listing.
    /// </summary>
    /// <param name="cancellationToken">Ends the listing.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    IAsyncEnumerable<NameInfo> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists a page of the keys for which the class of a contract has a state or reminders, whether their actors are
    /// active or not. Activates none.
    /// </summary>
    /// <remarks>
    /// <para>The order is stable, but not alphabetical. A key that is stored during the whole listing is listed once;
    /// one that is added or deleted meanwhile may or may not be. Only the last page can be short.</para>
    /// <para>With a <see cref="NameOptions.StateStore"/>, keys with reminders but no state are not listed, and a state
    /// that is moving to that store may be listed twice.</para>
    /// </remarks>
    /// <typeparam name="TContract">The contract, as for <see cref="Get"/>.</typeparam>
    /// <param name="pageSize">The most keys of the page, from 1 to 1,000.</param>
    /// <param name="continuationToken">The token of the previous page; null or empty for the first page.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <exception cref="ArgumentException">The size is out of range, or the token is not one of this class.</exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="ContractException">The class has a state store that this node lacks.</exception>
    /// <exception cref="StateStoreException">The state store has failed.</exception>
    /// <exception cref="NotSupportedException">The state store does not implement listing.</exception>
    Task<StoredKeyPage> ListKeysAsync<TContract>(
        int pageSize = 100,
        string? continuationToken = null,
        CancellationToken cancellationToken = default
    )
        where TContract : class => throw DefaultMember.NotSupported(this, "ListKeysAsync<TContract>");

    /// <summary>
    /// Reads the reminders of the actor that <see cref="Get"/> calls, the earliest first. Never activates it.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The key among the processes of the class.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>An empty list if it has none, or was never used.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<IReadOnlyList<ReminderInfo>> GetRemindersAsync<TContract>(
        LockKey key,
        CancellationToken cancellationToken = default
    )
        where TContract : class =>
        GetRemindersAsync(KeyOf(Name<TContract>(key), "GetRemindersAsync<TContract>"), cancellationToken);

    /// <summary>Reads the reminders of the process of a key, the earliest first. Never activates it.</summary>
    /// <remarks>
    /// The key is the whole name. For an actor that <c>Get</c> calls, use the overload that takes the contract.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>An empty list if it has none, or was never used.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<IReadOnlyList<ReminderInfo>> GetRemindersAsync(LockKey key, CancellationToken cancellationToken = default) =>
        throw DefaultMember.NotSupported(this, "GetRemindersAsync");

    /// <summary>Returns a publish-subscribe topic. It is cheap, and sends nothing.</summary>
    /// <typeparam name="T">The type of its messages, which <c>AddPaxtorTopic</c> has declared.</typeparam>
    /// <param name="key">The key among the topics of that type, such as the name of a chat room.</param>
    /// <exception cref="ContractException">This node does not declare the type.</exception>
    IPaxtorTopic<T> GetTopic<T>(LockKey key) => throw DefaultMember.NotSupported(this, "GetTopic");

    private LockKey KeyOf(ProcessRef process, string member)
    {
        ArgumentNullException.ThrowIfNull(process);
        return process.Key is NamedProcessSpec spec ? spec.Key : throw DefaultMember.NotSupported(this, member);
    }
}
