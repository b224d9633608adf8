using System.ComponentModel;
using System.Linq.Expressions;

namespace Paxtor.Pooling.Jobs;

/// <summary>
/// A base class that exists for backward compatibility. Use <see cref="IPool"/>, which documents the members.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class JobPool
{
    private protected JobPool() { }

    private IPool Pool => (IPool)this;

    /// <summary>Starts a job.</summary>
    public ValueTask<Pid> SpawnAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.SpawnAsync(job, options, cancellationToken);

    /// <summary>Starts a job.</summary>
    public ValueTask<Pid> SpawnAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.SpawnAsync(job, options, cancellationToken);

    /// <summary>Starts a job.</summary>
    public ValueTask<Pid> SpawnAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.SpawnAsync(job, options, cancellationToken);

    /// <summary>Starts a job that is linked to an actor.</summary>
    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.SpawnLinkAsync(caller, job, options, cancellationToken);

    /// <summary>Starts a job that is linked to an actor.</summary>
    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.SpawnLinkAsync(caller, job, options, cancellationToken);

    /// <summary>Starts a job that is linked to an actor.</summary>
    public ValueTask<Pid> SpawnLinkAsync(
        ProcessContext caller,
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.SpawnLinkAsync(caller, job, options, cancellationToken);

    /// <summary>Runs a job, and waits until it completes.</summary>
    public Task RunAsync(
        Expression<Action> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.RunAsync(job, options, cancellationToken);

    /// <summary>Runs a job, and waits until it completes.</summary>
    public Task RunAsync(
        Expression<Func<Task>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.RunAsync(job, options, cancellationToken);

    /// <summary>Runs a job, and waits until it completes.</summary>
    public Task RunAsync(
        Expression<Func<ValueTask>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.RunAsync(job, options, cancellationToken);

    /// <summary>Runs a job, and waits until it completes.</summary>
    public Task<T> RunAsync<T>(
        Expression<Func<T>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.RunAsync<T>(job, options, cancellationToken);

    /// <summary>Runs a job, and waits until it completes.</summary>
    public Task<T> RunAsync<T>(
        Expression<Func<Task<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.RunAsync<T>(job, options, cancellationToken);

    /// <summary>Runs a job, and waits until it completes.</summary>
    public Task<T> RunAsync<T>(
        Expression<Func<ValueTask<T>>> job,
        JobOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.RunAsync<T>(job, options, cancellationToken);

    /// <summary>Runs a job for each input.</summary>
    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.MapAsync<TIn, TOut>(inputs, job, options, cancellationToken);

    /// <summary>Runs a job for each input.</summary>
    public IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        IEnumerable<TIn> inputs,
        Expression<Func<TIn, Task<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => Pool.MapAsync<TIn, TOut>(inputs, job, options, cancellationToken);
}
