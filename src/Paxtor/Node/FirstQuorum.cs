using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Text;

namespace Paxtor.Node;

/// <summary>Says that a new node still waits for a quorum. Otherwise its program would seem to hang.</summary>
internal static partial class FirstQuorum
{
    /// <summary>Longer than the first election takes.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <param name="settings">The settings of the node.</param>
    /// <param name="problem">What the node knows of the cause, or null.</param>
    /// <param name="log">The log.</param>
    public static void Report(NodeSettings settings, string? problem, ILogger log)
    {
        string listed = string.Join(", ", SettingText.Split(settings.Origin.Entries));
        string advice = settings.Engine is { } engine
            ? $"Start {engine.Name} at {listed}, or correct {engine.ServersSetting}."
            : $"Start a majority of the voters {listed}, or correct Paxtor:Quorum.";
        LogWaiting(log, settings.Name, problem is null ? advice : $"{advice} Last problem: {problem}");
    }

    [LoggerMessage(
        EventId = 234,
        Level = LogLevel.Information,
        Message = "The Paxtor node {Node} is waiting for a quorum, and so are its locks and actors. {Advice}"
    )]
    private static partial void LogWaiting(ILogger log, string node, string advice);

    /// <summary>Writes to the standard error, for a program that has given its node no logger.</summary>
    internal sealed class ConsoleLog : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        ) =>
            // Not on the loop, since the output may be blocked.
            ThreadPool.UnsafeQueueUserWorkItem(
                static line => ApplicationCode.Run(ApplicationCode.Log, Console.Error.WriteLine, line),
                VisibleText.Lines(formatter(state, exception)),
                preferLocal: false
            );
    }
}
