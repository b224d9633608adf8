using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Paxtor.EntityFrameworkCore;

/// <summary>The databases of the tenants that the application lists.</summary>
internal sealed class TenantSource<TTenant>(
    IServiceProvider services,
    Type contextType,
    Func<IServiceProvider, CancellationToken, Task<IEnumerable<TTenant>>> listTenants,
    Func<IServiceProvider, TTenant, DbContext> createContext
) : OutboxSource(contextType)
{
    private const int MaxTenants = 100_000;

    private readonly TimeSpan listTimeout = TimeSpan.FromSeconds(30);
    private readonly LogThrottle errors = new(TimeSpan.FromMinutes(1));
    private bool hasWarnedOfInterceptor;

    public override async Task<Dictionary<string, OutboxDatabase>?> ListAsync(
        ILogger log,
        TimeProvider time,
        CancellationToken stoppingToken
    )
    {
        List<TTenant> tenants;
        try
        {
            tenants = await ReadInTimeAsync(time, stoppingToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!stoppingToken.IsCancellationRequested)
        {
            Errors = 1;
            if (errors.Allows("list", time))
                OutboxLog.ListFailed(log, e, ContextType.Name);
            return null;
        }

        int failed = 0;
        if (tenants.Count > MaxTenants)
        {
            failed++;
            tenants.RemoveAt(MaxTenants);
            if (errors.Allows("length", time))
                OutboxLog.ListTooLong(log, ContextType.Name, MaxTenants);
        }

        Dictionary<string, OutboxDatabase> databases = new(StringComparer.Ordinal);
        foreach ((int index, TTenant tenant) in tenants.Index())
        {
            stoppingToken.ThrowIfCancellationRequested();
            OutboxDatabase database = new(services, ContextType, scope => createContext(scope, tenant));
            try
            {
                await database.LocateAsync().ConfigureAwait(false);
                if (!databases.TryAdd(database.Address!.Key, database))
                    CheckShared(database, log);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                // Not by its ToString(), which for a record prints the connection string.
                failed++;
                if (errors.Allows("context", time))
                    OutboxLog.ContextFailed(log, e, ContextType.Name, index);
            }
        }

        Tenants = tenants.Count;
        Errors = failed;
        return databases;
    }

    private async Task<List<TTenant>> ReadInTimeAsync(TimeProvider time, CancellationToken stoppingToken)
    {
        using CancellationTokenSource timeout = new(listTimeout, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stoppingToken);
        CancellationToken token = end.Token;

        // The function may block, or ignore its token.
        Task<List<TTenant>> read = Task.Run(() => ReadAsync(token), token);
        try
        {
            return await read.WaitAsync(token).ConfigureAwait(false);
        }
        catch (OperationCanceledException e) when (token.IsCancellationRequested)
        {
            _ = read.ContinueWith(static abandoned => abandoned.Exception, TaskScheduler.Default);
            stoppingToken.ThrowIfCancellationRequested();
            throw new TimeoutException($"The function has not returned within {listTimeout.TotalSeconds} s.", e);
        }
    }

    private async Task<List<TTenant>> ReadAsync(CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            IEnumerable<TTenant> tenants = await listTenants(scope.ServiceProvider, cancellationToken)
                .ConfigureAwait(false)
                ?? throw new InvalidOperationException("The function has returned null. Return an empty list instead.");
            return [.. tenants.Take(MaxTenants + 1)];
        }
    }

    private void CheckShared(OutboxDatabase database, ILogger log)
    {
        if (!database.InterceptsConnections || hasWarnedOfInterceptor)
            return;
        hasWarnedOfInterceptor = true;
        OutboxLog.SharedWithInterceptor(log, ContextType.Name, database.Name);
    }
}
