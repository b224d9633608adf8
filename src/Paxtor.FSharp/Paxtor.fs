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
/// Locks, names and processes as functions. The object on which they act is the last argument, so that they can be
/// piped: <c>node.Locks |> Paxtor.lock ("invoice", 42)</c>.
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

    /// <summary>
    /// The serializer for messages between nodes: System.Text.Json with unions. It must be the same on all nodes. For
    /// messages without unions, it writes the same bytes as the default of C#.
    /// </summary>
    /// <remarks>
    /// With JSON options of your own, add a <c>UnionConverterFactory</c> to their converters instead.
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
    /// <param name="configure">Changes the settings.</param>
    /// <exception cref="T:Paxtor.PaxtorConfigurationException">
    /// A setting is wrong. The message names it, and says what to do.
    /// </exception>
    let node (configure: PaxtorOptions -> unit) : Task<PaxtorNode> =
        let options = PaxtorOptions()
        options.Processes.Serializer <- serializer
        configure options
        PaxtorNode.StartAsync options

    /// <summary>Waits until the lock is acquired: <c>use! held = node.Locks |> Paxtor.lock key</c>.</summary>
    /// <param name="key">The key, as <see cref="M:Paxtor.FSharp.Key.from``1(``0)"/> takes it.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    let lock (key: 'Key) (locks: ILocks) : Task<LockHandle> = locks.AcquireAsync(Key.from key)

    /// <summary>
    /// Waits until the lock is acquired in a mode: <c>node.Locks |> Paxtor.lockIn LockMode.Shared "catalog"</c>.
    /// </summary>
    /// <param name="mode">The mode.</param>
    /// <param name="key">The key.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    let lockIn (mode: LockMode) (key: 'Key) (locks: ILocks) : Task<LockHandle> = locks.AcquireAsync(Key.from key, mode)

    /// <summary>
    /// Waits until all of the locks are acquired together. Such requests cause no deadlock among each other, whatever
    /// the order of their keys.
    /// </summary>
    /// <param name="keys">The keys. Make keys of different types with <c>Key.from</c>.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    /// <returns>One handle for all of them.</returns>
    let lockAll (keys: 'Key seq) (locks: ILocks) : Task<LockHandle> =
        locks.AcquireAllAsync(keys |> Seq.map Key.from |> Seq.toArray)

    /// <summary>Requests a lock.</summary>
    /// <param name="options">
    /// The options, such as <c>LockOptions(Block = false, NoQuorum = NoQuorum.Return)</c>.
    /// </param>
    /// <param name="stop">Ends the wait. The request's entry is removed from the queue of the lock.</param>
    /// <param name="key">The key.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    /// <exception cref="T:System.OperationCanceledException">The wait was ended.</exception>
    /// <exception cref="T:Paxtor.QuorumUnavailableException">
    /// There is no quorum, and the options demand an error.
    /// </exception>
    let lockWith (options: LockOptions) (stop: CancellationToken) (key: 'Key) (locks: ILocks) : Task<LockResult> =
        locks.LockAsync(Key.from key, options, stop) |> toResult

    /// <summary>Acquires the lock in a mode if that is possible now. Otherwise like <c>tryLock</c>.</summary>
    /// <param name="mode">The mode.</param>
    /// <param name="key">The key.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    let tryLockIn (mode: LockMode) (key: 'Key) (locks: ILocks) : Task<LockResult> =
        locks.LockAsync(Key.from key, toTry mode) |> toResult

    /// <summary>Acquires all of the locks if they are free, or none. Otherwise like <c>tryLock</c>.</summary>
    /// <param name="keys">The keys, as for <c>lockAll</c>.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    let tryLockAll (keys: 'Key seq) (locks: ILocks) : Task<LockResult> =
        locks.LockAllAsync(keys |> Seq.map Key.from |> Seq.toArray, toTry LockMode.Exclusive)
        |> toResult

    /// <summary>
    /// Acquires the lock if it is free. Never waits, and never queues. Without a quorum, returns <c>NoQuorum</c> within
    /// 2 s.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    let tryLock (key: 'Key) (locks: ILocks) : Task<LockResult> =
        tryLockIn LockMode.Exclusive key locks

    /// <summary>Does work while holding the lock. Releases the lock however the work ends.</summary>
    /// <param name="key">The key.</param>
    /// <param name="work">
    /// The work. It must send the handle's token with each write, and stop when <c>handle.Lost</c> is cancelled.
    /// It does not run on the synchronization context of a user interface.
    /// </param>
    /// <param name="locks">The node's locks, or a process's own.</param>
    let withLock (key: 'Key) (work: LockHandle -> Task<'Result>) (locks: ILocks) : Task<'Result> =
        Context.detached (fun () ->
            task {
                use! held = lock key locks
                return! work held
            })

    /// <summary>Returns the pid of a lock's owner. Linearizable.</summary>
    /// <param name="key">The key.</param>
    /// <param name="locks">The locks.</param>
    let owner (key: 'Key) (locks: ILocks) : Task<Pid option> =
        task {
            let! pid = locks.WhereIsAsync(Key.from key).ConfigureAwait(Context.isOwn ())
            return toOption pid
        }

    /// <summary>
    /// Describes a process to start: a declared class, and the values for the parameters of its constructor that are
    /// marked with <c>[&lt;StartArgument&gt;]</c>.
    /// </summary>
    /// <param name="arguments">The values, in the order of the parameters.</param>
    /// <exception cref="T:Paxtor.ContractException">The values do not fit the constructor.</exception>
    let spec<'Process when 'Process: not struct> (arguments: obj list) : ProcessSpec =
        ProcessSpec.For<'Process>(List.toArray arguments)

    /// <summary>Starts a process on this node.</summary>
    /// <param name="spec">The process to start.</param>
    /// <param name="processes">The node's processes, or a process's own.</param>
    /// <exception cref="T:Paxtor.ProcessStartException">The process did not start.</exception>
    let start (spec: ProcessSpec) (processes: IProcesses) : Task<Pid> = processes.StartAsync spec

    /// <summary>
    /// Starts a piece of work as a process on this node. It can be linked, monitored and ended, and it owns its locks.
    /// </summary>
    /// <param name="work">The work. The process ends with it. The token is cancelled when the process must end.</param>
    /// <param name="processes">The node's processes, or a process's own.</param>
    let startWork (work: ProcessContext -> CancellationToken -> Task<unit>) (processes: IProcesses) : Pid =
        processes.Start(fun context stop -> work context stop :> Task)

    /// <summary>
    /// Returns a proxy of a process. It implements the contract, and calls go to the process, wherever it runs.
    /// </summary>
    /// <param name="reference">Any reference. For a pid, use <c>ProcessRef.Of pid</c>.</param>
    /// <param name="processes">The node's processes, or a process's own.</param>
    let contract<'Contract when 'Contract: not struct> (reference: ProcessRef) (processes: IProcesses) : 'Contract =
        processes.Get<'Contract> reference

    /// <summary>
    /// Calls a process, and returns errors as values: <c>Paxtor.attempt (fun () -> cart.Add item)</c>.
    /// </summary>
    /// <param name="call">The call.</param>
    /// <remarks>
    /// Errors of the program itself are thrown, such as a contract that cannot work, or a cancelled token.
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

    /// <summary>Returns a state as it was last saved: <c>state |> Paxtor.savedOr { Balance = 0m }</c>.</summary>
    /// <param name="initial">The value to return if nothing was saved.</param>
    /// <param name="state">The state.</param>
    let savedOr (initial: 'State) (state: DurableState<'State>) : 'State =
        if state.HasValue then state.Value else initial

    /// <summary>Changes a state after all earlier changes, and returns what it has saved.</summary>
    /// <param name="initial">The value to change if nothing was saved.</param>
    /// <param name="change">Computes the next state.</param>
    /// <param name="state">The state.</param>
    let update (initial: 'State) (change: 'State -> 'State) (state: DurableState<'State>) : Task<'State> =
        state.UpdateAsync(fun _ -> change (savedOr initial state)).AsTask()

    /// <summary>Returns the pid of a reference, or None. A reference by name starts its process.</summary>
    /// <param name="reference">Any reference.</param>
    /// <param name="processes">The node's processes, or a process's own.</param>
    let whereIs (reference: ProcessRef) (processes: IProcesses) : Task<Pid option> =
        task {
            let! pid = processes.WhereIsAsync(reference).ConfigureAwait(Context.isOwn ())
            return toOption pid
        }

    /// <summary>
    /// Returns a proxy of the one process with a key in the whole cluster: <c>names |> Paxtor.get&lt;ICart&gt;
    /// "ada"</c>. The first call starts the process.
    /// </summary>
    /// <remarks>
    /// In a contract, declare a default value as <c>[&lt;Optional; DefaultParameterValue(1)&gt;] count: int</c>.
    /// </remarks>
    /// <param name="key">The key among the processes of the class.</param>
    /// <param name="names">The node's names.</param>
    let get<'Contract when 'Contract: not struct> (key: obj) (names: INames) : 'Contract =
        names.Get<'Contract>(Key.from key)

    /// <summary>Returns a topic whose type of messages <c>AddPaxtorTopic</c> has declared.</summary>
    /// <param name="key">The key among the topics of that type.</param>
    /// <param name="names">The node's names.</param>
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
    /// Returns a reference to the one process with a key in the whole cluster. The first use starts the process on one
    /// node. So does the next use after its end.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">The process to start if none runs.</param>
    /// <param name="names">The node's names.</param>
    let name (key: 'Key) (spec: ProcessSpec) (names: INames) : ProcessRef = names.Name(Key.from key, spec)

    /// <summary>
    /// Does the same for a permanent name. Its process is also restarted whenever it ends, without being used, until
    /// <see cref="M:Paxtor.FSharp.Paxtor.removeName``1(``0,Paxtor.INames)"/>.
    /// </summary>
    /// <param name="key">The key.</param>
    /// <param name="spec">The process to start.</param>
    /// <param name="names">The node's names.</param>
    let permanentName (key: 'Key) (spec: ProcessSpec) (names: INames) : ProcessRef =
        names.Name(Key.from key, spec, NameOptions(Restart = NameRestart.Permanent))

    /// <summary>Returns the pid of the process that has a name. Never starts a process. Linearizable.</summary>
    /// <remarks>
    /// The key is the whole name, as for <c>name</c>. That of <c>get</c> includes the class: <c>("cart.v1", "ada")</c>.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="names">The node's names.</param>
    let lookup (key: 'Key) (names: INames) : Task<Pid option> =
        task {
            let! pid = names.LookupAsync(Key.from key).ConfigureAwait(Context.isOwn ())
            return toOption pid
        }

    /// <summary>Removes a permanent name. Its process ends, and is not restarted.</summary>
    /// <remarks>
    /// The key is the whole name, as for <c>name</c>. That of <c>get</c> includes the class: <c>("cart.v1", "ada")</c>.
    /// </remarks>
    /// <param name="key">The key.</param>
    /// <param name="names">The node's names.</param>
    /// <returns>False if there is no such name.</returns>
    let removeName (key: 'Key) (names: INames) : Task<bool> = names.RemoveAsync(Key.from key)

    /// <summary>
    /// Adds a node to an application. Its messages can contain unions. <c>ILocks</c>, <c>IProcesses</c> and
    /// <c>INames</c> can be injected. The settings come from the section <c>Paxtor</c> of the configuration.
    /// </summary>
    /// <param name="configure">Changes the settings. <c>ignore</c> changes nothing.</param>
    /// <param name="builder">The builder. It is returned.</param>
    let addPaxtor (configure: PaxtorOptions -> unit) (builder: #IHostApplicationBuilder) =
        builder.AddPaxtor(fun (options: PaxtorOptions) ->
            options.Processes.Serializer <- serializer
            configure options)

    /// <summary>Declares a process class. This node and others can then start its processes here.</summary>
    /// <param name="services">The services. They are returned.</param>
    let addProcess<'Process when 'Process: not struct> (services: IServiceCollection) : IServiceCollection =
        services.AddProcess<'Process>()

    /// <summary>
    /// Adds a background service that runs on exactly one node of the cluster at any time. <c>SingletonTenure</c> can
    /// be injected into it.
    /// </summary>
    /// <param name="key">Its key.</param>
    /// <param name="services">The services. They are returned.</param>
    let addSingleton<'Service, 'Key when 'Service :> BackgroundService and 'Service: not struct>
        (key: 'Key)
        (services: IServiceCollection)
        : IServiceCollection =
        services.AddClusterSingleton<'Service>(Key.from key)

    /// <summary>
    /// Adds a background service that runs once for each due time, on one node of the cluster.
    /// <c>SingletonTenure.Due</c> says for which.
    /// </summary>
    /// <param name="key">Its key.</param>
    /// <param name="schedule">The due times.</param>
    /// <param name="services">The services. They are returned.</param>
    let addScheduled<'Service, 'Key when 'Service :> BackgroundService and 'Service: not struct>
        (key: 'Key)
        (schedule: Schedule)
        (services: IServiceCollection)
        : IServiceCollection =
        services.AddClusterSingleton<'Service>(Key.from key, schedule)
