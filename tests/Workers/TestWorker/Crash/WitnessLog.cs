using Microsoft.Extensions.Logging;

namespace Paxtor.Workers;

/// <summary>Tells the test whether other nodes would learn at once that this process has ended.</summary>
internal sealed class WitnessLog(Action<string> tell) : ILoggerProvider, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter
    )
    {
        if (eventId.Name is "Witnessed" or "NoWitness")
            tell($"{eventId.Name.ToUpperInvariant()} {formatter(state, exception)}");
    }

    public void Dispose() { }
}
