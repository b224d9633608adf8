using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Paxtor.Tests;

/// <summary>Records what is logged, in all categories, at the given level or above.</summary>
public sealed class TestLog(LogLevel least = LogLevel.Information) : ILoggerFactory, ILogger
{
    private readonly ConcurrentQueue<Entry> entries = new();

    public IReadOnlyCollection<Entry> Entries
    {
        get
        {
            Paxtor.Node.GuardedLoggerFactory.Of(this).Flush(Wait.Limit);
            return entries;
        }
    }

    public IEnumerable<string> Lines => Entries.Select(static e => e.Line);

    public bool Has(string part) => CountOf(part) > 0;

    public int CountOf(string part) => Lines.Count(l => l.Contains(part, StringComparison.Ordinal));

    /// <summary>Waits for a line that contains a text.</summary>
    public Task UntilAsync(string part) => Wait.UntilAsync(() => Has(part), () => $"a line with '{part}' in:\n{this}");

    public void Clear()
    {
        _ = Entries;
        entries.Clear();
    }

    public override string ToString() => string.Join('\n', Lines);

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= least;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    ) =>
        entries.Enqueue(
            new Entry(
                logLevel,
                eventId.Name,
                $"{logLevel}: {formatter(state, exception)} {exception}",
                // Generated log methods reuse their state.
                state is IEnumerable<KeyValuePair<string, object?>> values
                    ? [.. values.Select(static v => v.Value)]
                    : []
            )
        );

    void IDisposable.Dispose()
    {
        // The entries stay readable.
    }

    /// <param name="Level">The level.</param>
    /// <param name="Event">The name of the event.</param>
    /// <param name="Line">The level, the message and the exception.</param>
    /// <param name="Values">The arguments of the message.</param>
    public sealed record Entry(LogLevel Level, string? Event, string Line, IReadOnlyList<object?> Values);
}
