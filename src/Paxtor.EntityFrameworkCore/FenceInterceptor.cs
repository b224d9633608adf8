using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Paxtor.EntityFrameworkCore;

/// <summary>
/// Sets the tokens when a save begins, and tells a stale token from other conflicts. Later interceptors and cascades
/// can still change entities, so <see cref="FenceBatchPreparer"/> sets the tokens again.
/// </summary>
internal sealed class FenceInterceptor : SaveChangesInterceptor
{
    public static FenceInterceptor Instance { get; } = new();

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        SetTokens(eventData.Context!);
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData,
        InterceptionResult<int> result,
        CancellationToken cancellationToken = default
    )
    {
        SetTokens(eventData.Context!);
        return ValueTask.FromResult(result);
    }

    /// <summary>
    /// Throws an exception that carries the conflict out of the save. The connection is busy here, so the token is read
    /// when the save has ended. Other interceptors cannot suppress the conflict of a guarded entity: the rest of a
    /// former owner's save would commit.
    /// </summary>
    public override InterceptionResult ThrowingConcurrencyException(
        ConcurrencyExceptionEventData eventData,
        InterceptionResult result
    ) =>
        FenceScope.Of(eventData.Context!) is null
        || !eventData.Entries.Any(static e => EntityTokens.IsGuarded(e.Metadata))
            ? result
            : throw new ConflictException(eventData.Exception);

    public override ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default
    ) => ValueTask.FromResult(ThrowingConcurrencyException(eventData, result));

    public override void SaveChangesFailed(DbContextErrorEventData eventData)
    {
        if (eventData is not { Context: { } context, Exception: ConflictException { Conflict: { } conflict } })
            return;
        foreach (PropertyEntry token in Tokens(context, conflict.Entries))
            EntityTokens.ThrowIfStale(token, FenceScope.Of(context)!, token.EntityEntry.GetDatabaseValues(), conflict);
        throw conflict;
    }

    public override async Task SaveChangesFailedAsync(
        DbContextErrorEventData eventData,
        CancellationToken cancellationToken = default
    )
    {
        if (eventData is not { Context: { } context, Exception: ConflictException { Conflict: { } conflict } })
            return;
        foreach (PropertyEntry token in Tokens(context, conflict.Entries))
        {
            PropertyValues? row = await token
                .EntityEntry.GetDatabaseValuesAsync(cancellationToken)
                .ConfigureAwait(false);
            EntityTokens.ThrowIfStale(token, FenceScope.Of(context)!, row, conflict);
        }

        throw conflict;
    }

    private static void SetTokens(DbContext context)
    {
        EntityEntry[] tracked = [.. context.ChangeTracker.Entries()];
        EntityTokens.Set(context, tracked, tracked);
    }

    private static IEnumerable<PropertyEntry> Tokens(DbContext context, IEnumerable<EntityEntry> entries) =>
        EntityTokens.Of(entries, context.ChangeTracker.Entries(), isLocked: true);

    /// <summary>Carries a conflict out of the save. EF Core wraps exceptions of other types.</summary>
    private sealed class ConflictException(DbUpdateConcurrencyException conflict)
        : DbUpdateException(conflict.Message, conflict)
    {
        public DbUpdateConcurrencyException Conflict => conflict;
    }
}
