using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace Paxtor.EntityFrameworkCore;

/// <summary>
/// The token with which a context saves, until it is disposed or the context returns to its pool. Of several scopes,
/// the newest one applies.
/// </summary>
internal sealed class FenceScope : IDisposable
{
    private static readonly ConditionalWeakTable<DbContext, List<FenceScope>> Open = [];

    /// <summary>The open scopes of the context. Locked, because a previous user may still dispose one.</summary>
    private readonly List<FenceScope> scopes;

    /// <summary>Differs for each user of a pooled context.</summary>
    private readonly DbContextId user;
    private readonly LockHandle? held;

    public FenceScope(DbContext context, long token, LockHandle? held)
    {
        this.held = held;
        Token = token;
        user = context.ContextId;
        scopes = Open.GetOrCreateValue(context);
        lock (scopes)
            scopes.Add(this);
    }

    public long Token { get; }

    public static FenceScope? Of(DbContext context)
    {
        if (!Open.TryGetValue(context, out List<FenceScope>? scopes))
            return null;
        lock (scopes)
        {
            scopes.RemoveAll(s => s.user != context.ContextId);
            return scopes.LastOrDefault();
        }
    }

    /// <summary>Throws if the lock of the token is known to be lost.</summary>
    public void ThrowIfLost() => held?.ThrowIfLost();

    public void Dispose()
    {
        lock (scopes)
            scopes.Remove(this);
    }
}
