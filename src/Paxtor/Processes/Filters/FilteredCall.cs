using System.Runtime.CompilerServices;
using System.Threading.Channels;

namespace Paxtor.Processes;

/// <summary>What a chain of filters ends in: the handler of a call, or its sending.</summary>
internal abstract class FilteredCall
{
    public required Type Contract { get; init; }

    public required ContractMethod Method { get; init; }

    /// <summary>Writes the arguments.</summary>
    public required Action<PayloadWriter> Arguments { get; init; }

    public CancellationToken Cancellation { get; init; }

    public abstract object? Result { get; set; }

    public abstract ValueTask RunAsync();

    public static Action<PayloadWriter> ArgumentsOf<TRequest>(TRequest request)
        where TRequest : struct, IProcessRequest<TRequest> => writer => request.Write(ref writer);

    public IReadOnlyList<object?> ListArguments()
    {
        List<object?> values = [];
        Arguments(new PayloadWriter(values));
        return values;
    }
}

/// <summary>A <see cref="FilteredCall"/> with a result. <see cref="Nothing"/> for none.</summary>
internal sealed class FilteredCall<TResult>(Func<ValueTask<TResult>> run) : FilteredCall
{
    private static readonly bool HasNone = typeof(TResult) == typeof(Nothing);

    private TResult? result;
    private bool hasResult = HasNone;

    public override object? Result
    {
        get => HasNone || !hasResult ? null : result;
        set
        {
            if (value is not TResult && (value is not null || !(HasNone || default(TResult) is null)))
                throw new InvalidOperationException(
                    $"A call filter set the result of {Method} to {value?.GetType().ToString() ?? "null"}, but the "
                        + (HasNone ? "method has none." : $"method returns {typeof(TResult)}.")
                );
            (result, hasResult) = (value is TResult given ? given : default, true);
        }
    }

    public override async ValueTask RunAsync() =>
        (result, hasResult) = (await run().ConfigureAwait(OwnContext.IsCurrent), true);

    /// <summary>Runs the filters, and returns the result that they leave.</summary>
    public async ValueTask<TResult> FilterAsync(CallFilterContext context)
    {
        await context.InvokeAsync().ConfigureAwait(OwnContext.IsCurrent);
        return hasResult
            ? result!
            : throw new InvalidOperationException(
                $"A call filter returned without a result for {Method}. Await context.InvokeAsync(), set "
                    + "context.Result, or throw."
            );
    }
}

/// <summary>Passes a stream through filters, which run for as long as it is enumerated.</summary>
internal static class FilteredStream
{
    /// <param name="open">Opens the stream.</param>
    /// <param name="filter">Runs the filters around a function that reads the whole stream.</param>
    /// <param name="cancellationToken">The token of the enumeration.</param>
    public static async IAsyncEnumerable<T> ReadAsync<T>(
        Func<IAsyncEnumerable<T>> open,
        Func<Func<ValueTask<Nothing>>, ValueTask<Nothing>> filter,
        [EnumeratorCancellation] CancellationToken cancellationToken = default
    )
    {
        // The stream advances only when its reader asks, so that it is disposed between two items, as without filters.
        Channel<bool> wanted = Channel.CreateBounded<bool>(1);
        Channel<T> items = Channel.CreateBounded<T>(1);
        Task filtered = RunAsync();
        try
        {
            while (await items.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(OwnContext.IsCurrent))
            {
                items.Reader.TryRead(out T? item);
                yield return item!;
                wanted.Writer.TryWrite(true);
            }
        }
        finally
        {
            wanted.Writer.Complete();
            await filtered.ConfigureAwait(OwnContext.IsCurrent);
        }

        async Task RunAsync()
        {
            try
            {
                await filter(PumpAsync).ConfigureAwait(OwnContext.IsCurrent);
            }
            finally
            {
                items.Writer.Complete();
            }
        }

        async ValueTask<Nothing> PumpAsync()
        {
            await foreach (T item in open().WithCancellation(cancellationToken).ConfigureAwait(OwnContext.IsCurrent))
            {
                items.Writer.TryWrite(item);
                if (!await wanted.Reader.WaitToReadAsync(CancellationToken.None).ConfigureAwait(OwnContext.IsCurrent))
                    break;
                wanted.Reader.TryRead(out _);
            }

            return default;
        }
    }
}
