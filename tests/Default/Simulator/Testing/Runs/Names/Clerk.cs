using System.Collections.Concurrent;

namespace Paxtor.Testing.Tests.Runs.Names;

[ProcessContract("clerk")]
internal interface IClerk
{
    /// <summary>Handles one piece of work.</summary>
    /// <param name="number">The number of the call, which no other has.</param>
    /// <param name="milliseconds">How long it takes.</param>
    /// <param name="next">Another clerk, which then does the same work; null for none.</param>
    /// <param name="cancellationToken">Ends it early.</param>
    ValueTask<long> WorkAsync(long number, int milliseconds, ProcessRef? next, CancellationToken cancellationToken);
}

/// <summary>A named process that records each call that it handles.</summary>
[Process("clerk")]
internal sealed class Clerk([StartArgument] string run, ProcessContext context) : IClerk
{
    /// <summary>How often each call of a run was handled, by the id of the run.</summary>
    public static ConcurrentDictionary<string, Dictionary<long, int>> Handled { get; } = new();

    public async ValueTask<long> WorkAsync(
        long number,
        int milliseconds,
        ProcessRef? next,
        CancellationToken cancellationToken
    )
    {
        Dictionary<long, int> handled = Handled[run];
        handled[number] = handled.GetValueOrDefault(number) + 1;
        if (milliseconds > 0)
        {
            TaskCompletionSource passed = new();
            await using ITimer timer = context.Time.CreateTimer(
                _ => passed.TrySetResult(),
                null,
                TimeSpan.FromMilliseconds(milliseconds),
                Timeout.InfiniteTimeSpan
            );
            await passed.Task.WaitAsync(cancellationToken);
        }

        if (next is not null)
            await context.Processes.Get<IClerk>(next).WorkAsync(number, milliseconds, null, cancellationToken);
        return number;
    }
}
