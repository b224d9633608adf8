using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Paxtor.Foundation;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Time;

namespace Paxtor.Node;

/// <summary>
/// Makes loggers that neither throw nor block: the application's providers run behind an <see cref="Outlet{T}"/>. The
/// categories of the application, such as those of its actors, are logged directly and unescaped. Thread-safe.
/// </summary>
internal sealed partial class GuardedLoggerFactory(ILoggerFactory inner) : ILoggerFactory
{
    public const int Capacity = 10_000;

    private static readonly WeakCache<ILoggerFactory, GuardedLoggerFactory> Shared = new();

    private readonly Outlet<Action> queue = new("Paxtor loggers", Capacity, static a => a(), TimeProvider.System);
    private Exception? lastError;
    private long unreported;
    private long quietUntil;

    /// <summary>Returns the one guard of a factory, so that its messages stay in order.</summary>
    public static GuardedLoggerFactory Of(ILoggerFactory? loggers) =>
        loggers as GuardedLoggerFactory ?? Shared.GetOrAdd(loggers ?? NullLoggerFactory.Instance, static l => new(l));

    /// <summary>Waits for the queue of a logger, and returns a logger that bypasses it, and so may block.</summary>
    public static ILogger Bypass(ILogger logger, TimeSpan wait) => (logger as Logger)?.Bypass(wait) ?? logger;

    public ILogger CreateLogger(string categoryName)
    {
        bool isOwn = categoryName.StartsWith("Paxtor.", StringComparison.Ordinal);
        ILogger target = inner.CreateLogger(categoryName);
        return target is NullLogger ? target : new Logger(this, target, isOwn, isQueued: isOwn);
    }

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    /// <inheritdoc cref="Outlet{T}.Flush"/>
    public void Flush(TimeSpan limit) => queue.Flush(limit);

    /// <summary>Does nothing, because the loggers belong to the application.</summary>
    public void Dispose() { }

    private void Try(Action log)
    {
        try
        {
            log();
        }
#pragma warning disable CA1031 // It is counted, and logged to the providers that work.
        catch (Exception e)
#pragma warning restore CA1031
        {
            lastError = e;
            Drop();
        }
    }

    private void Drop()
    {
        ApplicationCode.Drop(ApplicationCode.Log);
        Interlocked.Increment(ref unreported);
    }

    private void ReportDrops()
    {
        long now = TimeProvider.System.GetTimestamp();
        if (now < quietUntil || Interlocked.Exchange(ref unreported, 0) is not (> 0 and var count))
            return;
        quietUntil = now + TimeProvider.System.ToTimestamp(ApplicationCode.ReportInterval);
        LogDropped(inner.CreateLogger("Paxtor.Node"), Interlocked.Exchange(ref lastError, null), count);
    }

    [LoggerMessage(
        EventId = 270,
        Level = LogLevel.Warning,
        Message = "{Count} log messages were dropped, because a log provider was blocked, too slow, or threw. Check "
            + "that the output of this process is being read."
    )]
    private static partial void LogDropped(ILogger logger, Exception? error, long count);

    private sealed class Logger(GuardedLoggerFactory factory, ILogger target, bool isOwn, bool isQueued) : ILogger
    {
        private const int Unknown = -1;

        /// <summary>A bit for each enabled level. Cached, since asking a provider may block too.</summary>
        private volatile int levels = Unknown;
        private long levelsExpire;

        public Logger Bypass(TimeSpan wait)
        {
            factory.Flush(wait);
            return new Logger(factory, target, isOwn, isQueued: false);
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel)
        {
            if (!isQueued)
                return Ask(logLevel);
            if (TimeProvider.System.GetTimestamp() >= Volatile.Read(ref levelsExpire))
            {
                Volatile.Write(ref levelsExpire, long.MaxValue);
                if (!factory.queue.TryAdd(ReadLevels))
                    Volatile.Write(ref levelsExpire, 0);
                factory.queue.CatchUp();
            }

            // Delivery checks the level again. Messages that are probably disabled must leave room for the others.
            if (levels == Unknown)
                return logLevel >= LogLevel.Information || factory.queue.Count < Capacity / 10;
            return (levels & (1 << (int)logLevel)) != 0;
        }

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            if (!isOwn)
                factory.Try(() => target.Log(logLevel, eventId, state, exception, formatter));
            else if (IsEnabled(logLevel))
                factory.Try(() => Send(logLevel, eventId, LogLine.Of(formatter(state, exception), state), exception));
        }

        private void Send(LogLevel level, EventId id, LogLine line, Exception? error)
        {
            ExecutionContext? scopes = ExecutionContext.Capture();
            if (!isQueued)
                Write();
            else if (factory.queue.TryAdd(Write))
                factory.queue.CatchUp();
            else
                factory.Drop();

            void Write()
            {
                if (scopes is not null)
                    ExecutionContext.Restore(scopes);
                if (Ask(level))
                    factory.Try(() => target.Log(level, id, line, error, static (l, _) => l.ToString()));
                factory.Try(factory.ReportDrops);
            }
        }

        private void ReadLevels()
        {
            levels = Enumerable.Range(0, (int)LogLevel.None).Sum(level => Ask((LogLevel)level) ? 1 << level : 0);
            Volatile.Write(
                ref levelsExpire,
                TimeProvider.System.GetTimestamp() + TimeProvider.System.TimestampFrequency
            );
        }

        private bool Ask(LogLevel level)
        {
            bool isEnabled = level >= LogLevel.Information;
            factory.Try(() => isEnabled = target.IsEnabled(level));
            return isEnabled;
        }
    }
}
