using System.Linq.Expressions;
using Paxtor.Foundation;

namespace Paxtor;

/// <summary>A pool of nodes, as seen from one of its members. Thread-safe.</summary>
/// <remarks>
/// <para>A job's method can be static or an instance method. The instance is sent with the job, unless it is
/// <c>JobContext.Service&lt;T&gt;()</c> or a variable of an interface type: both stand for a service of the worker.
/// Static fields are not sent, and each worker has its own.</para>
/// <para>A job runs in a read-only copy of the culture, and in the UI culture, of the code that starts it. A member
/// that does not have them keeps only the formats of numbers, short dates and times.</para>
/// <para>Output of a job's child processes and of native code is forwarded like its console output, unless jobs with
/// different outputs are running on that worker. Then it goes to <c>~/.paxtor.worker.out.HOST</c> there, like all
/// that is printed outside jobs. Further workers on a host add <c>.2</c> and so on to that name.</para>
/// </remarks>
public partial interface IPool
{
    /// <summary>The pool's name.</summary>
    string Name { get; }

    /// <summary>The name of this member's node in the pool, <c>name@host</c>.</summary>
    string Node { get; }

    /// <summary>The name of the master's node in the pool.</summary>
    string Master { get; }

    /// <summary>The processes of the pool's nodes. Use them to monitor, link or end jobs by their pids.</summary>
    IProcesses Processes { get; }

    /// <summary>
    /// Adds a running node of the application's cluster to the pool. That node must have been started with
    /// <c>AddPaxtorPoolMember()</c>.
    /// </summary>
    /// <param name="node">The node's name in that cluster. If it is a member already, its name in the pool.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="PoolException">The node cannot be attached. The message says why.</exception>
    Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken = default);

    /// <summary>
    /// Drains a worker or an attached node: it gets no new jobs, finishes those that run or wait there, and then leaves
    /// the pool. Returns when it has left; a job that drains its own member does not wait. A worker has also ended
    /// then, and is not started again unless <see cref="WorkerPool.StartWorkersAsync"/> names its host. An attached
    /// node goes on running.
    /// </summary>
    /// <remarks>
    /// A job that is pinned to the node by <see cref="JobOptions.Node"/> is rejected with a
    /// <see cref="PoolException"/>. After a master failover, the next master completes the drain. If the worker crashes
    /// meanwhile, its jobs fail or are rerun as usual.
    /// </remarks>
    /// <param name="node">The name of the node in the pool.</param>
    /// <param name="cancellationToken">Ends the wait. The node is drained all the same.</param>
    /// <exception cref="PoolException">
    /// The node cannot be drained. It is no member, or the master, or the last member that could run its jobs.
    /// </exception>
    Task DrainAsync(string node, CancellationToken cancellationToken = default) =>
        throw DefaultMember.NotSupported(this, nameof(DrainAsync));

    /// <summary>
    /// Stops the pool. Running jobs end, and so do all workers that the master started. Attached nodes leave the pool
    /// and go on running.
    /// </summary>
    /// <param name="cancellationToken">Ends the wait, not the stop.</param>
    Task StopAsync(CancellationToken cancellationToken = default);

    // A job is one method call, written as a lambda: () => Frames.Render(42). The method and the values of its
    // arguments are sent, not the lambda. A CancellationToken argument becomes the job's own token. It is cancelled
    // with the caller's token, or when the job's exit is requested. An instance method is called on a service of the
    // worker (JobContext.Service{T}, or a variable whose type is an interface), or on a copy of an object that can be
    // sent.

    /// <summary>Starts a job on the member with the least expected load.</summary>
    /// <remarks>
    /// A spawned job is never rerun: <see cref="JobOptions.RunAgainWhenLost"/> and
    /// <see cref="JobOptions.RunAgainWhenFailed"/> have no effect.
    /// </remarks>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options. Null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Ends the wait for the start. If the job has started, or still starts, its exit is requested.
    /// </param>
    /// <returns>
    /// The job's process. It can be monitored, linked and ended. An exception of the job is in its exit reason, and in
    /// its error output.
    /// </returns>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    /// <exception cref="JobCodeException">No member has the job's code, or can load it.</exception>
    /// <exception cref="JobLostException">The member was lost before it replied.</exception>
    ValueTask<Pid> SpawnAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SpawnAsync(Expression{Action}, JobOptions?, CancellationToken)"/>
    ValueTask<Pid> SpawnAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SpawnAsync(Expression{Action}, JobOptions?, CancellationToken)"/>
    ValueTask<Pid> SpawnAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Starts a job that is linked to a process from its first moment on. When one of them ends, the other ends too, or
    /// handles the exit (<see cref="ProcessContext.Link"/>).
    /// </summary>
    /// <remarks>
    /// The process may belong to the application's own cluster. When the job ends, it gets the job's pid and reason, as
    /// with any link. The reason is <see cref="ExitReason.NoConnection"/> if the job's member or the pool has ended.
    /// <see cref="ProcessContext.Unlink"/> removes the link. That cluster can use the pid for nothing else: monitor or
    /// end the job by <see cref="Processes"/>. In the job, <see cref="ProcessContext.Parent"/> is a process of the
    /// pool's network that stands for the caller.
    /// </remarks>
    /// <param name="caller">
    /// A process whose node runs in this program. It belongs to the application's cluster, is a job
    /// (<see cref="JobContext.Process"/>), or was started through <see cref="Processes"/>.
    /// </param>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options. Null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Ends the wait for the start. If the job has started, or still starts, its exit is requested.
    /// </param>
    /// <returns>The job's process.</returns>
    /// <exception cref="JobCaptureException">
    /// The call cannot be sent. If its code cannot be loaded, the job ends instead.
    /// </exception>
    /// <exception cref="JobLostException">The member was lost before it replied.</exception>
    ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SpawnLinkAsync(ProcessContext, Expression{Action}, JobOptions?, CancellationToken)"/>
    ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="SpawnLinkAsync(ProcessContext, Expression{Action}, JobOptions?, CancellationToken)"/>
    ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Runs a job on the member with the least expected load, and waits for its end. By then all its output was shown.
    /// </summary>
    /// <remarks>
    /// Cancelling <c>cancellationToken</c> ends the call at once, while the job may still be running. Cancelling a
    /// token that is only an argument in the lambda makes the call wait until the job has stopped, or until the pool
    /// gives up on it (<see cref="PoolOptions.JobExitTimeout"/>). A job that a member has certainly not started goes to
    /// another member.
    /// </remarks>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options. Null for the defaults.</param>
    /// <param name="cancellationToken">Ends the wait, and requests the job's exit.</param>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    /// <exception cref="JobCodeException">No member has the job's code, or can load it.</exception>
    /// <exception cref="JobFaultedException">The job threw an exception.</exception>
    /// <exception cref="JobEndedException">The job's exit was requested before it had a result.</exception>
    /// <exception cref="JobLostException">The member was lost. It is unknown how far the job came.</exception>
    Task RunAsync(Expression<Action> job, JobOptions? options = null, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="RunAsync(Expression{Action}, JobOptions?, CancellationToken)"/>
    Task RunAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunAsync(Expression{Action}, JobOptions?, CancellationToken)"/>
    Task RunAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunAsync(Expression{Action}, JobOptions?, CancellationToken)"/>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <returns>The job's result.</returns>
    Task<T> RunAsync<T>(
        Expression<Func<T>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunAsync{T}(Expression{Func{T}}, JobOptions?, CancellationToken)"/>
    Task<T> RunAsync<T>(
        Expression<Func<Task<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="RunAsync{T}(Expression{Func{T}}, JobOptions?, CancellationToken)"/>
    Task<T> RunAsync<T>(
        Expression<Func<ValueTask<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// Runs a job for each input: <c>pool.MapAsync(frames, frame => Frames.Render(frame))</c>. Gives the results in the
    /// order in which the jobs end. A member gets a job only when it has a free processor. A failed job does not end
    /// the others. Leaving the loop, or cancelling, requests the exit of all running jobs.
    /// </summary>
    /// <remarks>
    /// <para>An argument that does not depend on the input is serialized once, when the map starts, and a large one is
    /// sent once per worker. Each job deserializes its own copy, unless the parameter's type is read-only. Then the
    /// jobs of a worker share one copy of a large argument.</para>
    /// <para>Read-only types are strings, <c>ReadOnlyMemory&lt;T&gt;</c>, immutable collections and interfaces such as
    /// <c>IReadOnlyList&lt;T&gt;</c> whose elements are read-only, and classes with only read-only fields of such
    /// types. For any other type that jobs only read, mark the type or the parameter with
    /// <c>[ImmutableObject(true)]</c>.</para>
    /// </remarks>
    /// <typeparam name="TIn">The type of the inputs.</typeparam>
    /// <typeparam name="TOut">The type of the results.</typeparam>
    /// <param name="inputs">
    /// The inputs. They are read one at a time, when a slot is free, on any thread. They may block: results arrive
    /// meanwhile. If the map ends while they block, it waits at most 200 ms; the input that comes then is dropped, and
    /// the enumerator is disposed of.
    /// </param>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options. Null for the defaults.</param>
    /// <param name="cancellationToken">Ends the enumeration and the running jobs.</param>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MapAsync{TIn, TOut}(IEnumerable{TIn}, Expression{Func{TIn, TOut}}, MapOptions?, CancellationToken)"/>
    IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, Task<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MapAsync{TIn, TOut}(IEnumerable{TIn}, Expression{Func{TIn, TOut}}, MapOptions?, CancellationToken)"/>
    IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, ValueTask<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => throw DefaultMember.NotSupported(this, "MapAsync for jobs that return a ValueTask");

    /// <summary>
    /// All nodes of the pool with their loads, as this member knows them. The master is the first. The others follow in
    /// the order of joining.
    /// </summary>
    IReadOnlyList<PoolMember> Members { get; }

    /// <summary>
    /// Returns the node with the least expected load. This is the load that it last reported, plus the jobs that were
    /// placed there since, minus the work that it should have done since. The call counts as a job that is placed
    /// there. It uses only what this member knows, and not the network.
    /// The node can be the master or an attached node. They run only marked jobs of other members
    /// (<see cref="PoolJobAttribute"/>).
    /// </summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="PoolException">No member takes jobs.</exception>
    ValueTask<string> GetNodeAsync(CancellationToken cancellationToken = default);
}
