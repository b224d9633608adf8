namespace Paxtor;

/// <summary>
/// Intercepts each call, one-way message and stream that this node sends to an actor. Register it with
/// <c>services.AddSingleton&lt;IOutgoingCallFilter, T&gt;()</c>; the first one is the outermost.
/// </summary>
/// <remarks>
/// A filter's exception reaches the caller unchanged. A <c>void</c> method returns as soon as a filter waits, so later
/// messages may overtake it, and a later exception is logged.
/// </remarks>
public interface IOutgoingCallFilter
{
    /// <summary>Handles a call. Await <see cref="CallFilterContext.InvokeAsync"/> to send it.</summary>
    /// <param name="context">The call.</param>
    ValueTask InvokeAsync(OutgoingCallContext context);
}
