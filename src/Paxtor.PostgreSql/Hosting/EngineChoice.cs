using Npgsql;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>The settings of the engine, after their sources are combined.</summary>
/// <param name="Database">The database.</param>
/// <param name="Schema">The checked name of the schema.</param>
/// <param name="PasswordFile">The file with the password, or null.</param>
/// <param name="Section">The path of the engine's section, for errors.</param>
/// <param name="Guess">Says that the database was not named but discovered. Otherwise null.</param>
internal sealed record EngineChoice(
    Database Database,
    string Schema,
    string? PasswordFile,
    string Section,
    string? Guess
)
{
    /// <summary>The most connections of a node.</summary>
    private const int Connections = 3;

    private string FileSetting => $"{Section}:{nameof(PasswordFile)}";

    /// <summary>Returns this choice, if the engine can work with it.</summary>
    /// <exception cref="PaxtorConfigurationException">It cannot.</exception>
    public EngineChoice Check()
    {
        NpgsqlConnectionStringBuilder keywords = Database.Keywords;
        string kind = Database.DataSource is null ? "connection string" : "data source";
        string subject = $"The {kind} for {Database}, from {Database.Source},";
        if (keywords.TargetSessionAttributes is "standby" or "prefer-standby" or "read-only")
            throw new PaxtorConfigurationException(
                $"{subject} has Target Session Attributes={keywords.TargetSessionAttributes}, but only the primary "
                    + "can grant locks. Remove that keyword."
            );
        // Npgsql accepts any number, and then connects without TLS.
        if (!Enum.IsDefined(keywords.SslMode))
            throw new PaxtorConfigurationException($"{subject} has an unknown SSL Mode. Use a name, like VerifyFull.");
        if (Database.DataSource is not null)
            CheckDataSource(keywords, subject);
        else if (PasswordFile is not null && keywords.Password is not null)
            throw new PaxtorConfigurationException(
                $"{subject} has a password, and {FileSetting} is set too. Remove one of them."
            );
        else if (keywords.SslMode < SslMode.Require && NewerNpgsql.NegotiatesDirectly(keywords))
            throw new PaxtorConfigurationException(
                $"{subject} has SSL Negotiation=Direct, which needs SSL Mode=Require or higher."
            );
        return this;
    }

    /// <summary>Returns the password as it is now, or null if there is none.</summary>
    /// <exception cref="PaxtorConfigurationException">The password file cannot be used.</exception>
    public string? ReadPassword()
    {
        if (PasswordFile is not { } file)
            return Database.Keywords.Password;
        // Blanks and quotes may be part of a password.
        string[] lines = SettingFile.ReadSecret(FileSetting, file).Split(['\r', '\n'], 2);
        string password = lines[0];
        string? problem =
            lines is [_, var rest] && !string.IsNullOrWhiteSpace(rest) ? "has several lines"
            : password.Length == 0 ? "is empty"
            : password.Length > ConnectionText.MaxLength ? $"has more than {ConnectionText.MaxLength} characters"
            : password.Any(static c => c is '\0' or '\uFFFD') ? "is not UTF-8 text"
            : null;
        return problem is null
            ? password
            : throw new PaxtorConfigurationException(
                $"{FileSetting} '{file}' {problem}. It must contain only the password."
            );
    }

    private void CheckDataSource(NpgsqlConnectionStringBuilder keywords, string subject)
    {
        if (keywords.Multiplexing)
            throw new PaxtorConfigurationException(
                $"{subject} uses Multiplexing, but Paxtor needs connections of its own. Turn it off, or give Paxtor "
                    + "a connection string instead."
            );
        if (keywords is { Pooling: true, MaxPoolSize: < Connections })
            throw new PaxtorConfigurationException(
                $"{subject} has Maximum Pool Size={keywords.MaxPoolSize}, but Paxtor keeps {Connections} connections "
                    + $"open. Allow {Connections} more than the application needs, or give Paxtor a connection string "
                    + "instead."
            );
        if (PasswordFile is not null)
            throw new PaxtorConfigurationException(
                $"{subject} has its own credentials, so {FileSetting} does not apply. Remove it, or give Paxtor a "
                    + "connection string instead."
            );
    }
}
