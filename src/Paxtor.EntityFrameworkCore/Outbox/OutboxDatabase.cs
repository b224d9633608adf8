using Microsoft.EntityFrameworkCore;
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

    public Task UseAsync(Func<OutboxTable, Task> use) =>
        WithContextAsync(async context =>
        {
            OutboxTable table = new(context);
            if (!hasOwnConnection)
                await CheckConnectionAsync(context).ConfigureAwait(false);
            await use(table).ConfigureAwait(false);
        });

    private async Task CheckConnectionAsync(DbContext context)
    {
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

    private async Task WithContextAsync(Func<DbContext, Task> use)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            if (create is null)
            {
                await use((DbContext)scope.ServiceProvider.GetRequiredService(contextType)).ConfigureAwait(false);
                return;
            }

            DbContext context = create(scope.ServiceProvider);
            await using (context.ConfigureAwait(false))
                await use(context).ConfigureAwait(false);
        }
    }
}
