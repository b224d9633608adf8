using Npgsql;
using Paxtor.Foundation.Text;
using Paxtor.Node;

namespace Paxtor.PostgreSql;

/// <summary>
/// The rules for the engine's settings, which throw <see cref="PaxtorConfigurationException"/>. The syntax of a
/// connection string is in <see cref="ConnectionText"/>, and the choice among several in <see cref="DatabaseChoice"/>.
/// </summary>
internal static class EngineRules
{
    /// <summary>The most connections of a node.</summary>
    private const int Connections = 3;

    /// <summary>Returns the schema that the section or the code sets. If both do, they must agree.</summary>
    public static string ReadSchema(PostgreSqlEngineOptions section, PostgreSqlEngineOptions code, string path)
    {
        string inSection = CheckSchema(section.Schema, path);
        string inCode = CheckSchema(code.Schema, path);
        if (inCode == PostgreSqlEngineOptions.DefaultSchema)
            return inSection;
        if (inSection != PostgreSqlEngineOptions.DefaultSchema && inSection != inCode)
            throw new PaxtorConfigurationException(
                $"{path}:Schema is '{inSection}', but the code sets '{inCode}'. Nodes on different schemas share no "
                    + "locks, so remove one of them."
            );
        return inCode;
    }

    /// <summary>Checks that the engine can work with the keywords of the connection string or data source.</summary>
    public static void CheckDatabase(EngineChoice choice)
    {
        NpgsqlConnectionStringBuilder keywords = choice.Database.Keywords;
        string kind = choice.Database.DataSource is null ? "connection string" : "data source";
        string subject = $"The {kind} for {choice.Database}, from {choice.Database.Source},";
        if (keywords.TargetSessionAttributes is "standby" or "prefer-standby" or "read-only")
            throw new PaxtorConfigurationException(
                $"{subject} has Target Session Attributes={keywords.TargetSessionAttributes}, but only the primary "
                    + "can grant locks. Remove that keyword."
            );
        // Npgsql accepts any number, and then connects without TLS.
        if (!Enum.IsDefined(keywords.SslMode))
            throw new PaxtorConfigurationException($"{subject} has an unknown SSL Mode. Use a name, like VerifyFull.");
        if (choice.Database.DataSource is not null)
            CheckDataSource(choice, subject);
        else if (choice.PasswordFile is not null && keywords.Password is not null)
            throw new PaxtorConfigurationException(
                $"{subject} has a password, and {choice.FileSetting} is set too. Remove one of them."
            );
        else if (keywords is { SslNegotiation: SslNegotiation.Direct, SslMode: < SslMode.Require })
            throw new PaxtorConfigurationException(
                $"{subject} has SSL Negotiation=Direct, which needs SSL Mode=Require or higher."
            );
    }

    /// <summary>Returns the only line of the file, with its blanks and quotes: a password may have those.</summary>
    public static string ReadPasswordFile(string setting, string file)
    {
        string[] lines = SettingFile.ReadPassword(setting, file).Split(['\r', '\n'], 2);
        string password = lines[0];
        if (lines.Length > 1 && !string.IsNullOrWhiteSpace(lines[1]))
            throw Unusable("has several lines");
        if (password.Length == 0)
            throw Unusable("is empty");
        if (password.Length > ConnectionText.MaxLength)
            throw Unusable($"has more than {ConnectionText.MaxLength} characters");
        return password;

        PaxtorConfigurationException Unusable(string problem) =>
            new($"{setting} '{file}' {problem}. It must contain only the password.");
    }

    /// <summary>An empty name does not mean the default: it may come from a variable that other nodes have.</summary>
    private static string CheckSchema(string? text, string path)
    {
        string schema = TypedText.Unpad(text) ?? "";
        string? refusal = PostgreSqlEngineScript.RefuseSchema(schema);
        if (refusal is not null)
            throw new PaxtorConfigurationException($"{path}:Schema {refusal}");
        return schema;
    }

    private static void CheckDataSource(EngineChoice choice, string subject)
    {
        NpgsqlConnectionStringBuilder keywords = choice.Database.Keywords;
        if (keywords.Pooling && keywords.MaxPoolSize < Connections)
            throw new PaxtorConfigurationException(
                $"{subject} has Maximum Pool Size={keywords.MaxPoolSize}, but Paxtor keeps {Connections} connections "
                    + $"open. Allow {Connections} more than the application needs, or give Paxtor a connection string "
                    + "instead."
            );
        if (choice.PasswordFile is not null)
            throw new PaxtorConfigurationException(
                $"{subject} has its own credentials, so {choice.FileSetting} does not apply. Remove it, or give "
                    + "Paxtor a connection string instead."
            );
    }
}
