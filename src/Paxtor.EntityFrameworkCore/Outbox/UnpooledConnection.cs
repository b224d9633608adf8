using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Takes a context's connection out of its pool, until this is disposed.</summary>
/// <remarks>
/// Providers have one pool for each connection string, and regular polls would keep a connection in each for ever.
/// Clearing a pool would close the application's connections too.
/// </remarks>
internal sealed class UnpooledConnection(DbConnection connection, string original) : IDisposable
{
    /// <summary>Returns null if the connection has to stay as it is.</summary>
    public static UnpooledConnection? TryCreate(DbContext context)
    {
        DbConnection connection = context.Database.GetDbConnection();
        string original = connection.ConnectionString;
        if (connection.State != ConnectionState.Closed || !IsWholeConfiguration(context, original))
            return null;
        try
        {
            connection.ConnectionString = original + ";Pooling=false";
            return new UnpooledConnection(connection, original);
        }
        catch (ArgumentException)
        {
            // The provider lacks the setting, or another setting needs the pool.
            connection.ConnectionString = original;
            return null;
        }
    }

    public static bool IsPooled(DbContext context)
    {
        string? pooling = new ConnectionSettings(context.Database.GetDbConnection().ConnectionString).Find("pooling");
        return !string.Equals(pooling, "false", StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Restores the connection, since a pool of contexts may lend it to the application next.</summary>
    public void Dispose()
    {
        connection.Close();
        connection.ConnectionString = original;
    }

    /// <summary>
    /// A new string would detach a connection from its <see cref="DbDataSource"/>, and so from its credentials and TLS
    /// callbacks. No API tells whether it has one. But a data source reports a string that it has built itself, and
    /// omits the password unless told to persist it.
    /// </summary>
    private static bool IsWholeConfiguration(DbContext context, string connectionString)
    {
        if (string.IsNullOrEmpty(connectionString))
            return false; // An interceptor supplies it.
        if (context.Database.ProviderName == "Microsoft.EntityFrameworkCore.Sqlite")
            return true;
        RelationalOptionsExtension options = RelationalOptionsExtension.Extract(
            context.GetService<IDbContextOptions>()
        );
        ConnectionSettings settings = new(connectionString);
        return ReferenceEquals(connectionString, options.ConnectionString)
            || (settings.HasPassword && settings.Find("persistsecurityinfo") is null);
    }
}
