using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Paxtor.JobQueues;

namespace Paxtor.EntityFrameworkCore;

/// <summary>Where the outbox table of a context is, as far as that is known without connecting.</summary>
/// <param name="Location">
/// The table, database and server. Different tables have the same location if the schema follows from the user.
/// </param>
/// <param name="Name">The location and the user, for logs.</param>
/// <param name="Key">
/// The table and all settings but the password. One table can have different keys. Never log it: a provider can have
/// other secrets.
/// </param>
internal sealed record OutboxAddress(string Location, string Name, string Key)
{
    public static OutboxAddress Of(DbContext context)
    {
        string table = new OutboxTable(context).Name;
        DbConnection connection = context.Database.GetDbConnection();
        ConnectionSettings settings = new(connection.ConnectionString);

        // Of several hosts, Npgsql names none while the connection is closed, and one while it is open.
        string? hosts = settings.Find("host") ?? settings.Find("server");
        string server = hosts?.Contains(',', StringComparison.Ordinal) == true ? hosts : connection.DataSource;
        string location = $"table {table}, database '{connection.Database}' at '{server}'";
        if (settings.Find("searchpath") is { } searchPath)
            location += $", search path '{searchPath}'";
        if (settings.Find("options") is { } options && options.Contains("search_path", StringComparison.Ordinal))
            location += $", options '{options}'";
        string name = settings.User is null ? location : $"{location}, user '{settings.User}'";
        return new OutboxAddress(location, OutboxTelemetry.Redact(name), $"{table};{settings.WithoutPassword()}");
    }

    public override string ToString() => Name;
}
