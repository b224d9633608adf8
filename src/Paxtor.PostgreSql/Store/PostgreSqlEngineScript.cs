using System.Text;

namespace Paxtor.PostgreSql;

/// <summary>
/// Provides the SQL that sets up the PostgreSQL engine when the application's user may not create tables.
/// </summary>
public static class PostgreSqlEngineScript
{
    /// <summary>The version of the routines and indexes that a node needs.</summary>
    /// <remarks>Raising it stops the nodes whose user does not own the routines, until the script has run.</remarks>
    internal const string Version = "2";

    private const int MaxNameBytes = 63;

    /// <summary>
    /// The cluster and the queue of a lock's entry, or null for other rows. A substring that starts 16 bytes before the
    /// key leaves out its last 16, also of a shorter one. The index and its queries must spell this alike. It is no
    /// function, since <c>pg_restore --clean</c> of an older dump fails if the schema has one more.
    /// </summary>
    private const string Queue =
        "CASE WHEN substr(key, 1, 13) = 'paxtor/locks/' "
        + "THEN int8send(cluster) || substr(key, -15, least(length(key), 2000)) END";

    /// <summary>Returns the setup script for an administrator to run. The script is idempotent.</summary>
    /// <param name="schema">The schema; see <see cref="PostgreSqlEngineOptions.Schema"/>.</param>
    /// <param name="user">
    /// The role that the nodes log in as, which is granted the privileges they need; null to grant none.
    /// </param>
    /// <exception cref="ArgumentException">A name is not valid.</exception>
    public static string Create(string schema = PostgreSqlEngineOptions.DefaultSchema, string? user = null)
    {
        ArgumentNullException.ThrowIfNull(schema);
        if (RefuseSchema(schema) is { } refusal)
            throw new ArgumentException($"The schema {refusal}", nameof(schema));
        string quoted = Statements.Quote(schema);
        string script = Read("schema.sql", schema);
        if (user is null)
            return script;
        if (Encoding.UTF8.GetByteCount(user) is 0 or > MaxNameBytes || user.Any(char.IsControl))
            throw new ArgumentException(
                $"The user must have 1 to {MaxNameBytes} bytes, and no control characters.",
                nameof(user)
            );
        // Quoting makes every other spelling, such as PUBLIC, the name of an ordinary role.
        if (user is "public")
            throw new ArgumentException(
                "The user 'public' means every database user, who could then read and delete all locks and states. "
                    + "Specify the application's user. For the schema, use --schema public, or the parameter 'schema'.",
                nameof(user)
            );
        string role = $"\"{user.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
        string[] tables = ["head", "kv", "leases", "changes"];
        string[] routines =
        [
            .. script
                .Split('\n')
                .Where(static line => line.StartsWith("CREATE OR REPLACE ", StringComparison.Ordinal))
                .Select(static line => line[line.IndexOf('"', StringComparison.Ordinal)..line.IndexOf('(')]),
        ];
        return $"""
            {script}
            GRANT USAGE ON SCHEMA {quoted} TO {role};
            GRANT SELECT, INSERT, UPDATE, DELETE ON
              {string.Join(",\n  ", tables.Select(table => $"{quoted}.paxtor_{table}"))}
              TO {role};
            GRANT EXECUTE ON ROUTINE
              {string.Join(",\n  ", routines)}
              TO {role};

            """;
    }

    /// <summary>Returns a file of SQL, for a schema whose name is checked.</summary>
    internal static string Read(string name, string schema) =>
        ReadFile(name)
            .Replace("{commit.sql}", ReadFile("commit.sql").TrimEnd(), StringComparison.Ordinal)
            .Replace("{version}", Version, StringComparison.Ordinal)
            .Replace("{queue}", Queue, StringComparison.Ordinal)
            .Replace("{schema}", Statements.Quote(schema), StringComparison.Ordinal);

    /// <summary>Returns why a name cannot be the schema, as the end of a sentence; or null.</summary>
    /// <remarks>The name stands inside the quoted bodies of routines, where quoting it would not be enough.</remarks>
    internal static string? RefuseSchema(string schema) =>
        Encoding.UTF8.GetByteCount(schema) is 0 or > MaxNameBytes
        || !schema.All(static c => char.IsLetterOrDigit(c) || c is '_' or '-')
            ? $"must have 1 to {MaxNameBytes} letters, digits, '_' or '-'."
        : schema.StartsWith("pg_", StringComparison.Ordinal) ? "must not begin with 'pg_', which PostgreSQL reserves."
        : null;

    private static string ReadFile(string name)
    {
        using StreamReader file = new(typeof(PostgreSqlEngineScript).Assembly.GetManifestResourceStream(name)!);
        return file.ReadToEnd();
    }
}
