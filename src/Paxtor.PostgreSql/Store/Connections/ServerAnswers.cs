namespace Paxtor.PostgreSql;

/// <summary>Decides from the server's latest answers whether it is silent or rejects requests.</summary>
internal sealed class ServerAnswers(TimeProvider time)
{
    /// <summary>How long a rejected request counts as a problem. Reads and renewals may succeed meanwhile.</summary>
    private static readonly TimeSpan RejectionMemory = TimeSpan.FromSeconds(10);

    private long answeredAt;
    private long rejectedAt;
    private string? rejection;

    /// <summary>Whether <see cref="CheckSilence"/> has found the limit passed, and no answer has come since.</summary>
    public bool IsSilent { get; private set; }

    /// <summary>The message of a recently rejected request, or null.</summary>
    public string? RecentRejection => time.GetElapsedTime(rejectedAt) > RejectionMemory ? null : rejection;

    /// <summary>Records an answer. An error that leaves the connection open is one too.</summary>
    public void Record(CallFailure? failure)
    {
        answeredAt = time.GetTimestamp();
        IsSilent = false;
        if (failure is not null)
        {
            rejection = failure.Message;
            rejectedAt = answeredAt;
        }
    }

    /// <summary>Updates <see cref="IsSilent"/>, and returns the time left for the server's next answer.</summary>
    public TimeSpan CheckSilence(TimeSpan limit)
    {
        TimeSpan left = limit - time.GetElapsedTime(answeredAt);
        IsSilent = left <= TimeSpan.Zero;
        return left;
    }
}
