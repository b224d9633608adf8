using System.Collections;
using System.Globalization;
using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>
/// Escapes invisible characters in Paxtor's log messages, and in their structured values. Keys, names and exit reasons
/// may come from the users of an application.
/// </summary>
internal sealed class VisibleLogger(ILogger inner) : ILogger
{
    /// <summary>
    /// Creates a logger. The categories of the application, such as those of its actors, stay as they are.
    /// </summary>
    public static ILogger Create(ILoggerFactory loggers, string category) =>
        category.StartsWith("Paxtor.", StringComparison.Ordinal)
            ? new VisibleLogger(loggers.CreateLogger(category))
            : loggers.CreateLogger(category);

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => inner.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => inner.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (!inner.IsEnabled(logLevel))
            return;
        string message = formatter(state, exception);
        string shown = VisibleText.Lines(message);
        if (shown == message)
        {
            inner.Log(logLevel, eventId, state, exception, formatter);
            return;
        }

        Values values = new(shown, [.. (state as IEnumerable<KeyValuePair<string, object?>> ?? []).Select(Escape)]);
        inner.Log(logLevel, eventId, values, exception, static (v, _) => v.ToString());
    }

    private static KeyValuePair<string, object?> Escape(KeyValuePair<string, object?> value)
    {
        string text = Convert.ToString(value.Value, CultureInfo.InvariantCulture) ?? "";
        string shown = VisibleText.Lines(text);
        return shown == text ? value : new(value.Key, shown);
    }

    private sealed class Values(string message, List<KeyValuePair<string, object?>> values)
        : IReadOnlyList<KeyValuePair<string, object?>>
    {
        public int Count => values.Count;

        public KeyValuePair<string, object?> this[int index] => values[index];

        public IEnumerator<KeyValuePair<string, object?>> GetEnumerator() => values.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

        public override string ToString() => message;
    }
}
