namespace Paxtor.Sessions;

/// <summary>The time by which the owners of lost resources must have stopped. Otherwise the node is ended.</summary>
/// <param name="Due">The timestamp.</param>
/// <param name="Owned">The resources.</param>
/// <param name="OnlyHandlers">Whether only <see cref="SessionResource.HasBusyHandler"/> counts.</param>
internal sealed record StopDeadline(long Due, SessionResource[] Owned, bool OnlyHandlers = false)
{
    /// <summary>A resource whose owner has not stopped. Thread-safe.</summary>
    public SessionResource? Straggler =>
        Array.Find(Owned, resource => OnlyHandlers ? resource.HasBusyHandler : resource.MustEndNode);

    /// <summary>Returns the deadlines for the resources of a session that is lost.</summary>
    /// <param name="session">The session.</param>
    /// <param name="owned">Its resources.</param>
    /// <param name="grace">See <see cref="SessionOptions.StopGrace"/>. In ticks of timestamps.</param>
    public static StopDeadline[] Of(Session session, SessionResource[] owned, long grace)
    {
        if (owned.Length == 0)
            return [];
        // The grace counts from the deadline at the latest. A process that was suspended until after the deadline and
        // the grace must not run for another grace while its successor does.
        if (session.Loss != SessionLoss.Closed)
            return [new(Math.Min(session.LostAt, session.Deadline) + grace, owned)];
        // A program may hold a lock for its whole life, and exit right after its node without disposing the handle.
        // That must not crash it. So the lease stays, and a handle has all the time that the lease allows.
        return
        [
            new(session.LostAt + session.MarginTicks, owned, OnlyHandlers: true),
            new(session.Deadline + grace, owned),
        ];
    }

    /// <summary>Ends the node if an owner has not stopped. Call it when the time is over.</summary>
    /// <param name="failFast">Ends the node. Its argument is the reason.</param>
    public void Enforce(Action<string> failFast)
    {
        if (Straggler is { } straggler)
            failFast(
                $"{straggler} was lost and not released in time, so the node is terminated, as its owner requires "
                    + "(OnLost.FailFast)."
            );
    }
}
