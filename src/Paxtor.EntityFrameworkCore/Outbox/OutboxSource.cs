using Microsoft.Extensions.Logging;

namespace Paxtor.EntityFrameworkCore;

/// <summary>The databases of one call of <c>AddJobOutbox</c>.</summary>
internal abstract class OutboxSource(Type contextType)
{
    public Type ContextType => contextType;

    /// <summary>The number of tenants at the latest listing, each of which costs a context.</summary>
    public int Tenants { get; protected set; }

    /// <summary>The number of errors at the latest listing, each of which may hide a database.</summary>
    public int Errors { get; protected set; }

    /// <summary>Returns the databases by keys that stay the same, or null after an error, which is logged.</summary>
    public abstract Task<Dictionary<string, OutboxDatabase>?> ListAsync(
        ILogger log,
        TimeProvider time,
        CancellationToken stoppingToken
    );
}

/// <summary>A single database.</summary>
internal sealed class SingleSource(OutboxDatabase database) : OutboxSource(database.ContextType)
{
    public override async Task<Dictionary<string, OutboxDatabase>?> ListAsync(
        ILogger log,
        TimeProvider time,
        CancellationToken stoppingToken
    )
    {
        // If no context can be created, the relay fails in the same way, and logs that.
        if (database.Address is null)
            await database.LocateAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return new(StringComparer.Ordinal) { [""] = database };
    }
}
