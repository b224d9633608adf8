namespace Paxtor;

/// <summary>
/// Runs around each call, one-way message and stream that an actor of this node handles, in the actor's turn. Register
/// it with <c>services.AddSingleton&lt;IIncomingCallFilter, T&gt;()</c>; the first one is the outermost.
/// </summary>
/// <remarks>
/// What a filter throws reaches the caller like an exception of the method. A one-way message that a filter rejects is
/// logged as lost. No rejection ends the actor. Timers, reminders and Paxtor's own messages are not filtered.
/// </remarks>
public interface IIncomingCallFilter
{
    /// <summary>Handles a call. Await <see cref="CallFilterContext.InvokeAsync"/> to let it through.</summary>
    /// <param name="context">The call.</param>
    ValueTask InvokeAsync(IncomingCallContext context);
}
