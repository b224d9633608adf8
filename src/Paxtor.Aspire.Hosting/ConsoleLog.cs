using Microsoft.Extensions.Logging;

namespace Paxtor.Aspire.Hosting;

/// <summary>Writes the log of a voter or of the dashboard to the console log of the resource.</summary>
/// <param name="console">The resource's logger, which has neither levels nor categories.</param>
/// <param name="source">Starts each line.</param>
internal sealed class ConsoleLog(ILogger console, string source) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) =>
        new Logger(
            console,
            source,
            // ASP.NET Core would log each request of the dashboard, with the key in its URL.
            categoryName.StartsWith("Paxtor", StringComparison.Ordinal)
                ? LogLevel.Information
                : LogLevel.Warning
        );

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    /// <summary>Does nothing, because the console log belongs to Aspire.</summary>
    public void Dispose() { }

    private sealed class Logger(ILogger console, string source, LogLevel lowest) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= lowest && logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (!IsEnabled(logLevel))
                return;
            string level = logLevel == LogLevel.Information ? "" : $"{logLevel}: ";
            console.Log(logLevel, eventId, $"[{source}] {level}{formatter(state, exception)}", exception, Text);
        }

        private static string Text(string line, Exception? exception) => line;
    }
}
