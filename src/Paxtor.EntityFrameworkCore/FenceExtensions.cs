using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Update;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Refuses writes by an owner of a lock that has been replaced.</summary>
/// <remarks>
/// Entities with <see cref="HasFence{T}"/> have a column with the token of the lock under which they were written last.
/// </remarks>
public static class FenceExtensions
{
    /// <summary>
    /// Makes the context check the fences of its entities. Call it beside <c>UseNpgsql</c> or the like.
    /// </summary>
    /// <param name="options">The options of the context.</param>
    /// <returns>The same options.</returns>
    /// <remarks>
    /// <para>Saving a fenced entity without a lock then throws <see cref="InvalidOperationException"/>.</para>
    /// <para>Interceptors, events and overrides of <c>SaveChanges</c> may change entities in any order, since the token
    /// is set after them and after cascades. They cannot suppress a concurrency conflict of a guarded entity. With
    /// <c>UseInternalServiceProvider</c> or a replaced <c>ICommandBatchPreparer</c>, call this after
    /// <c>AddInterceptors</c> and do not use <c>CascadeTiming.OnSaveChanges</c>; otherwise a save under a lock
    /// throws.</para>
    /// </remarks>
    public static DbContextOptionsBuilder UseFences(this DbContextOptionsBuilder options)
    {
        ArgumentNullException.ThrowIfNull(options);
        ((IDbContextOptionsBuilderInfrastructure)options).AddOrUpdateExtension(new FenceOptionsExtension());
        return options.AddInterceptors(FenceInterceptor.Instance);
    }

    /// <inheritdoc cref="UseFences(DbContextOptionsBuilder)"/>
    /// <typeparam name="T">The class of the context.</typeparam>
    public static DbContextOptionsBuilder<T> UseFences<T>(this DbContextOptionsBuilder<T> options)
        where T : DbContext
    {
        ((DbContextOptionsBuilder)options).UseFences();
        return options;
    }

    /// <summary>
    /// Adds a column with the token of the lock that guards the entity. The next migration contains it. All writes of
    /// one entity must use the same lock, since tokens of different locks cannot be compared.
    /// </summary>
    /// <param name="entity">The entity. What it owns is guarded with it.</param>
    /// <param name="property">
    /// The name of the property. It must be a <see cref="long"/>. If the class has none of this name, it is a shadow
    /// property.
    /// </param>
    /// <typeparam name="T">The class of the entity.</typeparam>
    /// <returns>The same builder.</returns>
    /// <remarks>
    /// <para>The column guards nothing without <c>UseFences</c>. It is a concurrency token, so load the entity under
    /// the lock: <c>Update</c> of a detached entity that lacks the stored token fails.</para>
    /// <para>Dependents that share the entity's row (table splitting) are guarded when they are saved under a lock.
    /// Load the entity together with them.</para>
    /// <para>The column does not cover <c>ExecuteUpdate</c>, <c>ExecuteDelete</c>, raw SQL, database cascades to rows
    /// that were not loaded, many-to-many join rows, or a late insert, even of a row that the next owner has deleted.
    /// Nor does it detect a late write after your read if the same owner also made the previous write; a row version
    /// does.</para>
    /// </remarks>
    public static EntityTypeBuilder<T> HasFence<T>(this EntityTypeBuilder<T> entity, string property = "Fence")
        where T : class
    {
        ((EntityTypeBuilder)entity).HasFence(property);
        return entity;
    }

    /// <inheritdoc cref="HasFence{T}"/>
    public static EntityTypeBuilder HasFence(this EntityTypeBuilder entity, string property = "Fence")
    {
        ArgumentNullException.ThrowIfNull(entity);
        entity.Property<long>(property).IsConcurrencyToken().HasAnnotation(EntityTokens.Annotation, true);
        return entity;
    }

    /// <summary>Saves all changes under a lock.</summary>
    /// <param name="context">The context.</param>
    /// <param name="held">The lock that guards the entities. It must be exclusive.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>The number of rows that were written.</returns>
    /// <exception cref="StaleTokenException">
    /// Another owner of the lock has written an entity since. Nothing was saved.
    /// </exception>
    /// <exception cref="LockLostException">The lock is not held any more. Nothing was saved.</exception>
    /// <exception cref="DbUpdateConcurrencyException">
    /// An entity has changed since this context read it, but under no later lock. Nothing was saved.
    /// </exception>
    public static async Task<int> SaveChangesAsync(
        this DbContext context,
        LockHandle held,
        CancellationToken cancellationToken = default
    )
    {
        using (context.UseFence(held))
            return await SaveAsync(context, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="SaveChangesAsync(DbContext, LockHandle, CancellationToken)"/>
    public static int SaveChanges(this DbContext context, LockHandle held)
    {
        using (context.UseFence(held))
            return context.SaveChanges();
    }

    /// <summary>Saves all changes with a fencing token, such as that of a named process or a singleton.</summary>
    /// <param name="context">The context.</param>
    /// <param name="token">The fencing token.</param>
    /// <param name="cancellationToken">Ends the call.</param>
    /// <returns>The number of rows that were written.</returns>
    /// <exception cref="StaleTokenException">
    /// An entity was written with a greater token since. Nothing was saved.
    /// </exception>
    /// <exception cref="DbUpdateConcurrencyException">
    /// An entity has changed since this context read it, but with no greater token. Nothing was saved.
    /// </exception>
    public static async Task<int> SaveChangesAsync(
        this DbContext context,
        long token,
        CancellationToken cancellationToken = default
    )
    {
        using (context.UseFence(token))
            return await SaveAsync(context, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Uses a lock for all that the context saves, until the result is disposed. For code that calls <c>SaveChanges</c>
    /// itself, such as a repository.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="held">The lock that guards the entities. It must be exclusive.</param>
    /// <returns>
    /// Dispose it when the lock no longer guards what the context saves. A return to the pool ends it too.
    /// </returns>
    /// <exception cref="InvalidOperationException">
    /// The context was set up without <c>UseFences</c>, or no entity has a fence.
    /// </exception>
    /// <remarks>If calls are nested, the newest one that is not disposed applies.</remarks>
    public static IDisposable UseFence(this DbContext context, LockHandle held)
    {
        ArgumentNullException.ThrowIfNull(held);
        if (held.Mode != LockMode.Exclusive)
            throw new ArgumentException(
                $"The lock {held.Key} is held in {held.Mode} mode, so other owners can access the data too. "
                    + "Acquire it exclusively, or upgrade it.",
                nameof(held)
            );
        return Use(context, held.Token, held);
    }

    /// <summary>
    /// Uses a fencing token for all that the context saves, until the result is disposed. For the token of a named
    /// process, a singleton, or an owner on another machine.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="token">The fencing token.</param>
    /// <returns>
    /// Dispose it when the lock no longer guards what the context saves. A return to the pool ends it too.
    /// </returns>
    /// <exception cref="InvalidOperationException">
    /// The context was set up without <c>UseFences</c>, or no entity has a fence.
    /// </exception>
    public static IDisposable UseFence(this DbContext context, long token)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(token);
        return Use(context, token, null);
    }

    private static FenceScope Use(DbContext context, long token, LockHandle? held)
    {
        ArgumentNullException.ThrowIfNull(context);
        IEnumerable<IInterceptor>? interceptors = context
            .GetService<IDbContextOptions>()
            .FindExtension<CoreOptionsExtension>()
            ?.Interceptors;
        if (interceptors?.Contains(FenceInterceptor.Instance) != true)
            throw new InvalidOperationException(
                $"{context.GetType().Name} does not check fences. "
                    + "Call UseFences() on its options, next to the provider call such as UseNpgsql()."
            );
        if (!context.Model.GetEntityTypes().Any(static e => EntityTokens.FindToken(e) is not null))
            throw new InvalidOperationException(
                $"No entity of {context.GetType().Name} has a fence, so the lock would guard nothing. "
                    + "Call HasFence() in OnModelCreating for the entities that the lock guards."
            );
        if (CanChangeUnseen(context, interceptors))
            throw new InvalidOperationException(
                $"{context.GetType().Name} has its own service provider or ICommandBatchPreparer, so fences cannot "
                    + "detect changes made late in SaveChanges. "
                    + "Call UseFences() after AddInterceptors(), and do not use CascadeTiming.OnSaveChanges."
            );
        return new FenceScope(context, token, held);
    }

    /// <summary>
    /// Saves without the caller's context. A save runs code of the provider and of interceptors, which may post to it,
    /// and a caller that blocks would then wait for ever with its lock.
    /// </summary>
    private static Task<int> SaveAsync(DbContext context, CancellationToken cancellationToken) =>
        SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default
            ? context.SaveChangesAsync(cancellationToken)
            : Task.Run(() => context.SaveChangesAsync(cancellationToken), CancellationToken.None);

    /// <summary>Whether entities can change after <see cref="FenceInterceptor"/>, with nothing to check them.</summary>
    private static bool CanChangeUnseen(DbContext context, IEnumerable<IInterceptor> interceptors) =>
        (
            interceptors.OfType<ISaveChangesInterceptor>().Last() is not FenceInterceptor
            || context.ChangeTracker.CascadeDeleteTiming == CascadeTiming.OnSaveChanges
            || context.ChangeTracker.DeleteOrphansTiming == CascadeTiming.OnSaveChanges
        )
        && context.Database.IsRelational()
        && context.GetService<ICommandBatchPreparer>() is not FenceBatchPreparer;
}
