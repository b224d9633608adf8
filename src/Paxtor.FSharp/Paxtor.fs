namespace Paxtor.FSharp

open System
open System.Text.Encodings.Web
open System.Text.Json
open System.Text.Json.Serialization
open System.Threading
open System.Threading.Tasks
open Microsoft.Extensions.DependencyInjection
open Microsoft.Extensions.Hosting
open Paxtor
open Paxtor.FSharp

/// <summary>
/// Functions for distributed locks, actors and hosting. Each takes its target last, for use in pipelines:
/// <c>node.Locks |&gt; Paxtor.lock ("invoice", 42)</c>.
/// </summary>
[<RequireQualifiedAccess>]
module Paxtor =
    let private toOption (value: Nullable<'T>) =
        if value.HasValue then Some value.Value else None

    let private toResult (request: Task<global.Paxtor.LockResult>) : Task<LockResult> =
        task {
            try
                let! result = request.ConfigureAwait(Context.isOwn ())

                return
                    match result.Status with
                    | LockStatus.Acquired -> LockResult.Acquired result.Handle
                    | LockStatus.Held -> LockResult.HeldBy result.Holder.Value
                    | _ -> LockResult.NoQuorum
            with :? TimeoutException ->
                return LockResult.TimedOut
        }

    let private toTry mode =
        LockOptions(Mode = mode, Block = false, NoQuorum = NoQuorum.Return)

    /// <summary>The System.Text.Json message serializer with support for unions.</summary>
    /// <remarks>
    /// All nodes must use the same serializer, but for messages without unions, this one writes the same bytes as the
    /// C# default. If you have your own JSON options, add a <c>UnionConverterFactory</c> to their converters instead.
    /// </remarks>
    let serializer: IPayloadSerializer =
        let options =
            JsonSerializerOptions(
                IncludeFields = true,
                NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
                Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping
            )

        options.Converters.Add(UnionConverterFactory())
        JsonPayloadSerializer options

    /// <summary>Starts a node whose messages can contain unions. It needs no quorum to start.</summary>
    /// <param name="configure">Configures the node.</param>
    /// <exception cref="T:Paxtor.PaxtorConfigurationException">A setting is invalid.</exception>
    let node (configure: PaxtorOptions -> unit) : Task<PaxtorNode> =
        let options = PaxtorOptions()
        options.Processes.Serializer <- serializer
        configure options
        PaxtorNode.StartAsync options

    /// <summary>Waits until the lock is acquired: <c>use! held = node.Locks |> Paxtor.lock key</c>.</summary>
    /// <param name="key">The key, as <see cref="M:Paxtor.FSharp.Key.from``1(``0)"/> takes it.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    let lock (key: 'Key) (locks: ILocks) : Task<LockHandle> = locks.AcquireAsync(Key.from key)

    /// <summary>
    /// Waits until the lock is acquired in a mode: <c>node.Locks |> Paxtor.lockIn LockMode.Shared "catalog"</c>.
    /// </summary>
    /// <param name="mode">The mode.</param>
    /// <param name="key">The key.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    let lockIn (mode: LockMode) (key: 'Key) (locks: ILocks) : Task<LockHandle> = locks.AcquireAsync(Key.from key, mode)

    /// <summary>
    /// Waits until all of the locks are acquired together. Such requests cannot deadlock with each other, whatever the
    /// order of their keys.
    /// </summary>
    /// <param name="keys">The keys. To mix types, convert each with <c>Key.from</c>.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    /// <returns>One handle for all of them.</returns>
    let lockAll (keys: 'Key seq) (locks: ILocks) : Task<LockHandle> =
        locks.AcquireAllAsync(keys |> Seq.map Key.from |> Seq.toArray)

    /// <summary>Requests a lock with the given options.</summary>
    /// <param name="options">
    /// The options, such as <c>LockOptions(Block = false, NoQuorum = NoQuorum.Return)</c>.
    /// </param>
    /// <param name="stop">Cancels the wait, and removes the request from the lock's queue.</param>
    /// <param name="key">The key.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    /// <exception cref="T:System.OperationCanceledException">The wait was cancelled.</exception>
    /// <exception cref="T:Paxtor.QuorumUnavailableException">
    /// There is no quorum, and the options ask for an exception.
    /// </exception>
    let lockWith (options: LockOptions) (stop: CancellationToken) (key: 'Key) (locks: ILocks) : Task<LockResult> =
        locks.LockAsync(Key.from key, options, stop) |> toResult

    /// <summary>Like <c>tryLock</c>, but acquires the lock in the given mode.</summary>
    /// <param name="mode">The mode.</param>
    /// <param name="key">The key.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    let tryLockIn (mode: LockMode) (key: 'Key) (locks: ILocks) : Task<LockResult> =
        locks.LockAsync(Key.from key, toTry mode) |> toResult

    /// <summary>Acquires all of the locks if they are free, or none. Otherwise like <c>tryLock</c>.</summary>
    /// <param name="keys">The keys, as for <c>lockAll</c>.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    let tryLockAll (keys: 'Key seq) (locks: ILocks) : Task<LockResult> =
        locks.LockAllAsync(keys |> Seq.map Key.from |> Seq.toArray, toTry LockMode.Exclusive)
        |> toResult

    /// <summary>
    /// Acquires the lock if it is free. Never waits, and never queues. Without a quorum, returns <c>NoQuorum</c> within
    /// 2 s by default.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    let tryLock (key: 'Key) (locks: ILocks) : Task<LockResult> =
        tryLockIn LockMode.Exclusive key locks

    /// <summary>Runs a function while holding the lock, and releases the lock even if the function throws.</summary>
    /// <param name="key">The key.</param>
    /// <param name="work">
    /// The function. It must pass the handle's fencing token with each write, and stop when <c>handle.Lost</c> is
    /// cancelled. It does not run on a UI synchronization context.
    /// </param>
    /// <param name="locks">The <c>ILocks</c> of a node or an actor.</param>
    let withLock (key: 'Key) (work: LockHandle -> Task<'Result>) (locks: ILocks) : Task<'Result> =
        Context.detached (fun () ->
            task {
                use! held = lock key locks
                return! work held
            })

    /// <summary>Returns the pid of a lock's owner, or <c>None</c>. The read is linearizable.</summary>
    /// <param name="key">The key.</param>
    /// <param name="locks">The locks.</param>
    let owner (key: 'Key) (locks: ILocks) : Task<Pid option> =
        task {
            let! pid = locks.WhereIsAsync(Key.from key).ConfigureAwait(Context.isOwn ())
            return toOption pid
        }

    /// <summary>
    /// Describes an actor to start: a registered class, and the values for its <c>[&lt;StartArgument&gt;]</c>
    /// constructor parameters.
    /// </summary>
    /// <param name="arguments">The values, in the order of the parameters.</param>
    /// <exception cref="T:Paxtor.ContractException">The values do not fit the constructor.</exception>
    let spec<'Process when 'Process: not struct> (arguments: obj list) : ProcessSpec =
        ProcessSpec.For<'Process>(List.toArray arguments)

    /// <summary>Starts an actor on this node.</summary>
    /// <param name="spec">The actor to start.</param>
    /// <param name="processes">The <c>IProcesses</c> of a node or an actor.</param>
    /// <exception cref="T:Paxtor.ProcessStartException">The actor failed to start.</exception>
    let start (spec: ProcessSpec) (processes: IProcesses) : Task<Pid> = processes.StartAsync spec

    /// <summary>
    /// Runs a function as an actor on this node. It can be linked, monitored and stopped, and it owns its locks.
    /// </summary>
    /// <param name="work">
    /// The function. The actor exits when it completes, and its token is cancelled when the actor must stop.
    /// </param>
    /// <param name="processes">The <c>IProcesses</c> of a node or an actor.</param>
    let startWork (work: ProcessContext -> CancellationToken -> Task<unit>) (processes: IProcesses) : Pid =
        processes.Start(fun context stop -> work context stop :> Task)

    /// <summary>Returns a proxy that implements the contract by calling the actor, wherever it runs.</summary>
    /// <param name="reference">Any reference. For a pid, use <c>ProcessRef.Of pid</c>.</param>
    /// <param name="processes">The <c>IProcesses</c> of a node or an actor.</param>
    let contract<'Contract when 'Contract: not struct> (reference: ProcessRef) (processes: IProcesses) : 'Contract =
        processes.Get<'Contract> reference

    /// <summary>
    /// Calls an actor, and returns errors as values: <c>Paxtor.attempt (fun () -&gt; cart.Add item)</c>.
    /// </summary>
    /// <param name="call">The call.</param>
    /// <remarks>
    /// Cancellation and programming errors, such as an invalid contract, are still thrown. Do not use it to enqueue a
    /// job: it would report an unknown outcome as <c>NotHandled</c>.
    /// </remarks>
    let attempt (call: unit -> Task<'Answer>) : Task<Result<'Answer, CallError>> =
        task {
            try
                let! answer = (call ()).ConfigureAwait(Context.isOwn ())
                return Ok answer
            with
            | :? CallFaultedException as e -> return Error(CallError.Faulted e.Fault)
            | :? ProcessNotFoundException
            | :? ProcessStartException
            | :? NodeUnreachableException
            | :? QuorumUnavailableException
            | :? LimitReachedException as e -> return Error(CallError.NotHandled e)
            | :? CallInterruptedException
            | :? TimeoutException as e -> return Error(CallError.Unknown e)
        }

    /// <summary>
    /// Returns the last saved state, or a default: <c>state |&gt; Paxtor.savedOr { Balance = 0m }</c>.
    /// </summary>
    /// <param name="initial">The value to return if nothing was saved.</param>
    /// <param name="state">The state.</param>
    let savedOr (initial: 'State) (state: DurableState<'State>) : 'State =
        if state.HasValue then state.Value else initial

    /// <summary>Updates a durable state after all earlier updates, and returns the saved value.</summary>
    /// <param name="initial">The value to change if nothing was saved.</param>
    /// <param name="change">Computes the next state.</param>
    /// <param name="state">The state.</param>
    let update (initial: 'State) (change: 'State -> 'State) (state: DurableState<'State>) : Task<'State> =
        state.UpdateAsync(fun _ -> change (savedOr initial state)).AsTask()

    /// <summary>Returns the pid of an actor, or <c>None</c>. A virtual actor is activated if necessary.</summary>
    /// <param name="reference">Any reference. A pid is returned unchecked, even if its actor has exited.</param>
    /// <param name="processes">The <c>IProcesses</c> of a node or an actor.</param>
    let whereIs (reference: ProcessRef) (processes: IProcesses) : Task<Pid option> =
        task {
            let! pid = processes.WhereIsAsync(reference).ConfigureAwait(Context.isOwn ())
            return toOption pid
        }

    /// <summary>
    /// Returns a proxy for the virtual actor with the given key: <c>names |&gt; Paxtor.get&lt;ICart&gt; "ada"</c>. The
    /// first call activates the actor.
    /// </summary>
    /// <remarks>
    /// F# proxies are created at run time and allocate on each call. In a contract, declare a default value as
    /// <c>[&lt;Optional; DefaultParameterValue(1)&gt;] count: int</c>. Keep proxies in a list or an
    /// <c>ImmutableHashSet</c>, since <c>Set</c> needs comparison.
    /// </remarks>
    /// <param name="key">The actor's key, which is unique within its class.</param>
    /// <param name="names">The node's <c>INames</c>.</param>
    let get<'Contract when 'Contract: not struct> (key: obj) (names: INames) : 'Contract =
        names.Get<'Contract>(Key.from key)

    /// <summary>Returns a topic whose message type is registered with <c>AddPaxtorTopic</c>.</summary>
    /// <param name="key">The topic's key, which is unique within its message type.</param>
    /// <param name="names">The node's <c>INames</c>.</param>
    let topic<'Message> (key: obj) (names: INames) : IPaxtorTopic<'Message> = names.GetTopic<'Message>(Key.from key)

    /// <summary>Handles the messages of a subscription one at a time, until its token is cancelled.</summary>
    /// <param name="onMessage">Handles a message.</param>
    /// <param name="onGap">Called where messages may have been missed.</param>
    /// <param name="messages">The result of <c>SubscribeAsync</c>.</param>
    let receive
        (onMessage: 'Message -> Task<unit>)
        (onGap: unit -> Task<unit>)
        (messages: System.Collections.Generic.IAsyncEnumerable<PaxtorTopicMessage<'Message>>)
        : Task<unit> =
        task {
            use each = messages.GetAsyncEnumerator()

            while! each.MoveNextAsync().ConfigureAwait(Context.isOwn ()) do
                let handled = if each.Current.IsGap then onGap () else onMessage each.Current.Value
                do! handled.ConfigureAwait(Context.isOwn ())
        }

    /// <summary>
    /// Returns a reference to the virtual actor with the given key. Using the reference activates the actor on one node
    /// if it is not running.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">The actor to start if none is running.</param>
    /// <param name="names">The node's <c>INames</c>.</param>
    let name (key: 'Key) (spec: ProcessSpec) (names: INames) : ProcessRef = names.Name(Key.from key, spec)

    /// <summary>
    /// Like <c>name</c>, but for a permanent actor, which is restarted whenever it exits until you call
    /// <see cref="M:Paxtor.FSharp.Paxtor.removeName``1(``0,Paxtor.INames)"/>.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">The actor to start.</param>
    /// <param name="names">The node's <c>INames</c>.</param>
    let permanentName (key: 'Key) (spec: ProcessSpec) (names: INames) : ProcessRef =
        names.Name(Key.from key, spec, NameOptions(Restart = NameRestart.Permanent))

    /// <summary>
    /// Returns the pid of a virtual actor, or <c>None</c>, without activating it. The read is linearizable.
    /// </summary>
    /// <remarks>
    /// Pass the full key, as for <c>name</c>. For an actor from <c>get</c>, it includes the class:
    /// <c>("cart.v1", "ada")</c>.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="names">The node's <c>INames</c>.</param>
    let lookup (key: 'Key) (names: INames) : Task<Pid option> =
        task {
            let! pid = names.LookupAsync(Key.from key).ConfigureAwait(Context.isOwn ())
            return toOption pid
        }

    /// <summary>Removes a permanent actor, which exits and is not restarted.</summary>
    /// <remarks>
    /// Pass the full key, as for <c>name</c>. For an actor from <c>get</c>, it includes the class:
    /// <c>("cart.v1", "ada")</c>.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="names">The node's <c>INames</c>.</param>
    /// <returns>False if there is no permanent actor with this key.</returns>
    let removeName (key: 'Key) (names: INames) : Task<bool> = names.RemoveAsync(Key.from key)

    /// <summary>
    /// Adds a node whose messages can contain unions, and registers <c>ILocks</c>, <c>IProcesses</c> and <c>INames</c>.
    /// Settings are read from the <c>Paxtor</c> configuration section.
    /// </summary>
    /// <param name="configure">Configures the node. Pass <c>ignore</c> to change nothing.</param>
    /// <param name="builder">The builder, which is returned for chaining.</param>
    let addPaxtor (configure: PaxtorOptions -> unit) (builder: #IHostApplicationBuilder) =
        builder.AddPaxtor(fun (options: PaxtorOptions) ->
            options.Processes.Serializer <- serializer
            configure options)

    /// <summary>Registers an actor class, so that this node and others can start its actors here.</summary>
    /// <param name="services">The service collection, which is returned for chaining.</param>
    let addProcess<'Process when 'Process: not struct> (services: IServiceCollection) : IServiceCollection =
        services.AddProcess<'Process>()

    /// <summary>
    /// Adds a singleton: a background service that runs on one node of the cluster at a time. It can inject
    /// <c>SingletonTenure</c>.
    /// </summary>
    /// <param name="key">The singleton's key.</param>
    /// <param name="services">The service collection, which is returned for chaining.</param>
    let addSingleton<'Service, 'Key when 'Service :> BackgroundService and 'Service: not struct>
        (key: 'Key)
        (services: IServiceCollection)
        : IServiceCollection =
        services.AddClusterSingleton<'Service>(Key.from key)

    /// <summary>
    /// Adds a scheduled job: a background service that runs once per due time, on one node of the cluster.
    /// <c>SingletonTenure.Due</c> is the due time of the current run.
    /// </summary>
    /// <param name="key">The job's key.</param>
    /// <param name="schedule">The due times.</param>
    /// <param name="services">The service collection, which is returned for chaining.</param>
    let addScheduled<'Service, 'Key when 'Service :> BackgroundService and 'Service: not struct>
        (key: 'Key)
        (schedule: Schedule)
        (services: IServiceCollection)
        : IServiceCollection =
        services.AddClusterSingleton<'Service>(Key.from key, schedule)
