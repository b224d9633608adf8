namespace Paxtor.PostgreSql;

#pragma warning disable CA1032, CA1064 // CallFailure turns it into a public error.

/// <summary>The routines in the database are too old for this node, which cannot update them.</summary>
/// <param name="settings">The database.</param>
/// <param name="reason">Why it cannot, as the end of a sentence.</param>
internal sealed class OutdatedRoutinesException(EngineSettings settings, string reason)
    : Exception(
        $"Paxtor's routines in the schema {settings.Schema} of PostgreSQL at {settings.Server} are outdated, and "
            + $"cannot be updated from here: {reason}. Have an administrator run the output of "
            + $"'paxtor postgres script --schema {settings.Schema}' in this database."
    );
