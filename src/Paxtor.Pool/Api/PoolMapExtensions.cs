using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace Paxtor;

/// <summary>Provides <c>MapAsync</c> for asynchronous sequences of inputs.</summary>
/// <remarks>
/// These are extension methods so that a call is not ambiguous if its inputs implement both kinds of sequence.
/// </remarks>
public static class PoolMapExtensions
{
    /// <summary>
    /// Runs a job for each input as it arrives, such as the items of a channel. Otherwise like the <c>MapAsync</c> of
    /// <see cref="IPool"/>.
    /// </summary>
    /// <typeparam name="TIn">The type of the inputs.</typeparam>
    /// <typeparam name="TOut">The type of the results.</typeparam>
    /// <param name="pool">The pool.</param>
    /// <param name="inputs">The inputs. Their enumerator's token is cancelled when the map stops.</param>
    /// <param name="job">The method call.</param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">Cancels the enumeration and the running jobs.</param>
    /// <exception cref="JobCaptureException">The call cannot be sent.</exception>
    public static IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        this IPool pool,
        IAsyncEnumerable<TIn> inputs,
        Expression<Func<TIn, TOut>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => RunAsync(pool, inputs, all => pool.MapAsync<TIn, TOut>(all, job, options), cancellationToken);

    /// <inheritdoc cref="MapAsync{TIn, TOut}(IPool, IAsyncEnumerable{TIn}, Expression{Func{TIn, TOut}}, MapOptions?, CancellationToken)"/>
    public static IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        this IPool pool,
        IAsyncEnumerable<TIn> inputs,
        Expression<Func<TIn, Task<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => RunAsync(pool, inputs, all => pool.MapAsync<TIn, TOut>(all, job, options), cancellationToken);

    /// <inheritdoc cref="MapAsync{TIn, TOut}(IPool, IAsyncEnumerable{TIn}, Expression{Func{TIn, TOut}}, MapOptions?, CancellationToken)"/>
    public static IAsyncEnumerable<JobResult<TIn, TOut>> MapAsync<TIn, TOut>(
        this IPool pool,
        IAsyncEnumerable<TIn> inputs,
        Expression<Func<TIn, ValueTask<TOut>>> job,
        MapOptions? options = null,
        CancellationToken cancellationToken = default
    ) => RunAsync(pool, inputs, all => pool.MapAsync<TIn, TOut>(all, job, options), cancellationToken);

    private static async IAsyncEnumerable<JobResult<TIn, TOut>> RunAsync<TIn, TOut>(
        IPool pool,
        IAsyncEnumerable<TIn> inputs,
        Func<IEnumerable<TIn>, IAsyncEnumerable<JobResult<TIn, TOut>>> map,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        ArgumentNullException.ThrowIfNull(pool);
        ArgumentNullException.ThrowIfNull(inputs);
        using CancellationTokenSource ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        // It blocks only the thread that the map has for its inputs.
        IAsyncEnumerator<JobResult<TIn, TOut>> results = map(inputs.ToBlockingEnumerable(ending.Token))
            .GetAsyncEnumerator(cancellationToken);
        await using (results.ConfigureAwait(false))
        {
            try
            {
                while (await results.MoveNextAsync().ConfigureAwait(false))
                    yield return results.Current;
            }
            finally
            {
#pragma warning disable VSTHRD103, CA1849, MA0042 // The asynchronous one is banned here.
                ending.Cancel();
#pragma warning restore VSTHRD103, CA1849, MA0042
            }
        }
    }
}
