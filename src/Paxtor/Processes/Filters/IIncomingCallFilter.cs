namespace Paxtor;

/// <summary>
/// Intercepts each call, one-way message and stream that an actor on this node handles, for example for authorization
/// or logging.
/// </summary>
/// <remarks>
/// <para>Register filters with <c>AddSingleton</c>; the first one registered is the outermost. A filter applies to all
/// clusters, unless it is registered with <c>AddKeyedSingleton</c> and a cluster's name. Keyed filters run inside the
/// others.</para>
/// <para>A filter runs in the actor's turn and cannot abandon a method: the reply and the next message wait until the
/// method returns. Timers, reminders and Paxtor's own messages are not filtered.</para>
/// <para>A filter's exception reaches the caller in a <see cref="CallFaultedException"/>, and a rejected one-way
/// message is logged as lost. A rejection never makes the actor exit.</para>
/// </remarks>
/// <example>
/// <code>
/// builder.Services.AddSingleton&lt;IIncomingCallFilter, TenantCheck&gt;();
///
/// public sealed class TenantCheck : IIncomingCallFilter
/// {
///     public async ValueTask InvokeAsync(IncomingCallContext context)
///     {
///         if (PaxtorRequestContext.Get("tenant") is null)
///             throw new UnauthorizedAccessException($"{context.Method.Name} needs a tenant.");
///         await context.InvokeAsync();
///     }
/// }
/// </code>
/// </example>
public interface IIncomingCallFilter
{
    /// <summary>Handles a call. Await <see cref="CallFilterContext.InvokeAsync"/> to let it through.</summary>
    /// <param name="context">The call.</param>
    ValueTask InvokeAsync(IncomingCallContext context);
}
