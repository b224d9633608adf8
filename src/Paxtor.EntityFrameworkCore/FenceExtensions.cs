using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Metadata.Builders;
using Microsoft.EntityFrameworkCore.Update;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Extension methods that reject Entity Framework Core saves from a former lock owner.</summary>
/// <remarks>
/// An entity configured with <see cref="HasFence{T}"/> stores the fencing token of its last write in a column.
/// </remarks>
public static class FenceExtensions
{
    /// <summary>
    /// Enables fencing token checks for the context. Call it next to the provider method, such as <c>UseNpgsql</c>.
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
    /// <typeparam name="T">The context type.</typeparam>
    public static DbContextOptionsBuilder<T> UseFences<T>(this DbContextOptionsBuilder<T> options)
        where T : DbContext
    {
        ((DbContextOptionsBuilder)options).UseFences();
        return options;
    }

    /// <summary>
    /// Adds a fencing token column to the entity; the next migration creates it. Always write an entity under the same
    /// lock, because tokens of different locks are not comparable.
    /// </summary>
    /// <param name="entity">The entity builder. Owned entities are guarded with their owner.</param>
    /// <param name="property">
    /// The name of the <see cref="long"/> property that stores the token. If the class has no such property, a shadow
    /// property is created.
    /// </param>
    /// <typeparam name="T">The entity type.</typeparam>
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
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The number of rows that were written.</returns>
    /// <exception cref="StaleTokenException">
    /// A later lock owner has written one of the entities. Nothing was saved.
    /// </exception>
    /// <exception cref="LockLostException">The lock is no longer held. Nothing was saved.</exception>
    /// <exception cref="DbUpdateConcurrencyException">
    /// An entity was changed after this context read it, but not by a later lock owner. Nothing was saved.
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

    /// <summary>Saves all changes with a fencing token, such as that of a virtual actor or singleton.</summary>
    /// <param name="context">The context.</param>
    /// <param name="token">The fencing token.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <returns>The number of rows that were written.</returns>
    /// <exception cref="StaleTokenException">
    /// An entity has been written with a greater token. Nothing was saved.
    /// </exception>
    /// <exception cref="DbUpdateConcurrencyException">
    /// An entity has changed since this context read it, but not with a greater token. Nothing was saved.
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
    /// Guards every save of the context with a lock until the returned scope is disposed. Use it when other code, such
    /// as a repository, calls <c>SaveChanges</c>.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="held">The lock that guards the entities. It must be exclusive.</param>
    /// <returns>The scope, which applies until it is disposed or the context is returned to its pool.</returns>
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
    /// Guards every save of the context with a fencing token until the returned scope is disposed. Use it with the
    /// token of a virtual actor, a singleton or a remote owner.
    /// </summary>
    /// <param name="context">The context.</param>
    /// <param name="token">The fencing token.</param>
    /// <returns>The scope, which applies until it is disposed or the context is returned to its pool.</returns>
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
