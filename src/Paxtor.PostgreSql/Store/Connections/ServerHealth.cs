using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Decides whether the server counts as a quorum, and logs each new problem once.</summary>
[OnLoop]
internal sealed partial class ServerHealth : IDisposable
{
    private readonly EventLoop loop;
    private readonly StoreConnection connection;
    private readonly ObservedLeases leases;
    private readonly ILogger log;
    private readonly ServerAnswers answers;
    private readonly LoopTimer timer;
    private string lastWarning = "";

    public ServerHealth(EventLoop loop, StoreConnection connection, ObservedLeases leases, ILogger log)
    {
        this.loop = loop;
        this.connection = connection;
        this.leases = leases;
        this.log = log;
        answers = new ServerAnswers(loop.Time);
        timer = loop.CreateTimer(static s => ((ServerHealth)s!).OnTimer(), this);
    }

    public QuorumObservers Observers { get; } = new();

    /// <summary>Whether a poll was answered, without which the node would not know of a recovery pause.</summary>
    public bool HasPolled { get; set; }

    public string Problem { get; private set; } = "";

    public static string PauseMessage(int? seconds) =>
        "PostgreSQL has failed over or was restored. No lock is granted until all former owners have stopped"
        + (seconds is null ? "." : $", which takes {seconds} s.")
        + " If they have, run 'paxtor sessions resume'.";

    public void Dispose()
    {
        timer.Dispose();
        Observers.Set(false);
    }

    /// <summary>Takes the result of a call on either connection.</summary>
    public void OnCallEnded(bool isConnected, CallFailure? failure)
    {
        if (isConnected)
        {
            answers.Record(failure);
            timer.Arm(loop.Timeouts.PostgreSqlSilence);
        }

        Update();
    }

    private void OnTimer()
    {
        TimeSpan left = answers.CheckSilence(loop.Timeouts.PostgreSqlSilence);
        if (!answers.IsSilent)
            timer.Arm(left);
        Update();
    }

    private void Update()
    {
        string? outage = DescribeOutage();
        Problem = outage ?? answers.RecentRejection ?? "";
        LogIfChanged();
        Observers.Set(outage is null && HasPolled);
    }

    /// <summary>Returns why the server does not count as a quorum, or null.</summary>
    private string? DescribeOutage()
    {
        if (connection.Outage is not null)
            return connection.Outage.Message;
        if (answers.IsSilent)
            return connection.TimeoutMessage;
        return leases.PauseSeconds is null ? null : PauseMessage(leases.PauseSeconds);
    }

    private void LogIfChanged()
    {
        string warning = Problem;
        CallFailure? failure = connection.Failure ?? connection.Other.Failure;
        if (warning.Length == 0 && failure is not null)
            warning = $"{failure.Message} The node uses its other connection meanwhile.";
        if (warning == lastWarning)
            return;

        if (warning.Length > 0)
            LogProblem(log, warning);
        else
            LogRecovered(log);
        lastWarning = warning;
    }

    [LoggerMessage(EventId = 957, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogProblem(ILogger log, string problem);

    [LoggerMessage(EventId = 958, Level = LogLevel.Information, Message = "PostgreSQL serves this node again.")]
    private static partial void LogRecovered(ILogger log);
}
