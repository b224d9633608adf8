using Microsoft.Extensions.Logging;
using Paxtor.Coordination;
using Paxtor.Foundation.Loop;

namespace Paxtor.PostgreSql;

/// <summary>Decides whether the server counts as a quorum, and logs each new problem once. On the loop.</summary>
internal sealed partial class ServerHealth : IDisposable
{
    /// <summary>A node polls every second, and must notice the loss of the quorum within two.</summary>
    private static readonly TimeSpan SilenceLimit = TimeSpan.FromMilliseconds(1950);

    /// <summary>How long a rejected request counts as a problem. Reads and renewals may succeed meanwhile.</summary>
    private static readonly TimeSpan RejectionMemory = TimeSpan.FromSeconds(10);

    private readonly EventLoop loop;
    private readonly Lane batches;
    private readonly Lane pulse;
    private readonly LeaseExpiry leases;
    private readonly ILogger log;
    private readonly LoopTimer timer;
    private long? answeredAt;
    private (string Message, long At)? rejection;
    private bool isArmed;
    private string logged = "";

    public ServerHealth(EventLoop loop, Lane batches, Lane pulse, LeaseExpiry leases, ILogger log)
    {
        this.loop = loop;
        this.batches = batches;
        this.pulse = pulse;
        this.leases = leases;
        this.log = log;
        timer = loop.CreateTimer(static s => ((ServerHealth)s!).OnTimer(), this);
        batches.OnAnswer = failure => OnAnswer(failure, batches);
        pulse.OnAnswer = failure => OnAnswer(failure, pulse);
    }

    public QuorumObservers Observers { get; } = new();

    /// <summary>Whether a poll was answered, so that the node knows of a hold.</summary>
    public bool HasPolled { get; set; }

    public string Problem { get; private set; } = "";

    public static string Hold(int? seconds) =>
        "PostgreSQL has failed over or was restored. No lock is granted until all former owners have stopped"
        + (seconds is null ? "." : $", which takes {seconds} s.")
        + " If they have, run 'paxtor sessions resume'.";

    public void Dispose()
    {
        timer.Dispose();
        Observers.Set(false);
    }

    private void OnAnswer(Failure? failure, Lane lane)
    {
        long now = loop.Time.GetTimestamp();
        if (!lane.IsConnected)
            lane.Other.Check();
        else
        {
            answeredAt = now;
            if (failure is not null)
                rejection = (failure.Message, now);
            if (!isArmed)
                timer.Arm(SilenceLimit);
            isArmed = true;
        }

        Update(now);
    }

    private void OnTimer()
    {
        long now = loop.Time.GetTimestamp();
        TimeSpan left = SilenceLimit + loop.StallAllowance - loop.Time.GetElapsedTime(answeredAt!.Value, now);
        isArmed = left > TimeSpan.Zero;
        if (isArmed)
            timer.Arm(left);
        Update(now);
    }

    private void Update(long now)
    {
        if (rejection is { } last && loop.Time.GetElapsedTime(last.At, now) > RejectionMemory)
            rejection = null;
        string? outage = pulse.Outage?.Message
            ?? (answeredAt is not null && !isArmed ? pulse.Silence : null)
            ?? (leases.HoldSeconds is { } seconds ? Hold(seconds) : null);
        Problem = outage ?? rejection?.Message ?? "";
        string state =
            Problem.Length == 0 && (pulse.Failure ?? batches.Failure) is { } one
                ? $"{one.Message} The node uses its other connection meanwhile."
                : Problem;
        if (state != logged)
        {
            if (state.Length > 0)
                LogProblem(log, state);
            else
                LogRecovered(log);
            logged = state;
        }

        Observers.Set(outage is null && HasPolled);
    }

    [LoggerMessage(EventId = 957, Level = LogLevel.Warning, Message = "{Problem}")]
    private static partial void LogProblem(ILogger log, string problem);

    [LoggerMessage(EventId = 958, Level = LogLevel.Information, Message = "PostgreSQL serves this node again.")]
    private static partial void LogRecovered(ILogger log);
}
