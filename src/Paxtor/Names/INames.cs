using System.Runtime.CompilerServices;

namespace Paxtor;

/// <summary>
/// Provides access to virtual actors, which are addressed by key and activated on demand. Each key has at most one
/// activation in the cluster at a time.
/// </summary>
/// <remarks>
/// <para>The first call activates the actor on one node. Later calls from any node go directly to it, without
/// consulting the quorum. A key belongs to one actor, temporary or permanent. All members are thread-safe.</para>
/// <para>If the actor has moved, a call that it did not handle is resent to the new activation, within the call's
/// timeout. A call that may have been handled is never resent: see <see cref="CallInterruptedException"/> and
/// <see cref="TimeoutException"/>.</para>
/// <para>While a node is unreachable but its session is valid, its actors are not activated elsewhere. Calls to them
/// throw <see cref="NodeUnreachableException"/> until the node responds or its session expires.</para>
/// <para>One-way messages from one node to one key are handled in order and at most once, and calls do not overtake
/// them. Those still queued when the actor exits or moves go to its next activation, except the one whose handler
/// threw. They are logged as lost if they were sent to the pid, the node loses its session, no node accepts or can
/// start the actor, the next node lacks their method, three activations in a row exit without handling any, the actor
/// is removed, or a shutdown runs out of time. A message is also lost if the actor is not activated within the call
/// timeout; a sender that awaits it gets an exception instead.</para>
/// <para>A graceful shutdown hands each actor to a node that can read its state, preferably one that has its methods.
/// If none of up to three nodes accepts it within 2 s (by default), its key is released until the next call or, for a
/// permanent actor, the restart. After its actors have exited, the node spends up to a quarter of
/// <c>Paxtor:StopTimeout</c> forwarding one-way messages.</para>
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddProcess&lt;Cart&gt;();
///
/// app.MapPost("/carts/{customer}", async (string customer, string item, INames names) =&gt;
/// {
///     ICart cart = names.Get&lt;ICart&gt;(customer);
///     return await cart.AddAsync(item);
/// });
/// </code>
/// </example>
public interface INames
{
    /// <summary>The registry of temporary virtual actors.</summary>
    TemporaryRegistry Temporary { get; }

    /// <summary>The registry of permanent actors.</summary>
    PermanentRegistry Permanent { get; }

    /// <summary>
    /// Creates a proxy for the virtual actor with the given key. Nothing is activated or sent until the first call.
    /// </summary>
    /// <remarks>
    /// <para>Each class has its own keys: the actor's full key is the tuple of class name and key, such as
    /// <c>("cart.v1", "ada")</c>, and is limited to 4,096 bytes. One timeout covers locating, activating and calling
    /// the actor.</para>
    /// <para>A start parameter of type <see cref="LockKey"/> accepts any key. If the key does not match the start
    /// parameters, calls throw <see cref="ContractException"/>.</para>
    /// </remarks>
    /// <typeparam name="TContract">
    /// A contract that exactly one registered class implements. On a node that does not register the class, specify it
    /// with <c>AddProcessClient&lt;ICart&gt;("cart.v1")</c>.
    /// </typeparam>
    /// <param name="key">
    /// The actor's key within its class. It is passed to the constructor's <see cref="StartArgumentAttribute"/>
    /// parameters: one receives the whole key, and several receive the parts of a tuple.
    /// </param>
    /// <param name="options">The call options, or null for the defaults.</param>
    /// <returns>A thread-safe proxy that can be cached.</returns>
    /// <exception cref="ContractException">
    /// The interface is not a contract, or its actor class is unknown or ambiguous.
    /// </exception>
    TContract Get<TContract>(LockKey key, CallOptions? options = null)
        where TContract : class;

    /// <summary>
    /// Creates a reference to the virtual actor that <see cref="Get"/> calls. Use it to monitor or activate the actor,
    /// or to pass it in a message.
    /// </summary>
    /// <remarks>
    /// Creating the reference activates nothing, but calling, monitoring or awaiting it does, and so does
    /// <c>WhereIsAsync</c>.
    /// </remarks>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The actor's key within its class.</param>
    /// <exception cref="ContractException">
    /// The interface is not a contract, or its actor class is unknown or ambiguous.
    /// </exception>
    ProcessRef Name<TContract>(LockKey key)
        where TContract : class;

    /// <summary>
    /// Creates a reference to a virtual actor with its own start arguments and options. The actor is activated on first
    /// use.
    /// </summary>
    /// <remarks>
    /// The class name is not added to the key, so <c>Name("ada", spec)</c> and <c>Get&lt;ICart&gt;("ada")</c> are
    /// different actors. The reference can be sent to other nodes, but without its <see cref="NameOptions.Placement"/>
    /// and <see cref="NameOptions.Stays"/>.
    /// </remarks>
    /// <param name="key">The actor's full key.</param>
    /// <param name="spec">
    /// The class and start arguments. At least one node must register the class with <c>AddProcess</c>.
    /// </param>
    /// <param name="options">
    /// The actor's options, or null for the defaults. The class's state store, state size limit, reminder options and
    /// <see cref="NameOptions.Stays"/> always apply, and so does its idle timeout unless one is set here.
    /// </param>
    ProcessRef Name(LockKey key, ProcessSpec spec, NameOptions? options = null);

    /// <inheritdoc cref="Name(LockKey, ProcessSpec, NameOptions)" path="/summary|/remarks|/returns|/exception"/>
    /// <param name="key">The actor's full key.</param>
    /// <param name="spec">The class and start arguments.</param>
    /// <param name="restart">Overrides <see cref="NameOptions.Restart"/>.</param>
    /// <param name="options">The actor's other options, or null for the defaults.</param>
    [OverloadResolutionPriority(-1)] // so that a third argument of new() means the options
    ProcessRef Name(LockKey key, ProcessSpec spec, NameRestart restart, NameOptions? options = null);

    /// <summary>Returns the pid of the virtual actor that <see cref="Get"/> calls, without activating it.</summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The actor's key within its class.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The pid, or null if the actor is not active or its node does not respond.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> LookupAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;

    /// <summary>
    /// Checks whether the virtual actor that <see cref="Get"/> calls is active, without activating it.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The actor's key within its class.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if the actor is not active or its node does not respond.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> IsAliveAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;

    /// <summary>
    /// Stops the permanent actor that <see cref="Get"/> calls, so that it is not restarted. See
    /// <see cref="RemoveAsync(LockKey, CancellationToken)"/>.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The actor's key within its class.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a removal that was already requested.</param>
    /// <returns>False if there is no permanent actor with this key.</returns>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. The actor may have been removed, and the call is safe to retry.
    /// </exception>
    Task<bool> RemoveAsync<TContract>(LockKey key, CancellationToken cancellationToken = default)
        where TContract : class;

    /// <summary>Returns the pid of a virtual actor, without activating it.</summary>
    /// <remarks>
    /// The class name is not added to the key. For an actor that <c>Get</c> calls, use the overload that takes the
    /// contract.
    /// </remarks>
    /// <param name="key">The actor's full key.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>
    /// The pid, or null if the actor is not active or its node does not respond. Such a node has probably failed, but
    /// it owns the key until its session expires.
    /// </returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> LookupAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Returns the pid of the referenced actor, without activating it.</summary>
    /// <param name="process">
    /// A reference created by <see cref="Name(LockKey, ProcessSpec, NameOptions)"/>, or any other.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The pid, or null if the actor is not active or its node does not respond.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<Pid?> LookupAsync(ProcessRef process, CancellationToken cancellationToken = default);

    /// <summary>Checks whether a virtual actor is active, without activating it.</summary>
    /// <remarks>
    /// The class name is not added to the key. For an actor that <c>Get</c> calls, use the overload that takes the
    /// contract.
    /// </remarks>
    /// <param name="key">The actor's full key.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if the actor is not active or its node does not respond.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> IsAliveAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Checks whether the referenced actor is active, without activating it.</summary>
    /// <param name="process">
    /// A reference created by <see cref="Name(LockKey, ProcessSpec, NameOptions)"/>, or any other.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>False if the actor is not active or its node does not respond.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<bool> IsAliveAsync(ProcessRef process, CancellationToken cancellationToken = default);

    /// <summary>
    /// Stops a permanent actor, so that it is not restarted until its key is used again. Completes when the actor has
    /// exited.
    /// </summary>
    /// <remarks>
    /// The class name is not added to the key. For an actor that <c>Get</c> calls, use the overload that takes the
    /// contract. The state and the reminders are kept, and the reminders are suspended until the key is used again.
    /// </remarks>
    /// <param name="key">The actor's full key.</param>
    /// <param name="cancellationToken">Cancels the wait, but not a removal that was already requested.</param>
    /// <returns>False if there is no permanent actor with this key.</returns>
    /// <exception cref="QuorumUnavailableException">
    /// There is no quorum. The actor may have been removed, and the call is safe to retry.
    /// </exception>
    Task<bool> RemoveAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Lists the cluster's active and permanent virtual actors, in no particular order.</summary>
    /// <remarks>The list is read in pages, so it is not a consistent snapshot.</remarks>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    IAsyncEnumerable<NameInfo> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns a page of the keys of an actor class that have state or reminders, whether or not their actors are
    /// active. No actor is activated.
    /// </summary>
    /// <remarks>
    /// <para>The order is stable, but not alphabetical. A key that is stored during the whole listing is listed once;
    /// one that is added or deleted meanwhile may or may not be. Only the last page can be short.</para>
    /// <para>With a <see cref="NameOptions.StateStore"/>, keys with reminders but no state are not listed, and a state
    /// that is moving to that store may be listed twice.</para>
    /// <para>The embedded engine and PostgreSQL transfer only the keys of large states; etcd transfers the states
    /// too.</para>
    /// </remarks>
    /// <typeparam name="TContract">The contract, as for <see cref="Get"/>.</typeparam>
    /// <param name="pageSize">The maximum number of keys to return, from 1 to 1,000.</param>
    /// <param name="continuationToken">The token of the previous page; null or empty for the first page.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="ArgumentException">
    /// The page size is out of range, or the token is invalid for this class.
    /// </exception>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    /// <exception cref="ContractException">The class has a state store that this node lacks.</exception>
    /// <exception cref="StateStoreException">The state store has failed.</exception>
    /// <exception cref="NotSupportedException">The state store does not implement listing.</exception>
    Task<StoredKeyPage> ListKeysAsync<TContract>(
        int pageSize = 100,
        string? continuationToken = null,
        CancellationToken cancellationToken = default
    )
        where TContract : class;

    /// <summary>
    /// Returns the reminders of the actor that <see cref="Get"/> calls, earliest first, without activating it.
    /// </summary>
    /// <typeparam name="TContract">The contract.</typeparam>
    /// <param name="key">The actor's key within its class.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The reminders, or an empty list if the actor has none or was never used.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<IReadOnlyList<ReminderInfo>> GetRemindersAsync<TContract>(
        LockKey key,
        CancellationToken cancellationToken = default
    )
        where TContract : class;

    /// <summary>Returns the reminders of a virtual actor, earliest first, without activating it.</summary>
    /// <remarks>
    /// The class name is not added to the key. For an actor that <c>Get</c> calls, use the overload that takes the
    /// contract.
    /// </remarks>
    /// <param name="key">The actor's full key.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The reminders, or an empty list if the actor has none or was never used.</returns>
    /// <exception cref="QuorumUnavailableException">There is no quorum.</exception>
    Task<IReadOnlyList<ReminderInfo>> GetRemindersAsync(LockKey key, CancellationToken cancellationToken = default);

    /// <summary>Returns the publish-subscribe topic with the given key. This is a cheap, local operation.</summary>
    /// <typeparam name="T">The message type, as declared with <c>AddPaxtorTopic</c>.</typeparam>
    /// <param name="key">The topic's key within that type, such as the name of a chat room.</param>
    /// <exception cref="ContractException">This node does not declare the type.</exception>
    IPaxtorTopic<T> GetTopic<T>(LockKey key);
}
