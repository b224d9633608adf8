using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Paxtor.Node;

/// <summary>
/// Logs the steps by which a sole voter starts at Debug, for Development, where they are the same every time. Only the
/// first occurrence of each is a step of the start, so a later one keeps its level. Thread-safe.
/// </summary>
internal sealed class QuietStart(ILoggerFactory inner) : ILoggerFactory
{
    /// <summary>The event ids of the steps, by category.</summary>
    private static readonly Dictionary<string, int[]> Steps = new(StringComparer.Ordinal)
    {
        ["Paxtor.Transport"] = [1], // listens
        ["Paxtor.Audit"] = [253], // has founded the cluster
        ["Paxtor.Quorum"] = [12, 1, 2, 4], // is bootstrapped, campaigns, leads, has a quorum
        ["Paxtor.Client"] = [80], // has found the quorum
        ["Paxtor.Session"] = [100], // has a session
    };

    private readonly ConcurrentDictionary<(string Category, int Event), bool> logged = new();

    public ILogger CreateLogger(string categoryName)
    {
        ILogger target = inner.CreateLogger(categoryName);
        return Steps.ContainsKey(categoryName) ? new Logger(this, categoryName, target) : target;
    }

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    /// <summary>Does nothing, because the loggers belong to the application.</summary>
    public void Dispose() { }

    private bool TakeStep(string category, int id) =>
        Steps[category].Contains(id) && logged.TryAdd((category, id), true);

    private sealed class Logger(QuietStart start, string category, ILogger target) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (logLevel == LogLevel.Information && start.TakeStep(category, eventId.Id))
                logLevel = LogLevel.Debug;
            if (target.IsEnabled(logLevel))
                target.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
