using System.Collections;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Update;

namespace Paxtor.EntityFrameworkCore;

/// <summary>
/// Finds, checks and sets the tokens that guard entities. A token is a concurrency token: the database changes the row
/// only if it still has the value that the context has read.
/// </summary>
internal static class EntityTokens
{
    /// <summary>Marks the property that has the token.</summary>
    public const string Annotation = "Paxtor:Fence";

    /// <summary>Returns the property that has the token. Null if the entity itself has no fence.</summary>
    public static IProperty? FindToken(IEntityType entity) =>
        entity.GetProperties().FirstOrDefault(static p => p[Annotation] is not null);

    /// <summary>Whether a fence guards an entity: its own, or that of an entity that it is part of.</summary>
    public static bool IsGuarded(IEntityType entity) => FindToken(entity) is not null || FindGuard(entity) is not null;

    /// <summary>Writes the token of the context's lock into each changed entity that has a fence. Idempotent.</summary>
    /// <param name="context">The context.</param>
    /// <param name="entries">The entities that may have changed.</param>
    /// <param name="tracked">All entities of the context.</param>
    /// <returns>Whether an entity that was unchanged must be saved too.</returns>
    public static bool Set(DbContext context, IEnumerable<EntityEntry> entries, IEnumerable<EntityEntry> tracked)
    {
        FenceScope? scope = FenceScope.Of(context);
        scope?.ThrowIfLost();
        EntityEntry[] changed = [.. Changed(entries)];
        bool hasMore = false;
        foreach (PropertyEntry token in Of(changed, tracked, isLocked: scope is not null))
        {
            EntityEntry entry = token.EntityEntry;
            if (scope is null)
                throw new InvalidOperationException(
                    $"{entry.Metadata.DisplayName()} has a fence, but is being saved without a lock. Call "
                        + "SaveChangesAsync(held) with the handle of the lock that guards it, or call UseFence(held) "
                        + "first."
                );
            if (entry.State != EntityState.Added)
                ThrowIfStale(token, scope, entry.OriginalValues, null);
            if (entry.State == EntityState.Deleted)
                continue;
            hasMore |= entry.State == EntityState.Unchanged;
            token.CurrentValue = scope.Token;
            // Also if the row has this token already. Otherwise only what the entity owns would be written, unchecked.
            if (entry.State != EntityState.Added)
                token.IsModified = true;
        }

        return hasMore;
    }

    /// <summary>Returns the tokens that guard entities.</summary>
    /// <param name="entries">The entities.</param>
    /// <param name="tracked">All entities of the context.</param>
    /// <param name="isLocked">
    /// Whether they are saved under a lock. An entity that only shares a row with a fenced one needs none.
    /// </param>
    public static IEnumerable<PropertyEntry> Of(
        IEnumerable<EntityEntry> entries,
        IEnumerable<EntityEntry> tracked,
        bool isLocked
    )
    {
        Dictionary<object?[], EntityEntry>? byKey = null;
        foreach (EntityEntry entry in entries)
        {
            EntityEntry root = entry;
            while (FindGuard(root.Metadata) is { } guard && (isLocked || guard.IsOwnership))
            {
                byKey ??= ByKey(tracked);
                root = byKey.GetValueOrDefault(KeyOf(root, guard.PrincipalKey, guard.Properties))
                    ?? throw new InvalidOperationException(
                        $"{root.Metadata.DisplayName()} is guarded by the fence of its "
                            + $"{guard.PrincipalEntityType.DisplayName()}, which this context has not loaded. "
                            + "Load both under the lock, for example with Include."
                    );
            }

            if (FindToken(root.Metadata) is { } token)
                yield return root.Property(token);
        }
    }

    /// <summary>Throws if a row has a greater token than the lock.</summary>
    public static void ThrowIfStale(PropertyEntry token, FenceScope scope, PropertyValues? row, Exception? cause)
    {
        if (row?.GetValue<long>(token.Metadata) is { } seen && seen > scope.Token)
            throw new StaleTokenException(
                $"{token.EntityEntry.Metadata.DisplayName()} was written with the fencing token {seen}, so the stale "
                    + $"token {scope.Token} is rejected: another owner has since acquired the lock.",
                scope.Token,
                cause
            );
    }

    private static IEnumerable<EntityEntry> Changed(IEnumerable<EntityEntry> entries)
    {
        foreach (EntityEntry entry in entries.Where(static e => e.State != EntityState.Unchanged))
        {
#pragma warning disable EF1001 // Only its public interface is used, to which EntityEntry has no other way.
            IUpdateEntry update = entry.GetInfrastructure();
#pragma warning restore EF1001
            // A deleted entity is not listed when another with its key was added, but it has the token of the row.
            if (update.SharedIdentityEntry is { } replaced)
                yield return replaced.ToEntityEntry();
            yield return entry;
        }
    }

    /// <summary>
    /// Finds the relationship through which another entity's fence guards this one: that to its owner, or to the
    /// principal whose row it shares (table splitting).
    /// </summary>
    private static IForeignKey? FindGuard(IEntityType entity) =>
        entity.GetOrAddRuntimeAnnotationValue(
            "Paxtor:Guard",
            static e =>
                Wholes(e!).FirstOrDefault(static k => k.PrincipalEntityType.GetDerivedTypesInclusive().Any(IsGuarded)),
            entity
        );

    private static IEnumerable<IForeignKey> Wholes(IEntityType part)
    {
        if (part.FindOwnership() is { } ownership)
            return [ownership];
        return FindToken(part) is null && StoreObjectIdentifier.Create(part, StoreObjectType.Table) is { } table
            ? part.FindRowInternalForeignKeys(table)
            : [];
    }

    private static Dictionary<object?[], EntityEntry> ByKey(IEnumerable<EntityEntry> tracked)
    {
        Dictionary<object?[], EntityEntry> entries = new(KeyComparer.Instance);
        foreach (EntityEntry entry in tracked)
        foreach (IKey key in entry.Metadata.GetKeys().Where(static k => k.GetReferencingForeignKeys().Any()))
            entries.TryAdd(KeyOf(entry, key, key.Properties), entry);
        return entries;
    }

    private static object?[] KeyOf(EntityEntry entry, IKey key, IReadOnlyList<IProperty> properties) =>
        [key, .. properties.Select(p => entry.Property(p).CurrentValue)];

    /// <summary>Compares keys by their values, also those of bytes.</summary>
    private sealed class KeyComparer : IEqualityComparer<object?[]>
    {
        public static KeyComparer Instance { get; } = new();

        public bool Equals(object?[]? x, object?[]? y) => StructuralComparisons.StructuralEqualityComparer.Equals(x, y);

        public int GetHashCode(object?[] key) => StructuralComparisons.StructuralEqualityComparer.GetHashCode(key);
    }
}
