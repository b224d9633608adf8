using System.Linq.Expressions;

namespace Paxtor;

/// <summary>Runs jobs on the members of a worker pool. Thread-safe.</summary>
/// <remarks>
/// <para>A job is a lambda with a single call of a public or internal method, synchronous or async. Its arguments are
/// evaluated and serialized when the job is submitted, and the job gets copies. The target of an instance method is
/// sent likewise, as its actual class. Only <c>JobContext.Service&lt;T&gt;()</c> resolves a service on the worker. A
/// conversion of the result runs in the caller. Static fields are not sent, and <c>Main</c> does not run on
/// workers.</para>
/// <para>A job runs on the member with the lowest expected load. If it has been queued there for a second while other
/// workers are idle, it is placed again, once.</para>
/// <para>A job gets a read-only copy of its caller's culture, including customized formats, and the caller's UI
/// culture. A member that lacks the culture, for example without ICU, keeps only the formats of numbers, short dates
/// and times; the caller logs one warning unless the culture is English. Other code on a worker has the cultures of the
/// code that started the pool. Workers also have the master's time zone.</para>
/// <para>Output of a job's child processes and of native code is forwarded like its console output, unless jobs with
/// different outputs are running on that worker. In that case it goes to <c>~/.paxtor.worker.out.HOST</c> on the
/// worker's host, like all output outside jobs. Further workers on a host append <c>.2</c> and so on to that
/// name.</para>
/// <para>An argument or result is limited to 2 GiB, a customized culture to 16 KiB, nesting in the lambda to 1,000
/// levels, and nesting of generic types to 32.</para>
/// </remarks>
public partial interface IPool
{
    /// <summary>The pool's name.</summary>
    string Name { get; }

    /// <summary>The name of this member's node in the pool, <c>name@host</c>.</summary>
    string Node { get; }

    /// <summary>The name of the master's node in the pool.</summary>
    string Master { get; }

    /// <summary>The actor API of the pool's nodes. Use it to monitor, link or stop jobs by pid.</summary>
    IProcesses Processes { get; }

    /// <summary>
    /// Adds a running node of the application's cluster to the pool. That node must have been started with
    /// <c>AddPaxtorPoolMember()</c>.
    /// </summary>
    /// <param name="node">The node's name in that cluster, or in the pool if it is already a member.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PoolException">The node cannot be attached. The message says why.</exception>
    Task<AttachResult> AttachAsync(string node, CancellationToken cancellationToken = default);

    /// <summary>
    /// Drains a worker or an attached node: it accepts no new jobs, finishes its running and queued jobs, and leaves
    /// the pool.
    /// </summary>
    /// <remarks>
    /// <para>The call completes once the member has left; a job that drains its own member does not wait. By then a
    /// worker has exited, and it is not restarted unless you pass its host to
    /// <see cref="WorkerPool.StartWorkersAsync"/>. An attached node keeps running.</para>
    /// <para>A new job that is pinned to the node by <see cref="JobOptions.Node"/> is rejected with a
    /// <see cref="PoolException"/>. After a master failover, the next master completes the drain. If the worker crashes
    /// meanwhile, its jobs fail or are rerun as usual.</para>
    /// </remarks>
    /// <param name="node">The name of the node in the pool.</param>
    /// <param name="cancellationToken">Cancels the wait. The node is still drained.</param>
    /// <exception cref="PoolException">
    /// The node is not a member, is the master, or is the last member that could run its jobs.
    /// </exception>
    Task DrainAsync(string node, CancellationToken cancellationToken = default);

    /// <summary>
    /// Stops the pool. Running jobs are cancelled and workers exit, while attached nodes leave the pool and keep
    /// running.
    /// </summary>
    /// <param name="cancellationToken">Cancels the wait. The pool still stops.</param>
    Task StopAsync(CancellationToken cancellationToken = default);

    // A job is one method call, written as a lambda: () => Frames.Render(42). The method and the values of its
    // arguments are sent, not the lambda. A CancellationToken argument becomes the job's own token. It is cancelled
    // with the caller's token, or when the job's exit is requested. An instance method is called on a service of the
    // worker (JobContext.Service{T}), or on a copy of an object that can be sent.

    /// <summary>Starts a job on the least loaded member, without waiting for it to complete.</summary>
    /// <remarks>
    /// A spawned job is never rerun: <see cref="JobOptions.RunAgainWhenLost"/> and
    /// <see cref="JobOptions.RunAgainWhenFailed"/> have no effect.
    /// </remarks>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait for the start. If the job has started or starts later, it is asked to exit.
    /// </param>
    /// <returns>
    /// The job's pid, with which you can monitor, link or stop it. If the job throws, the exception appears in its exit
    /// reason and its error output.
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
    /// Starts a job and atomically links it to an actor. When either exits, the other exits too or handles the exit;
    /// see <see cref="ProcessContext.Link"/>.
    /// </summary>
    /// <remarks>
    /// <para>The actor may belong to the application's own cluster. When the job exits, the actor receives the job's
    /// pid and exit reason, as with any link. The reason is <see cref="ExitReason.NoConnection"/> if the job's member
    /// or the pool has stopped.</para>
    /// <para>In the application's cluster, the pid works only with <see cref="ProcessContext.Unlink"/>; monitor or stop
    /// the job through <see cref="Processes"/>. Inside the job, <see cref="ProcessContext.Parent"/> is an actor in the
    /// pool that represents the caller.</para>
    /// </remarks>
    /// <param name="caller">
    /// An actor in this process: one of the application's cluster, a job (<see cref="JobContext.Process"/>), or one
    /// started through <see cref="Processes"/>.
    /// </param>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">
    /// Cancels the wait for the start. If the job has started or starts later, it is asked to exit.
    /// </param>
    /// <returns>The job's pid.</returns>
    /// <exception cref="JobCaptureException">
    /// The call cannot be sent. If its code cannot be loaded, the job exits instead.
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
    /// Runs a job on the least loaded member, and waits until it has completed and all its output has been written.
    /// </summary>
    /// <remarks>
    /// If <c>cancellationToken</c> is cancelled, the call returns immediately, while the job may still be running. If
    /// you cancel a token that is only an argument in the lambda, the call waits until the job has stopped or the pool
    /// gives up on it (<see cref="PoolOptions.JobExitTimeout"/>). A job that a member has certainly not started is sent
    /// to another member.
    /// </remarks>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the wait, and asks the job to exit.</param>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    /// <exception cref="JobCodeException">No member has the job's code, or can load it.</exception>
    /// <exception cref="JobFaultedException">The job threw an exception.</exception>
    /// <exception cref="JobEndedException">The job was asked to exit before it had a result.</exception>
    /// <exception cref="JobLostException">The member was lost, and the job's progress is unknown.</exception>
    /// <exception cref="JobTimeoutException">The job exceeded <see cref="JobOptions.Timeout"/>.</exception>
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
    /// Runs a job for each input and yields the results in completion order:
    /// <c>pool.MapAsync(frames, frame =&gt; Frames.Render(frame))</c>.
    /// </summary>
    /// <remarks>
    /// <para>A failed job does not stop the others. Leaving the loop or cancelling asks all running jobs to exit. By
    /// default, the jobs of a lost worker are rerun, so make them idempotent.</para>
    /// <para>An input is read when a slot is free, and a few more if jobs take only milliseconds. No jobs start while
    /// 128 MiB of results are unread, and no inputs are read while 128 MiB of jobs await a retry.</para>
    /// <para>If the number of inputs is known and jobs take under 125 ms, a worker gets them in batches: up to 64 jobs
    /// or half a second of work ahead, which other callers' jobs overtake only with <see cref="JobOptions.Priority"/>.
    /// A batch that would take more than a second is placed anew, unless jobs with a lower priority wait behind it.
    /// There are no batches if failed jobs are rerun, or with <see cref="JobOptions.Node"/> or
    /// <see cref="MapOptions.MaxConcurrency"/>.</para>
    /// <para>Each result is sent before the next job gets its slot. A crash costs an attempt only for as many of the
    /// map's jobs as fit into the worker's slots. Nothing is sent ahead if lost jobs are not rerun, to attached nodes,
    /// or once a job has completed that waited for nested jobs.</para>
    /// <para>The target and the arguments are evaluated for each input, from left to right, when the input is read. An
    /// object that all jobs get is serialized once, unless the inputs' iterator or a call in the lambda may change it.
    /// Then it is checked for each job. An object above 4 KiB that is no array of numbers is checked only for the
    /// second job and after the last input; if it differs only then, the map throws.</para>
    /// <para>A large object that all jobs get is sent once per worker, which caches such values in up to an eighth of
    /// its memory and evicts the least recently used. The worker's jobs share one copy of it if the parameter's type is
    /// read-only. Otherwise each job deserializes its own, and the caller logs one warning if 10 consecutive jobs get
    /// the same value of 1 MB or more.</para>
    /// <para>Read-only types are strings, <c>ReadOnlyMemory&lt;T&gt;</c>, immutable collections and interfaces such as
    /// <c>IReadOnlyList&lt;T&gt;</c> whose elements are read-only, and classes with only read-only fields of such
    /// types. For any other type that jobs only read, mark the type or the parameter with
    /// <c>[ImmutableObject(true)]</c>.</para>
    /// </remarks>
    /// <typeparam name="TIn">The type of the inputs.</typeparam>
    /// <typeparam name="TOut">The type of the results.</typeparam>
    /// <param name="inputs">
    /// The inputs, which are read one at a time, on any thread. The enumerator may block; results arrive meanwhile. A
    /// map that stops waits at most 200 ms for a blocked enumerator, whose next input is dropped before it is disposed.
    /// </param>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the enumeration and the running jobs.</param>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MapAsync{TIn, TOut}(IEnumerable{TIn}, Expression{Func{TIn, TOut}}, MapOptions?,
    /// CancellationToken)"/>
    IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, Task<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="MapAsync{TIn, TOut}(IEnumerable{TIn}, Expression{Func{TIn, TOut}}, MapOptions?,
    /// CancellationToken)"/>
    IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, ValueTask<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <summary>
    /// The pool's members and their loads, as known to this member: first the master, then the others in the order in
    /// which they joined.
    /// </summary>
    IReadOnlyList<PoolMember> Members { get; }

    /// <summary>Returns the name of the member with the lowest expected load, without a network round trip.</summary>
    /// <remarks>
    /// The call counts as a job placed on that member; see <see cref="PoolMember.ExpectedLoad"/>. The result can be the
    /// master or an attached node, which restrict the jobs they accept; see <see cref="PoolJobAttribute"/>.
    /// </remarks>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="PoolException">No member takes jobs.</exception>
    ValueTask<string> GetNodeAsync(CancellationToken cancellationToken = default);
}
