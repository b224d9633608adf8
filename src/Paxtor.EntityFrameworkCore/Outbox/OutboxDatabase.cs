using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Lends a relay the contexts of one database.</summary>
/// <param name="services">The application's services.</param>
/// <param name="contextType">The type of the contexts.</param>
/// <param name="create">Null if the context is a service, which its scope disposes.</param>
internal sealed class OutboxDatabase(
    IServiceProvider services,
    Type contextType,
    Func<IServiceProvider, DbContext>? create
)
{
    private bool hasOwnConnection;

    public Type ContextType => contextType;

    /// <summary>That of the latest context, or null if none could be created.</summary>
    public OutboxAddress? Address { get; private set; }

    public string Name => Address?.Name ?? "unknown database";

    /// <summary>Whether the application's code runs when a connection opens, and might choose another table.</summary>
    public bool InterceptsConnections { get; private set; }

    /// <summary>Whether a connection that should have avoided its pool had to use it.</summary>
    public bool IsBoundToPool { get; private set; }

    public static OutboxDatabase Of<TContext>(IServiceProvider services, Func<IServiceProvider, TContext>? create)
        where TContext : DbContext
    {
        IServiceProviderIsService? registered = services.GetService<IServiceProviderIsService>();
        if (registered?.IsService(typeof(IDbContextFactory<TContext>)) == true)
            create ??= static scope => scope.GetRequiredService<IDbContextFactory<TContext>>().CreateDbContext();
        if (create is null && registered?.IsService(typeof(TContext)) == false)
            throw new PaxtorConfigurationException(
                $"AddJobOutbox cannot create a {typeof(TContext).Name}. Register it with AddDbContext or "
                    + "AddDbContextFactory, or pass a function that creates it."
            );
        return new OutboxDatabase(services, typeof(TContext), create);
    }

    /// <summary>Finds the <see cref="Address"/>, without connecting.</summary>
    public Task LocateAsync() =>
        WithContextAsync(context =>
        {
            Address = OutboxAddress.Of(context);
            CoreOptionsExtension? core = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();
            InterceptsConnections = core?.Interceptors?.OfType<IDbConnectionInterceptor>().Any() == true;
            return Task.CompletedTask;
        });

    public async Task UseAsync(Func<OutboxTable, Task> use, bool avoidsPool, CancellationToken cancellationToken)
    {
        if (!hasOwnConnection)
            await WithContextAsync(CheckConnectionAsync).ConfigureAwait(false);
        await WithContextAsync(async context =>
            {
                OutboxTable table = new(context);
                if (avoidsPool)
                    await WithoutPoolAsync(context, () => use(table), cancellationToken).ConfigureAwait(false);
                else
                    await use(table).ConfigureAwait(false);

                // The configuration may have been reloaded, or an interceptor may have set the connection string.
                Address = OutboxAddress.Of(context);
            })
            .ConfigureAwait(false);
    }

    private async Task WithoutPoolAsync(DbContext context, Func<Task> use, CancellationToken cancellationToken)
    {
        UnpooledConnection? unpooled = UnpooledConnection.TryCreate(context);
        IsBoundToPool = unpooled is null && UnpooledConnection.IsPooled(context);
        try
        {
            // Or each statement would connect again.
            await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            await use().ConfigureAwait(false);
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            unpooled?.Dispose();
        }
    }

    private async Task CheckConnectionAsync(DbContext context)
    {
        Address = OutboxAddress.Of(context);
        await WithContextAsync(other =>
            {
                hasOwnConnection = other.Database.GetDbConnection() != context.Database.GetDbConnection();
                return Task.CompletedTask;
            })
            .ConfigureAwait(false);
        if (!hasOwnConnection)
            throw new InvalidOperationException(
                $"All instances of {contextType.Name} share one connection, on which the relay would see uncommitted "
                    + "jobs. Configure the context with a connection string; for SQLite, use a file."
            );
    }

    /// <summary>The function runs in the flow of <c>create</c>, which may have set an ambient tenant.</summary>
    private async Task WithContextAsync(Func<DbContext, Task> use)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            ObservedServices observed = new(scope.ServiceProvider);
            DbContext context = create is null ? (DbContext)observed.GetRequiredService(contextType) : create(observed);

            // Disposing a pooled context twice could hit the request that has rented it in between.
            if (observed.HasReturned(context))
            {
                await use(context).ConfigureAwait(false);
                return;
            }

            await using (context.ConfigureAwait(false))
                await use(context).ConfigureAwait(false);
        }
    }
}
