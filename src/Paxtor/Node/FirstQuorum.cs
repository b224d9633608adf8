using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;

namespace Paxtor.Node;

/// <summary>Says that a new node still waits for a quorum. Otherwise its program would seem to hang.</summary>
internal static partial class FirstQuorum
{
    private const string Waits = "is waiting for a quorum, and so are its locks and actors.";

    /// <summary>What a store says whose server is up, but was restored.</summary>
    private const string Pause = "No lock is granted";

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
        if (problem is not null)
            advice = problem.Contains(Pause, StringComparison.Ordinal) ? problem : $"{advice} Last problem: {problem}";
        LogWaiting(log, settings.Name, advice);
        if (settings.HasNoLog) // not on the loop, since the output may be blocked
            ThreadPool.UnsafeQueueUserWorkItem(
                static line => ApplicationCode.Run(ApplicationCode.Log, Console.Error.WriteLine, line),
                LogLine.Show($"The Paxtor node {settings.Name} {Waits} {advice}"),
                preferLocal: false
            );
    }

    [LoggerMessage(234, LogLevel.Information, "The Paxtor node {Node} " + Waits + " {Advice}")]
    private static partial void LogWaiting(ILogger log, string node, string advice);
}
