using Microsoft.Extensions.Logging;
using Paxtor.Foundation.Boundary;
using Paxtor.Foundation.Loop;
using Paxtor.Quorum.Client;

namespace Paxtor.Node;

/// <summary>Logs the problems of a running node that no request reports.</summary>
[OnLoop]
internal static partial class NodeWarnings
{
    private const string Waits = "is waiting for a quorum, and so are its locks and actors.";

    /// <summary>What a store says whose server is up, but was restored.</summary>
    private const string Pause = "No lock is granted";

    /// <summary>How often a lasting problem is logged again.</summary>
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromHours(1);

    public static void Start(NodeRuntime node)
    {
        Action<string, Exception> onCallbackFailed = (kind, error) => LogCallbackFailed(node.Log, kind, error);
        ApplicationCode.Failed += onCallbackFailed;
        node.Shutdown.Add(StopPhase.Abort, () => ApplicationCode.Failed -= onCallbackFailed);
        if (node.Store is QuorumStore quorum && !node.Settings.Options.IsQuorumGenerated)
            node.After(node.Settings.Session.TimeToLive, timer => CheckVoters(node.Settings, quorum, timer, node.Log));
        node.After(node.Loop.Timeouts.FirstQuorum, _ =>
        {
            // A node that is alone can only be slow.
            if (node.Reporter.Status is { HasQuorum: false, SessionValid: false } status && !node.Engine.IsAlone)
                ReportWaiting(node.Settings, status.Problem, node.Log);
        });
        CheckCredentials(null);
        node.After(RepeatInterval, CheckCredentials);

        void CheckCredentials(LoopTimer? timer)
        {
            if (node.Settings.Credentials.ProblemAt(node.Loop.Time.GetUtcNow()) is { } problem)
                LogSecurityProblem(node.Log, problem);
            timer?.Arm(RepeatInterval);
        }
    }

    /// <summary>Says that a new node still waits for a quorum. Otherwise its program would seem to hang.</summary>
    public static void ReportWaiting(NodeSettings settings, string? problem, ILogger log)
    {
        string listed = string.Join(", ", SettingText.Split(settings.Origin.Entries));
        string advice = settings.Engine is { } engine
            ? $"Start {engine.Name} at {listed}, or correct {engine.ServersSetting}."
            : $"Start a majority of the voters {listed}, or correct {settings.Section}:Quorum.";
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

    /// <summary>Compares the setting <c>Quorum</c> with the voters that the node finds.</summary>
    private static void CheckVoters(NodeSettings settings, QuorumStore quorum, LoopTimer timer, ILogger log)
    {
        VoterLink[] listed = [.. quorum.Voters.ToArray().Where(static v => v.IsListed)];
        if (!quorum.HasQuorum)
        {
            // Nothing else shows a wrong port, since a voter that refuses a connection may not have started yet.
            string[] missing =
            [
                .. listed.Where(static v => !v.IsConnected).Select(static v => $"{v.Name} at {v.Endpoint}"),
            ];
            if (missing.Length > 0)
                LogNoQuorum(
                    log,
                    settings.Name,
                    settings.Session.TimeToLive.TotalSeconds,
                    string.Join(", ", missing),
                    settings.Section
                );
            return;
        }

        // The operator may have listed nodes to make them voters, or the voters have changed since. When no node in
        // the setting is left, this node finds no voter at its next start.
        string[] votes =
        [
            .. listed.Where(static v => v.StatusCount == 0 || v.Status.ClusterId != 0).Select(static v => v.Name),
        ];
        string[] others = [.. settings.Voters.Select(static v => v.Name).Except(votes)];
        if (others.Length > 0)
            LogOldSeeds(log, settings.Section, string.Join(", ", others), string.Join(", ", votes));
        timer.Arm(RepeatInterval);
    }

    [LoggerMessage(
        EventId = 271,
        Level = LogLevel.Warning,
        Message = "A {Kind} was dropped, because the application's listener or scheduler threw. Further ones within a "
            + "minute are only counted, in paxtor.callback.dropped."
    )]
    private static partial void LogCallbackFailed(ILogger logger, string kind, Exception error);

    [LoggerMessage(
        EventId = 212,
        Level = LogLevel.Warning,
        Message = "{Node} found no quorum within {Seconds} s. Unreachable voters: {Voters}. Start them, or correct "
            + "their endpoints in {Section}:Quorum."
    )]
    private static partial void LogNoQuorum(ILogger logger, string node, double seconds, string voters, string section);

    [LoggerMessage(
        EventId = 215,
        Level = LogLevel.Warning,
        Message = "{Section}:Quorum lists nodes that are not voters: {Others}. The voters are {Voters}. Make those "
            + "nodes voters with 'paxtor quorum replace' or 'set', or list the current voters there at the next "
            + "deployment of this node."
    )]
    private static partial void LogOldSeeds(ILogger logger, string section, string others, string voters);

    [LoggerMessage(EventId = 211, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogSecurityProblem(ILogger logger, string problem);

    [LoggerMessage(234, LogLevel.Information, "The Paxtor node {Node} " + Waits + " {Advice}")]
    private static partial void LogWaiting(ILogger log, string node, string advice);
}
