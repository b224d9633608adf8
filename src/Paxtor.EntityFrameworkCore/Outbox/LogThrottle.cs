namespace Paxtor.EntityFrameworkCore;

/// <summary>Allows one log entry in each interval, for each of a few subjects. Not thread-safe.</summary>
internal sealed class LogThrottle(TimeSpan interval)
{
    private readonly Dictionary<string, long> loggedAt = new(StringComparer.Ordinal);

    public bool Allows(string subject, TimeProvider time)
    {
        if (loggedAt.TryGetValue(subject, out long last) && time.GetElapsedTime(last) < interval)
            return false;
        loggedAt[subject] = time.GetTimestamp();
        return true;
    }
}
